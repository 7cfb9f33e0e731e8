/**
 * What all trials that are recorded in directories have in common: progress, errors, repeats, stopping and
 * kept logs. Each kind of cluster schedules and runs its trials itself.
 */
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { describeTrialForProgress } from '../../base/progress.ts';
import { asFlatlineError, EXIT_CODES, FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { amendTrialEnd, discardLiveTrial, isLiveTrialFolder, readLiveTrial } from '../../trace/live-trial.ts';
import { keepTrialLogs, liveTrialFolder } from '../../trace/run-traces.ts';
import type { RecordedTrial, TrialEnd } from '../../trace/trace.ts';
import { HostInterferenceError } from './host-interference.ts';
import { NetworkEngineDiedError } from './live/network.ts';
import type { RunTrialsRequest } from './trials.ts';

export type RequestedScenario = RunTrialsRequest['scenarios'][number];

export interface DrivenTrialsRequest extends RunTrialsRequest {
  readonly keepLogs?: boolean | undefined;
  readonly keepPayloads?: boolean | undefined;
}

export interface DrivenTrialsOutcome {
  /** The fatal error that ended the run early. The failure of a single trial is reported with that trial. */
  readonly failure: FlatlineError | undefined;
}

interface DrivenTrial {
  /** The trial's directory. */
  readonly folder: string;
  /** Reports that the trial has reached its time 0. */
  started(): void;
}

/** Resolves to `not-begun` if the trial was skipped or stopped before its time 0. */
type TrialWork = (trial: DrivenTrial) => Promise<TrialEnd['how'] | 'not-begun'>;

/** The maximum number of attempts at a trial that a busy host disturbs. A judgement call. */
const MAX_ATTEMPTS = 3;

export class TrialDriver {
  /** Aborted when the user stops the run, or after a fatal error. */
  readonly stop: AbortSignal;
  readonly #request: DrivenTrialsRequest;
  readonly #runFolder: string;
  readonly #fatalError = new AbortController();
  #failure: FlatlineError | undefined;

  constructor(request: DrivenTrialsRequest, runFolder: string) {
    this.#request = request;
    this.#runFolder = runFolder;
    this.stop = AbortSignal.any([request.stop, this.#fatalError.signal]);
  }

  get outcome(): DrivenTrialsOutcome {
    return { failure: this.#failure };
  }

  getFolder(planned: RequestedScenario, plan: TrialPlan): string {
    return liveTrialFolder(this.#runFolder, planned, plan);
  }

  /** Runs a trial, and reports how it ended. An error makes the trial invalid, or ends the whole run. */
  async run(planned: RequestedScenario, plan: TrialPlan, work: TrialWork): Promise<void> {
    const { progress } = this.#request;
    const name = describeTrialForProgress(planned, plan);
    try {
      const trial = { folder: this.getFolder(planned, plan), started: () => progress.begun(name) };
      const how = await this.#repeatWhileDisturbed(planned, trial, work);
      if (how !== 'not-begun') progress.ended(name, how);
    } catch (error) {
      const fatal = toFatalError(error, this.#runFolder);
      // A fatal error is reported once for the whole run, not for each trial.
      progress.ended(name, 'failed', fatal ? undefined : getErrorMessage(error));
      if (fatal) this.fail(fatal);
    }
  }

  async #repeatWhileDisturbed(
    { title, findRepeatReason }: RequestedScenario,
    trial: DrivenTrial,
    work: TrialWork,
  ): ReturnType<TrialWork> {
    const { folder } = trial;
    let repeatedBecause: string | undefined;
    for (let attempt = 1; ; attempt++) {
      const isLast = attempt === MAX_ATTEMPTS;
      try {
        const how = await work(trial);
        if (how !== 'complete') return how;
        if (repeatedBecause !== undefined) amendTrialEnd(folder, { repeatedBecause });
        repeatedBecause = findRepeatReason?.(readLiveTrial(folder));
        if (repeatedBecause === undefined || this.stop.aborted) return how;
        if (isLast) {
          amendTrialEnd(folder, { isOutOfRepeats: true });
          return how;
        }
      } catch (error) {
        if (!(error instanceof HostInterferenceError) || isLast || this.stop.aborted) throw error;
        repeatedBecause = error.message;
      }
      this.#request.progress.log(`${title}: repeating a trial, because ${repeatedBecause}`);
      discardLiveTrial(folder);
    }
  }

  /** Ends the whole run. Only the first error is kept. */
  fail(error: FlatlineError): void {
    this.#failure ??= error;
    this.#fatalError.abort();
  }

  /**
   * Reads a trial that has run, and keeps its logs if the user asked for them. Undefined if it never ran.
   * @param known the trial, if the caller has read it already
   */
  collect(planned: RequestedScenario, plan: TrialPlan, known?: RecordedTrial): RecordedTrial | undefined {
    const folder = this.getFolder(planned, plan);
    if (!known && !isLiveTrialFolder(folder)) return undefined;
    if (this.#request.keepLogs) keepTrialLogs(folder);
    return known ?? readLiveTrial(folder);
  }
}

/** Returns the error if it must end the whole run, or undefined if it affects only one trial. */
function toFatalError(error: unknown, folder: string): FlatlineError | undefined {
  if (error instanceof NetworkEngineDiedError) {
    const fix = 'repeat the run; its trace is kept, but marked as invalid';
    return new FlatlineError('invalid-run', error.message, { where: folder, fix, cause: error });
  }
  const flatlineError = asFlatlineError(error, folder);
  return flatlineError.exit === EXIT_CODES.invalid ? undefined : flatlineError;
}
