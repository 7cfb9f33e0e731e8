import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { closeToEach, timeoutsAfterGaps } from './testdata/timeouts.ts';

test('uses the interval and a quarter of it until there are two gaps, then the weighted moments', () => {
  // d = 40: m = 80 + 0.2·40 = 88, v = 0.8·0.2·40² = 16². Then d = −10: m = 86, v = 0.8·(256 + 0.2·10²)
  expect(timeoutsAfterGaps(createTestDetector('ewma', { l: 2, lambda: 0.2 }), [80, 120, 78])).toEqual(
    closeToEach([100 + 2 * 25, 100 + 2 * 25, 88 + 2 * 16, 86 + 2 * Math.sqrt(220.8)]),
  );
});

test('the deviation is at least minStd', () => {
  expect(
    timeoutsAfterGaps(createTestDetector('ewma', { l: 2, lambda: 0.2, minStd: '30ms' }), [80, 120]),
  ).toEqual(closeToEach([100 + 2 * 30, 100 + 2 * 30, 88 + 2 * 30]));
});
