import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { closeToEach, timeoutsAfterGaps } from './testdata/timeouts.ts';

/** With λ = 0.4, √(λ/(2−λ)) is 0.5. For the first gap on the chart, the timeout reduces to μ0 + l·σ0. */
const chart = (params: Record<string, unknown>) =>
  createTestDetector('control-chart', { lambda: 0.4, l: 2, learn: 4, ...params });

/** The gaps of the learning period. Their mean is 120 ms and their deviation is 20 ms. */
const FIRST_GAPS = [100, 140, 140, 100];

test.each([
  ['mean and deviation', {}, 100 + 2 * 25, 120 + 2 * 20],
  ['only the deviation', { mean: '200ms' }, 200 + 2 * 25, 200 + 2 * 20],
  ['only the mean', { deviation: '5ms' }, 100 + 2 * 5, 120 + 2 * 5],
  ['a deviation of at least minStd', { minStd: '30ms' }, 100 + 2 * 25, 120 + 2 * 30],
])('learns %s from the first gaps, and uses the interval until then', (_, params, before, after) => {
  expect(timeoutsAfterGaps(chart(params), FIRST_GAPS)).toEqual(
    closeToEach([before, before, before, before, after]),
  );
});

test('after learning, a long gap shortens the timeout and the control limit widens', () => {
  // The weighted mean becomes 0.4·170 + 0.6·120 = 140, and then 0.4·90 + 0.6·140 = 120.
  expect(timeoutsAfterGaps(chart({}), [...FIRST_GAPS, 170, 90]).slice(-2)).toEqual(
    closeToEach([
      (120 + 2 * 20 * 0.5 * Math.sqrt(1 - 0.6 ** 4) - 0.6 * 140) / 0.4,
      (120 + 2 * 20 * 0.5 * Math.sqrt(1 - 0.6 ** 6) - 0.6 * 120) / 0.4,
    ]),
  );
});

test('with a given mean and deviation, the first gap is already on the chart', () => {
  // The weighted mean becomes 0.4·150 + 0.6·100 = 120.
  expect(timeoutsAfterGaps(chart({ mean: '100ms', deviation: '10ms' }), [150])).toEqual(
    closeToEach([100 + 2 * 10, (100 + 2 * 10 * 0.5 * Math.sqrt(1 - 0.6 ** 4) - 0.6 * 120) / 0.4]),
  );
});

test('the control limit settles at μ0 + l·σ0·√(λ/(2−λ))', () => {
  const timeouts = timeoutsAfterGaps(chart({ mean: '100ms', deviation: '10ms' }), new Array(60).fill(100));
  expect(timeouts.at(-1)).toBeCloseTo((100 + 2 * 10 * 0.5 - 0.6 * 100) / 0.4, 9);
});
