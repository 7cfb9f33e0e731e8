import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

const params = { k: 2, a: 0.5, b: 0.25 };

test('starts with the interval, restarts with the first gap, and smooths later gaps', () => {
  // RTTVAR starts as half of the first gap. After the second gap, RTTVAR = 0.75·40 + 0.25·|80 − 160| = 50 and
  // SRTT = 0.5·80 + 0.5·160 = 120.
  expect(timeoutsAfterGaps(createTestDetector('rto', params), [80, 160])).toEqual([
    100 + 2 * 50,
    80 + 2 * 40,
    120 + 2 * 50,
  ]);
});

test('the deviation is at least minVar', () => {
  expect(timeoutsAfterGaps(createTestDetector('rto', { ...params, minVar: '45ms' }), [80])).toEqual([
    100 + 2 * 50,
    80 + 2 * 45,
  ]);
});
