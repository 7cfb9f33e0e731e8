/** Plans the scenario that the flags of a fleet's question describe, without running it. */
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { SIMULATED_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { buildScenarioFromFlags, type ScenarioFlags } from '../../run/scenario/from-flags/build.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import type { ScenarioOverrides } from '../../run/scenario/overrides.ts';

/** By default, the heartbeat interval is 30 s, and the detector a fixed timeout of 105 s. */
export async function planFleet(
  flags: ScenarioFlags,
  overrides: ScenarioOverrides = {},
): Promise<PlannedScenario> {
  const { interval = [30_000], detector = ['fixed:105s'] } = flags;
  const given = await buildScenarioFromFlags({ ...flags, interval }, 'simulated');
  const detectors = parseDetectorInputs(detector, '.');
  return loadScenario(given, SIMULATED_CAPABILITIES, { interval, detectors, ...overrides });
}
