/** Runs one trial in the child process, with the runner for its kind of system. */

import { listCallWindows } from '../../../base/call-counts.ts';
import { isPageSystem } from '../../../base/subject.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { resolveOwnImportsDirectly } from '../../../base/util/own-imports.ts';
import { readTrialPlan } from '../../../trace/live-trial.ts';
import { preparePages } from '../connection/role-page.ts';
import { shareBuiltInServer } from '../connection/role-peer.ts';
import { testsConnectionSystem } from '../connection/tested-system.ts';
import { installAddressRouting } from './address-routing.ts';
import type { TrialOrder, VirtualTrialOutcome } from './channel.ts';
import { runVirtualConnectionTrial } from './connection-trial.ts';
import { runCountedTrial } from './counted-trial.ts';
import { clearPerformanceTimeline } from './runtime/unsimulated.ts';
import { ProgramSimulation, type SimulationHost } from './simulation.ts';

/**
 * Runs the trial whose plan is in a directory, and records it there.
 * A `FlatlineError` of the simulation is returned as `failed`.
 * @throws any other error, which leaves the state of this process unknown
 */
export async function runVirtualTrial(
  { folder, eventLog, countsEvents }: TrialOrder,
  host: SimulationHost,
): Promise<VirtualTrialOutcome> {
  const plan = readTrialPlan(folder);
  const { pattern } = plan;
  const restoreResolution = resolveOwnImportsDirectly();
  if (isPageSystem(pattern)) await preparePages();
  if (pattern?.kind === 'connection' && pattern.setup) installAddressRouting();
  if (pattern?.kind === 'connection' && pattern.setup?.builtInPeer === 'server') await shareBuiltInServer();
  // Only a cluster needs the catalogue of systems, which is over half of the modules that a child would load.
  const cluster = testsConnectionSystem(plan) ? undefined : await import('./system-trial.ts');
  restoreResolution();
  clearPerformanceTimeline();
  const simulation = new ProgramSimulation(plan, folder, host, eventLog);
  let events = 0;
  if (countsEvents) simulation.watchSteps(() => events++);
  try {
    const countsCalls = !cluster && process.features.inspector && listCallWindows(plan).length > 0;
    const outcome = await (countsCalls
      ? runCountedTrial(simulation, host)
      : simulation.run(cluster?.runVirtualSystemTrial ?? runVirtualConnectionTrial));
    return countsEvents && outcome.how === 'complete' ? { ...outcome, events } : outcome;
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    return { how: 'failed', error: error.details };
  }
}
