/** How fast this machine simulates what ran live, so that a report can say how long a longer run takes. */
import type { Ms, PlannedScenario } from '../base/model.ts';
import { scoringPlan, TrialScorer } from '../judge/scoring/trial.ts';
import { simulate } from './cluster/simulated/simulate.ts';

const UNWATCHED = { stopped: () => false, reached: () => undefined };

/**
 * Virtual time per real time, measured on the first trial of each scenario.
 * @param now the real time
 */
export async function simulationSpeed(scenarios: readonly PlannedScenario[], now: () => Ms): Promise<number> {
  const measured = { simulated: 0, took: 0 };
  for (const planned of scenarios) {
    const plan = planned.planOf(planned.trials[0]!);
    const scorer = await TrialScorer.create(scoringPlan(planned));
    const run = async (): Promise<unknown> => scorer.score(await simulate(plan, UNWATCHED));
    // code is slow when it runs for the first time
    await run();
    const start = now();
    await run();
    measured.took += now() - start;
    measured.simulated += plan.end;
  }
  return measured.simulated / measured.took;
}
