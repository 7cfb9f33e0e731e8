/** Runs the trials of connection systems side by side, through one Toxiproxy server. */
import { availableParallelism } from 'node:os';
import { targetsHost } from '../../../base/effects.ts';
import type { Ms, TrialPlan } from '../../../base/model.ts';
import { describeTrialForProgress } from '../../../base/progress.ts';
import { type FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { isLiveTrialFolder, readLiveTrial } from '../../../trace/live-trial.ts';
import { keepTrialLogs, liveTrialFolder } from '../../../trace/run-traces.ts';
import { PortPool } from '../live/ports.ts';
import { startOrphanReaper } from '../live/reaper.ts';
import { toFatalError } from '../live/run-trials.ts';
import { ToxiproxyApiClient } from '../live/toxiproxy/client.ts';
import { openToxiproxyServer } from '../live/toxiproxy/engine.ts';
import { TOXIPROXY_VERSION, type ToxiproxyLocation } from '../live/toxiproxy/install.ts';
import { Semaphore } from '../semaphore.ts';
import { type RunTrialsRequest, runTrialsInRounds } from '../trials.ts';
import { type ConnectionTrialResources, HostInterferenceError, runConnectionTrial } from './trial.ts';
import { TrialWaves } from './waves.ts';

/**
 * How many processes run at once, unless `--jobs` sets a limit. They mostly sleep, so memory is the limit, and
 * not the number of cores. A judgement call: this many need about 3 GB.
 */
const MAX_PROCESSES = 48;
/**
 * The CPU time that a trial gets to connect before the next one starts on its core. A library does much of its
 * setup on the first connection, and a whole wave doing so at once delays its own timers. A judgement call.
 */
const CONNECT_CPU_TIME_MS: Ms = 300;
/** How often a trial runs before a busy host makes it invalid. A judgement call. */
const MAX_ATTEMPTS = 3;

interface ConnectionTrialsRequest extends RunTrialsRequest {
  readonly toxiproxy: ToxiproxyLocation;
  readonly keepLogs?: boolean | undefined;
}

type RequestedScenario = RunTrialsRequest['scenarios'][number];

/**
 * Runs the trials of all scenarios against connection systems.
 * @returns The fatal error that ended the run early, if any. The failure of a single trial is reported with
 * that trial.
 */
export async function runConnectionTrials(
  request: ConnectionTrialsRequest,
  runFolder: string,
): Promise<{ readonly failure: FlatlineError | undefined }> {
  const reaper = await startOrphanReaper();
  try {
    const ports = await PortPool.open();
    const server = await openToxiproxyServer(request.toxiproxy, ports, reaper, runFolder);
    const control = new ToxiproxyApiClient(server.url);
    try {
      request.begin({ name: `toxiproxy ${TOXIPROXY_VERSION}`, origin: request.toxiproxy.origin });
      const loading = new Semaphore(2 * availableParallelism());
      const resources = { control, proxyDied: server.died, ports, reaper, loading };
      return { failure: await runAll(request, runFolder, resources) };
    } finally {
      control.close();
      await server.stop();
    }
  } finally {
    await reaper.close();
  }
}

async function runAll(
  { scenarios, jobs, stop: userStop, progress, keepLogs }: ConnectionTrialsRequest,
  runFolder: string,
  resources: Omit<ConnectionTrialResources, 'stop'>,
): Promise<FlatlineError | undefined> {
  const fatalError = new AbortController();
  const stop = AbortSignal.any([userStop, fatalError.signal]);
  let failure: FlatlineError | undefined;
  const waves = new TrialWaves(jobs ?? MAX_PROCESSES, CONNECT_CPU_TIME_MS / availableParallelism());
  const countSlots = ({ nodes, faultEvents }: TrialPlan): number => {
    // A trial that puts CPU load on the host must run alone.
    if (faultEvents.some(({ effect }) => targetsHost(effect))) return waves.size;
    return jobs === undefined ? nodes.length : 1;
  };

  /** Why a trial was last repeated, by its directory. */
  const repeatReasons = new Map<string, string>();

  const runOne = async (planned: RequestedScenario, plan: TrialPlan, attempt = 1): Promise<void> => {
    const name = describeTrialForProgress(planned, plan);
    const folder = liveTrialFolder(runFolder, planned, plan);
    try {
      await waves.join(countSlots(plan), async (waitForWave) => {
        if (stop.aborted) return;
        const hooks = {
          waitForWave,
          started: () => progress.begun(name),
          skip: (reason: string) => planned.skip?.(reason),
        };
        const how = await runConnectionTrial(plan, folder, { ...resources, stop }, hooks);
        // A skipped trial has not begun, so it does not end either. The report gives the reason.
        if (how !== 'skipped') progress.ended(name, how);
      });
    } catch (error) {
      if (error instanceof HostInterferenceError && attempt < MAX_ATTEMPTS && !stop.aborted) {
        progress.log(`${planned.title}: repeating a trial, because ${error.message}`);
        repeatReasons.set(folder, error.message);
        return runOne(planned, plan, attempt + 1);
      }
      const fatal = toFatalError(error, runFolder);
      // A fatal error is reported once for the whole run, not for each trial.
      progress.ended(name, 'failed', fatal ? undefined : getErrorMessage(error));
      failure ??= fatal;
      if (fatal) fatalError.abort();
    }
  };

  const runRound = async (planned: RequestedScenario, round: readonly number[]): Promise<void> => {
    await Promise.all(round.map((trialIndex) => runOne(planned, planned.planOf(trialIndex))));
    for (const trialIndex of round) {
      const folder = liveTrialFolder(runFolder, planned, planned.planOf(trialIndex));
      if (!isLiveTrialFolder(folder)) continue;
      if (keepLogs) keepTrialLogs(folder);
      const trial = readLiveTrial(folder);
      const repeatedBecause = repeatReasons.get(folder);
      planned.record(repeatedBecause ? { ...trial, end: { ...trial.end, repeatedBecause } } : trial);
    }
  };

  await Promise.all(
    scenarios.map((planned) =>
      runTrialsInRounds(
        planned.trials,
        planned.look,
        () => stop.aborted,
        (round) => runRound(planned, round),
      ),
    ),
  );
  return failure;
}
