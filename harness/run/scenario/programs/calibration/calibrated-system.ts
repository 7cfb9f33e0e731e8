/** Completes a connection system whose file leaves questions open, once for each run. */

import type { ConnectionSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { ScenarioBody } from '../../../../base/model/scenario.ts';
import { getMeasuredTimes } from '../../../../base/programs/connection-setup.ts';
import { loadOncePerRun } from '../../../../base/util/loading/loading-scope.ts';
import { withHeartbeatTimes } from '../../../../candidates/programs/connection-systems.ts';
import type { PlanCalibrationTrial } from './trials.ts';

/**
 * Returns a connection system with what calibration trials found out: the settings that its file leaves open
 * and, if the scenario needs to know, what its offered functions do.
 * @param scenario the scenario that the system is to run
 */
export async function getCalibratedSystem(
  described: ConnectionSystemConfiguration,
  scenario: ScenarioBody,
  plan: PlanCalibrationTrial,
): Promise<ConnectionSystemConfiguration> {
  const system = await answerOpenQuestions(described, plan);
  if (system.offering === undefined || !mayCall(scenario)) return system;
  const { actions, stops } = await loadOncePerRun(['offers', system.file, system.params], async () => {
    const { classifyOfferedFunctions } = await import('./offers.ts');
    return classifyOfferedFunctions(system, plan);
  });
  return { ...system, ...(actions && { actions }), ...(stops && { stops }) };
}

/** Whether a scenario may call an offered function, also in place of close(). Any search may. */
function mayCall({ chaos, phases }: ScenarioBody): boolean {
  if (chaos !== undefined) return true;
  return phases
    .flatMap(({ faults }) => faults)
    .some((spec) => spec.fault === 'call' || (spec.fault === 'shutdown' && spec.node !== 'server'));
}

async function answerOpenQuestions(
  system: ConnectionSystemConfiguration,
  plan: PlanCalibrationTrial,
): Promise<ConnectionSystemConfiguration> {
  const { setup: described, ...rest } = system;
  if (!described?.questions) return system;
  const { setup, watchers } = await loadOncePerRun(['setup', system.file, system.params], async () => {
    const { calibrateWithTransport } = await import('./transport.ts');
    return calibrateWithTransport(system, plan);
  });
  if (Object.keys(setup).length === 0) return rest;
  const calibrated = { ...system, setup, watchers };
  // The values of `--system` take precedence.
  return setup.measured
    ? withHeartbeatTimes(calibrated, { ...getMeasuredTimes(setup.measured), ...system.params })
    : calibrated;
}
