import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { closeToEach, timeoutsAfterGaps } from './testdata/timeouts.ts';

test('the timeout is a multiple of the mean gap in the window, or of the interval before the first gap', () => {
  const exponential = createTestDetector('exponential', { threshold: 2 / Math.LN10, window: 2 });
  expect(timeoutsAfterGaps(exponential, [80, 140, 200])).toEqual(
    closeToEach([2 * 100, 2 * 80, 2 * 110, 2 * 170]),
  );
});
