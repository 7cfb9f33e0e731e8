import { expect, test } from 'vitest';
import type { CheckResult } from '../base/result/checks.ts';
import { acceptKnownFailures } from './known-failures.ts';

const LEAK = { name: 'no-leak', level: 'fail', verdict: 'fail' };

function acceptLeak(leakingEnds: string[], knownEnds: string[]): CheckResult {
  const ends = leakingEnds.map((end) => ({ end, why: `the ${end} leaks` }));
  const scenario = { id: 'reconnect', checks: [{ ...LEAK, ends }], warnings: [] };
  const entries = knownEnds.map((end) => `reconnect/${LEAK.name}/${end}`);
  return acceptKnownFailures([scenario], entries)[0].checks[0];
}

test.each([
  ['server', 'client'],
  ['client', 'server'],
])('an accepted leak of the %s hides none of the %s', (knownEnd, end) => {
  expect(acceptLeak([knownEnd, end], [knownEnd])).toMatchObject({ level: 'fail', knownEnd, ends: [{ end }] });
  expect(acceptLeak([end], [knownEnd])).toMatchObject({ level: 'fail', ends: [{ end }] });
});

test.each([[['server']], [['server', 'client']]])(
  'a leak only warns if all its ends are accepted: %j',
  (ends) => {
    expect(acceptLeak(ends, ends)).toMatchObject({ verdict: 'fail', level: 'warn', known: true });
  },
);
