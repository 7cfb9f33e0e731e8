/** Simulates single trials that belong to no run, of detectors, protocols or programs. */
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { isInVirtualTime } from '../../base/subject.ts';
import { asFlatlineError, EXIT_CODES, FlatlineError } from '../../base/util/errors.ts';
import type { LoggedTrial, RecordedTrial } from '../../trace/trace.ts';
import { simulateTrial } from '../cluster/simulated/simulate.ts';
import { omitLogPath } from '../programs/failure-text.ts';
import type { VirtualTrialPool } from '../programs/virtual/pool.ts';

/** A complete trial, or the message of the error with which a program failed. */
export type ReplayOutcome = { readonly trial: RecordedTrial } | { readonly error: string };

export class TrialReplayer {
  readonly #stop: AbortSignal;
  #pool: VirtualTrialPool | undefined;

  /** The caller must `close` the replayer. */
  constructor(stop: AbortSignal) {
    this.#stop = stop;
  }

  /** @throws once `stop` is aborted, and for an error that is not a program's own */
  async replay(plan: TrialPlan): Promise<ReplayOutcome> {
    this.#stop.throwIfAborted();
    if (isInVirtualTime(plan.pattern)) return this.#replayPrograms(plan);
    const trial = await simulateTrial(plan, { stopped: () => this.#stop.aborted, reached: () => undefined });
    this.#stop.throwIfAborted();
    return { trial };
  }

  /** Returns undefined if the trial cannot be replayed. Call this only for programs in virtual time. */
  async replayWithEventLog(plan: TrialPlan, keepsPayloads: boolean): Promise<LoggedTrial | undefined> {
    const pool = await this.#openPool();
    const logged = await pool.replayWithEventLog(plan, keepsPayloads);
    this.#stop.throwIfAborted();
    if (pool.isHalted) throw new FlatlineError('interrupted', 'the simulation was stopped');
    return logged;
  }

  /** Replays in the children that run the trials, which have loaded the programs already, and closes them. */
  async adoptPool(pool: VirtualTrialPool): Promise<void> {
    const earlier = this.#pool;
    this.#pool = pool;
    await earlier?.close();
  }

  async close(): Promise<void> {
    await this.#pool?.close();
  }

  async #openPool(): Promise<VirtualTrialPool> {
    if (this.#pool && !this.#pool.isHalted) return this.#pool;
    this.#stop.throwIfAborted();
    const { VirtualTrialPool } = await import('../programs/virtual/pool.ts');
    const pool = await VirtualTrialPool.open({ jobs: 1, stop: this.#stop });
    await this.adoptPool(pool);
    return pool;
  }

  async #replayPrograms(plan: TrialPlan): Promise<ReplayOutcome> {
    const pool = await this.#openPool();
    try {
      return { trial: await pool.simulateTrial(plan) };
    } catch (thrown) {
      const { code, exit, message } = asFlatlineError(thrown);
      if (code !== 'detector-failed' && exit !== EXIT_CODES.invalid) throw thrown;
      return { error: omitLogPath(message) };
    }
  }
}
