import { expect, test } from 'vitest';
import { resolveCandidates } from '../../candidates/loading/resolve.ts';
import { planTestTrials } from '../../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../dev/testing/simulated.ts';
import { runSimulationTask } from '../../run/cluster/simulated/task.ts';
import { createScoringFollowUp } from './follow-up.ts';
import { unpackTrialScore } from './saved.ts';
import { buildScoringPlan, TrialScorer } from './trial.ts';

test('a thread that simulates a trial can score it too, with the same result', async () => {
  const { plans } = planTestTrials({
    phases: [{ name: 'a', for: '10s', faults: [{ fault: 'loss', rate: '30%' }] }],
    trials: 2,
  });
  const uses = ['fixed', 'phi'].map((use) => ({ use, with: {}, grid: {} }));
  const { candidates } = await resolveCandidates(uses, 100, '.');
  const scenario = buildTestPlannedScenario(plans, candidates);
  const shared = {
    stop: new Int32Array(new SharedArrayBuffer(4)),
    unrecorded: new Int32Array(new SharedArrayBuffer(4)),
    maxUnrecorded: 0,
    reached: new Float64Array(new SharedArrayBuffer(16)),
  };
  const followUp = createScoringFollowUp(scenario);
  const outcomes = await runSimulationTask({ plans, followUp, place: 0, memory: [], shared });
  const scorer = await TrialScorer.create(buildScoringPlan(scenario));
  const expected = [];
  for (const plan of plans) expected.push(scorer.score(await simulateTestTrial(plan)));
  expect(expected[0]!.candidates[0]!.whole.observedTime).toBeGreaterThan(0);
  expect(outcomes.map((outcome) => 'trial' in outcome && unpackTrialScore(outcome.followedUp))).toEqual(
    expected,
  );
});
