/** Completes a connection system whose file leaves questions open, once for each run. */

import type { ConnectionSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { ScenarioBody } from '../../../../base/model/scenario.ts';
import { getMeasuredTimes } from '../../../../base/programs/connection-setup.ts';
import { loadOncePerRun } from '../../../../base/util/loading/loading-scope.ts';
import { withHeartbeatTimes } from '../../../../judge/candidates/programs/connection-systems.ts';
import type { PlanCalibrationTrial } from './trials.ts';

/** @param chaos the search that the system is to run, if any */
export async function getCalibratedSystem(
  described: ConnectionSystemConfiguration,
  chaos: ScenarioBody['chaos'],
  plan: PlanCalibrationTrial,
): Promise<ConnectionSystemConfiguration> {
  const system = await answerOpenQuestions(described, plan);
  const mayCall = chaos !== undefined && [undefined, 'call', 'give-up'].includes(chaos.aim);
  if (!mayCall || system.offering === undefined) return system;
  const actions = await loadOncePerRun(['actions', system.file, system.params], async () => {
    const { findOfferedActions } = await import('./actions.ts');
    return findOfferedActions(system, plan);
  });
  return actions ? { ...system, actions } : system;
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
