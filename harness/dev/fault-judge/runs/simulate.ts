/** Simulates a scenario for the judge, as `flatline run --simulate` plans it. */
import { buildAllTrialPlans } from '../../../base/model/trial-plan.ts';
import { SIMULATED_CAPABILITIES } from '../../../run/cluster/capabilities.ts';
import { loadScenario } from '../../../run/scenario/load.ts';
import type { ScenarioOverrides } from '../../../run/scenario/overrides.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { simulateTestTrial } from '../../testing/simulated.ts';
import type { ScenarioText } from '../written-scenario.ts';

export async function simulateScenarioText(
  text: ScenarioText,
  flags: ScenarioOverrides = {},
): Promise<RecordedTrial[]> {
  const planned = await loadScenario(text as ScenarioInput, SIMULATED_CAPABILITIES, flags);
  const trials: RecordedTrial[] = [];
  for (const plan of buildAllTrialPlans(planned)) trials.push(await simulateTestTrial(plan));
  return trials;
}
