/** Tests that all intervals of a sweep get the same faults, in every built-in scenario. */
import { deepStrictEqual } from 'node:assert';
import { fc, test as prop } from '@fast-check/vitest';
import { expect, test } from 'vitest';
import { getCrashedNode, getMinEffectDuration } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { readScenarioInterval } from './describe.ts';
import { findSuite, listBuiltInScenarios } from './find.ts';
import { loadScenario } from './load.ts';

/** This scenario rejects `--interval`, because its protocols set their own intervals. */
const REFUSED = 'equal-traffic';
/** This scenario draws its faults from the interval. */
const DRAWN = 'chaos';
/** These scenarios need a real system, which sets its own interval too. */
const forSystems = [...(await findSuite('connection')).scenarios, ...(await findSuite('cluster')).scenarios];
/** These scenarios are timed for their detector at each interval. */
const forDetectors = [...(await findSuite('ci')).scenarios, ...(await findSuite('situations')).scenarios];
/** The models in these scenarios have their systems' intervals, and refuse a sweep. */
const forModels = (await findSuite('systems')).scenarios;
const names = (await listBuiltInScenarios()).filter(
  (name) =>
    name !== REFUSED && name !== DRAWN && ![...forSystems, ...forDetectors, ...forModels].includes(name),
);

function sweep(name: string, interval: readonly Ms[], seed?: number): Promise<PlannedScenario[]> {
  return Promise.all(
    interval.map((currentInterval) =>
      loadScenario(name, SIMULATED_CAPABILITIES, { interval, currentInterval, seed, trials: 2 }),
    ),
  );
}

/** The tolerance for comparing times. Plans round to microseconds after they have added the warm-up. */
const ROUNDING: Ms = 0.002;

function expectSameFaults(planned: PlannedScenario, reference: PlannedScenario): void {
  const { warmup, heartbeat } = planned.scenario;
  const other = reference.scenario;
  const expectSameTime = (at: Ms, otherAt: Ms): void => {
    // Background faults span the whole trial, whatever its warm-up.
    if (at === otherAt && (at === 0 || at === Number.POSITIVE_INFINITY)) return;
    expect(Math.abs(at - warmup - (otherAt - other.warmup)), planned.title).toBeLessThan(ROUNDING);
  };
  for (const plan of buildAllTrialPlans(planned)) {
    const { faultEvents, phases, links, nodes } = reference.planOf(plan.trialIndex);
    // On thousands of links, Node.js compares much faster than Vitest.
    deepStrictEqual(plan.links, links);
    deepStrictEqual(
      plan.nodes.map(({ id }) => id),
      nodes.map(({ id }) => id),
    );
    deepStrictEqual(
      plan.faultEvents.map(({ effect }) => effect),
      faultEvents.map(({ effect }) => effect),
    );
    plan.phases.forEach(({ until }, i) => {
      expectSameTime(until, phases[i]!.until);
    });
    plan.faultEvents.forEach(({ effect, from, until }, i) => {
      expectSameTime(from, faultEvents[i]!.from);
      // The reset of a persistent connection ends with the next heartbeat.
      if (getMinEffectDuration(effect, heartbeat) === 0) expectSameTime(until, faultEvents[i]!.until);
    });
  }
}

test.each(names)('%s keeps its topology and its faults from 50 ms to 1 s', async (name) => {
  const plain = await loadScenario(name, SIMULATED_CAPABILITIES, { trials: 2 });
  const [first, ...others] = await sweep(name, [50, 1000]);
  for (const planned of others) expectSameFaults(planned, first!);
  for (const planned of [first!, ...others]) {
    expect(planned.scenario.topology).toEqual(plain.scenario.topology);
    deepStrictEqual(planned.planOf(0).links, plain.planOf(0).links);
  }
});

const smaller = names.filter((name) => !name.startsWith('crash-of-'));
const anyIntervals = fc.uniqueArray(fc.integer({ min: 10, max: 5000 }), { minLength: 2, maxLength: 4 });

prop.prop([fc.constantFrom(...smaller), anyIntervals, fc.nat()], { numRuns: 30, seed: 7 })(
  'any intervals and any seed plan the same faults',
  async (name, intervals, seed) => {
    const [first, ...others] = await sweep(name, intervals, seed);
    for (const planned of others) expectSameFaults(planned, first!);
    const { minCrashLength } = first!.retimed!;
    if (minCrashLength === undefined) return;
    const longest = Math.max(...intervals);
    expect(minCrashLength).toBe(12 * longest);
    const { faultEvents, end, scenario } = first!.planOf(0);
    for (const { effect, from, until } of faultEvents) {
      if (getCrashedNode(effect) === undefined || from < scenario.warmup) continue;
      // A crash starts up to one interval late, and ends with its phase.
      expect(Math.min(until, end) - from).toBeGreaterThan(11 * longest - ROUNDING);
    }
  },
);

test.each(smaller)('%s at its own interval has the plans of a plain run', async (name) => {
  const plain = await loadScenario(name, SIMULATED_CAPABILITIES, { trials: 2 });
  const [own] = await sweep(name, [await readScenarioInterval(name)]);
  expect(buildAllTrialPlans(own!)).toEqual(buildAllTrialPlans(plain));
  expect(own!.candidates).toEqual(plain.candidates);
});

test(`${REFUSED} is refused`, async () => {
  await expect(sweep(REFUSED, [50, 100])).rejects.toMatchObject({ code: 'conflicting-options' });
});
