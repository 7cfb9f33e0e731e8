/**
 * Measures how fast this machine simulates scenarios, so that a report can estimate how long a longer run
 * takes.
 */
import type { Ms } from '../base/model/cluster.ts';
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import { buildScoringPlan, TrialScorer } from '../judge/scoring/trial.ts';
import { simulateTrial } from './cluster/simulated/simulate.ts';

const NO_PROGRESS = { stopped: () => false, reached: () => undefined };

/**
 * Returns how many times faster than real time the first trial of each scenario is simulated and scored.
 * @param now returns the real time
 */
export async function measureSimulationSpeed(
  scenarios: readonly PlannedScenario[],
  now: () => Ms,
): Promise<number> {
  const measured = { simulated: 0, took: 0 };
  for (const planned of scenarios) {
    const plan = planned.planOf(planned.trials[0]!);
    const scorer = await TrialScorer.create(buildScoringPlan(planned));
    const run = async (): Promise<unknown> => scorer.score(await simulateTrial(plan, NO_PROGRESS));
    // The first run only warms up the JIT compiler.
    await run();
    const start = now();
    await run();
    measured.took += now() - start;
    measured.simulated += plan.end;
  }
  return measured.simulated / measured.took;
}
