import { describe, expect, test } from 'vitest';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { stripIntervalFromLabel } from './heartbeat-changes.ts';
import { pairScenariosAndRows } from './pairs.ts';
import type { ComparisonSide, ComparisonSideScenario } from './result.ts';

const rows = { 'x y=1': { falsePositives: [[1], [0]] } };

describe('sides', () => {
  test.each<[string, Partial<ComparisonSideScenario>, RegExp]>([
    ['another engine', { engine: 'toxiproxy 2.5.0' }, /differ in engine/],
    ['another topology', { interval: 200, topology: '9 senders → 1 observer' }, /differ in topology/],
    ['another pattern', { pattern: 'ring:interval=50ms' }, /differ in pattern/],
    ['another warm-up', { content: { phases: '0123', warmup: '9999' } }, /differ in warmup$/m],
    [
      'other phases at another interval',
      { interval: 200, content: { phases: '9999', warmup: '9999' } },
      /differ in phases$/m,
    ],
    ['other phases', { content: { phases: '9999', warmup: '4567' } }, /differ in phases$/m],
    ['another seed', { seed: 7 }, /differ in seed: 42 and 7/],
    ['more trials', { trials: { observedTime: [[1]], crashes: [[]] } }, /differ in trials: 2 and 1/],
    ['another scenario', { name: 'other', content: { phases: '9999' } }, /no scenario in common/],
  ])('with %s are rejected', (_, given, message) => {
    expect(() =>
      pairScenariosAndRows(
        buildComparisonSide(rows),
        buildComparisonSide(rows, given, 'b'),
        DEFAULT_TEST_COMPARE_OPTIONS,
      ),
    ).toThrow(expect.objectContaining({ code: 'not-comparable', message: expect.stringMatching(message) }));
  });

  test('are matched if a scenario was only renamed', () => {
    const sides = [buildComparisonSide(rows), buildComparisonSide(rows, { name: 'other' }, 'b')];
    const [pair] = pairScenariosAndRows(...sides, DEFAULT_TEST_COMPARE_OPTIONS);
    expect([pair.a.name, pair.b.name, pair.paired]).toEqual(['test', 'other', true]);
  });

  test('are unpaired if the new name has drawn other trials', () => {
    const side = buildComparisonSide(rows, { cluster: 'simulated' });
    const { trials } = side.scenarios[0];
    const observedTime = trials.observedTime.map((times) => times.map((time) => time + 1));
    const renamed = buildComparisonSide(
      rows,
      { name: 'other', cluster: 'simulated', trials: { ...trials, observedTime } },
      'b',
    );
    expect(pairScenariosAndRows(side, renamed, DEFAULT_TEST_COMPARE_OPTIONS)[0].paired).toBe(false);
  });

  test('are unpaired at another interval, with the warm-up and the trials that follow from it', () => {
    const other = {
      interval: 200,
      content: { phases: '0123', warmup: '9999' },
      trials: { observedTime: [[60_000]], crashes: [['n1.0']] },
    };
    expect(
      pairScenariosAndRows(
        buildComparisonSide(rows),
        buildComparisonSide(rows, other),
        DEFAULT_TEST_COMPARE_OPTIONS,
      ),
    ).toMatchObject([{ paired: false }]);
  });

  test('stay paired with another transport, unless it changed the trials', () => {
    const simulated = { cluster: 'simulated' } as const;
    const pairedWith = (given: Partial<ComparisonSideScenario>): boolean =>
      pairScenariosAndRows(
        buildComparisonSide(rows, simulated),
        buildComparisonSide(rows, { ...simulated, ...given }),
        DEFAULT_TEST_COMPARE_OPTIONS,
      )[0]!.paired;
    const trials = { observedTime: [[60_000], [59_000]], crashes: [['n1.0'], ['n1.0']] };
    expect(pairedWith({ transport: 'stream' })).toBe(true);
    expect(pairedWith({ transport: 'stream', trials })).toBe(false);
  });

  test('can have other seeds and trials with --unpaired', () => {
    const other = { seed: 7, trials: { observedTime: [[60_000]], crashes: [['n1.0']] } };
    expect(
      pairScenariosAndRows(buildComparisonSide(rows), buildComparisonSide(rows, other), {
        ...DEFAULT_TEST_COMPARE_OPTIONS,
        unpaired: true,
      }),
    ).toHaveLength(1);
  });

  test('can be a live and a simulated run of the same scenario', () => {
    const other = {
      cluster: 'simulated',
      engine: 'simulated',
      content: { phases: '0123', warmup: '4567', simulated: '89ab' },
      trials: { observedTime: [[61_000], [59_000]], crashes: [['n1.0'], ['n1.0']] },
    } as const;
    const [pair] = pairScenariosAndRows(
      buildComparisonSide(rows),
      buildComparisonSide(rows, other, 'b'),
      DEFAULT_TEST_COMPARE_OPTIONS,
    );
    expect(pair!.rows.map((row) => [row.a.label, row.b.label])).toEqual([['x y=1', 'x y=1']]);
  });

  test('that are simulated must have the same trials for the same seed', () => {
    const virtual = { cluster: 'simulated' } as const;
    const other = {
      ...virtual,
      trials: { observedTime: [[60_000], [59_000]], crashes: [['n1.0'], ['n1.0']] },
    };
    const pairing = (): unknown =>
      pairScenariosAndRows(
        buildComparisonSide(rows, virtual),
        buildComparisonSide(rows, other),
        DEFAULT_TEST_COMPARE_OPTIONS,
      );
    expect(pairing).toThrow(
      expect.objectContaining({ code: 'not-comparable', fix: expect.stringContaining('--unpaired') }),
    );
  });

  test('can differ in what counts as a false positive, but not in their crashes', () => {
    const simulated = { cluster: 'simulated', content: { phases: '0123', truth: '4567' } } as const;
    const other = (crash: string) =>
      buildComparisonSide(rows, {
        ...simulated,
        truth: { paused: 'trust', partitioned: 'suspect' },
        content: { phases: '0123', truth: '89ab' },
        trials: { observedTime: [[40_000], [39_000]], crashes: [['n1.0'], [crash]] },
      });
    const a = buildComparisonSide(rows, simulated);
    expect(pairScenariosAndRows(a, other('n1.0'), DEFAULT_TEST_COMPARE_OPTIONS)).toHaveLength(1);
    expect(() => pairScenariosAndRows(a, other('n2.0'), DEFAULT_TEST_COMPARE_OPTIONS)).toThrow(
      /ran different trials/,
    );
  });
});

describe('sweeps', () => {
  function sweep(...intervals: number[]): ComparisonSide {
    const scenarios = intervals.flatMap(
      (interval) =>
        buildComparisonSide(rows, { name: `test, every ${interval} ms`, interval, sweep: { intervals } })
          .scenarios,
    );
    return { ...buildComparisonSide(rows), scenarios };
  }
  const matches = (a: ComparisonSide, b: ComparisonSide) =>
    pairScenariosAndRows(a, b, DEFAULT_TEST_COMPARE_OPTIONS).map((pair) => [
      pair.a.interval,
      pair.b.interval,
      pair.paired,
    ]);

  test('are paired with the same sweep, in any order', () => {
    expect(matches(sweep(50, 100), sweep(100, 50))).toEqual([
      [50, 50, true],
      [100, 100, true],
    ]);
  });

  test('are compared at their common intervals, unpaired if the longest one differs', () => {
    expect(matches(sweep(50, 100), sweep(20, 100))).toEqual([[100, 100, true]]);
    expect(matches(sweep(50, 100), sweep(100, 250))).toEqual([[100, 100, false]]);
  });

  test('are compared with a plain run at its interval', () => {
    expect(matches(buildComparisonSide(rows), sweep(50, 100))).toEqual([[100, 100, true]]);
    expect(() => matches(buildComparisonSide(rows), sweep(20, 50))).toThrow(
      /no heartbeat interval in common/,
    );
  });
});

test.each([
  ['push:interval=50ms', 'push'],
  ['ring:interval=1s,successors=2, swim:helpers=1,interval=2s', 'ring:successors=2, swim:helpers=1'],
  ['push:interval=50ms, swim', 'push, swim'],
  ['push+fixed interval=50ms timeout=1s', 'push+fixed timeout=1s'],
  ['system:akka ×0.25', 'system:akka'],
  ['cassandra maxInterval=2s', 'cassandra maxInterval=2s'],
])('%s without its interval is %s', (text, expected) => {
  expect(stripIntervalFromLabel(text)).toBe(expected);
});

describe('rows', () => {
  const side = (...labels: string[]) =>
    buildComparisonSide(Object.fromEntries(labels.map((label) => [label, {}])));
  const paired = (a: string[], b: string[], pairs: [string, string][] = []) => {
    const [found] = pairScenariosAndRows(side(...a), side(...b), { unpaired: false, pairs });
    return { ...found!, rows: found!.rows.map((row) => `${row.a.label} | ${row.b.label}`) };
  };

  test('are matched by label, then by detector if there is only one of it left', () => {
    expect(paired(['x y=1', 'x y=2', 'z y=1'], ['x y=2', 'x y=3', 'z y=9'])).toMatchObject({
      rows: ['x y=1 | x y=3', 'x y=2 | x y=2', 'z y=1 | z y=9'],
      onlyA: [],
      onlyB: [],
    });
  });

  test('are matched by settings if their labels differ', () => {
    expect(paired(['x y=1 z=1', 'x y=2 z=1'], ['x z=1 y=2', 'x z=1 y=1'])).toMatchObject({
      rows: ['x y=1 z=1 | x z=1 y=1', 'x y=2 z=1 | x z=1 y=2'],
    });
  });

  test('with several possible partners are not matched', () => {
    expect(paired(['x y=1', 'w y=1'], ['x y=2', 'x y=3', 'w y=1'])).toMatchObject({
      rows: ['w y=1 | w y=1'],
      onlyA: ['x y=1'],
      onlyB: ['x y=2', 'x y=3'],
    });
  });

  test('are matched by --pair first', () => {
    expect(paired(['x y=1'], ['x y=1', 'w y=1'], [['x y=1', 'w y=1']])).toMatchObject({
      rows: ['x y=1 | w y=1'],
      onlyB: ['x y=1'],
    });
  });
});
