import { expect, test } from 'vitest';
import { formatGateTimes } from './gate-times.ts';
import { formatTestSummary } from './summary.ts';

const QUICK = { name: 'quick', seconds: 100 };

test.each([
  [2400, 'The gate took 25.0 times the quick tier: within its budget of 25.'],
  [2410, 'The gate took 25.1 times the quick tier: OVER its budget of 25.'],
])('a long tier of %i s is held to the budget, and fails nothing', (seconds, verdict) => {
  const times = formatGateTimes([QUICK, { name: 'long', seconds }]);
  expect(times).toEqual(['   100 s  quick', `  ${seconds} s  long`, `  ${seconds + 100} s  total`, verdict]);
  expect(formatTestSummary([], false, times)).toMatch(/budget of 25\.\n\n0 passed, 0 failed$/);
});

test('a gate that stopped early is not called within its budget', () => {
  expect(formatGateTimes([QUICK]).at(-1)).toBe('The long tier did not run.');
});
