/** Runs the trials of systems in virtual time. The results do not depend on the number of child processes. */
import { rmSync } from 'node:fs';
import { type Ms, selectClusterForPattern, type TrialPlan } from '../../../base/model.ts';
import { describeTrialForProgress } from '../../../base/progress.ts';
import { asDiskFullError, asFlatlineError, EXIT_CODES, FlatlineError } from '../../../base/util/errors.ts';
import { hasTrialEnded, readLiveTrial } from '../../../trace/live-trial.ts';
import { keepTrialLogs, liveTrialFolder } from '../../../trace/run-traces.ts';
import { Semaphore } from '../semaphore.ts';
import { simulateTrial } from '../simulated/simulate.ts';
import { type RunTrialsRequest, runTrialsInRounds } from '../trials.ts';
import { VirtualTrialPool } from './pool.ts';

/** The name and origin under which the simulation of programs appears as the engine in results. */
const VIRTUAL_ENGINE_INFO = { name: 'a model of TCP and UDP', origin: 'virtual time' } as const;

interface VirtualTrialsRequest extends RunTrialsRequest {
  readonly keepLogs?: boolean | undefined;
}

type RequestedScenario = RunTrialsRequest['scenarios'][number];

/**
 * @returns The fatal error that ended the run early, if any. The failure of a single trial is reported with
 * that trial.
 */
export async function runVirtualTrials(
  request: VirtualTrialsRequest,
  runFolder: string,
): Promise<{ readonly failure: FlatlineError | undefined }> {
  const pool = await VirtualTrialPool.open({ jobs: request.jobs, stop: request.stop });
  try {
    request.begin(VIRTUAL_ENGINE_INFO);
    return { failure: await runAll(request, runFolder, pool) };
  } finally {
    await pool.close();
  }
}

async function runAll(
  { scenarios, stop, progress, keepLogs }: VirtualTrialsRequest,
  runFolder: string,
  pool: VirtualTrialPool,
): Promise<FlatlineError | undefined> {
  let failure: FlatlineError | undefined;
  const isHalted = (): boolean => stop.aborted || failure !== undefined;
  const fail = (error: unknown): void => {
    failure ??= asDiskFullError(error, runFolder) ?? asFlatlineError(error, runFolder);
    void pool.halt();
  };
  let simulatedTime: Ms = 0;
  progress.advancing?.(() => simulatedTime);

  const runOne = async (planned: RequestedScenario, plan: TrialPlan): Promise<void> => {
    // A system's model is a detector, which needs no child process.
    if (selectClusterForPattern('real', plan.pattern) === 'simulated') {
      planned.record(await simulateTrial(plan, { stopped: isHalted, reached: () => undefined }));
      return;
    }
    const name = describeTrialForProgress(planned, plan);
    const folder = liveTrialFolder(runFolder, planned, plan);
    let reached: Ms = 0;
    const advanceTo = (time: Ms): void => {
      simulatedTime += time - reached;
      reached = time;
    };
    let outcome = await pool.record(plan, folder, advanceTo);
    advanceTo(plan.end);
    if (outcome.how === 'complete' && planned.findFailingVariant) {
      const variant = await planned.findFailingVariant(readLiveTrial(folder), (other) =>
        pool.simulateTrial(other),
      );
      if (variant && !isHalted()) outcome = await pool.record(variant, folder);
    }
    if (outcome.how === 'skipped') planned.skip?.(outcome.reason);
    else if (outcome.how === 'failed') {
      const error = FlatlineError.from(outcome.error);
      // A fatal error is reported once for the whole run, not for each trial.
      const isFatal = error.exit !== EXIT_CODES.invalid;
      progress.ended(name, 'failed', isFatal ? undefined : error.message);
      if (isFatal) fail(error);
    } else progress.ended(name, outcome.how);

    // The journals of a child that was killed do not say how far the trial got.
    if (!hasTrialEnded(folder)) return rmSync(folder, { recursive: true, force: true });
    if (keepLogs) keepTrialLogs(folder);
    planned.record(readLiveTrial(folder));
  };

  // A plan is built only when a child is free, because all plans of a long run would take too much memory.
  const slots = new Semaphore(pool.size);
  const runWhenFree = (planned: RequestedScenario, trialIndex: number): Promise<void> =>
    slots
      .use(1, async () => (isHalted() ? undefined : runOne(planned, planned.planOf(trialIndex))))
      .catch(fail);

  await Promise.all(
    scenarios.map((planned) =>
      runTrialsInRounds(planned.trials, planned.look, isHalted, (round) =>
        Promise.all(round.map((trialIndex) => runWhenFree(planned, trialIndex))),
      ),
    ),
  );
  return failure;
}
