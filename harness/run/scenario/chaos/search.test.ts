import { expect, test } from 'vitest';
import { SIMULATED_CAPABILITIES } from '../../cluster/capabilities.ts';
import { loadScenario } from '../load.ts';
import type { ScenarioInput } from '../schema.ts';
import { buildReplayScenario } from './replay.ts';

const load = (scenario: ScenarioInput) =>
  loadScenario({ detectors: ['fixed'], ...scenario }, SIMULATED_CAPABILITIES);

const listKinds = async (scenario: ScenarioInput): Promise<string[]> => {
  const { trials, planOf } = await load({ trials: 40, ...scenario });
  return [...new Set(trials.flatMap((i) => planOf(i).chaos!.faults.map(({ fault }) => fault)))].sort();
};

test('each configuration has the bounds of its own timeout, and the longest decide the duration', async () => {
  const { checks, planOf } = await load({ chaos: {}, detectors: ['fixed:timeout=250ms|1s'] });
  expect(checks.expectations.map(({ configuration, text }) => `${configuration}: ${text}`)).toEqual([
    'fixed timeout=250ms: detection: a dead peer is suspected within 1.5s',
    'fixed timeout=250ms: recovery: a live peer is trusted from 2s after the last fault',
    'fixed timeout=1s: detection: a dead peer is suspected within 5s',
    'fixed timeout=1s: recovery: a live peer is trusted from 5s after the last fault',
  ]);
  expect(planOf(0).end).toBe(5000 + 20_000 + 5000 + 5000);
});

test('a scenario sets the bounds, also in intervals', async () => {
  const { planOf } = await load({ chaos: { detection: '12 interval', recovery: '3s' } });
  expect(planOf(0).chaos!.bounds).toEqual({ detection: 1200, recovery: 3000 });
});

test('the faults differ between trials and seeds, and not with the number of trials', async () => {
  const few = await load({ chaos: {}, trials: 2 });
  const many = await load({ chaos: {}, trials: 30 });
  const reseeded = await load({ chaos: {}, trials: 2, seed: 1 });
  expect(few.planOf(1).faultEvents).toEqual(many.planOf(1).faultEvents);
  expect(few.planOf(1).chaos).not.toEqual(few.planOf(0).chaos);
  expect(few.planOf(1).chaos).not.toEqual(reseeded.planOf(1).chaos);
  const ends = many.trials.flatMap((i) => many.planOf(i).faultEvents.map(({ until }) => until));
  expect(Math.max(...ends)).toBeLessThanOrEqual(5000 + 20_000);
});

test('only the faults that the transport supports and the scenario names are drawn', async () => {
  expect(await listKinds({ chaos: {}, heartbeat: { transport: 'stream' } })).toEqual([
    'crash',
    'latency',
    'partition',
    'pause',
    'reset',
    'stall',
  ]);
  expect(await listKinds({ chaos: { kinds: ['loss', 'crash'] } })).toEqual(['crash', 'loss']);
});

test.each<ScenarioInput>([
  { chaos: { kinds: ['sleep'] } },
  { chaos: {}, duration: '1m' },
  { chaos: { kinds: [] } },
  { chaos: {}, detectors: ['fixed:timeout=2h'] },
])('%j is rejected', async (scenario) => {
  await expect(load(scenario)).rejects.toMatchObject({ code: 'invalid-scenario' });
});

test('the replay of a trial is a valid scenario with the same faults, offsets and rules', async () => {
  const search = await load({ chaos: {}, trials: 20 });
  for (const index of search.trials) {
    const plan = search.planOf(index);
    const replay = await load(buildReplayScenario(plan));
    const { faultEvents, nodes, end, seed } = plan;
    expect(replay.planOf(0)).toMatchObject({ faultEvents, nodes, end, seed });
    expect(replay.checks.expectations.map(({ rule }) => rule)).toEqual(
      search.checks.expectations.map(({ rule }) => rule),
    );
  }
});
