import { expect, test } from 'vitest';
import type { FaultEvent } from '../../base/model/fault.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { planFirstTestTrial, planTestTrials } from '../../dev/testing/scenarios.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';
import type { FaultInput, ScenarioInput } from './schema.ts';

const RANDOM_STALLS: FaultInput = { fault: 'stall', node: 'n1', every: { mean: '1s' }, for: '400ms' };
const RANDOM_CRASHES: FaultInput = { fault: 'crash', node: 'n1', every: { mean: '8s' }, for: '2s' };
const PERIODIC_CRASHES: FaultInput = { fault: 'crash', node: 'n1', at: '2s', every: '10s', for: '2s' };

function withFaults(...faults: FaultInput[]): Partial<ScenarioInput> {
  return { phases: [{ name: 'only', for: '5m', faults }] };
}

function listEvents({ faultEvents }: TrialPlan, fault: string): FaultEvent[] {
  return faultEvents.filter((event) => event.fault === fault);
}

function overlapsCrashOrRestart(event: FaultEvent, crashes: readonly FaultEvent[]): boolean {
  return crashes.some(({ from, until }) => event.from < until + 1000 && from < event.until);
}

test.each<[string, FaultInput, FaultInput]>([
  ['random stalls and periodic crashes', RANDOM_STALLS, PERIODIC_CRASHES],
  ['random pauses and random crashes', { ...RANDOM_STALLS, fault: 'pause' }, RANDOM_CRASHES],
  ['periodic stalls and random crashes', { ...RANDOM_STALLS, every: '1s' }, RANDOM_CRASHES],
])('with %s, skips exactly the occurrences that overlap a crash or its restart', (_, stop, crash) => {
  const plan = planFirstTestTrial(withFaults(stop, crash));
  const crashes = listEvents(plan, 'crash');
  const drawn = listEvents(planFirstTestTrial(withFaults(stop)), stop.fault);
  expect(listEvents(plan, stop.fault)).toEqual(
    drawn.filter((event) => !overlapsCrashOrRestart(event, crashes)),
  );

  const isUnderWay = (event: FaultEvent): boolean =>
    crashes.some(({ from }) => event.from < from && from < event.until);
  expect(drawn.some(isUnderWay)).toBe(true);
  const besideOtherNode = planFirstTestTrial(withFaults({ ...stop, node: 'n2' }, crash));
  expect(crashes).toEqual(listEvents(besideOtherNode, 'crash'));
});

test('keeps the stalls of a node that does not crash', () => {
  const stalls: FaultInput = { ...RANDOM_STALLS, node: ['n1', 'n2'] };
  const listStallsOfN2 = (...faults: FaultInput[]): FaultEvent[] =>
    planFirstTestTrial(withFaults(...faults)).faultEvents.filter(
      ({ effect }) => effect.kind === 'stalled' && effect.node === 'n2',
    );
  expect(listStallsOfN2(stalls, PERIODIC_CRASHES)).toEqual(listStallsOfN2(stalls));
});

test('keeps every scheduled crash, and skips the random crashes that leave no time to restart', () => {
  const plan = planFirstTestTrial(withFaults({ ...RANDOM_CRASHES, for: '500ms' }, PERIODIC_CRASHES));
  const crashes = listEvents(plan, 'crash');
  const lengths = crashes.map(({ from, until }) => Math.round(until - from));
  expect(lengths.filter((length) => length === 2000)).toHaveLength(30);
  expect(lengths).toContain(500);
  const gaps = crashes.slice(1).map(({ from }, i) => from - crashes[i]!.until);
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(1000);
});

test('keeps a scheduled stall, and skips the random stalls during it', () => {
  const long: FaultInput = { fault: 'stall', node: 'n1', at: '9s', for: '20s' };
  const stalls = listEvents(planFirstTestTrial(withFaults(RANDOM_STALLS, long)), 'stall');
  const during = stalls.filter(({ from, until }) => from < 30_000 && until > 10_000);
  expect(during).toMatchObject([{ from: 10_000, until: 30_000 }]);
  expect(stalls.length).toBeGreaterThan(100);
});

test.each<[string, FaultInput, FaultInput]>([
  ['two fixed schedules', { ...RANDOM_STALLS, at: '0s', every: '1s' }, PERIODIC_CRASHES],
  ['a single pause and random crashes', { fault: 'pause', node: 'n1', at: '5s', for: '1s' }, RANDOM_CRASHES],
])('rejects a conflict between %s, and says how to fix it', async (_, stop, crash) => {
  const faults = withFaults(stop, crash);
  expect(planTestTrials(faults).problems.map(({ path }) => path)).toEqual([['phases', 0, 'faults', 0]]);
  await expect(loadScenario(faults as ScenarioInput, SIMULATED_CAPABILITIES)).rejects.toMatchObject({
    code: 'invalid-scenario',
    fix: expect.stringContaining('every: { mean: 10s }'),
  });
});
