/** Runs one trial in the child process, with the runner for its kind of system. */

import type { Ms } from '../../../base/model.ts';
import { readTrialPlan } from '../../../trace/live-trial.ts';
import { testsConnectionSystem } from '../connection/tested-system.ts';
import type { TrialOrder, VirtualTrialOutcome } from './channel.ts';
import { runVirtualConnectionTrial } from './connection-trial.ts';
import { ProgramSimulation } from './simulation.ts';
import { runVirtualSystemTrial } from './system-trial.ts';

/**
 * Runs the trial whose plan is in a directory, and records it there.
 * @param onStep called between turns and events, with the time that the trial has reached
 */
export async function runVirtualTrial(
  { folder, eventLog }: TrialOrder,
  onStep: (reached: Ms) => void,
): Promise<VirtualTrialOutcome> {
  const simulation = new ProgramSimulation(readTrialPlan(folder), folder, eventLog);
  const runner = testsConnectionSystem(simulation.plan) ? runVirtualConnectionTrial : runVirtualSystemTrial;
  return simulation.run(runner, () => onStep(simulation.now()));
}
