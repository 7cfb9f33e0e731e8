/** Runs live trials, as many at once as the CPU cores can handle. */
import { availableParallelism } from 'node:os';
import { targetsHost } from '../../../base/effects.ts';
import type { TrialPlan } from '../../../base/model.ts';
import { describeTrialForProgress } from '../../../base/progress.ts';
import { asFlatlineError, EXIT_CODES, FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { isLiveTrialFolder, readLiveTrial } from '../../../trace/live-trial.ts';
import { liveTrialFolder } from '../../../trace/run-traces.ts';
import { Semaphore } from '../semaphore.ts';
import { type RunTrialsRequest, runTrialsInRounds } from '../trials.ts';
import { NetworkEngineDiedError } from './network.ts';
import { PortPool } from './ports.ts';
import { startOrphanReaper } from './reaper.ts';
import { openToxiproxyEngine } from './toxiproxy/engine.ts';
import type { ToxiproxyLocation } from './toxiproxy/install.ts';
import { runLiveTrial, type SharedTrialResources } from './trial.ts';

interface LiveRequest extends RunTrialsRequest {
  readonly toxiproxy: ToxiproxyLocation;
}

/**
 * Runs the trials of all scenarios on live processes.
 * @param folder The run's directory.
 * @returns The fatal error that ended the run early, if any. The failure of a single trial is reported with
 * that trial.
 */
export async function runLiveTrials(
  request: LiveRequest,
  folder: string,
): Promise<{ readonly failure: FlatlineError | undefined }> {
  const reaper = await startOrphanReaper();
  try {
    const ports = await PortPool.open();
    const engine = await openToxiproxyEngine(request.toxiproxy, ports, reaper, folder);
    const { name, origin } = engine;
    request.begin({ name, origin });
    try {
      const failure = await runAll(request, folder, { engine, ports, reaper });
      return { failure };
    } finally {
      await engine.close();
    }
  } finally {
    await reaper.close();
  }
}

async function runAll(
  { scenarios, jobs, stop: userStop, progress }: LiveRequest,
  runFolder: string,
  resources: Omit<SharedTrialResources, 'stop'>,
): Promise<FlatlineError | undefined> {
  const fatalError = new AbortController();
  const stop = AbortSignal.any([userStop, fatalError.signal]);
  let failure: FlatlineError | undefined;
  const runOne = async (planned: LiveRequest['scenarios'][number], plan: TrialPlan): Promise<void> => {
    const name = describeTrialForProgress(planned, plan);
    const folder = liveTrialFolder(runFolder, planned, plan);
    try {
      const started = (): void => progress.begun(name);
      const end = await runLiveTrial(plan, planned.candidates, folder, { ...resources, stop }, started);
      progress.ended(name, end.how);
    } catch (error) {
      const fatal = toFatalError(error, runFolder);
      // A fatal error is reported once for the whole run, not for each trial.
      progress.ended(name, 'failed', fatal ? undefined : getErrorMessage(error));
      failure ??= fatal;
      if (fatal) fatalError.abort();
    }
  };
  const slots = new Semaphore(jobs ?? MAX_NODES_PER_CORE * availableParallelism());
  /** Returns how many semaphore slots a trial takes: one with `--jobs`, and otherwise one per node. */
  const countSlots = ({ nodes, faultEvents }: TrialPlan): number => {
    // A trial that puts CPU load on the host must run alone.
    if (faultEvents.some(({ effect }) => targetsHost(effect))) return slots.size;
    return jobs === undefined ? nodes.length : 1;
  };
  // Reading journals and scoring are CPU-heavy, and would disturb the timing of running trials.
  const runExclusively = <T>(work: () => Promise<T>): Promise<T> => slots.use(slots.size, work);
  await Promise.all(
    scenarios.map((planned) => {
      const { trials, planOf, look, record } = planned;
      const schedule = (plan: TrialPlan): Promise<void> =>
        slots.use(countSlots(plan), async () => {
          if (!stop.aborted) await runOne(planned, plan);
        });
      return runTrialsInRounds(
        trials,
        look && ((...args) => runExclusively(async () => !stop.aborted && (await look(...args)))),
        () => stop.aborted,
        async (round) => {
          await Promise.all(round.map(planOf).map(schedule));
          await runExclusively(async () => {
            for (const trialIndex of round) {
              const folder = liveTrialFolder(runFolder, planned, planned.planOf(trialIndex));
              if (isLiveTrialFolder(folder)) record(readLiveTrial(folder));
            }
          });
        },
      );
    }),
  );
  return failure;
}

/** Returns the error if it must end the whole run, or undefined if it affects only one trial. */
export function toFatalError(error: unknown, folder: string): FlatlineError | undefined {
  if (error instanceof NetworkEngineDiedError) {
    const fix = 'repeat the run; its trace is kept, but marked as invalid';
    return new FlatlineError('invalid-run', error.message, { where: folder, fix, cause: error });
  }
  const flatlineError = asFlatlineError(error, folder);
  return flatlineError.exit === EXIT_CODES.invalid ? undefined : flatlineError;
}

/**
 * How many node processes may run per CPU core. At ten heartbeats per second, this many use about a sixth of
 * a core, and their timers stay precise.
 */
const MAX_NODES_PER_CORE = 16;
