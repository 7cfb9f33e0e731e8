import { expect, test } from 'vitest';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import { parseDetectorInputs } from '../../judge/candidates/resolve.ts';
import { LIVE_CAPABILITIES, SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';
import type { ScenarioOverrides } from './overrides.ts';
import type { ScenarioInput } from './schema.ts';

const SCENARIO: ScenarioInput = {
  name: 'test',
  duration: '60s',
  trials: 2,
  faults: [
    { fault: 'pause', node: 'n1', every: { mean: '10s' }, for: '1s' },
    { fault: 'crash', node: 'n2', at: '5s', for: '3s' },
  ],
};

function load(specs: string[], overrides: ScenarioOverrides = {}): Promise<PlannedScenario> {
  const detectors = parseDetectorInputs(specs, '.');
  return loadScenario(SCENARIO, SIMULATED_CAPABILITIES, { detectors, ...overrides });
}

/** Returns the heartbeat interval of each row, by label. */
async function loadIntervals(
  specs: string[],
  overrides?: ScenarioOverrides,
): Promise<Record<string, number>> {
  const { candidates, scenario } = await load(specs, overrides);
  return Object.fromEntries(
    candidates.map(({ label, interval }) => [label, interval ?? scenario.heartbeat.interval]),
  );
}

test('a set interval unscales the models of its system, and no other configuration', async () => {
  const specs = ['system:keepalived', 'system:keepalived:advert_int=1|2', 'system:akka', 'phi'];
  expect(await loadIntervals(specs)).toEqual({
    'system:keepalived': 1000,
    'system:keepalived advert_int=1': 1000,
    'system:keepalived advert_int=2': 2000,
    'system:akka ×0.1': 100,
    phi: 100,
  });
});

test('a setting that leaves the interval alone keeps the model scaled', async () => {
  const planned = await load(['system:keepalived:down_timer_adverts=5']);
  expect(planned.candidates.map(({ label }) => label)).toEqual([
    'system:keepalived ×0.1 down_timer_adverts=5',
  ]);
  expect(planned.planOf(0)).not.toHaveProperty('interval');
});

test('the intervals take turns, with the same phases and faults', async () => {
  const plans = buildAllTrialPlans(await load(['system:keepalived:advert_int=0.5|2']));
  expect(plans.map(({ scenario }) => scenario.heartbeat.interval)).toEqual([500, 2000, 500, 2000]);
  const [first, second, third] = plans;
  expect(second!.phases).toEqual(first!.phases);
  expect(second!.faultEvents).toEqual(first!.faultEvents);
  expect(third!.faultEvents).not.toEqual(first!.faultEvents);
  const crash = first!.faultEvents.find(({ fault }) => fault === 'crash')!;
  expect(crash.until - crash.from).toBeCloseTo(12 * 2000);
});

test('a single --interval applies to all but the model with a set interval', async () => {
  const specs = ['system:keepalived', 'system:keepalived:advert_int=2'];
  expect(await loadIntervals(specs, { interval: [500] })).toEqual({
    'system:keepalived ×0.5': 500,
    'system:keepalived advert_int=2': 2000,
  });
});

test('in a sweep, a model runs only at its own interval', async () => {
  const specs = ['phi', 'system:keepalived:advert_int=2'];
  const interval = [1000, 2000];
  expect(await loadIntervals(specs, { interval, currentInterval: 1000 })).toEqual({ phi: 1000 });
  expect(await loadIntervals(specs, { interval, currentInterval: 2000 })).toEqual({
    phi: 2000,
    'system:keepalived advert_int=2': 2000,
  });
});

test.each<[string, string, ScenarioOverrides, number | undefined]>([
  ['a sweep without that interval', '', { interval: [100, 200] }, 2000],
  ['a protocol', '', { patterns: ['push'] }, 2000],
  ['a scale that does not fit', ',scale=1', {}, 2000],
  ['a scale that fits', ',scale=0.05', {}, undefined],
  ['nothing else', '', {}, undefined],
])('records whether the set interval is overridden, given %s', async (_, scale, overrides, overridden) => {
  const { candidates } = await load([`system:keepalived:advert_int=2${scale}`], overrides);
  expect(candidates[0]!.overriddenInterval).toBe(overridden);
});

test('shortens a warm-up that would make a trial too long', async () => {
  const { candidates, planOf } = await load(['system:grpc:Time=1h']);
  expect(candidates).toMatchObject([{ interval: 3_600_000 }]);
  expect(planOf(0).end).toBe(24 * 3_600_000);
});

test('scales a model whose interval leaves no room for a warm-up, and records that for a warning', async () => {
  const { candidates } = await load(['system:grpc:Time=2h']);
  expect(candidates).toMatchObject([{ overriddenInterval: 7_200_000 }]);
});

test('scales a model in a live run that its interval would make last for hours', async () => {
  const overrides = { detectors: parseDetectorInputs(['system:grpc:Time=5m'], '.') };
  const live = await loadScenario(SCENARIO, LIVE_CAPABILITIES, overrides);
  expect(live.candidates).toMatchObject([{ overriddenInterval: 300_000 }]);
  expect((await load(['system:grpc:Time=5m'])).candidates).toMatchObject([{ interval: 300_000 }]);
});
