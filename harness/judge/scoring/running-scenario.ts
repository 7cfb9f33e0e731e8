/** Records a scenario while it runs, scores it, and ends it early if a threshold has failed. */
import type { EarlyStop, EarlyStopCheck, PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { CheckResult } from '../../base/result/checks.ts';
import { asFlatlineError, type FlatlineError } from '../../base/util/errors.ts';
import { assertHeapAvailable } from '../../base/util/memory.ts';
import { isObjectDetector } from '../../candidates/loading/kinds.ts';
import {
  keepTrialLogs,
  liveTrialFolder,
  type RecordedTrialGroup,
  ScenarioTraceReader,
  ScenarioTraceWriter,
  scenarioTracePath,
} from '../../trace/run-traces.ts';
import type { RecordedTrial, TracedScenarioRun } from '../../trace/trace.ts';
import type { ScoredScenario } from './aggregation/pool.ts';
import type { SerializedScenarioTally } from './aggregation/scenario-tally.ts';
import { hasLiveChecks } from './busy-host/review.ts';
import { createEarlyStopCheck } from './checks/early-stop.ts';
import { buildTrialAggregationPlan, createScoringFollowUp } from './follow-up.ts';
import { extractTrialFailovers, hasFailedToFailOver } from './programs/failovers.ts';
import { saveScenarioScore, unpackTrialScore } from './saved.ts';
import { ScenarioScorer, type ScoringOptions } from './score.ts';

/**
 * Records and scores the trials of a scenario while it runs. Simulated trials are scored immediately. Live
 * trials are scored later, because scoring would take CPU time away from their faults and heartbeats.
 */
export class RunningScenario {
  readonly #planned: PlannedScenario;
  /** The run's directory. */
  readonly #folder: string;
  /** Adds up the scores of the trials. Set to undefined when final scoring starts, to free its memory. */
  #scorer: ScenarioScorer | undefined;
  #scored: Promise<ScoredScenario | undefined> | undefined;
  readonly #checkEarlyStop: EarlyStopCheck | undefined;
  #engine: TracedScenarioRun['engine'] | undefined;
  #recorder: ScenarioTraceWriter | undefined;
  #earlyStop: EarlyStop | undefined;
  #failure: FlatlineError | undefined;
  #unscored: (RecordedTrial | RecordedTrialGroup)[] = [];
  /** The serialized scores that worker threads computed, by trial index. */
  readonly #scores = new Map<number, Uint8Array>();

  /**
   * @param onEarlyStop called when a failed threshold ends the scenario early. If undefined, the scenario
   * never stops early.
   */
  static async create(
    planned: PlannedScenario,
    folder: string,
    onEarlyStop: ((earlyStop: EarlyStop) => void) | undefined,
    options?: ScoringOptions,
  ): Promise<RunningScenario> {
    return new RunningScenario(planned, folder, await ScenarioScorer.create(planned, options), onEarlyStop);
  }

  private constructor(
    planned: PlannedScenario,
    folder: string,
    scorer: ScenarioScorer,
    onEarlyStop: ((earlyStop: EarlyStop) => void) | undefined,
  ) {
    this.#planned = planned;
    this.#folder = folder;
    this.#scorer = scorer;
    const check =
      onEarlyStop &&
      createEarlyStopCheck(planned, scorer, (earlyStop) => {
        this.#earlyStop = earlyStop;
        this.#recorder!.endEarly(earlyStop);
        onEarlyStop(earlyStop);
      });
    this.#checkEarlyStop =
      check &&
      (async (completed, look) => {
        this.#scoreAll();
        return check(completed, look);
      });
  }

  /**
   * Builds the request for the cluster that runs the trials, with callbacks that record and score each trial.
   * @param mayBeAccepted whether the user's known failures may cover a failed check
   */
  request(mayBeAccepted: (check: CheckResult) => boolean = () => false) {
    // Worker threads cannot load a detector that was passed as an object, so such trials are scored on this
    // thread.
    const { candidates } = this.#planned;
    const canScoreOnWorkers = this.#isSimulated && !candidates.some(({ file }) => isObjectDetector(file));
    const canAggregateOnWorkers =
      canScoreOnWorkers && !this.#checkEarlyStop && !candidates.some(({ pattern }) => pattern);
    return {
      ...this.#planned,
      look: this.#checkEarlyStop,
      findRepeatReason: hasLiveChecks(this.#planned)
        ? (trial: RecordedTrial) => this.#scorer!.busyHost.findRepeatReason(trial, mayBeAccepted)
        : undefined,
      followUp: canScoreOnWorkers ? createScoringFollowUp(this.#planned) : undefined,
      ...(canAggregateOnWorkers && {
        groups: {
          plan: buildTrialAggregationPlan(this.#planned),
          // The timeline charts draw the first trial.
          needsTrials: (index: number) => index === this.#planned.trials[0],
          isEarly: () => !this.#scorer!.hasFirst,
          record: (group: RecordedTrialGroup) => void this.#record(group, undefined),
        },
      }),
      record: (trial: RecordedTrial, score?: unknown) => this.#record(trial, score as Uint8Array),
    };
  }

  begin(engine: TracedScenarioRun['engine']): void {
    this.#engine = engine;
    this.#recorder = ScenarioTraceWriter.create(this.#folder, this.#planned, engine);
  }

  /** Finishes writing the trace. Returns the error if the trace cannot be completed. */
  finish(): FlatlineError | undefined {
    if (this.#failure) return this.#failure;
    try {
      if (this.#recorder) this.#unscored.push(...this.#recorder.finish());
      this.#recorder = undefined;
      return undefined;
    } catch (error) {
      return this.#abandon(error);
    }
  }

  /**
   * Returns the scenario's score. Resolves to undefined if the score was saved to disk, or if the trace still
   * has to be scored as a whole.
   */
  score(): Promise<ScoredScenario | undefined> {
    this.#scored ??= this.#scoreNow();
    return this.#scored;
  }

  async #scoreNow(): Promise<ScoredScenario | undefined> {
    // A timed search is scored once it knows its number of trials.
    if (!this.#isSimulated || this.#planned.timed) return undefined;
    this.#scoreAll();
    const scorer = this.#scorer!;
    this.#scorer = undefined;
    if (scorer.trialCount === 0) return undefined;
    const path = scenarioTracePath(this.#folder, this.#planned.id);
    const scored = await scorer.score(this.#engine!, this.#earlyStop, () =>
      new ScenarioTraceReader(path).trials(),
    );
    // Keep the score on disk if possible: the scores of many long scenarios take more memory than the running
    // scenario.
    return saveScenarioScore(this.#folder, scored) ? undefined : scored;
  }

  get #isSimulated(): boolean {
    return this.#planned.cluster === 'simulated';
  }

  /**
   * Writes a trial or a group of trials to the trace. Returns the simulated trials that were scored by this
   * call, which can include earlier trials that were waiting to be written.
   */
  #record(
    trial: RecordedTrial | RecordedTrialGroup,
    score: Uint8Array | undefined,
  ): readonly RecordedTrial[] {
    if (score && 'plan' in trial) this.#scores.set(trial.plan.trialIndex, score);
    if (this.#isSimulated) assertHeapAvailable();
    // If a real system never replaced a failed node, keep the trial's logs, because the user will want to
    // find out why.
    if ('plan' in trial && extractTrialFailovers(trial).some((failover) => hasFailedToFailOver(failover)))
      keepTrialLogs(liveTrialFolder(this.#folder, this.#planned, trial.plan));
    try {
      const written = this.#recorder!.add(trial);
      if (this.#isSimulated || this.#checkEarlyStop) this.#unscored.push(...written);
    } catch (error) {
      throw this.#abandon(error);
    }
    if (!this.#isSimulated) return [];
    const trials = this.#scoreAll();
    if (this.#isComplete && !this.finish())
      this.score().catch(() => 'whoever asks for the score gets the error');
    return trials;
  }

  /**
   * Whether every planned trial has been scored, so that the scenario's memory can be freed for the next
   * scenarios.
   */
  get #isComplete(): boolean {
    return !this.#checkEarlyStop && this.#scorer?.trialCount === this.#planned.trials.length;
  }

  #scoreAll(): readonly RecordedTrial[] {
    const trials: RecordedTrial[] = [];
    for (const trial of this.#unscored) {
      if ('packed' in trial) {
        this.#scorer!.join(trial.sums as SerializedScenarioTally);
        continue;
      }
      trials.push(trial);
      const { trialIndex } = trial.plan;
      const score = this.#scores.get(trialIndex);
      this.#scorer!.add(trial, score && unpackTrialScore(score));
      this.#scores.delete(trialIndex);
    }
    this.#unscored = [];
    return trials;
  }

  /**
   * Stops recording after a write error, and returns the error. The part of the trace that is already on disk
   * stays readable.
   */
  #abandon(error: unknown): FlatlineError {
    this.#recorder?.abandon();
    this.#failure = asFlatlineError(error, this.#folder);
    return this.#failure;
  }
}
