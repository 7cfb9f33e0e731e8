import { describe, expect, test } from 'vitest';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { compareSides } from './compare.ts';
import type { ComparisonSide, ComparisonSideRow } from './result.ts';
import { listPossibleRegressions } from './uncompared.ts';

const plain = buildComparisonSide({ fixed: {} });

function listParts(a: ComparisonSide, b: ComparisonSide) {
  return compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS).uncompared;
}

function buildSideWith(fields: Partial<ComparisonSideRow>): ComparisonSide {
  return buildComparisonSide({ fixed: {} }, { rows: [{ ...plain.scenarios[0].rows[0], ...fields }] });
}

test.each<[string, Partial<ComparisonSideRow>]>([
  [
    'a check',
    { connection: { checks: [{ condition: 'back in 1s', phase: null, verdict: 'pass' }], detections: [] } },
  ],
  [
    'a detection',
    { connection: { checks: [], detections: [{ watcher: 'client', time: 30_000, partitions: 1 }] } },
  ],
  ['a rule that held', { connection: { checks: [], heldRules: ['no-leak'], detections: [] } }],
  ['a metric', { metrics: { state_bytes: { value: 800 } } }],
  ['traffic', { metrics: { messages_sent: { value: 1 } } }],
])('lists %s only if the new side has lost it', (_, fields) => {
  const richer = buildSideWith(fields);
  expect(listParts(richer, plain)).toEqual([
    { kind: 'lost metrics', scenario: 'test', labels: [expect.any(String)] },
  ]);
  expect(listParts(richer, richer)).toEqual([]);
  expect(listParts(plain, richer)).toEqual([]);
});

test.for([
  [1, 2],
  [2, 1],
  [null, null],
])('the revisions %s and %s stand side by side, and count as not compared', (revisions) => {
  const [a, b] = revisions.map((revision, i) => {
    const rows = [
      { ...plain.scenarios[0].rows[0], metrics: { detection_time_mean: { value: 300 * (i + 1) } } },
    ];
    return buildComparisonSide({ fixed: {} }, { revision, rows, seed: i, content: { phases: `${i}` } });
  });
  const result = compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS);
  expect(result.verdicts).toEqual({ worse: 0, better: 0, 'no difference': 0, inconclusive: 1 });
  expect(result.scenarios[0].rows[0].comparisons).toMatchObject([{ a: 300, b: 600, ratio: null }]);
  expect(result.uncompared).toEqual([{ kind: 'revision', scenario: 'test' }]);
});

describe('a row with a revision of its own', () => {
  /** Both rows detect after `time`. Only `missed` was ever revised. */
  function buildSide(time: number, revision: number | undefined, latestRowRevision = revision) {
    const detection = Array.from({ length: 12 }, (_, i) => [time + i]);
    const side = buildComparisonSide({ fixed: { detection }, missed: { detection } }, { latestRowRevision });
    const [fixed, missed] = side.scenarios[0].rows;
    const metrics = { detection_time_mean: { value: time } };
    return {
      ...side,
      scenarios: [{ ...side.scenarios[0], rows: [fixed, { ...missed, metrics, revision }] }],
    };
  }

  test.for([
    [undefined, 1],
    [1, 2],
    [2, undefined],
  ])('is alone in getting no verdict between the revisions %s and %s', ([old, current]) => {
    const result = compareSides(buildSide(300, old), buildSide(600, current), DEFAULT_TEST_COMPARE_OPTIONS);
    const [fixed, missed] = result.scenarios[0].rows;
    expect(fixed.comparisons).toContainEqual(expect.objectContaining({ verdict: 'worse' }));
    expect(missed.comparisons).toMatchObject([{ a: 300, b: 600, verdict: 'inconclusive' }]);
    expect(result.uncompared).toEqual([{ kind: 'row revision', scenario: 'test', labels: ['missed'] }]);
  });

  test('is compared if only other rows were revised since', () => {
    expect(listParts(buildSide(300, 1), buildSide(300, 1, 2))).toEqual([]);
  });

  test('can be paired with another detector that the same version measured', () => {
    const pairs = [
      ['fixed', 'missed'],
      ['missed', 'fixed'],
    ];
    const result = compareSides(buildSide(300, 1), buildSide(300, 1), {
      ...DEFAULT_TEST_COMPARE_OPTIONS,
      pairs,
    });
    expect(result.scenarios[0].rows.map(({ isRevised }) => isRevised)).toEqual([undefined, undefined]);
  });
});

test.for([
  [{ phase: 'first', verdict: 'fail' }, 0],
  [{ phase: 'first', verdict: 'inconclusive' }, 1],
  [{ phase: 'second', verdict: 'pass' }, 1],
])('a check that passed in the phase `first`, and is now %o, leaves %i parts uncompared', ([now, count]) => {
  const withCheck = (check) =>
    buildSideWith({ connection: { checks: [{ condition: 'back in 1s', ...check }], detections: [] } });
  expect(listParts(withCheck({ phase: 'first', verdict: 'pass' }), withCheck(now))).toHaveLength(count);
});

test('an estimate is unchanged although a baseline has sorted its keys', () => {
  const [a, b] = [
    { high: 300, low: 200, n: 72, value: 259 },
    { value: 259, low: 200, high: 300, n: 72 },
  ].map((estimate) => {
    const rows = [{ ...plain.scenarios[0].rows[0], metrics: { unreachable_time_p50: estimate } }];
    return buildComparisonSide(
      { fixed: {} },
      { rows, cluster: 'simulated', truth: { partitioned: 'suspect', paused: 'trust' } },
    );
  });
  expect(compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS).scenarios[0].rows[0].comparisons).toContainEqual(
    expect.objectContaining({ metric: 'unreachable_time_p50', verdict: 'no difference' }),
  );
});

test.for([
  ['more false positives', [1, 0, 3], 'simulated', 42, ['false_positive_rate']],
  ['as many', [0, 1, 0], 'simulated', 42, []],
  ['fewer', [0, 0, 0], 'simulated', 42, []],
  ['more in a live run', [1, 0, 3], 'live', 42, []],
  ['more with another seed', [1, 0, 3], 'simulated', 7, []],
])('an undecided comparison with %s', ([, counts, cluster, seed, expected]) => {
  const side = (perTrial, fields) =>
    buildComparisonSide(
      { fixed: { falsePositives: perTrial.map((count) => [count]) } },
      { cluster, ...fields },
    );
  const options = { ...DEFAULT_TEST_COMPARE_OPTIONS, unpaired: seed !== 42 };
  const result = compareSides(side([1, 0, 0]), side(counts, { seed }), options);
  expect(result.verdicts.worse).toBe(0);
  expect(listPossibleRegressions(result).map(({ metric }) => metric)).toEqual(expected);
});

test('a metric that another interval makes incomparable is not lost', () => {
  const side = (interval, scored, outcome) =>
    buildComparisonSide(
      { fixed: { detection: [[300], [300]], outcomes: ['m', outcome] } },
      { interval, timing: { warmup: 0, rewarm: 0, scored } },
    );
  const [longer, shorter] = [side(200, 90_000, 'd'), side(100, 60_000, 'm')];
  const { comparisons } = compareSides(longer, shorter, DEFAULT_TEST_COMPARE_OPTIONS).scenarios[0].rows[0];
  expect(comparisons).toContainEqual(
    expect.objectContaining({ metric: 'undetected', verdict: 'inconclusive' }),
  );
  expect(listParts(longer, shorter)).toEqual([]);
});
