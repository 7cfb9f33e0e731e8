import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { ClusterSystemConfiguration } from '../../base/model/candidate.ts';
import { TrialSlots } from './trial-slots.ts';

const HOST = { cores: 2, availableBytes: 8 * 2 ** 30 };
const IN_ALLOWANCES = { isTimedForCluster: true } as const;
const BUILT_IN = {
  nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, offset: 0 })),
  faultEvents: [],
  pattern: { kind: 'cluster' } as ClusterSystemConfiguration,
};
const CUSTOM = { ...BUILT_IN, pattern: { ...BUILT_IN.pattern, file: '/mine.ts' } };

test('only the trials of a custom or light system in a scenario in allowances share cores', () => {
  const slots = new TrialSlots('cluster', undefined, HOST);
  expect(slots.countConcurrent(IN_ALLOWANCES, CUSTOM)).toBe(8);
  expect(slots.countConcurrent(IN_ALLOWANCES, BUILT_IN)).toBe(2);
  const sentinel = { ...BUILT_IN, pattern: { ...BUILT_IN.pattern, name: 'redis-sentinel' } };
  expect(slots.countConcurrent(IN_ALLOWANCES, sentinel)).toBe(4);
  expect(slots.countConcurrent({}, CUSTOM)).toBe(2);
});

test('little memory leaves one trial per core, and `jobs` overrides the default', () => {
  const small = new TrialSlots('cluster', undefined, { ...HOST, availableBytes: 2 ** 27 });
  expect(small.countConcurrent(IN_ALLOWANCES, CUSTOM)).toBe(2);
  expect(new TrialSlots('cluster', 3, HOST).countConcurrent(IN_ALLOWANCES, CUSTOM)).toBe(3);
});

test('one trial per core starts at a time, and one that fails to start makes room too', async () => {
  const slots = new TrialSlots('cluster', undefined, HOST);
  const begun: { started(): void; fail(error: Error): void }[] = [];
  for (let i = 0; i < 5; i++) {
    const run = (started: () => void): Promise<void> =>
      new Promise((_, fail) => begun.push({ started, fail }));
    slots.use(IN_ALLOWANCES, CUSTOM, run).catch(() => undefined);
  }
  await nextTurn();
  expect(begun).toHaveLength(2);
  begun[0]!.started();
  begun[1]!.fail(new Error('not ready'));
  await nextTurn();
  expect(begun).toHaveLength(4);
});

const PAIR = { nodes: ['server', 'client'].map((id) => ({ id })), faultEvents: [] };

test('a waiting trial takes a slot as soon as it is free, while a longer one still runs', async () => {
  const slots = new TrialSlots('connection', 2, HOST);
  const ends = [];
  for (let i = 0; i < 3; i++) void slots.use({}, PAIR, () => new Promise((end) => ends.push(end)));
  await nextTurn();
  expect(ends).toHaveLength(2);
  ends[1]();
  await nextTurn();
  expect(ends).toHaveLength(3);
});

test.for([
  [{ jobs: undefined }, ['long', 'medium', 'short', 'load'], 70_000],
  [{ jobs: 2 }, ['long', 'medium', 'short', 'load'], 80_000],
  [{ jobs: 1 }, ['load', 'short', 'long', 'medium'], 150_000],
  [{ bail: true }, ['load', 'short', 'long', 'medium'], 70_000],
])('with %o, scenarios start as %j and take %i ms', ([{ jobs, bail }, order, wallTime]) => {
  const lasting = (id, end, faultEvents = []) => ({
    id,
    trials: [0],
    planOf: () => ({ ...PAIR, end, faultEvents }),
  });
  const scenarios = [
    lasting('load', 8000, [{ effect: { kind: 'busy', cores: 2 } }]),
    lasting('short', 28_000),
    lasting('long', 58_000),
    lasting('medium', 48_000),
  ];
  const estimates = [];
  const progress = { estimated: (time) => estimates.push(time) };
  const ordered = new TrialSlots('connection', jobs, HOST).schedule({ scenarios, bail, progress });
  expect(ordered.map(({ id }) => id)).toEqual(order);
  expect(estimates).toEqual([wallTime]);
});
