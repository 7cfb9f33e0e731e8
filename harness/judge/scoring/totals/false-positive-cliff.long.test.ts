import { expect, test } from 'vitest';
import { parseDetectorInputs, resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../../dev/testing/simulated.ts';
import {
  createInMemoryTrialSource,
  REPEATED_CRASHES_SCENARIO,
  scoreScriptedTrials,
} from '../../../dev/testing/trials.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import { scoreScenario } from '../score.ts';

/**
 * Returns a scenario that loses one heartbeat in ten, so that gaps are close to multiples of the 100 ms
 * interval.
 */
const lossy = (senders: number, length: string): Partial<ScenarioInput> => ({
  topology: { shape: 'star', senders },
  heartbeat: { interval: '100ms' },
  warmup: '3s',
  background: [{ fault: 'loss', rate: '10%' }],
  phases: [{ name: 'a', for: length }],
});

const candidatesOf = async (...timeouts: string[]) =>
  (await resolveCandidates([{ use: 'fixed', with: {}, grid: { timeout: timeouts } }], 100, '.')).candidates;

async function scored(given: Partial<ScenarioInput>, ...timeouts: string[]) {
  const trialPlan = planFirstTestTrial(given);
  const trial = await simulateTestTrial(trialPlan);
  const scenario = buildTestPlannedScenario([trialPlan], await candidatesOf(...timeouts));
  const { result } = (await scoreScenario(scenario, () => createInMemoryTrialSource([trial])))!;
  return {
    warnings: result.warnings.filter(({ id }) => id === 'cliff').map(({ message }) => message),
    counts: result.rows.map(({ metrics }) => metrics['false_positives']!.value!),
  };
}

test('warns if slightly earlier or later deadlines change the false positives several-fold', async () => {
  const { warnings, counts } = await scored(lossy(5, '30s'), '200ms', '206ms', '250ms', '291ms');
  const [at200, at206, at250] = counts as [number, number, number];
  expect(at200).toBeGreaterThan(3 * at206);
  expect(at250).toBe(at206);
  const [late, early, ...others] = warnings;
  expect(late).toBe(
    `a 3% longer timeout would give fixed timeout=200ms ${at206} false positives instead of ${at200}`,
  );
  expect(early).toMatch(/^a 3% shorter timeout would give fixed timeout=206ms .* instead of/);
  expect(others).toEqual([]);
});

/** A pause of 1.5 s and an interval of 500 ms make gaps of up to 2 s. The first 10,000 heartbeats have eight. */
async function findCliffsUnderRarePauses(budget: number) {
  const { warnings } = await scoreSimulatedScenario(
    {
      heartbeat: { interval: '500ms' },
      trials: 4,
      background: [{ fault: 'pause', node: 'senders', for: '1.5s', every: '10m', staggered: true }],
      phases: [{ name: 'a', for: '4h' }],
    },
    {
      detectors: parseDetectorInputs(['fixed:2s|2.2s'], '.'),
      budget: { perHour: budget, unit: 'hour', scope: 'link' },
    },
  );
  return warnings.filter(({ id }) => id === 'cliff').map(({ candidate }) => candidate);
}

test('sees the faults of the whole run', async () => {
  expect(await findCliffsUnderRarePauses(0.1)).toEqual(['fixed timeout=2s']);
});

test('says nothing if the shorter timeout keeps the budget too', async () => {
  expect(await findCliffsUnderRarePauses(2)).toEqual([]);
});

test('says nothing if there are too few false positives to tell', async () => {
  const { warnings, counts } = await scored(lossy(1, '8s'), '200ms');
  expect(counts[0]).toBeGreaterThan(3);
  expect(warnings).toEqual([]);
});

test('moves deadlines of live detectors too', async () => {
  // Every tenth heartbeat is lost, and the heartbeat after it arrives 1 ms late.
  const network = (_: unknown, at: number, seq: number) =>
    seq % 10 === 9 ? undefined : at + (seq % 10 === 0 ? 1 : 0);
  const detectors = [{ use: 'fixed', with: { timeout: '200ms' }, grid: {} }];
  const { result } = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, { network, detectors });
  expect(result.warnings).toMatchObject([
    { id: 'cliff', message: expect.stringMatching(/ 0 false positives instead of/) },
  ]);
});
