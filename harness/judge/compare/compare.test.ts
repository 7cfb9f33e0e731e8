import { describe, expect, test } from 'vitest';
import type { PerTrialValues } from '../../base/result/row.ts';
import { Rng } from '../../base/stats/random.ts';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { listMetricsThatDependOn, perCandidateMetrics } from '../scoring/totals/metrics.ts';
import { compareSides } from './compare.ts';
import type { ComparisonSide, ComparisonSideScenario, MetricComparison } from './result.ts';

/**
 * Generates per-trial results with bursts of false positives and four crashes per trial. `impairment` sets
 * the mean number of bursts in each trial, and is the same for both compared results.
 */
function columns(impairment: readonly number[], random: Rng, rate = 1, time = 1): PerTrialValues {
  const falsePositives = impairment.map((mean) => {
    let count = 0;
    for (let at = random.exponential(1); at < rate * mean; at += random.exponential(1))
      count += 1 + random.below(3);
    return [count];
  });
  return {
    falsePositives,
    suspected: falsePositives.map(([count]) => [20 * count! * (0.5 + random.float())]),
    detection: impairment.map(() =>
      Array.from({ length: 4 }, () => time * (250 + 100 * random.float() + (random.float() < 0.1 ? 80 : 0))),
    ),
    outcomes: impairment.map(() => 'dddd'),
  };
}

function family(random: Rng, trials: number, rate = 1, time = 1) {
  const impairment = Array.from({ length: trials }, () => 2 * random.exponential(1));
  const labels = ['one x=1', 'two x=1', 'three x=1'];
  const rows = (own: number, longer: number) =>
    Object.fromEntries(labels.map((label) => [label, columns(impairment, random, own, longer)]));
  return [buildComparisonSide(rows(1, 1)), buildComparisonSide(rows(rate, time), {}, 'b')] as const;
}

test('rarely finds a difference between samples of the same distribution, even without a margin', () => {
  const random = new Rng(1, 'families');
  const families = 150;
  let worse = 0;
  let better = 0;
  for (let i = 0; i < families; i++) {
    const { verdicts } = compareSides(...family(random, 24), {
      ...DEFAULT_TEST_COMPARE_OPTIONS,
      margins: { time: 0.0001, rate: 0.0001 },
    });
    if (verdicts.worse > 0) worse++;
    if (verdicts.better > 0) better++;
  }
  expect(worse / families).toBeLessThanOrEqual(0.05);
  expect((worse + better) / families).toBeLessThanOrEqual(0.06);
});

test('finds three times the false positives, and a detection time that is a fifth longer', () => {
  const [a, b] = family(new Rng(2, 'changed'), 60, 3, 1.2);
  const { scenarios, verdicts } = compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS);
  expect(verdicts.better).toBe(0);
  for (const { comparisons } of scenarios[0]!.rows) {
    const found = Object.fromEntries(comparisons.map(({ metric, verdict }) => [metric, verdict]));
    expect(found).toMatchObject({ detection_time_mean: 'worse', false_positive_rate: 'worse' });
  }
});

function only(found: ReturnType<typeof compareSides>, metric: string): MetricComparison {
  return found.scenarios[0]!.rows[0]!.comparisons.find((comparison) => comparison.metric === metric)!;
}

describe('the four verdicts', () => {
  const noisy = (factor: number): PerTrialValues['detection'] =>
    Array.from({ length: 30 }, (_, i) => [factor * (300 + (i % 10)) + (i % 3)]);
  const said = (factor: number, trials = 30) =>
    only(
      compareSides(
        buildComparisonSide({ 'x y=1': { detection: noisy(1).slice(0, trials) } }),
        buildComparisonSide({ 'x y=1': { detection: noisy(factor).slice(0, trials) } }, {}, 'b'),
        DEFAULT_TEST_COMPARE_OPTIONS,
      ),
      'detection_time_mean',
    );
  test.each([
    [1.2, 30, 'worse'],
    [0.8, 30, 'better'],
    [1.01, 30, 'no difference'],
    [1.06, 6, 'inconclusive'],
    [1.2, 4, 'inconclusive'],
  ] as const)('%d times the detection time over %d trials: %s', (factor, trials, verdict) => {
    const { verdict: found, ratio } = said(factor, trials);
    expect(found).toBe(verdict);
    expect(ratio).toBeCloseTo(factor, 2);
  });

  test('no false positives on both sides: inconclusive for live runs, identical for simulated ones', () => {
    const rows = { 'x y=1': {} };
    expect(
      only(
        compareSides(buildComparisonSide(rows), buildComparisonSide(rows), DEFAULT_TEST_COMPARE_OPTIONS),
        'false_positive_rate',
      ).verdict,
    ).toBe('inconclusive');
    const virtual = { cluster: 'simulated' } as const;
    const same = only(
      compareSides(
        buildComparisonSide(rows, virtual),
        buildComparisonSide(rows, virtual),
        DEFAULT_TEST_COMPARE_OPTIONS,
      ),
      'false_positive_rate',
    );
    expect(same).toMatchObject({ verdict: 'no difference', identical: true });
  });
});

test('counts crashes that only one side missed', () => {
  const ddd = Array.from({ length: 30 }, () => 'd');
  const missed = Array.from({ length: 30 }, (_, i) => (i < 10 ? 'm' : 'd'));
  const found = compareSides(
    buildComparisonSide({ 'x y=1': { falsePositives: ddd.map(() => [0]), outcomes: ddd } }),
    buildComparisonSide({ 'x y=1': { falsePositives: ddd.map(() => [0]), outcomes: missed } }, {}, 'b'),
    DEFAULT_TEST_COMPARE_OPTIONS,
  );
  expect(only(found, 'undetected')).toMatchObject({ a: 0, b: 1 / 3, verdict: 'worse' });
  expect(found.scenarios[0]!.rows[0]!.noticed).toEqual({ onlyA: 10, onlyB: 0 });
});

test('faster with more false positives is a trade, and no difference at equal detection times', () => {
  // Both versions have the same trade-off curve, with e times fewer false positives for each 50 ms, but they
  // ran different configurations.
  const curve = (times: readonly number[]) =>
    Object.fromEntries(
      times.map((time, setting) => [
        `x y=${setting}`,
        {
          detection: Array.from({ length: 60 }, (_, i) => [time + (i % 5)]),
          falsePositives: Array.from({ length: 60 }, (_, i) => [
            Math.round((4 + (i % 3)) * 20 * Math.exp(-time / 50)),
          ]),
        },
      ]),
    );
  const a = buildComparisonSide(curve([60, 100, 140]));
  const b = buildComparisonSide(curve([40, 80, 120]), {}, 'b');
  const { scenarios } = compareSides(a, b, {
    ...DEFAULT_TEST_COMPARE_OPTIONS,
    margins: { time: 0.05, rate: 0.2 },
  });
  const [{ rows, matched }] = scenarios as [(typeof scenarios)[0]];
  expect(rows.map(({ trade }) => trade)).toContain(true);
  expect(matched[0]!.comparison).toMatchObject({ verdict: 'no difference' });
  expect(matched[0]!.comparison!.ratio).toBeCloseTo(1, 0);
});

test('compares a live with a simulated run crash by crash, and never calls them identical', () => {
  const simulated = { cluster: 'simulated', engine: 'simulated' } as const;
  const crashes = (delay: number) => Array.from({ length: 30 }, (_, i) => [300 + 10 * (i % 10) + delay]);
  const found = compareSides(
    buildComparisonSide({ 'x y=1': { detection: crashes(2) } }, simulated),
    buildComparisonSide({ 'x y=1': { detection: crashes(0) } }, {}, 'b'),
    DEFAULT_TEST_COMPARE_OPTIONS,
  );
  expect(found.scenarios[0]).toMatchObject({ clusters: ['simulated', 'live'], crashes: 30 });
  expect(found.scenarios[0]!.rows[0]!.typical).toMatchObject({ difference: -2, crashes: 30 });
  expect(only(found, 'detection_time_mean')).toMatchObject({ verdict: 'no difference', identical: false });
  // Neither result has a false positive.
  expect(only(found, 'false_positive_rate')).toMatchObject({ verdict: 'inconclusive', identical: false });
});

test('explains why a single setting cannot be compared at equal detection times', () => {
  const rows = { 'x y=1': { falsePositives: [[1], [2]] } };
  expect(
    compareSides(buildComparisonSide(rows), buildComparisonSide(rows), DEFAULT_TEST_COMPARE_OPTIONS)
      .scenarios[0]!.matched,
  ).toEqual([{ detector: 'x', unmatched: 'at least one side ran only one configuration of the detector' }]);
});

test('explains why configurations with the same parameters form no curve', () => {
  const row = { falsePositives: [[1], [2]] };
  const side = buildComparisonSide({ 'x y=1 z=2': row, 'x z=2 y=1': row });
  expect(compareSides(side, side, DEFAULT_TEST_COMPARE_OPTIONS).scenarios[0]!.matched).toEqual([
    { detector: 'x', unmatched: 'the configurations differ in no parameter' },
  ]);
});

test('finds only larger differences between runs with other seeds', () => {
  const crash = (factor: number) => Array.from({ length: 100 }, (_, i) => [factor * (250 + i)]);
  const falsePositives = (each: number) => Array.from({ length: 100 }, (_, i) => [i % 5 === 0 ? each : 0]);
  const sides = [
    buildComparisonSide({ 'x y=1': { detection: crash(1), falsePositives: falsePositives(2) } }),
    buildComparisonSide(
      { 'x y=1': { detection: crash(1.3), falsePositives: falsePositives(3) } },
      { seed: 7 },
      'b',
    ),
  ] as const;
  const unpaired = compareSides(...sides, { ...DEFAULT_TEST_COMPARE_OPTIONS, unpaired: true });
  expect(unpaired.scenarios[0]!.seeds).toEqual([42, 7]);
  expect(only(unpaired, 'detection_time_p50').verdict).toBe('worse');
  expect(only(unpaired, 'false_positive_rate')).toMatchObject({ ratio: 1.5, verdict: 'inconclusive' });
  const same = buildComparisonSide(
    { 'x y=1': { detection: crash(1.3), falsePositives: falsePositives(3) } },
    {},
    'b',
  );
  expect(
    only(compareSides(sides[0], same, DEFAULT_TEST_COMPARE_OPTIONS), 'false_positive_rate').verdict,
  ).toBe('worse');
});

test('a single figure of each side is enough to compare sizes', () => {
  const side = (value: number, name: string) => {
    const one = buildComparisonSide({ 'x y=1': {} }, {}, name);
    const [scenario] = one.scenarios;
    const metrics = { state_bytes: { value } };
    return {
      ...one,
      scenarios: [{ ...scenario!, rows: scenario!.rows.map((row) => ({ ...row, metrics })) }],
    };
  };
  const found = compareSides(side(100, 'a'), side(300, 'b'), DEFAULT_TEST_COMPARE_OPTIONS);
  expect(only(found, 'state_bytes').verdict).toBe('worse');
});

describe('figures that both sides compute differently', () => {
  const crashes = (time: number) => ({ detection: Array.from({ length: 30 }, (_, i) => [time + (i % 10)]) });

  test('are those of false positives if the scenario of one side allows some', () => {
    const run = (partitioned: 'trust' | 'suspect', observedTime: number, time: number) =>
      buildComparisonSide(
        { 'x y=1': { ...crashes(time), falsePositives: Array.from({ length: 30 }, () => [0]) } },
        {
          cluster: 'simulated',
          truth: { paused: 'trust', partitioned },
          trials: {
            observedTime: Array.from({ length: 30 }, () => [observedTime]),
            crashes: Array.from({ length: 30 }, () => ['n1.0']),
          },
        },
        partitioned,
      );
    const found = compareSides(
      run('trust', 60_000, 300),
      run('suspect', 40_000, 600),
      DEFAULT_TEST_COMPARE_OPTIONS,
    );
    const why = expect.stringMatching(/^only the old side counts .*partitioned/);
    for (const metric of ['false_positive_rate', 'query_accuracy'])
      expect(only(found, metric)).toMatchObject({ verdict: 'inconclusive', corrected: { why } });
    expect(only(found, 'detection_time_mean').verdict).toBe('worse');
    expect(found.scenarios[0]!.rows[0]!.typical).toMatchObject({ difference: 300, crashes: 30 });
  });

  test('are metrics', () => {
    const ids = perCandidateMetrics.map(({ id }) => id);
    const known = (metric: string) => ids.some((id) => id === metric || id.startsWith(`${metric}_`));
    expect(listMetricsThatDependOn('truth').filter((metric) => !known(metric))).toEqual([]);
  });
});

describe('two sides with different false positives', () => {
  /** Builds a result in which each trial has `count` or `count + 1` false positives of 100 ms each. */
  const side = (count: number, given: Partial<ComparisonSideScenario> = {}) => {
    const falsePositives = Array.from({ length: 30 }, (_, i) => [count + (i % 2)]);
    const suspected = falsePositives.map(([one]) => [100 * one!]);
    return buildComparisonSide(
      { 'x y=1': { falsePositives, suspected } },
      { cluster: 'simulated', ...given },
    );
  };
  const verdictsOf = (a: ComparisonSide, b: ComparisonSide): string[] => {
    const found = compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS);
    return ['false_positive_rate', 'query_accuracy'].map((metric) => only(found, metric).verdict);
  };

  test('are judged at equal revisions, whatever their versions', () => {
    expect(verdictsOf(side(20, { flatline: '1.0.0' }), side(40))).toEqual(['worse', 'worse']);
    expect(verdictsOf(side(40, { flatline: '1.0.0' }), side(20))).toEqual(['better', 'better']);
  });

  test('and another allowance can be worse, but not better', () => {
    const lenient = { truth: { paused: 'trust', partitioned: 'trust', allowance: 60_000 } } as const;
    expect(verdictsOf(side(20), side(40, lenient))).toEqual(['worse', 'worse']);
    expect(verdictsOf(side(40), side(20, lenient))).toEqual(['inconclusive', 'inconclusive']);
  });

  test('are refused if their crashes differ', () => {
    const each = <T>(value: T): T[][] => Array.from({ length: 30 }, () => [value]);
    const other = side(20, { trials: { observedTime: each(60_000), crashes: each('n2.0') } });
    expect(() => verdictsOf(side(20), other)).toThrow(/ran different trials/);
  });
});

test('the columns of a long run join several trials, and all of them count', () => {
  const trialCount = { planned: 15_653, completed: 15_653 };
  const [a, b] = ['a', 'b'].map((name) => buildComparisonSide({ 'x y=1': {} }, { trialCount }, name));
  expect(compareSides(a!, b!, DEFAULT_TEST_COMPARE_OPTIONS).scenarios[0]!.trials).toBe(15_653);
});
