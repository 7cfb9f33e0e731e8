/** Workers each add up some trials of a run. The result must not depend on how the trials were divided. */
import { deserialize, serialize } from 'node:v8';
import { beforeAll, expect } from 'vitest';
import type { Candidate } from '../../../base/model/candidate.ts';
import { createModuleSource } from '../../../base/util/source-file.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { buildTestScenario, fc, planTestTrials, prop } from '../../../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../../dev/testing/simulated.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { readScenarioChecks } from '../checks/checks.ts';
import { mergeLatenessTallies } from '../overhead/lateness.ts';
import { buildScoringPlan, TrialScorer } from '../trial.ts';
import { ScenarioTally, type SerializedScenarioTally } from './scenario-tally.ts';

/** A scenario with crashes, false positives, and expectations that some trials do not meet. */
const given: Partial<ScenarioInput> = {
  topology: { shape: 'all-to-all', nodes: 3 },
  heartbeat: { interval: '100ms', transport: 'oneshot' },
  warmup: '2s',
  rewarm: '500ms',
  trials: 8,
  phases: [
    {
      name: 'lossy',
      for: '4s',
      faults: [{ fault: 'loss', rate: '40%' }],
      expect: [{ trusted: { nodes: 'n1' } }],
    },
    {
      name: 'crashes',
      for: '6s',
      faults: [{ fault: 'crash', node: 'n1', every: '3s', for: '1s' }],
      expect: [{ suspected: { nodes: 'n1', by: 'any', within: '2500ms' } }],
    },
  ],
  thresholds: { missed: '<= 0', false_positive_rate: '< 1/h' },
};
const DETECTORS = [
  { use: 'fixed', with: {}, grid: { timeout: ['150ms', '400ms'] } },
  { use: 'phi', with: {}, grid: {} },
];

const simulatedOnce: RecordedTrial[] = [];
let candidates: readonly Candidate[];
beforeAll(async () => {
  ({ candidates } = await resolveCandidates(DETECTORS, 100, '.'));
  const { plans, problems } = planTestTrials(given);
  expect(problems).toEqual([]);
  for (const plan of plans) simulatedOnce.push(await simulateTestTrial(plan));
});

/**
 * Prepares accumulators for the trials with the given indexes.
 * @param trialCount The scenario's number of trials. A longer scenario keeps less detail of each trial.
 */
async function tallies(trialCount: number, indexes: readonly number[]) {
  const body = { ...buildTestScenario(given), trials: trialCount };
  const { checks, problems } = readScenarioChecks(body, candidates, createModuleSource('test.ts', given));
  expect(problems).toEqual([]);
  const plans = simulatedOnce.map(({ plan }) => ({ ...plan, scenario: body }));
  const judged = { ...buildTestPlannedScenario(plans, candidates), scenario: body, checks };
  const plan = buildScoringPlan(judged);
  const scorer = await TrialScorer.create(plan);
  const scored = indexes.map((trialIndex, i) => {
    const place = i % plans.length;
    const trial = { ...simulatedOnce[place]!, plan: { ...plans[place]!, trialIndex } };
    return { trial, score: scorer.score(trial) };
  });
  return {
    of(from: number, until: number): ScenarioTally {
      const tally = new ScenarioTally(judged, candidates, scorer.definitions, plan.phases);
      for (const { trial, score } of scored.slice(from, until)) tally.add(trial, score);
      return tally;
    },
    async contentOf(tally: ScenarioTally) {
      const {
        candidates: all,
        description,
        overhead,
        deliveries,
        control,
        longestFault,
        trialCount,
      } = tally.all;
      return {
        rows: await Promise.all(all.map((tally) => tally.row())),
        checks: all.map((tally) => tally.checks(checks)),
        evidence: all.map((tally) => tally.evidence),
        overhead: overhead.overhead(mergeLatenessTallies(all.map(({ lateness }) => lateness))),
        description: description.describe(body),
        deliveries,
        control,
        longestFault,
        trialCount,
      };
    },
  };
}

const TRIALS = 24;
const cut = fc.integer({ min: 1, max: TRIALS - 1 });

// The trial counts exceed both limits on detail: 2000 separate trials, and 20,000 blocks of time.
prop.prop([fc.constantFrom(TRIALS, 2001, 30_000), fc.uniqueArray(cut, { minLength: 1, maxLength: 6 })], {
  numRuns: 12,
})('parts of a run, joined in order, are the whole', async (trialCount, cuts) => {
  const indexes = Array.from({ length: TRIALS }, (_, i) => Math.floor((i * trialCount) / TRIALS));
  const { of, contentOf } = await tallies(trialCount, indexes);
  const [first, ...others] = [...cuts.toSorted((a, b) => a - b), TRIALS];
  const joined = of(0, first!);
  let from = first!;
  for (const until of others) {
    // The totals are serialised, as they are when a worker sends them.
    joined.join(deserialize(serialize(of(from, until).parts)) as SerializedScenarioTally);
    from = until;
  }
  const whole = await contentOf(of(0, TRIALS));
  expect(await contentOf(joined)).toEqual(whole);
  const [{ metrics }] = whole.rows as [(typeof whole.rows)[number]];
  expect(metrics['false_positives']!.value).toBeGreaterThan(0);
  expect(whole.checks.flat().some(({ verdict }) => verdict === 'fail')).toBe(true);
});
