/** Simulates trials on remote workers. */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { ErrorDetails } from '../../../base/util/errors.ts';
import { collectFilesForWorkers, type UserSourceFiles } from '../../../base/workers/user-files.ts';
import type { RemoteJobRunner, RemoteWorkers } from '../../../base/workers/work.ts';
import type { TrialFollowUp, TrialGroupAccumulator } from '../../../trace/follow-up.ts';
import { packTrials, unpackTrials } from '../../../trace/packed-trials.ts';
import type { RecordedTrialGroup } from '../../../trace/run-traces.ts';
import type { RecordedTrial, TracedScenarioRun } from '../../../trace/trace.ts';
import type { RunTrialsRequest } from '../trials.ts';
import { runSimulationTask, type TrialResultOrFailure } from './task.ts';
import { SIMULATOR_ENGINE_INFO } from './trial.ts';

/** The input that all remote jobs of a scenario share. */
export interface SharedJobInput {
  /** Plain data that tells a worker how to process each finished trial, for example how to score it. */
  readonly followUp: unknown;
  /** Plain data that tells a worker how to add up the scores of several trials. */
  readonly groups: unknown;
}

export interface SimulationJob {
  readonly plans: readonly TrialPlan[];
  /** Whether the worker should add up the trials' scores and return only their totals. */
  readonly isGroup: boolean;
  /**
   * Whether these may be among the run's first trials, whose per-trial details are kept in addition to the
   * totals.
   */
  readonly isEarly: boolean;
}

interface SimulatedTrials {
  /** The finished trials, encoded by `packTrials`. Absent if the first trial failed. */
  readonly packed?: Uint8Array;
  readonly followedUp: readonly unknown[];
  /**
   * The totals of all trials in the job, if the worker was asked to add them up. Absent if a trial failed.
   */
  readonly sums?: unknown;
  /** The error of the trial that failed. The job stopped there, so `packed` holds only the earlier trials. */
  readonly failure?: ErrorDetails;
}

/** Sends the trials of one scenario to remote workers, and decodes their results. */
export class RemoteSimulationClient {
  readonly #work: Promise<RemoteJobRunner<SimulationJob, SimulatedTrials>>;
  readonly #groups: RunTrialsRequest['scenarios'][number]['groups'];

  /**
   * Creates a remote simulation, or returns undefined if the scenario's protocol files cannot be sent to
   * workers. If only its detector files cannot be sent, the trials are scored locally.
   */
  static for(
    workers: RemoteWorkers,
    { candidates, followUp, groups }: RunTrialsRequest['scenarios'][number],
  ): RemoteSimulationClient | undefined {
    const listFiles = (subjects: readonly (Candidate | Candidate['pattern'])[]): string[] =>
      subjects.flatMap((subject) => subject?.file ?? []);
    const patterns = listFiles(candidates.map(({ pattern }) => pattern));
    const allFiles = collectFilesForWorkers(workers, [...patterns, ...listFiles(candidates)]);
    if (allFiles) return new RemoteSimulationClient(workers, followUp, groups, allFiles);
    const patternFiles = collectFilesForWorkers(workers, patterns);
    return patternFiles && new RemoteSimulationClient(workers, undefined, undefined, patternFiles);
  }

  private constructor(
    workers: RemoteWorkers,
    followUp: TrialFollowUp | undefined,
    groups: RunTrialsRequest['scenarios'][number]['groups'],
    files: UserSourceFiles,
  ) {
    const input: SharedJobInput = { followUp: followUp?.plan, groups: groups?.plan };
    this.#work = workers.begin('simulate', input, files);
    this.#groups = groups;
  }

  /**
   * Simulates trials on a worker.
   * @param isGroup Whether the trials form one of the batches that are added up together (see
   * `countTrialsPerGroup`).
   */
  async run(
    plans: readonly TrialPlan[],
    isGroup: boolean,
  ): Promise<readonly TrialResultOrFailure[] | RecordedTrialGroup> {
    const shouldAggregate = isGroup && this.#groups?.needsTrials(plans[0]!.trialIndex) === false;
    const job = { plans, isGroup: shouldAggregate, isEarly: this.#groups?.isEarly() ?? true };
    const { packed, followedUp, sums, failure } = await (await this.#work).run(job);
    if (sums !== undefined)
      return { trials: plans.map(({ trialIndex }) => trialIndex), packed: Buffer.from(packed!), sums };
    const outcomes: TrialResultOrFailure[] = packed
      ? unpackTrials(packed).map((trial, i) => ({ trial, followedUp: followedUp[i] }))
      : [];
    return failure ? [...outcomes, { failure }] : outcomes;
  }
}

/** Runs one simulation job. This function runs on the worker. */
export async function runSimulationJob(
  { plans, isGroup, isEarly }: SimulationJob,
  followUp: TrialFollowUp | undefined,
  startSum: ((isEarly: boolean) => TrialGroupAccumulator) | undefined,
): Promise<SimulatedTrials> {
  const shared = {
    stop: new Int32Array(new SharedArrayBuffer(4)),
    unrecorded: new Int32Array(new SharedArrayBuffer(4)),
    maxUnrecorded: 0,
    reached: new Float64Array(new SharedArrayBuffer(8 * plans.length)),
  };
  const sum = isGroup ? startSum?.(isEarly) : undefined;
  const task = { plans, followUp: sum ? undefined : followUp, place: 0, memory: [], shared };
  const outcomes = await runSimulationTask(task);
  const trials: RecordedTrial[] = [];
  const followedUp: unknown[] = [];
  let failure: ErrorDetails | undefined;
  outcomes.forEach((outcome, i) => {
    if ('failure' in outcome) {
      failure = outcome.failure;
      return;
    }
    const trial = { ...outcome.trial, plan: plans[i]! };
    trials.push(trial);
    followedUp.push(outcome.followedUp);
    sum?.add(trial);
  });
  const { scenario, links, phases, end: length } = plans[0]!;
  const run: TracedScenarioRun = {
    cluster: 'simulated',
    engine: SIMULATOR_ENGINE_INFO,
    scenario,
    candidates: [],
    links,
    phases,
    length,
  };
  return {
    ...(trials.length > 0 && { packed: packTrials(run, trials) }),
    followedUp,
    ...(failure ? { failure } : sum && { sums: sum.parts }),
  };
}
