import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { buildTestRow, buildTestScenarioResult } from '../../../dev/testing/literal-rows.ts';
import {
  findParetoFront,
  getScenarioObservedTime,
  groupScenarios,
  isLiveRepeat,
  isOptionalLiveRepeat,
  listClusterSizes,
  passesChecks,
} from './summary.ts';

const scenario = (id: string, given: Partial<ScenarioResult> = {}) =>
  buildTestScenarioResult(id, [buildTestRow('fixed')], given);
const settingsOf = (...scenarios: ScenarioResult[]) => groupScenarios(scenarios)[0]!.configurations;
const idsOf = (scenarios: readonly ScenarioResult[]) => scenarios.map(({ id }) => id);
const check = (row: string, verdict: CheckResult['verdict']) => ({ row, verdict }) as CheckResult;
const INVALID = { invalid: ['late timers'] };

describe('groups', () => {
  test('a single one has no title, and adds up the observed time of its valid scenarios', () => {
    const groups = groupScenarios([scenario('a'), scenario('b', INVALID), scenario('c')]);
    expect(groups).toMatchObject([{ title: undefined, cluster: 'live', observedTime: 7_200_000 }]);
    expect(idsOf(groups[0]!.scenarios)).toEqual(['a', 'c']);
    expect(groups[0]).not.toHaveProperty('repeated');
  });

  test.each<[Partial<ScenarioResult>[], string[]]>([
    [
      [{}, { cluster: 'simulated', interval: 50 }],
      ['live', 'simulated'],
    ],
    [
      [{}, { project: 'edge', interval: 50 }],
      ['live', 'edge'],
    ],
    [
      [{}, { interval: 50 }, { project: 'edge' }],
      ['live, every 100 ms', 'live, every 50 ms', 'edge'],
    ],
  ])('of %j are titled %j', (kinds, titles) => {
    expect(groupScenarios(kinds.map((kind, i) => scenario(`s${i}`, kind))).map(({ title }) => title)).toEqual(
      titles,
    );
  });

  test('have the complete, valid repetitions of their own scenarios', () => {
    const groups = groupScenarios([
      scenario('a', { cluster: 'simulated' }),
      scenario('b', { cluster: 'simulated', interval: 50 }),
      scenario('a again', { repeats: 'a' }),
      scenario('a invalid', { repeats: 'a', ...INVALID }),
      scenario('b stopped', { repeats: 'b', state: 'interrupted' }),
    ]);
    expect(groups.map(({ scenarios }) => idsOf(scenarios))).toEqual([['a'], ['b']]);
    expect(groups[0]!.repeated).toMatchObject({
      cluster: 'live',
      scenarios: [{ id: 'a again' }],
      observedTime: 3_600_000,
    });
    expect(groups[1]).not.toHaveProperty('repeated');
  });
});

test.each([
  ['fail', false],
  ['pass', true],
] as const)('a check that says %s counts against a row without data only if it failed', (verdict, passes) => {
  const unobserved = buildTestScenarioResult('b', [buildTestRow('fixed', { observedTime: 0 })], {
    checks: [check('fixed', verdict)],
  });
  const [configuration] = settingsOf(scenario('a', { checks: [check('fixed', 'pass')] }), unobserved);
  expect(passesChecks(configuration!)).toBe(passes);
});

test('a repetition needs a valid original, and is spare if it has no checks', () => {
  const all = [scenario('a'), scenario('b', INVALID)];
  const candidates = [
    scenario('again', { repeats: 'a' }),
    scenario('checked', { repeats: 'a', checks: [check('fixed', 'pass')] }),
    scenario('of an invalid one', { repeats: 'b' }),
    scenario('of a missing one', { repeats: 'c' }),
    scenario('original'),
  ];
  expect(idsOf(candidates.filter((candidate) => isLiveRepeat(candidate, all)))).toEqual(['again', 'checked']);
  expect(idsOf(candidates.filter((candidate) => isOptionalLiveRepeat(candidate, all)))).toEqual(['again']);
});

test('sizes of a cluster are in ascending order, if there are several and nothing else differs', () => {
  const sizes = (...kinds: Partial<ScenarioResult>[]) =>
    listClusterSizes(groupScenarios(kinds.map((kind, i) => scenario(`s${i}`, kind)))[0]!);
  expect(sizes({ nodes: 9 }, {}, { nodes: 3 })).toEqual([
    { nodes: 3, id: 's2' },
    { nodes: 9, id: 's0' },
  ]);
  expect(sizes({ nodes: 3 }, { nodes: 3 }, {})).toEqual([]);
  for (const part of ['heartbeat', 'phases'])
    expect(sizes({ nodes: 3, content: { [part]: 'a' } }, { nodes: 9, content: { [part]: 'b' } })).toEqual([]);
});

test('the observed time of a scenario is that of a detector that did not throw', () => {
  const broken = buildTestRow('broken', { observedTime: 5 }, { error: 'out of range' });
  expect(
    getScenarioObservedTime(
      buildTestScenarioResult('a', [broken, buildTestRow('fixed', { observedTime: 700 })]),
    ),
  ).toBe(700);
  expect(getScenarioObservedTime(buildTestScenarioResult('a', [broken]))).toBe(0);
});

describe('a setting', () => {
  test('of one scenario has its figures without phases', () => {
    const row = buildTestRow('fixed timeout=1s', {
      cluster: { knownToAll: 400, traffic: 64 },
      phases: [{ phase: 'calm', typical: 5 }],
    });
    const only = buildTestScenarioResult('a', [row]);
    expect(settingsOf(only)).toStrictEqual([
      {
        ...row.figures,
        params: row.params,
        rateUnit: 'hour',
        phases: [],
        label: 'fixed timeout=1s',
        name: 'fixed 1s',
        detector: 'fixed',
        title: 'fixed detector',
        rows: [{ row, scenario: only }],
        byScenario: new Map([['a', row.figures]]),
        isComparable: true,
        isParetoOptimal: true,
      },
    ]);
  });

  test('of several adds them up, and is comparable if it ran in all that began', () => {
    const settings = settingsOf(
      buildTestScenarioResult('a', [
        buildTestRow('fixed', { falsePositives: 3 }),
        buildTestRow('phi'),
        buildTestRow('chen'),
      ]),
      buildTestScenarioResult('b', [
        buildTestRow('fixed', { falsePositives: 4, crashes: 1, observedTime: 0 }),
        buildTestRow('phi', {}, { error: 'out of range' }),
        buildTestRow('chen', { observedTime: 0 }),
      ]),
      buildTestScenarioResult('not begun', [buildTestRow('fixed', { observedTime: 0 })]),
    );
    expect(settings).toMatchObject([
      { label: 'fixed', falsePositives: 7, isComparable: true, isParetoOptimal: true },
      { label: 'phi', falsePositives: 0, isComparable: false, isParetoOptimal: false },
      { label: 'chen', falsePositives: 0, isComparable: false, isParetoOptimal: false },
    ]);
    expect(settings.map(({ byScenario }) => [...byScenario.keys()])).toEqual([['a', 'b'], ['a'], ['a']]);
  });

  test.each<[Row['metrics'], boolean]>([
    [{ query_accuracy: { value: 0.5 } }, false],
    [{ query_accuracy: { value: 0.501 } }, true],
    [{ query_accuracy: { value: 0.2 }, query_accuracy_reachable: { value: 0.9 } }, true],
    [{ query_accuracy: { value: 0.9 }, query_accuracy_reachable: { value: 0 } }, false],
    [{ query_accuracy: { value: null } }, true],
  ])('must trust reachable peers most of the time in every scenario: %j', (metrics, isComparable) => {
    expect(
      settingsOf(scenario('a'), buildTestScenarioResult('b', [buildTestRow('fixed', {}, { metrics })])),
    ).toMatchObject([{ isComparable }]);
  });

  test('is flawed by a failed check or a cliff in any scenario, and passes if all of its checks do', () => {
    const rows = ['failed', 'cliff', 'open', 'passed', 'unchecked'].map((label) => buildTestRow(label));
    const warning = (id: string, candidate: string) => ({ id, candidate, message: '', advice: '' });
    const settings = settingsOf(
      buildTestScenarioResult('a', rows, { checks: [check('open', 'pass')] }),
      buildTestScenarioResult('b', rows, {
        checks: [
          check('failed', 'pass'),
          check('failed', 'fail'),
          check('open', 'inconclusive'),
          check('passed', 'pass'),
        ],
        warnings: [warning('cliff', 'failed'), warning('cliff', 'cliff'), warning('lagging', 'open')],
      }),
    );
    expect(settings.map(({ flaw }) => flaw)).toEqual([
      'failed a check',
      'on a cliff',
      undefined,
      undefined,
      undefined,
    ]);
    expect(settings.map(passesChecks)).toEqual([false, undefined, false, true, undefined]);
    expect(settings.map(({ isParetoOptimal }) => isParetoOptimal)).toEqual([false, false, true, true, true]);
  });
});

describe('the best settings', () => {
  const base = { unnoticed: 1, mean: 200, falsePositives: 3, isComparable: true };
  const traffic = (bytes: number | null) => ({ cluster: { knownToAll: null, traffic: bytes } });

  test.each([
    [{}, ['base', 'other']],
    [{ unnoticed: 0 }, ['other']],
    [{ mean: 199 }, ['other']],
    [{ mean: null }, ['base']],
    [{ falsePositives: 2 }, ['other']],
    [traffic(1), ['base']],
    [traffic(null), ['base', 'other']],
    [{ mean: 199, falsePositives: 4 }, ['base', 'other']],
    [{ mean: 199, isComparable: false }, ['base']],
    [{ mean: 199, flaw: 'on a cliff' as const }, ['base']],
    [{ mean: 199, modelOf: 'etcd' }, ['base']],
  ])('beside one that differs by %j are %j', (difference, best) => {
    const settings = [
      { ...base, id: 'base' },
      { ...base, ...difference, id: 'other' },
    ];
    expect(findParetoFront(settings).map(({ id }) => id)).toEqual(best);
  });
});

describe('short names', () => {
  const names = (...rows: Row[]) => settingsOf(buildTestScenarioResult('a', rows)).map(({ name }) => name);

  test.each([
    [
      ['fixed timeout=1s', 'phi threshold=8 window=50', 'chen'],
      ['fixed 1s', 'phi', 'chen'],
    ],
    [
      ['phi threshold=8 window=50', 'phi threshold=12 window=50'],
      ['phi threshold=8', 'phi threshold=12'],
    ],
    [
      ['phi threshold=8 window=50', 'phi threshold=12 window=9'],
      ['phi threshold=8 window=50', 'phi threshold=12 window=9'],
    ],
    [
      ['phi threshold=8', 'phi window=9', 'phi threshold=3'],
      ['phi threshold=8', 'phi window=9', 'phi threshold=3'],
    ],
    [
      ['phi threshold=8', 'phi threshold=8 window=9'],
      ['phi', 'phi window=9'],
    ],
    [
      ['own rule=a=b', 'own rule=c=d'],
      ['own rule=a=b', 'own rule=c=d'],
    ],
    [
      ['phi a=1 b=2', 'phi b=2 a=1', 'fixed timeout=1s'],
      ['phi a=1 b=2', 'phi b=2 a=1', 'fixed 1s'],
    ],
  ])('of %j are %j', (labels, short) => {
    expect(names(...labels.map((label) => buildTestRow(label)))).toEqual(short);
  });

  const traffic = { ping: { messages: 1, bytes: 64 } };

  test('of heartbeat patterns keep the name of the parameter', () => {
    expect(
      names(
        buildTestRow('swim helpers=1', {}, { traffic }),
        buildTestRow('etcd timeout=1s', {}, { traffic: {} }),
      ),
    ).toEqual(['swim helpers=1', 'etcd 1s']);
  });

  test('of models refer to their real system, if it ran', () => {
    const rows = [
      buildTestRow('etcd timeout=1s'),
      buildTestRow('raft timeout=1s', {}, { traffic, modelOf: 'etcd timeout=1s' }),
      buildTestRow('swim period=2s', {}, { traffic, modelOf: 'serf' }),
    ];
    expect(settingsOf(buildTestScenarioResult('a', rows))).toMatchObject([
      { name: 'etcd 1s' },
      { name: 'model of etcd 1s', modelOf: 'etcd timeout=1s' },
      { name: 'swim period=2s', modelOf: 'serf' },
    ]);
  });
});
