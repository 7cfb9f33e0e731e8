/** Records a scenario while it runs, scores it, and ends it early if a threshold has failed. */
import type { EarlyStop, EarlyStopCheck, PlannedScenario } from '../../base/model.ts';
import { asFlatlineError, type FlatlineError } from '../../base/util/errors.ts';
import { checkHeap } from '../../base/util/memory.ts';
import {
  keepLogsOf,
  liveTrialFolder,
  type RecordedGroup,
  ScenarioRecorder,
  ScenarioTrace,
  traceFile,
} from '../../trace/run-traces.ts';
import type { RecordedTrial, TracedRun } from '../../trace/trace.ts';
import { isObject } from '../candidates/kinds.ts';
import type { ScoredScenario } from './aggregation/pool.ts';
import type { ScenarioParts } from './aggregation/scenario-tally.ts';
import { watchThresholds } from './checks/early-stop.ts';
import { shareOf } from './cliff.ts';
import { scoringFollowUp, summingPlan } from './follow-up.ts';
import { failoversIn, wasNeverReplaced } from './real-systems/failovers.ts';
import { saveScore } from './saved.ts';
import { ScenarioScorer } from './score.ts';
import type { TrialScore } from './trial.ts';

/** Simulated trials are scored at once. Live ones are scored later, because scoring takes time that their faults and heartbeats need. */
export class RunningScenario {
  readonly #planned: PlannedScenario;
  /** The folder of the run. */
  readonly #folder: string;
  /** Until it has scored everything. */
  #scorer: ScenarioScorer | undefined;
  #scored: Promise<ScoredScenario | undefined> | undefined;
  readonly #look: EarlyStopCheck | undefined;
  #engine: TracedRun['engine'] | undefined;
  #recorder: ScenarioRecorder | undefined;
  #earlyStop: EarlyStop | undefined;
  #failure: FlatlineError | undefined;
  #unscored: (RecordedTrial | RecordedGroup)[] = [];
  /** From threads, by index of the trial. */
  readonly #scores = new Map<number, TrialScore>();

  /** @param onEarlyStop called when a threshold ends the scenario (default: none does) */
  static async create(
    planned: PlannedScenario,
    folder: string,
    onEarlyStop: ((cut: EarlyStop) => void) | undefined,
  ): Promise<RunningScenario> {
    return new RunningScenario(planned, folder, await ScenarioScorer.create(planned), onEarlyStop);
  }

  private constructor(
    planned: PlannedScenario,
    folder: string,
    scorer: ScenarioScorer,
    onEarlyStop: ((cut: EarlyStop) => void) | undefined,
  ) {
    this.#planned = planned;
    this.#folder = folder;
    this.#scorer = scorer;
    const check =
      onEarlyStop &&
      watchThresholds(planned, scorer, (cut) => {
        this.#earlyStop = cut;
        this.#recorder!.endEarly(cut);
        onEarlyStop(cut);
      });
    this.#look =
      check &&
      (async (completed, look) => {
        this.#scoreAll();
        return check(completed, look);
      });
  }

  /** For the cluster that runs the trials. */
  request() {
    // other threads do not have detectors that were passed as objects
    const { candidates } = this.#planned;
    const follows = this.#isSimulated && !candidates.some(({ file }) => isObject(file));
    const addsUp = follows && !this.#look && !candidates.some(({ pattern }) => pattern);
    return {
      ...this.#planned,
      look: this.#look,
      followUp: follows ? scoringFollowUp(this.#planned) : undefined,
      ...(addsUp && {
        groups: {
          plan: summingPlan(this.#planned),
          needsTrials: (index: number) => shareOf(this.#planned.planOf(index)) > 0,
          isEarly: () => !this.#scorer!.hasFirst,
          record: (group: RecordedGroup) => void this.#record(group, undefined),
        },
      }),
      record: (trial: RecordedTrial, score?: unknown) => this.#record(trial, score as TrialScore),
    };
  }

  begin(engine: TracedRun['engine']): void {
    this.#engine = engine;
    this.#recorder = ScenarioRecorder.create(this.#folder, this.#planned, engine);
  }

  /** Returns the error if the trace cannot be completed. */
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

  /** undefined if the score is on disk, or if the trace must be scored as a whole. */
  score(): Promise<ScoredScenario | undefined> {
    this.#scored ??= this.#scoreNow();
    return this.#scored;
  }

  async #scoreNow(): Promise<ScoredScenario | undefined> {
    if (!this.#isSimulated) return undefined;
    this.#scoreAll();
    const scorer = this.#scorer!;
    this.#scorer = undefined;
    if (scorer.trialCount === 0) return undefined;
    const path = traceFile(this.#folder, this.#planned.id);
    const scored = await scorer.score(this.#engine!, this.#earlyStop, () => new ScenarioTrace(path).trials());
    // scores of many long scenarios take more memory than the one that runs
    return saveScore(this.#folder, scored) ? undefined : scored;
  }

  get #isSimulated(): boolean {
    return this.#planned.cluster === 'simulated';
  }

  /** Returns the trials that it has written and scored. */
  #record(trial: RecordedTrial | RecordedGroup, score: TrialScore | undefined): readonly RecordedTrial[] {
    if (score && 'plan' in trial) this.#scores.set(trial.plan.trialIndex, score);
    if (this.#isSimulated) checkHeap();
    // people want to know why
    if ('plan' in trial && failoversIn(trial).some(wasNeverReplaced))
      keepLogsOf(liveTrialFolder(this.#folder, this.#planned.id, trial.plan.trialIndex));
    try {
      const written = this.#recorder!.add(trial);
      if (this.#isSimulated || this.#look) this.#unscored.push(...written);
    } catch (error) {
      throw this.#abandon(error);
    }
    if (!this.#isSimulated) return [];
    const trials = this.#scoreAll();
    if (this.#isComplete && !this.finish())
      this.score().catch(() => 'whoever asks for the score gets the error');
    return trials;
  }

  /** Nothing more can come, so its memory should be free for the next scenarios. */
  get #isComplete(): boolean {
    return !this.#look && this.#scorer?.trialCount === this.#planned.trials.length;
  }

  #scoreAll(): readonly RecordedTrial[] {
    const trials: RecordedTrial[] = [];
    for (const trial of this.#unscored) {
      if ('packed' in trial) {
        this.#scorer!.join(trial.sums as ScenarioParts);
        continue;
      }
      trials.push(trial);
      const { trialIndex } = trial.plan;
      this.#scorer!.add(trial, this.#scores.get(trialIndex));
      this.#scores.delete(trialIndex);
    }
    this.#unscored = [];
    return trials;
  }

  /** What is on disk stays readable. */
  #abandon(error: unknown): FlatlineError {
    this.#recorder?.abandon();
    this.#failure = asFlatlineError(error, this.#folder);
    return this.#failure;
  }
}
