import { expect, test } from 'vitest';
import { formatTestSummary } from './summary.ts';

const FAST = { path: 'fast.test.ts', seconds: 1.2, passed: 3, skipped: 1, failures: [] };
const SLOW = { path: 'slow.long.test.ts', seconds: 80, passed: 2, skipped: 0, failures: [] };

test('lists the slowest files and the skipped tests, and ends with the counts', () => {
  expect(formatTestSummary([FAST, SLOW], false).split('\n')).toEqual([
    'Slowest test files:',
    '    80 s  slow.long.test.ts',
    '     1 s  fast.test.ts',
    '',
    'Skipped tests:',
    '       1  fast.test.ts',
    '',
    '5 passed, 0 failed',
  ]);
});

test('repeats each failure', () => {
  const failures = [{ name: 'adds', message: 'expected 3' }];
  expect(formatTestSummary([{ ...FAST, failures }], true)).toMatch(
    /\nFAILED fast\.test\.ts > adds\nexpected 3\n\n3 passed, 1 failed$/,
  );
});

test('a command that failed without a failed test counts as a failure', () => {
  expect(formatTestSummary([FAST], true).split('\n').at(-1)).toBe('3 passed, 1 failed');
  expect(formatTestSummary([], true).split('\n').at(-1)).toBe('0 passed, 1 failed');
});
