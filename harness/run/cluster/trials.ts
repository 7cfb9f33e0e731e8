/** What live and simulated runs of trials share: the request, progress, and rounds that may end early. */
import type { Candidate, EarlyStopCheck, PlannedTrials } from '../../base/model.ts';
import type { Progress } from '../../base/progress.ts';
import type { RemoteWorkers } from '../../base/workers/work.ts';
import type { FollowUp } from '../../trace/follow-up.ts';
import type { RecordedGroup } from '../../trace/run-traces.ts';
import type { RecordedTrial, TracedRun } from '../../trace/trace.ts';

export interface TrialRequest {
  readonly scenarios: readonly (PlannedTrials & {
    readonly id: string;
    readonly title: string;
    readonly candidates: readonly Candidate[];
    /** See `PlannedScenario`. */
    readonly stretched?: number;
    /** The command that runs the scenario again. */
    readonly again: string;
    /** Decides whether the trials so far are enough. */
    readonly look?: EarlyStopCheck | undefined;
    /** Simulated only. */
    readonly followUp?: FollowUp | undefined;
    /**
     * Takes each trial when it is over, in any order, with the result of the follow-up. Returns trials whose heartbeats nobody may read any
     * more, because their memory is used again.
     */
    record(trial: RecordedTrial, followedUp?: unknown): readonly RecordedTrial[];
    /** For workers elsewhere: they record and add up groups of trials, so that this process has little to do for each. */
    readonly groups?: {
      /** What they need to add up trials. Plain data. */
      readonly plan: unknown;
      /** Whether this process needs a trial itself. */
      needsTrials(trialIndex: number): boolean;
      /** Whether this process still keeps trials one by one, and not only their sums. */
      isEarly(): boolean;
      record(group: RecordedGroup): void;
    };
  })[];
  /** How many trials may run at once; by default, as many as the machine can handle. */
  readonly jobs: number | undefined;
  /** Simulated only: they run the trials, instead of threads of this process. */
  readonly workers?: RemoteWorkers | undefined;
  readonly stop: AbortSignal;
  readonly progress: Progress;
  /** Called before the first trial, with the program that carries the heartbeats. */
  begin(engine: TracedRun['engine']): void;
}

/**
 * Runs trials in rounds that end after 1, 2, 4, 8, … trials, and calls `look` after each. Doubling keeps the total cost
 * of these checks below twice that of the last one. Each round waits for the check, so the number of trials does not
 * depend on how many run at once.
 * @param look returns true if no more trials are needed; without it, all trials are one round
 * @param halted whether the run was stopped
 */
export async function inRounds<P>(
  trials: readonly P[],
  look: EarlyStopCheck | undefined,
  halted: () => boolean,
  runRound: (round: readonly P[]) => Promise<unknown>,
): Promise<void> {
  if (!look) {
    await runRound(trials);
    return;
  }
  let completed = 0;
  for (let round = 1; completed < trials.length; round++) {
    const until = 2 ** (round - 1);
    await runRound(trials.slice(completed, until));
    completed = until;
    if (completed >= trials.length || halted() || (await look(completed, round))) return;
  }
}
