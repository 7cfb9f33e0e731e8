import { expect, test } from 'vitest';
import { parseThresholdFlag } from '../../app/cli/threshold-flag.ts';
import { parseRate } from '../../base/util/rate.ts';
import { planFleet } from '../../dev/testing/fleets.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';
import type { ScenarioOverrides } from './overrides.ts';

test.each([
  [100, 100],
  [101, 50],
  [1_000_000, 50],
])('of %i senders, %i are simulated, and all share a budget per cluster', async (nodes, simulated) => {
  const planned = await planFleet({ nodes, fault: ['loss:1%'] }, { budget: parseRate('1/h per cluster') });
  expect(planned.planOf(0).links).toHaveLength(simulated);
  expect(planned).toMatchObject({ budget: 1 / nodes, clusterLinks: nodes });
});

test.each<[string, string, ScenarioOverrides]>([
  ['one lossy link', 'loss:1%,from=n1', {}],
  ['one crash', 'crash:node=n70', {}],
  ['a slow observer', 'slow:1ms,node=observer', {}],
  ['regions', 'loss:1%', { network: 'azure:eastus,westeurope' }],
  ['a limit on a count', 'loss:1%', { imposed: [parseThresholdFlag('false_positives <= 3')] }],
])('%s needs all senders', async (_, fault, overrides) => {
  const planned = await planFleet({ nodes: 101, fault: [fault] }, overrides);
  expect([planned.sample, planned.planOf(0).links.length]).toEqual([undefined, 101]);
  await expect(planFleet({ nodes: 10_001, fault: [fault] }, overrides)).rejects.toMatchObject({
    code: 'too-large',
  });
});

test('a limit per cluster covers both directions of a mesh, and is refused for a protocol', async () => {
  const scenario = {
    name: 'mesh',
    duration: '1m',
    topology: { shape: 'all-to-all', nodes: 5 },
    detectors: ['fixed'] as string[],
    thresholds: { false_positive_rate: '< 10/h per cluster' },
  } as const;
  const { checks } = await loadScenario(scenario, SIMULATED_CAPABILITIES);
  expect(checks.thresholds).toMatchObject([{ value: 0.5, clusterLinks: 20 }]);
  await expect(loadScenario(scenario, SIMULATED_CAPABILITIES, { patterns: ['ring'] })).rejects.toMatchObject({
    code: 'conflicting-options',
  });
});

test.each([
  ['', 1000],
  ['{detector:fixed}', undefined],
])('a threshold per cluster with the tags "%s" gives a budget for %s links', async (tags, links) => {
  const imposed = [parseThresholdFlag(`false_positive_rate${tags} < 1/day per cluster`)];
  expect((await planFleet({ nodes: 1000, fault: ['loss:1%'] }, { imposed })).clusterLinks).toBe(links);
});

test('the model of sixteen Corosync nodes runs with 16 peers, and is refused with 17', async () => {
  const plan = (nodes) =>
    planFleet({ nodes, interval: undefined, detector: ['system:corosync:16-nodes:scale=1'] });
  expect((await plan(16)).candidates).toHaveLength(1);
  await expect(plan(17)).rejects.toThrow('holds for up to 16 peers');
});
