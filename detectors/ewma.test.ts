import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { closeToEach, timeoutsAfterGaps } from './testdata/timeouts.ts';

test('uses the interval and a quarter of it until there are two gaps, then the weighted moments', () => {
  // The second gap is 40 above the mean, so mean = 80 + 0.2·40 = 88 and variance = 0.8·0.2·40² = 16². The
  // third is 10 below, so mean = 86 and variance = 0.8·(256 + 0.2·10²).
  expect(timeoutsAfterGaps(createTestDetector('ewma', { l: 2, lambda: 0.2 }), [80, 120, 78])).toEqual(
    closeToEach([100 + 2 * 25, 100 + 2 * 25, 88 + 2 * 16, 86 + 2 * Math.sqrt(220.8)]),
  );
});

test('the deviation is at least minStd', () => {
  expect(
    timeoutsAfterGaps(createTestDetector('ewma', { l: 2, lambda: 0.2, minStd: '30ms' }), [80, 120]),
  ).toEqual(closeToEach([100 + 2 * 30, 100 + 2 * 30, 88 + 2 * 30]));
});
