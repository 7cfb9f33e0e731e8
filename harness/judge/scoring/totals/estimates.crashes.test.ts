// Binomial tails and Clopper–Pearson bounds come from scipy.stats.
import { describe, expect, test } from 'vitest';
import {
  buildCrashEvidence,
  buildTestCrashOutcome,
  buildTestEvidence,
} from '../../../dev/testing/literal-evidence.ts';
import { closeToSixDigits } from '../../../dev/testing/six-digits.ts';
import type { ClusterEvidence } from './cluster.ts';
import {
  createCrashCountEstimator,
  createCrashCountThresholdEstimator,
  createCrashFractionEstimator,
  createCrashFractionThresholdEstimator,
  estimateConvergenceTime,
  estimateDetectionTime,
  estimateDetectionTimeForThreshold,
  estimateDiscardedCrashes,
  estimateEventTimeQuantile,
  estimateFirstOrLastDetection,
  estimateQuantileForThreshold,
  estimateUnobservedCrashes,
  estimateWriteOutageCount,
} from './estimates.ts';

const NO_VALUE = { value: null };
const NO_BOUNDS = { low: null, high: null };
const AT_90 = { confidence: 0.9 };

const repeat = <T>(times: number, item: T): T[] => new Array<T>(times).fill(item);
const censored = (time: number) => buildTestCrashOutcome(time, { kind: 'censored' });
const missed = (time: number) => buildTestCrashOutcome(time, { kind: 'missed' });
/** Builds crashes that are detected after 10, 20, 30 … ms, so the k-th shortest detection time is 10 · k. */
const ladder = (count: number) =>
  Array.from({ length: count }, (_, i) => buildTestCrashOutcome(10 * (i + 1)));
const noteWith = (pattern: RegExp) => expect.stringMatching(pattern);

/**
 * Evidence of 1000 time blocks without a suspicion. The lower bound on query accuracy is then 0.05^(1 /
 * 1000).
 */
const QUIET = { observedTime: 1_000_000, blocks: 1000 };
const MIN_ACCURACY = 0.05 ** (1 / 1000);

test('without events, no estimate has a value', () => {
  const nothing = buildTestEvidence();
  const estimates = [
    estimateDetectionTime(nothing),
    estimateDetectionTime(nothing, 'avg'),
    createCrashFractionEstimator('already')(nothing),
    createCrashCountEstimator('missed')(nothing),
    estimateUnobservedCrashes(nothing),
    estimateDiscardedCrashes(nothing),
    estimateWriteOutageCount(nothing),
    estimateDetectionTimeForThreshold(nothing, AT_90),
    createCrashFractionThresholdEstimator('already')(nothing, AT_90),
  ];
  expect(estimates).toEqual(repeat(9, NO_VALUE));
});

// One of the 10 crashes is an outlier. A bootstrap resample contains it Binomial(10, 0.1) times, which is 0
// at the 2.5th percentile and 3 at the 97.5th.
describe('the mean detection time', () => {
  const oneSlow = [...repeat(9, buildTestCrashOutcome(100)), buildTestCrashOutcome(200)];

  test('allows for one more slow crash, and for peers that could have been suspected already', () => {
    expect(estimateDetectionTime(buildCrashEvidence(oneSlow, QUIET), 'avg')).toEqual(
      closeToSixDigits({ value: 110, low: 100 * MIN_ACCURACY, high: 130 + (200 - 130) / 10, n: 10 }),
    );
  });

  test('can be as low as 0 if the accuracy has no bound', () => {
    expect(estimateDetectionTime(buildCrashEvidence(oneSlow), 'avg').low).toBe(0);
  });

  test('keeps its lower bound if a peer was suspected already', () => {
    const crashes = [...repeat(9, buildTestCrashOutcome(100)), buildTestCrashOutcome(0, { already: true })];
    expect(estimateDetectionTime(buildCrashEvidence(crashes), 'avg')).toEqual({
      value: 90,
      low: 70,
      high: 100,
      n: 10,
    });
  });

  test('of four times as many crashes as are kept has an interval half as wide', () => {
    const { firstCrashes } = buildCrashEvidence(oneSlow);
    const all = [...repeat(32, buildTestCrashOutcome(100)), ...repeat(8, buildTestCrashOutcome(200))];
    // The first ten crashes give a mean of 110 ms with bounds of −10 and +20. Four times as many crashes
    // halve the bounds, to −5 and +10 around 120 ms.
    expect(estimateDetectionTime(buildCrashEvidence(all, { ...QUIET, firstCrashes }), 'avg')).toEqual(
      closeToSixDigits({ value: 120, low: 115 * MIN_ACCURACY, high: 130 + (200 - 130) / 40, n: 40 }),
    );
    const tooFew = buildCrashEvidence(oneSlow.slice(1)).firstCrashes;
    expect(
      estimateDetectionTime(buildCrashEvidence(all, { ...QUIET, firstCrashes: tooFew }), 'avg'),
    ).toMatchObject(NO_BOUNDS);
  });

  test('counts an undetected crash as the longest wait, and then has no upper bound', () => {
    const crashes = [...repeat(9, buildTestCrashOutcome(100)), censored(300)];
    expect(estimateDetectionTime(buildCrashEvidence(crashes, QUIET), 'avg')).toEqual(
      closeToSixDigits({
        value: 120,
        low: 100 * MIN_ACCURACY,
        high: null,
        n: 10,
        note: noteWith(/\b10 ?%.*\b300/),
      }),
    );
  });

  test.each([
    [999, null],
    // The mean is 100 + 200 / 1001 ms. The upper bound allows for one more crash that takes 300 ms to detect.
    [1001, 100.1998 + (300 - 100.1998) / 1001],
  ])('with one undetected crash in %d has the upper bound %s', (count, high) => {
    const { firstCrashes } = buildCrashEvidence(repeat(10, buildTestCrashOutcome(100)));
    const crashes = [...repeat(count - 1, buildTestCrashOutcome(100)), censored(300)];
    const estimate = estimateDetectionTime(buildCrashEvidence(crashes, { firstCrashes }), 'avg');
    expect(estimate.high).toEqual(closeToSixDigits(high));
    expect('note' in estimate).toBe(high === null);
  });

  test('needs 10 crashes for an interval, however many observers saw them', () => {
    const evidence = buildCrashEvidence(repeat(9, [buildTestCrashOutcome(100), buildTestCrashOutcome(200)]));
    expect(estimateDetectionTime(evidence, 'avg')).toEqual({
      ...NO_BOUNDS,
      value: 150,
      n: 9,
      views: 18,
      note: noteWith(/\b10\b/),
    });
  });

  test('of a few undetected crashes has both notes', () => {
    const estimate = estimateDetectionTime(buildCrashEvidence([censored(300)]), 'avg');
    expect(estimate).toEqual({
      ...NO_BOUNDS,
      value: 300,
      n: 1,
      note: noteWith(/100 ?%.*300.*[;.] .*\b10\b/),
    });
  });

  test('for a threshold says how many crashes it needs instead of a note', () => {
    const threshold = { ...AT_90, aggregate: 'avg' } as const;
    expect(estimateDetectionTimeForThreshold(buildCrashEvidence(oneSlow), threshold)).toEqual({
      value: 110,
      low: 0,
      high: 137,
      n: 10,
    });
    expect(
      estimateDetectionTimeForThreshold(buildCrashEvidence(repeat(9, buildTestCrashOutcome(100))), threshold),
    ).toEqual({
      ...NO_BOUNDS,
      value: 100,
      n: 9,
      fewest: 10,
    });
  });
});

describe('a quantile', () => {
  test('lies between order statistics: the 6th and the 15th of 20 for the median', () => {
    const evidence = buildCrashEvidence(ladder(20));
    const median = { value: 100, low: 60, high: 150, n: 20 };
    expect(estimateDetectionTime(evidence)).toEqual(median);
    expect(estimateEventTimeQuantile(evidence.crashes, 'times', undefined, 'crashes')).toEqual(median);
  });

  test('p90 has no upper bound from fewer than 36 crashes', () => {
    // The lower bound is the 15th of 20 times, because Binomial(20, 0.9) is at most 14 with probability
    // 0.011, and at most 15 with probability 0.043.
    expect(estimateDetectionTime(buildCrashEvidence(ladder(20)), { quantile: 0.9 })).toEqual({
      value: 180,
      low: 150,
      high: null,
      n: 20,
      note: noteWith(/36 crashes/),
    });
  });

  test('is narrower if crashes are spread evenly over the heartbeat period', () => {
    // The crashes are spread evenly between heartbeats, so each is as informative as 4.6 randomly timed
    // crashes. The bounds of the median are then the 8th and the 13th of the 20 times.
    const spread = ladder(20).map((view, i) => ({ ...view, share: (i + 0.5) / 20 }));
    const evidence = buildCrashEvidence(spread, QUIET);
    expect(estimateDetectionTime(evidence)).toEqual({ value: 100, low: 80, high: 130, n: 20 });
    expect(estimateDetectionTimeForThreshold(evidence, AT_90)).toMatchObject({
      value: 100,
      low: 90,
      high: 120,
    });
  });

  test.each([
    // These 6 crashes are as informative as 24 random crashes, so the bounds are the 2nd and the 5th time.
    ['6 crashes', ladder(6), { value: 30, low: 20, high: 50, n: 6 }],
    ['5 crashes', ladder(5), { ...NO_BOUNDS, value: 30, n: 5, note: noteWith(/6 crashes/) }],
    [
      '20 crashes of which 9 were detected',
      [...ladder(9), ...repeat(11, censored(500))],
      { value: null, low: 60, high: null, n: 20, note: noteWith(/^\D*crashes\D*$/) },
    ],
  ])('uses a gain of 4 only if the median has a value and enough crashes: %s', (_, crashes, expected) => {
    expect(
      estimateEventTimeQuantile(buildCrashEvidence(crashes).crashes, 'times', undefined, 'crashes', () => 4),
    ).toEqual(expected);
  });

  test('does not ask for more crashes if censoring is why the upper bound is missing', () => {
    const evidence = buildCrashEvidence([...ladder(4), censored(500), censored(500)]);
    expect(estimateDetectionTime(evidence)).toEqual({ value: 30, low: 10, high: null, n: 6 });
  });
});

describe('several observers', () => {
  const evidence = buildCrashEvidence(
    ladder(6).map((view) => [view, buildTestCrashOutcome(view.time + 100)]),
  );
  const alone = buildCrashEvidence(ladder(6));

  test('count as views of one crash', () => {
    expect(estimateDetectionTime(evidence)).toMatchObject({ value: 60, n: 6, views: 12 });
  });

  test('have a first and a last one', () => {
    expect(estimateFirstOrLastDetection('first', evidence, undefined)).toEqual({
      value: 30,
      low: 10,
      high: 60,
      n: 6,
    });
    expect(estimateFirstOrLastDetection('last', evidence, undefined)).toEqual({
      value: 130,
      low: 110,
      high: 160,
      n: 6,
    });
    expect(estimateFirstOrLastDetection('last', evidence, { quantile: 0.9 })).toMatchObject({
      value: 160,
      note: noteWith(/36 crashes/),
    });
  });

  test('are needed for that, except with a heartbeat pattern', () => {
    expect(estimateFirstOrLastDetection('first', alone, undefined)).toEqual(NO_VALUE);
    expect(
      estimateFirstOrLastDetection('first', { ...alone, cluster: {} as ClusterEvidence }, undefined).value,
    ).toBe(30);
  });

  test('converge when the last one trusts again', () => {
    const heals = buildTestEvidence({ retrust: evidence.crashes });
    expect(estimateConvergenceTime(heals)).toEqual({ value: 130, low: 110, high: 160, n: 6 });
    expect(estimateConvergenceTime(heals, { quantile: 0.9 })).toMatchObject({
      value: 160,
      note: noteWith(/36 partitions/),
    });
    expect(estimateConvergenceTime(buildTestEvidence({ retrust: alone.crashes }))).toEqual(NO_VALUE);
  });
});

describe('the median for a threshold at 90 % confidence', () => {
  test('lies between the 7th and the 14th of 20', () => {
    expect(estimateQuantileForThreshold(buildCrashEvidence(ladder(20)).crashes, AT_90)).toEqual({
      value: 100,
      low: 70,
      high: 140,
      oneSided: 0.9,
      n: 20,
    });
  });

  test('needs 4 crashes for bounds and for a gain, because 0.5⁴ < 0.1 < 0.5³', () => {
    const withGain = (count: number) =>
      estimateQuantileForThreshold(buildCrashEvidence(ladder(count)).crashes, AT_90, () => 4);
    expect(withGain(4)).toEqual({ value: 20, low: 20, high: 30, oneSided: 0.9, n: 4 });
    expect(withGain(3)).toEqual({ ...NO_BOUNDS, value: 20, oneSided: 0.9, n: 3, fewest: 4 });
  });

  test('takes its lower bound from how long undetected crashes were observed', () => {
    const waits = ladder(20).map(({ time }) => (time % 20 === 0 ? missed(time) : censored(time)));
    expect(estimateDetectionTimeForThreshold(buildCrashEvidence(waits), AT_90)).toEqual({
      value: null,
      low: 70,
      high: null,
      oneSided: 0.9,
      n: 20,
    });
  });

  test('does not count a short wait as a detection if the median is known', () => {
    const crashes = [...repeat(5, censored(1)), ...ladder(20)];
    expect(estimateQuantileForThreshold(buildCrashEvidence(crashes).crashes, AT_90)).toMatchObject({
      value: 100,
      low: 70,
    });
  });
});

describe('10 crashes with two observers each are worth 10 independent ones', () => {
  const twice = (view: ReturnType<typeof buildTestCrashOutcome>) => [view, view];
  const evidence = buildCrashEvidence([
    ...repeat(2, twice(buildTestCrashOutcome(0, { already: true }))),
    twice(buildTestCrashOutcome(80, { wavered: true })),
    ...repeat(3, twice(missed(500))),
    ...repeat(4, twice(buildTestCrashOutcome(100))),
  ]);
  const size = { n: 10, views: 20 };

  test('for shares', () => {
    expect(createCrashFractionEstimator('already')(evidence)).toEqual(
      closeToSixDigits({ ...size, value: 0.2, low: 0.0252107, high: 0.556095 }),
    );
    expect(createCrashFractionEstimator('wavered')(evidence)).toEqual(
      closeToSixDigits({ ...size, value: 0.1, low: 0.00252858, high: 0.445016 }),
    );
  });

  test('for shares in a threshold, also with twice the data', () => {
    const { value, bounds } = createCrashFractionThresholdEstimator('already')(evidence, AT_90);
    expect(value).toBe(0.2);
    expect(bounds!(1)).toEqual(closeToSixDigits({ low: 0.0545286, high: 0.449604 }));
    expect(bounds!(2)).toEqual(closeToSixDigits({ low: 0.0902135, high: 0.360662 }));
  });

  test('for counts', () => {
    expect(createCrashCountEstimator('missed')(evidence)).toEqual(
      closeToSixDigits({ ...size, value: 6, low: 20 * 0.0667395, high: 20 * 0.652453 }),
    );
    expect(createCrashCountEstimator('censored')(evidence)).toEqual(
      closeToSixDigits({ ...size, value: 0, low: 0, high: 20 * 0.308497 }),
    );
  });

  test('but a threshold compares the count itself', () => {
    expect(createCrashCountThresholdEstimator('missed')(evidence)).toEqual({
      value: 6,
      basis: noteWith(/\b6\b.*\b20\b/),
    });
    expect(createCrashCountThresholdEstimator('missed')(buildTestEvidence()).value).toBe(0);
  });
});

describe('of 10 planned faults', () => {
  const TWO = closeToSixDigits({ value: 2, low: 0.252107, high: 5.56095, n: 10 });
  const THREE = closeToSixDigits({ value: 3, low: 0.667395, high: 6.52453, n: 10 });

  test('5 observed and 3 discarded crashes leave 2 unobserved', () => {
    const evidence = buildCrashEvidence(ladder(5), { planned: 10, discarded: 3 });
    expect(estimateUnobservedCrashes(evidence)).toEqual(TWO);
    expect(estimateDiscardedCrashes(evidence)).toEqual(THREE);
  });

  test('11 can happen in scored time, because an earlier one was late', () => {
    const evidence = buildTestEvidence({ planned: 10, discarded: 11 });
    expect(estimateUnobservedCrashes(evidence)).toEqual(
      closeToSixDigits({ value: 0, low: 0, high: 3.08497, n: 10 }),
    );
    expect(estimateDiscardedCrashes(evidence)).toEqual(
      closeToSixDigits({ value: 11, low: 11 * 0.025 ** (1 / 11), high: 11, n: 10 }),
    );
  });

  test('2 cause a write outage', () => {
    expect(
      estimateWriteOutageCount(
        buildTestEvidence({ struck: 10, outages: buildCrashEvidence(ladder(2)).crashes }),
      ),
    ).toEqual(TWO);
  });
});
