import { expect, test } from 'vitest';
import { markCutChecksInconclusive } from './message-limit.ts';

test('a trial that was cut short passes nothing, and still fails', () => {
  const checks = [{ verdict: 'pass' }, { verdict: 'fail' }];
  expect(markCutChecksInconclusive(checks, [])).toEqual(checks);
  expect(markCutChecksInconclusive(checks, [3_600_000])).toEqual([
    { verdict: 'inconclusive', why: expect.stringContaining('limit on messages') },
    { verdict: 'fail' },
  ]);
});
