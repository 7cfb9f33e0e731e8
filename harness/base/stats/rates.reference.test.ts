// Reference quantiles come from scipy.stats. In the comments below, G(p, shape) is the p-quantile of the
// gamma distribution.
import { describe, expect, test } from 'vitest';
import { closeToSixDigits } from '../../dev/testing/six-digits.ts';
import type { TimeBlockSeries } from './blocks.ts';
import {
  accuracyLowerBoundWithoutSuspicions,
  estimateClusterRobustError,
  estimateRateFromBlocks,
  falsePositiveDurationBounds,
  getBlockValues,
  sumAdjacentBlockPairs,
  suspectedTimeFractionBounds,
} from './rates.ts';

/** The 97.5% quantile of Student's t distribution with 7 degrees of freedom. `T15` is the same for 15. */
const T7 = 2.36462;
const T15 = 2.13145;
const NO_BOUNDS = { low: null, high: null };

const repeat = <T>(times: number, ...items: T[]): T[] =>
  Array.from({ length: times }, () => items).flat() as T[];

/**
 * Builds time blocks of one second with the given numbers of false positives. By default, each false positive
 * lasts 50 ms.
 */
function seconds(count: number[], given: Partial<TimeBlockSeries> = {}): TimeBlockSeries[] {
  return [
    { count, observedTime: count.map(() => 1000), suspected: count.map((events) => 50 * events), ...given },
  ];
}

const STEADY = repeat(8, 1);
const BURST = [8, 0, 0, 0, 0, 0, 0, 0];

describe('the error of a sum', () => {
  test('is t · √(n / (n − 1) · Σ residual²), from 8 blocks on', () => {
    const variance = (8 / 7) * 8 * 9;
    expect(estimateClusterRobustError([repeat(4, 3, -3)])).toEqual(
      closeToSixDigits({ variance, half: T7 * Math.sqrt(variance), blocks: 8, eventSize: 0 }),
    );
    expect(estimateClusterRobustError([[3, -3, 3, -3, 3, -3, 0]])).toBeUndefined();
  });

  test('comes from joined blocks if neighbours are alike', () => {
    // Merging adjacent blocks gives 8 blocks, each with a residual of +2 or −2.
    const variance = (8 / 7) * 8 * 4;
    expect(estimateClusterRobustError([repeat(4, 1, 1, -1, -1)])).toEqual(
      closeToSixDigits({ variance, half: T7 * Math.sqrt(variance), blocks: 8, eventSize: 0 }),
    );
  });

  test('comes from single blocks unless joined ones give a larger error', () => {
    const variance = (16 / 15) * 16;
    expect(estimateClusterRobustError([repeat(8, 1, -1)])).toEqual(
      closeToSixDigits({ variance, half: T15 * Math.sqrt(variance), blocks: 16, eventSize: 0 }),
    );
    expect(estimateClusterRobustError([repeat(16, 0)])).toEqual({
      variance: 0,
      half: 0,
      blocks: 16,
      eventSize: 0,
    });
  });

  test('joins blocks within each stretch until every stretch has only one', () => {
    const stretches = [[2], [1, 1], [1, 1], [1, 1], [-1, -1], [-1, -1], [-1, -1], [-2]];
    expect(estimateClusterRobustError(stretches)).toMatchObject(
      closeToSixDigits({ variance: (8 / 7) * 8 * 4, blocks: 8, eventSize: 0 }),
    );
  });

  test('keeps an odd block at the end by itself', () => {
    expect(sumAdjacentBlockPairs([1, 2, 4, 8, 16])).toEqual([3, 12, 16]);
    expect(sumAdjacentBlockPairs([1, 2])).toEqual([3]);
  });
});

describe('a rate', () => {
  test('weighs blocks by their observed time, and leaves out those without any', () => {
    const observedTime = [2000, 2000, 0, 500, 500, 500, 500, 1000, 1000];
    // The rate is one false positive per second. The residuals of the blocks are 1, −1, 0.5, −0.5, 0.5, −0.5,
    // 0 and 0, and their squares add up to 3.
    expect(estimateRateFromBlocks(seconds([3, 1, 0, 1, 0, 1, 0, 1, 1], { observedTime }))).toEqual(
      closeToSixDigits({
        value: 8 / 8000,
        low: 3.45383 / 8000, // The gamma quantile G(0.025, 8).
        high: 15.7632 / 8000, // The gamma quantile G(0.975, 9).
        count: 8,
        observedTime: 8000,
        clustering: 1,
        dispersion: ((8 / 7) * 3) / 8,
        blocks: 8,
        method: 'poisson',
      }),
    );
  });

  test('of a burst has the interval of fewer independent events', () => {
    // The variance of the count is 8 / 7 · (7² + 7 · 1²) = 64. The 8 clustered false positives therefore
    // count as 8 / 11.6444 = 0.687024 independent events.
    const clustering = (64 / 8) * (T7 / 1.95996) ** 2;
    expect(estimateRateFromBlocks(seconds(BURST))).toEqual(
      closeToSixDigits({
        value: 8 / 8000,
        low: (0.00404506 * clustering) / 8000, // The gamma quantile G(0.025, 0.687024).
        high: (5.01766 * clustering) / 8000, // The gamma quantile G(0.975, 1.687024).
        count: 8,
        observedTime: 8000,
        clustering,
        dispersion: 8,
        blocks: 8,
        method: 'clustered',
      }),
    );
  });

  test('counts as clustered only above a dispersion of 1.3', () => {
    // Both samples have 22 false positives in 11 blocks.
    // Their dispersions are 11 / 10 · 26 / 22 = 1.3 and 11 / 10 · 28 / 22 = 1.4.
    const atLimit = estimateRateFromBlocks(seconds([4, 0, 4, 0, 4, 0, 3, 1, 2, 2, 2]));
    expect(atLimit).toMatchObject({ dispersion: 1.3, method: 'poisson', clustering: 1 });
    const above = estimateRateFromBlocks(seconds([4, 0, 4, 0, 4, 0, 3, 1, 3, 1, 2]));
    expect(above).toMatchObject(closeToSixDigits({ dispersion: 1.4, method: 'clustered' }));
  });

  test('without events is bounded by ln 20 over the trusted time', () => {
    expect(estimateRateFromBlocks(seconds([0, 0], { suspected: [400, 100] }))).toEqual(
      closeToSixDigits({
        value: 0,
        low: 0,
        high: Math.log(20) / 1500,
        count: 0,
        observedTime: 1500,
        clustering: 1,
        dispersion: 1,
        blocks: 2,
        method: 'unseen',
      }),
    );
    expect(estimateRateFromBlocks(seconds([0], { suspected: [1000] })).high).toBeNull();
  });

  test('from 7 blocks has only Markov’s lower bound', () => {
    expect(estimateRateFromBlocks(seconds(repeat(7, 2)))).toEqual({
      low: expect.closeTo(14 / 7000 / 20, 12),
      high: null,
      value: 14 / 7000,
      count: 14,
      observedTime: 7000,
      clustering: null,
      dispersion: 1,
      blocks: 7,
      method: 'too few blocks',
    });
  });
});

// The expected bounds are mean · w / G(0.975, w) and mean · w / G(0.025, w), where the mean duration is
// always 50 ms. The gamma shape is w = 1 / max(m, (e · m + 10 / e) / (e + 10)), for e independent events and
// a measured squared relative error m.
describe('the mean duration', () => {
  test.each([
    // There are 8 independent events with a squared relative error of 0, so the gamma shape is 14.4.
    ['equal lengths', seconds(STEADY), 31.669, 90.5725],
    // The squared relative error is (t / 1.96)² · 8 / 7 · 800 / 400² = 0.00831745, so the gamma shape is
    // 13.6722.
    ['similar lengths', seconds(STEADY, { suspected: repeat(4, 40, 60) }), 31.3359, 92.219],
    // The squared relative error is (t / 1.96)² · 8 / 7 · 89600 / 400² = 0.931554, and the gamma shape is its
    // inverse.
    ['one outlier', seconds(STEADY, { suspected: [330, ...repeat(7, 10)] }), 13.9715, 1591.7],
    // The 32 clustered false positives count as 32 / 6.65396 independent events, so the gamma shape is
    // 7.12198.
    ['four bursts', seconds(repeat(4, 8, 0)), 26.9219, 123.174],
    // Three independent events give a gamma shape of 3.9.
    ['three events', seconds([1, 1, 1, 0, 0, 0, 0, 0]), 22.6309, 187.58],
    // Two independent events give a gamma shape of 2.4, and are too few for an upper bound.
    ['two events', seconds([1, 1, 0, 0, 0, 0, 0, 0]), 19.1981, null],
    // A single burst counts as one independent event, which gives a gamma shape of 1.1.
    ['one burst', seconds(BURST), 14.117, null],
  ])('of %s', (_, stretches, low, high) => {
    expect(falsePositiveDurationBounds(stretches)).toEqual(closeToSixDigits({ low, high }));
  });

  test('outside partitions uses only that part of the suspicions', () => {
    const partly = seconds(STEADY, { suspectedReachable: repeat(8, 20) });
    expect(falsePositiveDurationBounds(partly, 'suspectedReachable')).toEqual(
      closeToSixDigits({ low: 12.6676, high: 36.229 }),
    );
    const never = seconds(STEADY, { suspectedReachable: repeat(8, 0) });
    expect(falsePositiveDurationBounds(never, 'suspectedReachable')).toEqual({ low: 0, high: null });
  });

  test('has no bounds without events, or from 7 blocks', () => {
    expect(falsePositiveDurationBounds(seconds(repeat(8, 0)))).toEqual(NO_BOUNDS);
    expect(falsePositiveDurationBounds(seconds(repeat(7, 1)))).toEqual(NO_BOUNDS);
  });
});

describe('the share of time in suspicion', () => {
  test('combines the errors of rate and duration on a log scale', () => {
    // The factors combine the errors of the rate and of the mean duration.
    // The lower factor is exp √(ln²(8 / 3.45383) + ln²(50 / 31.669)) = 2.60148.
    // The upper factor is exp √(ln²(15.7632 / 8) + ln²(90.5725 / 50)) = 2.46369.
    const bounds = (share: number) => closeToSixDigits({ low: share / 2.60148, high: share * 2.46369 });
    const stretches = seconds(STEADY, { suspectedReachable: repeat(8, 20) });
    expect(suspectedTimeFractionBounds(stretches)).toEqual(bounds(0.05));
    expect(suspectedTimeFractionBounds(stretches, 'suspectedReachable')).toEqual(bounds(0.02));
    expect(suspectedTimeFractionBounds(seconds(STEADY), 'suspectedReachable')).toEqual(bounds(0.05));
  });

  test('is at most 1', () => {
    expect(suspectedTimeFractionBounds(seconds(STEADY, { suspected: repeat(8, 500) })).high).toBe(1);
  });

  test('is bounded by the share of affected blocks if durations have no upper bound', () => {
    // The expected upper bounds are the Clopper–Pearson bounds for 1, 2 and 0 affected blocks out of 8.
    expect(suspectedTimeFractionBounds(seconds(BURST))).toEqual(
      closeToSixDigits({ low: 0.05 / 198.009, high: 0.52651 }),
    );
    const uncounted = seconds(repeat(8, 0), { suspected: [5, 5, 0, 0, 0, 0, 0, 0] });
    expect(suspectedTimeFractionBounds(uncounted)).toEqual(closeToSixDigits({ low: 0, high: 0.650856 }));
    const partitioned = seconds(STEADY, { suspectedReachable: repeat(8, 0) });
    expect(suspectedTimeFractionBounds(partitioned, 'suspectedReachable')).toEqual(
      closeToSixDigits({ low: 0, high: 0.369417 }),
    );
  });

  test('has no bounds from 7 blocks', () => {
    expect(suspectedTimeFractionBounds(seconds(repeat(7, 1)))).toEqual(NO_BOUNDS);
  });
});

test('n blocks without suspicion bound the accuracy by the n-th root of the chance of error', () => {
  expect(accuracyLowerBoundWithoutSuspicions(8, 1 / 256)).toEqual(closeToSixDigits(0.5));
  expect(accuracyLowerBoundWithoutSuspicions(7, 1 / 256)).toBeNull();
});

test('without partitions, all suspected time is reachable time', () => {
  const [stretch] = seconds([1, 2]);
  expect(getBlockValues(stretch!, 'suspectedReachable')).toEqual([50, 100]);
  expect(getBlockValues(stretch!, 'count')).toEqual([1, 2]);
});
