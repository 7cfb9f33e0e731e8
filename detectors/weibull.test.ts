import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { timeoutsAfterGaps } from './testdata/timeouts.ts';

/** At this threshold, the timeout is the scale of the distribution. */
const threshold = 1 / Math.LN10;
/**
 * The Weibull scale for a mean of 100 ms and a deviation of 25 ms. Γ(1 + 2/k) / Γ(1 + 1/k)² = 1.0625 gives
 * the shape k = 4.5422, and the scale is 100 / Γ(1 + 1/k).
 */
const SCALE_OF_INTERVAL = expect.closeTo(109.52, 2);

test('uses the interval and a quarter of it until there are two gaps, then the gaps in the window', () => {
  // The gaps 0 and 300 have equal mean and deviation, so the distribution is exponential.
  expect(timeoutsAfterGaps(createTestDetector('weibull', { threshold, window: 2 }), [300, 0, 400])).toEqual([
    SCALE_OF_INTERVAL,
    SCALE_OF_INTERVAL,
    expect.closeTo(150, 6),
    expect.closeTo(200, 6),
  ]);
});

test('falls back to the interval if all gaps are 0', () => {
  expect(timeoutsAfterGaps(createTestDetector('weibull', { threshold }), [0, 0]).at(-1)).toEqual(
    SCALE_OF_INTERVAL,
  );
});

test('with exponential gaps, φ rises by 1 in every ln 10 mean gaps', () => {
  const weibull = createTestDetector('weibull', { threshold: 3 });
  expect(timeoutsAfterGaps(weibull, [300, 0]).at(-1)).toBeCloseTo(3 * Math.LN10 * 150, 5);
  expect(weibull.suspicion!(1300 + 2 * Math.LN10 * 150)).toBeCloseTo(2, 6);
  expect([1299, 1300].map((now) => weibull.suspicion!(now))).toEqual([0, 0]);
});
