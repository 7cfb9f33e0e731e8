/** Simulates trials on workers elsewhere. */
import type { Candidate, TrialPlan } from '../../../base/model.ts';
import type { ErrorDetails } from '../../../base/util/errors.ts';
import { travelling, type UserFiles } from '../../../base/workers/user-files.ts';
import type { RemoteWork, RemoteWorkers } from '../../../base/workers/work.ts';
import type { FollowUp, GroupSum } from '../../../trace/follow-up.ts';
import { packTrials, unpackTrials } from '../../../trace/packed-trials.ts';
import type { RecordedGroup } from '../../../trace/run-traces.ts';
import type { RecordedTrial, TracedRun } from '../../../trace/trace.ts';
import type { TrialRequest } from '../trials.ts';
import { runTask, type TaskOutcome } from './task.ts';
import { SIMULATOR } from './trial.ts';

/** What all pieces of a scenario share. */
export interface SimulationInput {
  /** Plans of the follow-up for each trial, and for groups of trials. */
  readonly followUp: unknown;
  readonly groups: unknown;
}

export interface SimulatedPiece {
  readonly plans: readonly TrialPlan[];
  /** Whether to add the trials up. */
  readonly isGroup: boolean;
  /** Whether the run still keeps trials one by one. */
  readonly isEarly: boolean;
}

interface SimulatedTrials {
  /** As `packTrials` writes them; absent if the first one failed. */
  readonly packed?: Uint8Array;
  readonly followedUp: readonly unknown[];
  /** Instead of `followedUp`, if none of the trials failed. */
  readonly sums?: unknown;
  /** Of the trial after them. */
  readonly failure?: ErrorDetails;
}

/** On the side of the run. */
export class RemoteSimulation {
  readonly #work: Promise<RemoteWork<SimulatedPiece, SimulatedTrials>>;
  readonly #groups: TrialRequest['scenarios'][number]['groups'];

  /** undefined if its heartbeat patterns must stay on this machine. Detectors that must stay judge the trials here. */
  static for(
    workers: RemoteWorkers,
    { candidates, followUp, groups }: TrialRequest['scenarios'][number],
  ): RemoteSimulation | undefined {
    const filesOf = (all: readonly (Candidate | Candidate['pattern'])[]): string[] =>
      all.flatMap((one) => one?.file ?? []);
    const patterns = filesOf(candidates.map(({ pattern }) => pattern));
    const all = travelling(workers, [...patterns, ...filesOf(candidates)]);
    if (all) return new RemoteSimulation(workers, followUp, groups, all);
    const some = travelling(workers, patterns);
    return some && new RemoteSimulation(workers, undefined, undefined, some);
  }

  private constructor(
    workers: RemoteWorkers,
    followUp: FollowUp | undefined,
    groups: TrialRequest['scenarios'][number]['groups'],
    files: UserFiles,
  ) {
    const input: SimulationInput = { followUp: followUp?.plan, groups: groups?.plan };
    this.#work = workers.begin('simulate', input, files);
    this.#groups = groups;
  }

  /** @param isGroup whether these trials are a group, as `groupSize` says */
  async run(plans: readonly TrialPlan[], isGroup: boolean): Promise<readonly TaskOutcome[] | RecordedGroup> {
    const addsUp = isGroup && this.#groups?.needsTrials(plans[0]!.trialIndex) === false;
    const piece = { plans, isGroup: addsUp, isEarly: this.#groups?.isEarly() ?? true };
    const { packed, followedUp, sums, failure } = await (await this.#work).run(piece);
    if (sums !== undefined)
      return { trials: plans.map(({ trialIndex }) => trialIndex), packed: Buffer.from(packed!), sums };
    const outcomes: TaskOutcome[] = packed
      ? unpackTrials(packed).map((trial, i) => ({ trial, followedUp: followedUp[i] }))
      : [];
    return failure ? [...outcomes, { failure }] : outcomes;
  }
}

/** On the side of the worker. */
export async function simulatePiece(
  { plans, isGroup, isEarly }: SimulatedPiece,
  followUp: FollowUp | undefined,
  startSum: ((isEarly: boolean) => GroupSum) | undefined,
): Promise<SimulatedTrials> {
  const shared = {
    stop: new Int32Array(new SharedArrayBuffer(4)),
    unrecorded: new Int32Array(new SharedArrayBuffer(4)),
    mostUnrecorded: 0,
    reached: new Float64Array(new SharedArrayBuffer(8 * plans.length)),
  };
  const sum = isGroup ? startSum?.(isEarly) : undefined;
  const task = { plans, followUp: sum ? undefined : followUp, place: 0, memory: [], shared };
  const outcomes = await runTask(task);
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
  const run: TracedRun = {
    cluster: 'simulated',
    engine: SIMULATOR,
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
