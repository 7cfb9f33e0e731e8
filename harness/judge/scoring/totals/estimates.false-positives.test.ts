// Poisson bounds come from scipy.stats. The bounds of STEADY and BURST are derived in
// base/stats/rates.reference.test.ts.
import { describe, expect, test } from 'vitest';
import { buildFalsePositiveEvidence, buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import { closeToSixDigits } from '../../../dev/testing/six-digits.ts';
import {
  createSuspicionCountEstimator,
  estimateAccuracyForThreshold,
  estimateAccuracyOutsidePartitions,
  estimateFalsePositiveDuration,
  estimateFalsePositiveDurationForThreshold,
  estimateFalsePositiveRate,
  estimateFalsePositiveRateForThreshold,
  estimateHourlyRateFromCount,
  estimateQueryAccuracy,
  estimateReplayAccuracyForThreshold,
  sumSuspicionCounts,
} from './estimates.ts';
import type { TraceReplayMeasurements } from './metric.ts';

const NO_VALUE = { value: null };
const NO_BOUNDS = { low: null, high: null };
const AT_90 = { confidence: 0.9 };
const HOUR = 3_600_000;
/** Converts a count in 8 seconds to a rate per hour. */
const PER_HOUR = 450;

const repeat = (times: number, amount: number) => new Array<number>(times).fill(amount);
const textWith = (pattern: RegExp) => expect.stringMatching(pattern);
const ANY_TEXT = textWith(/\w/);

const QUIET = buildFalsePositiveEvidence(repeat(8, 0));
const STEADY = buildFalsePositiveEvidence(repeat(8, 1));
const BURST = buildFalsePositiveEvidence([8, ...repeat(7, 0)]);
const SHORT = buildFalsePositiveEvidence(repeat(4, 2));

test('without observed time, no estimate has a value', () => {
  const nothing = buildTestEvidence();
  const estimates = [
    estimateFalsePositiveRate(nothing),
    estimateFalsePositiveDuration(nothing),
    estimateQueryAccuracy(nothing),
    estimateAccuracyOutsidePartitions(nothing),
    estimateFalsePositiveRateForThreshold(nothing, AT_90),
    estimateAccuracyForThreshold(nothing, AT_90),
  ];
  expect(estimates).toEqual(new Array(6).fill(NO_VALUE));
});

describe('a count of false positives', () => {
  test('adds up the three causes', () => {
    expect(sumSuspicionCounts({ clean: 1, stall: 2, partition: 4, byObserver: 8 })).toBe(7);
  });

  test('of one kind has a Poisson interval, widened by the clustering of all kinds', () => {
    expect(createSuspicionCountEstimator(() => 2)(STEADY)).toEqual(
      closeToSixDigits({ value: 2, low: 0.242209, high: 7.22469 }),
    );
    expect(createSuspicionCountEstimator(() => 8)(BURST)).toEqual(
      closeToSixDigits({ value: 8, low: 0.0471024, high: 58.4278 }),
    );
    expect(createSuspicionCountEstimator(() => 2)(SHORT)).toEqual({ ...NO_BOUNDS, value: 2 });
  });

  test('of 0 allows for one fault that affects 3 pairs at once', () => {
    expect(createSuspicionCountEstimator(() => 0)({ ...QUIET, maxPairsPerFault: 3 })).toEqual(
      closeToSixDigits({ value: 0, low: 0, high: 3 * Math.log(40) }),
    );
  });
});

describe('the false positive rate', () => {
  test('of independent events has the Poisson interval, however many pairs a fault affects', () => {
    expect(estimateFalsePositiveRate({ ...STEADY, maxPairsPerFault: 3 })).toEqual(
      closeToSixDigits({ value: 3600, low: 3.45383 * PER_HOUR, high: 15.7632 * PER_HOUR, n: 8 }),
    );
  });

  test('without events follows the rule of three, times the pairs that one fault affects', () => {
    expect(estimateFalsePositiveRate({ ...QUIET, maxPairsPerFault: 3 })).toEqual(
      closeToSixDigits({ value: 0, low: 0, high: 3 * Math.log(20) * PER_HOUR, n: 0, note: textWith(/95/) }),
    );
  });

  test('has no upper bound if the peer was never trusted', () => {
    expect(estimateFalsePositiveRate(buildFalsePositiveEvidence([0], { suspected: [1000] })).high).toBeNull();
  });

  test('of a burst is wider, and its note has the dispersion and the number of blocks', () => {
    expect(estimateFalsePositiveRate(BURST)).toEqual(
      closeToSixDigits({
        value: 3600,
        low: 0.0471024 * PER_HOUR,
        high: 58.4278 * PER_HOUR,
        n: 8,
        note: textWith(/8\.0.*\b8\b/),
      }),
    );
  });

  test('mentions the number of blocks only below 30', () => {
    // Each trial has a single time block, so no blocks are merged. All 8 false positives fall into one block,
    // which gives a dispersion of 8.
    const noteOf = (blocks: number) => {
      const stretches = [8, ...repeat(blocks - 1, 0)].flatMap(
        (count) => buildFalsePositiveEvidence([count]).stretches,
      );
      return estimateFalsePositiveRate(buildTestEvidence({ stretches, observedTime: 1000 * blocks })).note;
    };
    expect(noteOf(29)).toMatch(/8\.0.*\b29\b/);
    expect(noteOf(30)).toMatch(/8\.0\W*$/);
  });

  test('from 4 blocks has only a lower bound, and its note says that it needs 8', () => {
    expect(estimateFalsePositiveRate(SHORT)).toEqual({
      low: expect.closeTo(7200 / 20),
      high: null,
      value: 7200,
      n: 8,
      note: textWith(/\b8\b.*\b4\b/),
    });
  });
});

describe('the rate for a threshold at 90 % confidence', () => {
  test('has one-sided Poisson bounds, also with twice the data', () => {
    const { bounds, ...estimate } = estimateFalsePositiveRateForThreshold(STEADY, AT_90);
    expect(estimate).toEqual({ value: 3600, basis: textWith(/^\D*8\D+8 link-seconds$/) });
    expect(bounds!(1)).toEqual(closeToSixDigits({ low: 4.65612 * PER_HOUR, high: 12.9947 * PER_HOUR }));
    expect(bounds!(2)).toEqual(
      closeToSixDigits({ low: (11.1353 * PER_HOUR) / 2, high: (22.4516 * PER_HOUR) / 2 }),
    );
  });

  test('counts 8 events in clusters of 4 as 2', () => {
    const { value, bounds } = estimateHourlyRateFromCount(
      { count: 8, observedTime: 2 * HOUR, clustering: 4 },
      0.9,
    );
    expect(value).toBe(4);
    expect(bounds!(1)).toEqual(closeToSixDigits({ low: (4 * 0.531812) / 2, high: (4 * 5.32232) / 2 }));
  });

  test('without events allows for one fault that affects 3 pairs at once', () => {
    const { bounds } = estimateFalsePositiveRateForThreshold({ ...QUIET, maxPairsPerFault: 3 }, AT_90);
    expect(bounds!(1)).toEqual(closeToSixDigits({ low: 0, high: 3 * Math.LN10 * PER_HOUR }));
  });

  test('states the assumption of independence only without events and without clustering', () => {
    const basis = (clustering: number) =>
      estimateHourlyRateFromCount({ count: 0, observedTime: 2 * HOUR, clustering }, 0.9).basis;
    expect(basis(1)).toMatch(/2 link-hours.*independen/);
    expect(basis(3)).toMatch(/^(no|0 ).*2 link-hours$/);
  });

  test('is inconclusive without observed time, and has only a lower bound if clustering is unknown', () => {
    expect(estimateHourlyRateFromCount({ count: 0, observedTime: 0, clustering: 1 }, 0.9)).toEqual({
      value: null,
      settled: { verdict: 'inconclusive', why: ANY_TEXT },
    });
    expect(estimateFalsePositiveRateForThreshold(SHORT, AT_90).bounds(1)).toEqual({
      low: expect.closeTo(7200 / 10),
      high: null,
    });
  });

  test('fails only if live peers were suspected all the time', () => {
    const suspectedFor = (time: number) =>
      estimateFalsePositiveRateForThreshold(buildFalsePositiveEvidence([0], { suspected: [time] }), AT_90);
    expect(suspectedFor(1000)).toEqual({ value: null, settled: { verdict: 'fail', why: ANY_TEXT } });
    expect(suspectedFor(999).value).toBe(0);
  });
});

test('the duration of false positives is suspected time over their number', () => {
  const duration = closeToSixDigits({ value: 400 / 8, low: 31.669, high: 90.5725 });
  expect(estimateFalsePositiveDuration(STEADY)).toEqual({ ...duration, n: 8 });
  expect(estimateFalsePositiveDurationForThreshold(STEADY)).toEqual(duration);
});

describe('accuracy', () => {
  const OF_STEADY = closeToSixDigits({ value: 0.95, low: 1 - 0.123185, high: 1 - 0.0192198 });
  const OF_QUIET = closeToSixDigits({ value: 1, low: 0.05 ** (1 / 8), high: 1, note: textWith(/95/) });

  test('is the complement of the share of time in suspicion', () => {
    expect(estimateQueryAccuracy(STEADY)).toEqual(OF_STEADY);
    expect(estimateAccuracyForThreshold(STEADY, AT_90)).toEqual(OF_STEADY);
  });

  test('without suspicions has a one-sided lower bound', () => {
    expect(estimateQueryAccuracy(QUIET)).toEqual(OF_QUIET);
    expect(estimateAccuracyOutsidePartitions(QUIET)).toEqual(OF_QUIET);
  });

  test('without suspicions has the confidence of a threshold, also with twice the data', () => {
    const { value, bounds } = estimateAccuracyForThreshold(QUIET, AT_90);
    expect(value).toBe(1);
    expect(bounds!(2)).toEqual(closeToSixDigits({ low: 0.1 ** (1 / 16), high: 1 }));
  });

  test('from 4 blocks has no interval', () => {
    expect(estimateQueryAccuracy(SHORT)).toEqual({ ...NO_BOUNDS, value: 0.9 });
    expect(estimateAccuracyOutsidePartitions(SHORT)).toEqual({ ...NO_BOUNDS, value: 0.9 });
  });

  describe('outside partitions', () => {
    // Reachable peers were suspected for 160 of 8000 ms. The confidence interval is 0.768793% to 4.92738% of
    // the observed time.
    const evidence = buildFalsePositiveEvidence(repeat(8, 1), { suspectedReachable: repeat(8, 20) });

    test('refers to reachable time', () => {
      expect(estimateAccuracyOutsidePartitions({ ...evidence, reachable: 4000 })).toEqual(
        closeToSixDigits({ value: 0.96, low: 1 - 2 * 0.0492738, high: 1 - 2 * 0.00768793 }),
      );
    });

    test('is never below 0, and has no value if a link was always cut', () => {
      expect(estimateAccuracyOutsidePartitions({ ...evidence, reachable: 200 })).toMatchObject(
        closeToSixDigits({ value: 0.2, low: 0 }),
      );
      expect(estimateAccuracyOutsidePartitions({ ...evidence, reachable: 0 })).toEqual(NO_VALUE);
    });
  });
});

describe('accuracy on a recording', () => {
  const replayed = (value: number, low: number | null, chances: number) => {
    const bounds = {
      accuracy: { low, high: Math.max(value, 0.99) },
      falsePositiveDuration: NO_BOUNDS,
      chances,
    };
    return estimateReplayAccuracyForThreshold({ accuracy: value, bounds } as TraceReplayMeasurements, {
      confidence: 0.975,
    });
  };

  test('has no bounds if it was replayed without intervals', () => {
    expect(estimateReplayAccuracyForThreshold({ accuracy: 0.9 } as TraceReplayMeasurements, AT_90)).toEqual({
      ...NO_BOUNDS,
      value: 0.9,
    });
  });

  test('without suspicions is bounded by how often the longest silence could have come', () => {
    expect(replayed(1, 0.5, 10).bounds!(2)).toEqual(closeToSixDigits({ low: 0.025 ** (1 / 20), high: 1 }));
  });

  test('has its own bounds, which halve with four times the data', () => {
    const { value, bounds } = replayed(0.95, 0.85, 1000);
    expect(value).toBe(0.95);
    expect(bounds!(4)).toEqual(closeToSixDigits({ low: 0.9, high: 0.97 }));
  });

  test('is never surer than without any suspicion', () => {
    expect(replayed(0.95, 0.85, 10).bounds!(1)).toEqual(
      closeToSixDigits({ low: 0.025 ** (1 / 10), high: 0.99 }),
    );
  });

  test('has no lower bound if either of the two is missing', () => {
    expect(replayed(0.95, null, 1000).bounds!(1).low).toBeNull();
    expect(replayed(0.95, 0.85, 7).bounds!(1).low).toBeNull();
  });
});
