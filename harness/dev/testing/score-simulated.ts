/** Simulates and scores a scenario in memory, which is far cheaper than a run. */

import type { ScenarioResult } from '../../base/result.ts';
import { scoreScenario } from '../../judge/scoring/score.ts';
import { SIMULATED_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { SIMULATOR_ENGINE_INFO } from '../../run/cluster/simulated/trial.ts';
import { WITH_OLD_OBSERVERS } from '../../run/old-observers.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import type { ScenarioOverrides } from '../../run/scenario/overrides.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { simulateTestTrial } from './simulated.ts';

export async function scoreSimulatedScenario(
  scenario: string | ScenarioInput,
  overrides: ScenarioOverrides = {},
  { hasCurves, repeats }: Pick<ScenarioResult, 'hasCurves' | 'repeats'> = {},
): Promise<ScenarioResult> {
  const planned = {
    ...(await loadScenario(scenario, SIMULATED_CAPABILITIES, overrides)),
    ...(hasCurves && { hasCurves }),
    ...(repeats !== undefined && { repeats }),
  };
  const trials: RecordedTrial[] = [];
  for (const index of planned.trials) trials.push(await simulateTestTrial(planned.planOf(index)));
  const scored = await scoreScenario(
    planned,
    () => ({
      run: { engine: SIMULATOR_ENGINE_INFO },
      trials: () => trials,
    }),
    WITH_OLD_OBSERVERS,
  );
  return scored!.result;
}
