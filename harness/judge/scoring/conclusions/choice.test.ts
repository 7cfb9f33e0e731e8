/**
 * Tests the choice of the best configuration on hand-written results. `choice.long.test.ts` tests it on
 * random results, and `choice.nightly.long.test.ts` on simulated runs.
 */

import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../../../base/result/checks.ts';
import { HOUR } from '../../../base/util/units.ts';
import { parseCondition } from '../../stored/migrations/check-fields.ts';
import { countRowTrials, getTotalScoredTime } from '../length/scored.ts';
import type { ConfigurationSummary, RowInScenario } from '../totals/summary.ts';
import { chooseBestConfiguration, exceedsBudget, selectFewestFalsePositives } from './choice.ts';

/** False positives per hour, with the bounds of their confidence interval. */
type Rate = readonly [low: number | null, value: number, high: number | null];

/**
 * The results of one configuration in one scenario. The default is no false positives in one hour, and 20
 * crashes.
 */
interface Outcome {
  readonly rate?: Rate;
  readonly falsePositives?: number;
  readonly observedHours?: number;
  readonly crashes?: number;
  readonly checks?: readonly Partial<CheckResult>[];
  /**
   * The detection time of each crash. If absent, the results stand for a replayed trace, which has no
   * individual crashes.
   */
  readonly times?: readonly number[];
}

/**
 * The results of one configuration over all scenarios. Unless it lists scenarios, they also serve as the
 * results of its only scenario.
 */
interface Given extends Outcome {
  readonly mean: number;
  readonly unnoticed?: number;
  readonly scenarios?: readonly Outcome[];
}

const QUIET: Rate = [0, 0, 0.5];
/**
 * A rate without false positives whose upper bound is 3/h. A run three times as long would bring that bound
 * down to the budget of 1/h.
 */
const UNSURE: Rate = [0, 0, 3];
const NOISY: Rate = [8, 10, 12];

function figuresOf({ rate = QUIET, falsePositives = 0, observedHours = 1, crashes = 20 }: Outcome) {
  const [low, value, high] = rate;
  return { perHour: { low, value, high }, falsePositives, observedTime: observedHours * HOUR, crashes };
}

function rowOf(label: string, outcome: Outcome) {
  const { times } = outcome;
  const trials = times && {
    falsePositives: [[0]],
    detection: [times],
    outcomes: ['d'.repeat(times.length)],
    observed: { crashes: [times.map((_, i) => `n${i}.0`)] },
  };
  return { label, figures: figuresOf(outcome), trials };
}

/**
 * Builds configuration summaries from hand-written results.
 * @param hours how long each scenario ran
 */
function buildConfigurations(given: Record<string, Given>, hours = 1): ConfigurationSummary[] {
  const entries = Object.entries(given);
  const count = entries[0]?.[1].scenarios?.length ?? 1;
  const scenarios = Array.from({ length: count }, (_, i) => {
    const outcomes = entries.map(([label, setting]) => ({ label, ...(setting.scenarios?.[i] ?? setting) }));
    return {
      phases: [{ from: 0, until: hours * HOUR, score: true }],
      trials: { crashes: [] },
      rows: outcomes.map((outcome) => rowOf(outcome.label, outcome)),
      checks: outcomes.flatMap(({ label, checks = [] }) => checks.map((check) => ({ ...check, row: label }))),
    };
  });
  return entries.map(([label, setting], i) => ({
    ...figuresOf(setting),
    label,
    mean: setting.mean,
    unnoticed: setting.unnoticed ?? 0,
    rows: scenarios.map((scenario) => ({ scenario, row: scenario.rows[i] })),
  })) as unknown as ConfigurationSummary[];
}

const labelsOf = (configurations: readonly ConfigurationSummary[]) =>
  configurations.map(({ label }) => label);

/**
 * Chooses the best configuration, and returns the choice with configurations as labels and times in hours.
 */
function choose(given: Record<string, Given>, hours?: number) {
  const choice = chooseBestConfiguration(buildConfigurations(given, hours));
  if (choice.kind === 'nobody') return choice;
  const configurations = labelsOf(choice.configurations);
  if (choice.kind === 'chosen' && choice.undecided)
    return { ...choice, configurations, undecided: labelsOf(choice.undecided) };
  if (choice.kind !== 'too short') return { ...choice, configurations };
  return { ...choice, configurations, slower: labelsOf(choice.slower), observe: choice.observe / HOUR };
}

const chosen = (...configurations: string[]) => ({ kind: 'chosen', configurations });
const SLOW_BESIDE_UNDECIDED = { ...chosen('slow'), undecided: ['fast'] };
const onlyOneLeft = (label: string) => ({ kind: 'only one left', configurations: [label] });

function tooShort(configurations: string[], hours: number, slower: string[] = []) {
  return { kind: 'too short', configurations, slower, observe: expect.closeTo(hours, 9) };
}

describe('among quiet configurations', () => {
  test('the fastest wins, together with those at most 5 % slower', () => {
    expect(choose({ c: { mean: 106 }, a: { mean: 100 }, b: { mean: 105 } })).toEqual(chosen('a', 'b'));
  });

  const crashes = (count: number, time: number): Given => ({
    mean: time,
    crashes: count,
    times: new Array(count).fill(time),
  });

  // If n crashes all favour the same side, the p-value is (1.05 / 2.05)^n or (1 / 2.05)^n. Both are at most
  // 2.5% from n = 6 on.
  test('six crashes tell whether a setting is slower or as fast', () => {
    expect(choose({ a: crashes(6, 100), b: crashes(6, 101), c: crashes(6, 200) })).toEqual(chosen('a', 'b'));
  });

  test.each([101, 200])('five crashes do not tell 100 ms from %d ms', (time) => {
    // The run had 5 of the 20 crashes needed, so it must last 20 / 5 × 1.2 = 4.8 hours, including the 20%
    // margin.
    expect(choose({ a: crashes(5, 100), b: crashes(5, time) })).toEqual(tooShort(['a', 'b'], 4.8));
  });

  test('a single setting needs no comparison', () => {
    expect(choose({ a: crashes(2, 100) })).toEqual(chosen('a'));
  });

  test('the crashes of all scenarios count together', () => {
    const twice = (time: number) => ({ mean: time, scenarios: [crashes(3, time), crashes(3, time)] });
    expect(choose({ a: twice(100), b: twice(200) })).toEqual(chosen('a'));
  });

  test('crashes are compared in pairs, so their spread hides no difference', () => {
    const times = [100, 200, 300, 400, 500, 600];
    const later = times.map((time) => time + 100);
    expect(choose({ a: { mean: 350, times }, b: { mean: 450, times: later } })).toEqual(chosen('a'));
  });

  test('means decide if either setting has no single crashes', () => {
    expect(choose({ a: crashes(2, 100), b: { mean: 200 } })).toEqual(chosen('a'));
    expect(choose({ a: { mean: 100 }, b: crashes(2, 200) })).toEqual(chosen('a'));
  });
});

describe('one false positive per hour is allowed', () => {
  test.each([
    [[0, 0, 1], chosen('fast')],
    [[0, 0, 1.5], tooShort(['fast', 'slow'], 1.8)], // Upper bound 1.5 × margin 1.2
    [[1, 2, 4], tooShort(['fast', 'slow'], 4.8)], // Upper bound 4 × margin 1.2
    [[1.01, 2, 4], chosen('slow')],
    // Without confidence bounds, the required run length is unknown, so the proven configuration is chosen.
    [[null, 0, null], SLOW_BESIDE_UNDECIDED],
  ] as const)('the faster setting has %j per hour', (rate, choice) => {
    expect(choose({ fast: { mean: 100, rate }, slow: { mean: 200 } })).toEqual(choice);
  });

  test.each([
    [null, false],
    [1, false],
    [1.01, true],
  ])('a lower bound of %s is too often: %s', (low, expected) => {
    expect(exceedsBudget(buildConfigurations({ a: { mean: 100, rate: [low, 2, 4] } })[0]!)).toBe(expected);
  });

  test('configurations slower than a quiet one are out, even if the run is too short', () => {
    const slow = { mean: 300, rate: [0, 0, 9] } as const;
    // The run must last 3 × 1.2 hours to judge the fast configuration. The slow configuration is already
    // ruled out, and does not affect that time.
    expect(choose({ slow, quiet: { mean: 200 }, fast: { mean: 100, rate: UNSURE } })).toEqual(
      tooShort(['fast', 'quiet'], 3.6, ['slow']),
    );
  });

  test('a setting must be quiet in every scenario', () => {
    const fast = (rate: Rate) => ({ mean: 100, scenarios: [{}, { rate }] });
    const slow = { mean: 200, scenarios: [{}, {}] };
    expect(choose({ fast: fast(NOISY), slow })).toEqual(chosen('slow'));
    // Together, the two scenarios bound the rate at 3 false positives in 2 hours. The run must last 1.5 × 1.2
    // hours, including the 20% margin.
    expect(choose({ fast: fast(UNSURE), slow })).toEqual(tooShort(['fast', 'slow'], 1.8));
  });

  test('short scenarios show together that a setting is within the budget, unless one of them exceeds it', () => {
    const brief = { rate: [0, 0, 30], observedHours: 0.1 } as const;
    const long = { rate: [0, 0, 0.03], observedHours: 100 } as const;
    const noisy = { rate: NOISY, falsePositives: 1, observedHours: 0.1 };
    const withFirst = (first: Outcome) => ({
      fast: { mean: 100, scenarios: [first, long] },
      slow: { mean: 200, scenarios: [{}, {}] },
    });
    expect(choose(withFirst(brief))).toEqual(chosen('fast'));
    expect(choose(withFirst(noisy))).toEqual(chosen('slow'));
  });

  test('nobody wins if each setting is noisy in some scenario', () => {
    const a = { mean: 100, scenarios: [{ rate: NOISY }, {}] };
    const b = { mean: 200, scenarios: [{}, { rate: NOISY }] };
    expect(choose({ a, b })).toEqual({ kind: 'nobody' });
    expect(choose({})).toEqual({ kind: 'nobody' });
  });
});

describe('if one setting may be quiet and the other is not', () => {
  test.each([
    [3, 3.01, onlyOneLeft('unsure')],
    // The configuration with many false positives needs the longest run: 6 hours, times the margin of 1.2.
    [3, 3, tooShort(['unsure'], 7.2)],
    [null, 4, tooShort(['unsure'], 7.2)],
  ])('at most %s against at least %s per hour', (high, low, choice) => {
    expect(
      choose({ noisy: { mean: 100, rate: [low, 5, 6] }, unsure: { mean: 200, rate: [0, 0, high] } }),
    ).toEqual(choice);
  });

  test('the noisy one stays out if two may be quiet', () => {
    const noisy = { mean: 100, rate: [2, 5, 6] } as const;
    expect(choose({ noisy, a: { mean: 200, rate: UNSURE }, b: { mean: 300, rate: UNSURE } })).toEqual(
      tooShort(['a', 'b'], 3.6),
    );
  });
});

describe('checks', () => {
  const slow = { mean: 200 };
  const passed = (condition: string) =>
    ({ condition, ...parseCondition(condition), verdict: 'pass' }) as const;
  const open = {
    condition: 'detection_time p(99) < 1s',
    verdict: 'inconclusive',
    moreObservedTime: 5,
  } as const;

  test.each([
    ['false_positive_rate < 20/h', 'fast'],
    ['false_positives <= 20', 'fast'],
    ['query_accuracy > 99%', 'fast'],
    ['missed{phase:false_positives} <= 0', 'slow'],
  ])('if a noisy setting passes %s, %s wins', (condition, winner) => {
    const checks = [passed('undetected <= 0'), passed(condition)];
    expect(choose({ fast: { mean: 100, rate: NOISY, checks }, slow })).toEqual(chosen(winner));
  });

  test('an inconclusive check keeps a quiet setting from winning, and does not save a noisy one', () => {
    const checks = [passed('missed <= 0'), open];
    // The inconclusive check needs 5 hours, which becomes 6 with the margin of 1.2.
    expect(choose({ fast: { mean: 100, checks }, slow })).toEqual(tooShort(['fast', 'slow'], 6));
    expect(choose({ fast: { mean: 100, rate: NOISY, checks }, slow })).toEqual(chosen('slow'));
  });

  test.each([
    [50, tooShort(['fast', 'slow'], 100)],
    [51, SLOW_BESIDE_UNDECIDED],
    [null, SLOW_BESIDE_UNDECIDED],
  ])('a check may ask for 100 hours at most: %s times 2 hours', (moreObservedTime, choice) => {
    expect(choose({ fast: { mean: 100, checks: [{ ...open, moreObservedTime }] }, slow }, 2)).toEqual(choice);
  });
});

describe('scenarios that are too short by themselves', () => {
  const unsure = [{ rate: UNSURE }, { rate: UNSURE }];
  const slow = (high: number): Given => ({ mean: 200, rate: [0, 0, high], scenarios: [{}, {}] });
  const fast = (low: number, scenarios: Outcome[] = unsure): Given => ({
    mean: 100,
    rate: [low, 3, 4],
    scenarios,
  });
  // Together, the two scenarios bound the rate at 3 false positives in 2 hours. The run must last 1.5 × 1.2
  // hours, including the 20% margin.
  const undecided = tooShort(['fast', 'slow'], 1.8);

  test('rule out a setting that is noisy in their sum, and worse than another', () => {
    expect(choose({ fast: fast(2), slow: slow(1.9) })).toEqual(chosen('slow'));
    expect(choose({ fast: fast(2), slow: slow(2) })).toEqual(tooShort(['slow'], 1.8));
    expect(choose({ fast: fast(1), slow: slow(0.5) })).toEqual(undecided);
  });

  test('do not rule it out if a threshold limits its false positives in one of them', () => {
    const limited = { checks: [{ metric: 'false_positive_rate', verdict: 'pass' }] } as const;
    expect(choose({ fast: fast(2, [limited, { rate: UNSURE }]), slow: slow(0.5) })).toEqual(undecided);
  });

  test('do not rule out a setting that is quiet in each', () => {
    expect(choose({ fast: fast(2, [{}, {}]), slow: slow(0.5) })).toEqual(chosen('fast'));
  });

  test('leave nobody if the other setting is out too', () => {
    const out = { ...slow(0.5), scenarios: [{ rate: NOISY }, {}] };
    expect(choose({ fast: fast(2), out })).toEqual({ kind: 'nobody' });
  });
});

describe('if every setting is noisy', () => {
  /** Builds a configuration with `count` false positives in one hour, and a confidence interval of ±5. */
  const noisy = (mean: number, count: number): Given => ({
    mean,
    falsePositives: count,
    rate: [count - 5, count, count + 5],
  });

  test('the one with clearly the fewest false positives wins, however slow it is', () => {
    // The confidence intervals do not overlap: b has at most 15 false positives per hour, and a at least 16.
    expect(choose({ a: noisy(100, 21), b: noisy(300, 10), c: noisy(200, 40) })).toEqual({
      ...chosen('b'),
      leastWrong: 1,
    });
  });

  test('intervals that touch decide nothing', () => {
    expect(choose({ a: noisy(100, 20), b: noisy(300, 10), c: noisy(200, 40) })).toEqual({ kind: 'nobody' });
  });

  test('from 20 false positives on, counts within 5 % are equal, and speed decides', () => {
    expect(choose({ a: noisy(100, 21), b: noisy(200, 20) })).toEqual({ ...chosen('a'), leastWrong: 2 });
    expect(choose({ a: noisy(100, 22), b: noisy(200, 20) })).toEqual({ kind: 'nobody' });
    expect(choose({ a: noisy(100, 19), b: noisy(200, 19) })).toEqual({ kind: 'nobody' });
  });

  test('one such scenario is enough to say so', () => {
    expect(choose({ a: { mean: 100, scenarios: [{}, noisy(100, 10)] } })).toEqual({
      ...chosen('a'),
      leastWrong: 1,
    });
  });
});

describe('how long a run must be', () => {
  const pair = (a: Outcome, b: Outcome) => ({
    a: { mean: 100, rate: UNSURE, ...a },
    b: { mean: 200, rate: UNSURE, ...b },
  });
  const counts = (a: number, b: number) =>
    pair({ falsePositives: a, observedHours: 4 }, { falsePositives: b, observedHours: 4 });

  test.each([
    [0, 0, 3.6], // Upper bound 3/h ÷ budget 1/h × margin 1.2
    [0, 1, 6], // 20 link-hours ÷ 4 observed × margin 1.2
    [20, 22, 6],
    [2, 2, 6],
  ])('after an hour with %d and %d false positives: %d hours', (a, b, hours) => {
    expect(choose(counts(a, b))).toEqual(tooShort(['a', 'b'], hours));
  });

  test('20 link-hours need no longer run, but prove no winner', () => {
    const long = { falsePositives: 20, observedHours: 20 };
    expect(choose(pair(long, long))).toEqual(tooShort(['a', 'b'], 0));
  });

  test('long enough for 20 crashes, if the scenario has any', () => {
    // The run had 4 of the 20 crashes needed, so it must last 20 / 4 × 1.2 = 6 hours, including the 20%
    // margin.
    expect(choose(pair({}, { crashes: 4 }))).toEqual(tooShort(['a', 'b'], 6));
    expect(choose(pair({}, { crashes: 0 }))).toEqual(tooShort(['a', 'b'], 3.6));
  });

  test.each([
    [10, tooShort(['a', 'b'], 36)], // 10 hours × 3 × margin 1.2
    [99, tooShort(['a', 'b'], 100)],
    [100, tooShort(['a', 'b'], 0)],
  ])('never longer than 100 hours: after %d hours', (hours, choice) => {
    expect(choose(pair({}, {}), hours)).toEqual(choice);
  });
});

describe('the quietest configurations', () => {
  const quietest = (given: Record<string, Given>) =>
    labelsOf(selectFewestFalsePositives(buildConfigurations(given)));
  const some = (mean: number, falsePositives: number, rate: Rate = NOISY): Given => ({
    mean,
    falsePositives,
    rate,
  });

  test('one false positive is worse than none', () => {
    expect(quietest({ a: some(100, 1, UNSURE), b: { mean: 300 }, c: { mean: 200 } })).toEqual(['c', 'b']);
  });

  test('false positives count first, then missed crashes', () => {
    const missing = (mean: number, unnoticed: number) => ({ mean, unnoticed });
    expect(quietest({ a: missing(100, 2), b: missing(200, 1), c: some(50, 1), d: missing(150, 3) })).toEqual([
      'b',
    ]);
  });

  test('configurations whose intervals reach that of the best are as quiet, the fastest first', () => {
    const given = { a: some(100, 20, [12.1, 20, 30]), b: some(300, 10), c: some(200, 19, [12, 19, 30]) };
    expect(quietest(given)).toEqual(['c', 'b']);
  });

  test('missing bounds rule nobody out', () => {
    expect(quietest({ a: some(100, 10, [8, 10, null]), b: some(200, 50, [40, 50, 60]) })).toEqual(['a', 'b']);
    expect(quietest({ a: some(100, 10), b: some(200, 50, [null, 50, null]) })).toEqual(['a', 'b']);
  });

  test('of equal counts, the faster setting is the yardstick', () => {
    const given = { a: some(200, 10, [5, 10, 20]), b: some(100, 10), c: some(300, 18, [15, 18, 21]) };
    expect(quietest(given)).toEqual(['b', 'a']);
  });

  test('being noisier in one scenario is enough', () => {
    const a = { ...some(200, 10), scenarios: [{ rate: NOISY }, {}] };
    const b = { ...some(100, 20), scenarios: [{ rate: NOISY }, { rate: NOISY }] };
    expect(quietest({ a, b })).toEqual(['a']);
  });
});

describe('trials and scored time', () => {
  const phases = [
    { from: 1000, until: 4000, score: true },
    { from: 4000, until: 9000, score: false },
  ];
  const falsePositives = [[0], [0], [0]];

  test.each([
    ['a replay', undefined, {}, 1],
    ['three entries', { falsePositives }, {}, 3],
    ['entries of four trials', { falsePositives }, { trialsPerEntry: 4 }, 12],
    [
      'a pattern with its own entries',
      { falsePositives, observed: { trialsPerEntry: 2 } },
      { trialsPerEntry: 4 },
      6,
    ],
  ])('%s', (_, own, shared, count) => {
    const scored = { row: { trials: own }, scenario: { phases, trials: shared } } as unknown as RowInScenario;
    expect(countRowTrials(scored)).toBe(count);
    expect(getTotalScoredTime(scored)).toBe(count * 3000);
  });
});
