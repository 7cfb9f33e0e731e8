import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { ClusterSystemConfiguration } from '../../../base/model.ts';
import { ClusterTrialSlots } from './trial-slots.ts';

const HOST = { cores: 2, availableBytes: 8 * 2 ** 30 };
const IN_ALLOWANCES = { isTimedForCluster: true } as const;
const BUILT_IN = {
  nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, offset: 0 })),
  pattern: { kind: 'cluster' } as ClusterSystemConfiguration,
};
const CUSTOM = { ...BUILT_IN, pattern: { ...BUILT_IN.pattern, file: '/mine.ts' } };

test('only the trials of a custom or light system in a scenario in allowances share cores', () => {
  const slots = new ClusterTrialSlots(undefined, HOST);
  expect(slots.countConcurrent(IN_ALLOWANCES, CUSTOM)).toBe(8);
  expect(slots.countConcurrent(IN_ALLOWANCES, BUILT_IN)).toBe(2);
  const sentinel = { ...BUILT_IN, pattern: { ...BUILT_IN.pattern, name: 'redis-sentinel' } };
  expect(slots.countConcurrent(IN_ALLOWANCES, sentinel)).toBe(4);
  expect(slots.countConcurrent({}, CUSTOM)).toBe(2);
});

test('little memory leaves one trial per core, and `jobs` overrides the default', () => {
  const small = new ClusterTrialSlots(undefined, { ...HOST, availableBytes: 2 ** 27 });
  expect(small.countConcurrent(IN_ALLOWANCES, CUSTOM)).toBe(2);
  expect(new ClusterTrialSlots(3, HOST).countConcurrent(IN_ALLOWANCES, CUSTOM)).toBe(3);
});

test('one trial per core starts at a time, and one that fails to start makes room too', async () => {
  const slots = new ClusterTrialSlots(undefined, HOST);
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
