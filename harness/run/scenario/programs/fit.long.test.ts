import { describe, expect, test } from 'vitest';
import { getCrashedNode, moveEffectToNode } from '../../../base/effects.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { buildAllTrialPlans } from '../../../base/model/trial-plan.ts';
import { createModuleSource } from '../../../base/util/source-file.ts';
import { listSystemsAnnouncingShutdown } from '../../../judge/scoring/programs/watchers.ts';
import { REAL_SYSTEM_CAPABILITIES } from '../../cluster/capabilities.ts';
import { loadScenario } from '../load.ts';

const load = (scenario: string, ...written: string[]) =>
  loadScenario(scenario, REAL_SYSTEM_CAPABILITIES, {
    systems: { written, folder: '.', where: 'flag --system' },
  });

test('each crash outlasts the slowest of several settings, and all of them have the same faults', async () => {
  const planned = await load('crash', 'redis-sentinel', 'redis-sentinel:down-after-milliseconds=2000');
  const plans = buildAllTrialPlans(planned);
  const crashes = plans.map(({ faultEvents }) =>
    faultEvents.filter(({ effect }) => getCrashedNode(effect) !== undefined),
  );
  expect(crashes[0]!.length).toBe(4);
  for (const own of crashes) expect(own).toEqual(crashes[0]);
  for (const { from, until } of crashes[0]!) expect(until - from).toBeGreaterThan(35_000);
  // Each configuration has two candidates: the real system and its model.
  expect(planned.candidates.map(({ modelOf }) => modelOf !== undefined)).toEqual([false, true, false, true]);
  expect(new Set(plans.map(({ pattern }) => pattern!.label)).size).toBe(4);
});

describe('limits on detection time', () => {
  const systems = { written: ['redis-sentinel:down-after-milliseconds=2000'], folder: '.', where: '' };
  const crashing = {
    name: 'crashing',
    duration: '10s',
    faults: [{ fault: 'crash' as const, node: 'senders', every: '4s', for: '2s' }],
  };
  const shortestCrash = ({ planOf }: PlannedScenario): number =>
    Math.min(...planOf(0).faultEvents.map(({ from, until }) => until - from));

  test.each(['detection_time', 'first_detection', 'full_detection{phase:main}'])(
    'crashes outlast %s, in the scenario or in the configuration',
    async (metric) => {
      const thresholds = { [metric]: 'p(50) < 1m' };
      const imposed = [{ thresholds, source: createModuleSource('flatline.config.ts'), at: [] }];
      const own = await loadScenario({ ...crashing, thresholds }, REAL_SYSTEM_CAPABILITIES, { systems });
      const configured = await loadScenario(crashing, REAL_SYSTEM_CAPABILITIES, { systems, imposed });
      expect(shortestCrash(own)).toBeGreaterThan(60_000);
      expect(shortestCrash(configured)).toBe(shortestCrash(own));
    },
  );

  test('a short one, and other limits, change nothing', async () => {
    const thresholds = { detection_time: 'p(50) < 1s', false_positive_duration: '< 1m' };
    const plain = await loadScenario(crashing, REAL_SYSTEM_CAPABILITIES, { systems });
    const limited = await loadScenario({ ...crashing, thresholds }, REAL_SYSTEM_CAPABILITIES, { systems });
    expect(limited.scenario.phases).toEqual(plain.scenario.phases);
    expect(limited.scenario).not.toHaveProperty('timesWithoutLimits');
  });

  test('a long one keeps the times that identify the scenario in a baseline', async () => {
    const thresholds = { detection_time: 'p(50) < 1m' };
    const { warmup, background, phases } = (
      await loadScenario(crashing, REAL_SYSTEM_CAPABILITIES, { systems })
    ).scenario;
    const limited = await loadScenario({ ...crashing, thresholds }, REAL_SYSTEM_CAPABILITIES, { systems });
    expect(limited.scenario.timesWithoutLimits).toEqual({ warmup, background, phases });
  });
});

test('a scenario that leaves enough time is not stretched', async () => {
  const systems = { written: ['redis-sentinel'], folder: '.', where: '' };
  const planned = await loadScenario(
    {
      name: 'slow',
      duration: '5m',
      faults: [{ fault: 'crash', node: 'senders', at: '10s', for: '1m' }],
    },
    REAL_SYSTEM_CAPABILITIES,
    { systems },
  );
  expect(planned.stretched).toBeUndefined();
  expect(planned.planOf(0).phases).toMatchObject([{ until: planned.scenario.warmup + 300_000 }]);
});

test('a scenario can insist on its times', async () => {
  const systems = { written: ['redis-sentinel'], folder: '.', where: '' };
  const faults = [{ fault: 'pause' as const, node: 'senders', at: '1s', for: '3s' }];
  const paused = await loadScenario(
    { name: 'paused', stretch: false, duration: '7s', faults },
    REAL_SYSTEM_CAPABILITIES,
    {
      systems,
    },
  );
  expect(paused.planOf(0).faultEvents.map(({ from, until }) => until - from)).toEqual([3000]);
});

test.each([
  ['only limits false positives', {}, true],
  ['also has a crash', { faults: [{ fault: 'crash', node: 'n3', at: '30s', for: '2s' }] }, true],
  ['also limits detection', { thresholds: { false_positives: '<= 0', missed: '<= 0' } }, false],
  ['wants a paused node to be suspected', { truth: { paused: 'suspect' } }, false],
  ['asks for it', { stretch: true }, false],
])(
  'whether the pauses of a scenario that %s keep their length',
  async (_, { faults = [], ...keys }, isKept) => {
    const systems = { written: ['redis-sentinel'], folder: '.', where: '' };
    const pause = { fault: 'pause', node: 'n2', at: '5s', every: '10s', for: '2100ms' };
    const thresholds = { false_positives: '<= 0' };
    const scenario = { name: 'hiccups', duration: '45s', thresholds, faults: [pause, ...faults], ...keys };
    const planned = await loadScenario(scenario, REAL_SYSTEM_CAPABILITIES, { systems });
    const [loaded] = planned.scenario.phases[0].faults;
    expect(loaded.for === 2100 && loaded.every === 10_000).toBe(isKept);
    expect(planned.stretched === undefined).toBe(isKept && faults.length === 0);
  },
);

test('without a crash, other faults have to last long enough', async () => {
  const systems = { written: ['redis-sentinel:down-after-milliseconds=2000'], folder: '.', where: '' };
  const faults = [{ fault: 'partition' as const, from: 'n1', to: 'n2', at: '2s', for: '20s' }];
  const cut = await loadScenario({ name: 'cut', duration: '60s', faults }, REAL_SYSTEM_CAPABILITIES, {
    systems,
  });
  expect(cut.stretched).toBeUndefined();
});

test('one sender crashes at a time, and whoever leads comes first', async () => {
  const { faultEvents, nodes } = (await load('crash', 'redis-sentinel')).planOf(0);
  expect(nodes.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
  expect(faultEvents.map(({ effect }) => getCrashedNode(effect))).toEqual(['n2', 'n3', 'n2', 'n3']);
  expect(faultEvents.map(({ leaderInsteadOf }) => leaderInsteadOf)).toEqual(['n2', 'n3', 'n2', 'n3']);
  faultEvents.slice(1).forEach(({ from }, i) => expect(from).toBeGreaterThan(faultEvents[i]!.until));
});

test('a partition can strike whoever leads', async () => {
  const systems = { written: ['redis-sentinel'], folder: '.', where: '' };
  const faults = [{ fault: 'partition' as const, from: 'leader', to: 'all', at: '5s', for: '20s' }];
  const { planOf } = await loadScenario(
    { name: 'isolated', duration: '60s', faults },
    REAL_SYSTEM_CAPABILITIES,
    { systems },
  );
  const [event] = planOf(0).faultEvents;
  const linksOf = ({ links }) => links.map(({ from, to }) => `${from}-${to}`).toSorted();
  expect(event!.leaderInsteadOf).toBe('n2');
  expect(linksOf(event!.effect)).toEqual(['n1-n2', 'n2-n1', 'n2-n3', 'n3-n2']);
  expect(linksOf(moveEffectToNode('n3', event!.effect, 'n2'))).toEqual(['n1-n3', 'n2-n3', 'n3-n1', 'n3-n2']);
});

test('Serf announces a shutdown, unlike its model and Redis Sentinel', async () => {
  expect(listSystemsAnnouncingShutdown(await load('shutdown', 'memberlist'))).toEqual(['memberlist']);
  expect(listSystemsAnnouncingShutdown(await load('shutdown', 'redis-sentinel'))).toEqual([]);
});

test('names what a real system cannot do, and nodes that it does not have', async () => {
  const systems = { written: ['redis-sentinel'], folder: '.', where: '' };
  const faults = [{ fault: 'stall' as const, node: 'n1', at: '1s', for: '1s' }];
  const stalled = loadScenario({ name: 'stalled', duration: '9s', faults }, REAL_SYSTEM_CAPABILITIES, {
    systems,
  });
  await expect(stalled).rejects.toThrow(/use the pause fault/);
  await expect(load('crash', 'memberlist:ProbeInterval=2s')).rejects.toThrow(
    /Serf supports only the profiles/,
  );
  await expect(load('split', 'redis-sentinel')).rejects.toThrow(/needs 10 nodes, but Redis Sentinel has 3/);
  await expect(load('crash', 'akka')).rejects.toMatchObject({
    code: 'unsupported',
    fix: expect.stringContaining('-d system:akka'),
  });
});
