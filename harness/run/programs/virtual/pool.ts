/** Runs trials of programs in virtual time side by side, on this machine or on workers. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { obtainBundleFolder } from '../../../base/util/loading/loading-scope.ts';
import type { RemoteWorkers } from '../../../base/workers/work.ts';
import { hasTrialEnded, readLiveTrial } from '../../../trace/live-trial.ts';
import { readEventLog } from '../../../trace/programs/event-log/file.ts';
import type { LoggedTrial, RecordedTrial } from '../../../trace/trace.ts';
import type { OrphanProcessReaper } from '../../cluster/live/reaper.ts';
import { Semaphore } from '../../cluster/semaphore.ts';
import type { OpeningStep } from '../connection/opening.ts';
import type { EventLogOrder, TrialOrder, VirtualTrialOutcome } from './channel.ts';
import { ChildReserve } from './child-reserve.ts';
import {
  LocalExecutor,
  type LocalExecutorOptions,
  resetTrialFolder,
  type TrialExecutor,
} from './local-executor.ts';

type PoolOutcome = VirtualTrialOutcome | { readonly how: 'interrupted' };

interface VirtualPoolOptions extends LocalExecutorOptions {
  /** Aborting it ends the running trials. */
  readonly stop?: AbortSignal | undefined;
  /** Run the trials instead of this machine. */
  readonly workers?: RemoteWorkers | undefined;
}

export class VirtualTrialPool {
  readonly #stop: AbortSignal | undefined;
  #reserve: ChildReserve | undefined;
  readonly #reaper: OrphanProcessReaper;
  readonly #executor: TrialExecutor;
  readonly #slots: Semaphore;
  readonly #halt = (): void => void this.halt();
  #isHalted = false;
  #scratchFolder: string | undefined;
  #scratchTrials = 0;

  /**
   * Starts the first child. The caller must `close` the pool.
   * @throws if the self-test fails
   */
  static async open(options: VirtualPoolOptions = {}): Promise<VirtualTrialPool> {
    const { workers, stop } = options;
    const remote = workers && (await import('./remote/executor.ts'));
    const reserve = ChildReserve.hold();
    const reaper = await reserve.getReaper().catch(async (error: unknown) => {
      await reserve.release();
      throw error;
    });
    // Workers are told which files the programs load, and only a new child can list those. It must also
    // load them as a worker does, without the bundles of the run.
    const bundleFolder = workers ? undefined : obtainBundleFolder();
    const local = new LocalExecutor({ ...options, bundleFolder }, reaper, workers ? undefined : reserve);
    const executor = workers && remote ? new remote.RemoteExecutor(workers, local) : local;
    const pool = new VirtualTrialPool(executor, reserve, reaper, stop);
    try {
      await executor.start();
      return pool;
    } catch (error) {
      await pool.close();
      throw error;
    }
  }

  private constructor(
    executor: TrialExecutor,
    reserve: ChildReserve,
    reaper: OrphanProcessReaper,
    stop: AbortSignal | undefined,
  ) {
    this.#executor = executor;
    this.#reserve = reserve;
    this.#reaper = reaper;
    this.#stop = stop;
    this.#slots = new Semaphore(() => executor.size);
    stop?.addEventListener('abort', this.#halt);
    if (stop?.aborted) this.#halt();
  }

  /** The most trials that run at once. It changes when workers join or leave. */
  get size(): number {
    return this.#executor.size;
  }

  get isHalted(): boolean {
    return this.#isHalted;
  }

  /**
   * Runs a trial, and records it in a directory, in the files of a live trial.
   * @param onProgress called now and then with the time that the trial has reached
   */
  record(
    plan: TrialPlan,
    folder: string,
    onProgress: (reached: Ms) => void = () => undefined,
  ): Promise<PoolOutcome> {
    return this.#runWhenFree(plan, { folder: resolve(folder) }, onProgress);
  }

  /**
   * Runs a trial that belongs to no run, and records its whole event log. A program's error is part of the
   * result.
   * @returns undefined if the trial was skipped or stopped, or its child was lost
   */
  async replayWithEventLog(plan: TrialPlan, keepsPayloads: boolean): Promise<LoggedTrial | undefined> {
    const logged = await this.#recordEventLog(plan, { keepsPayloads });
    const lacksLine = logged?.log.events.some((event) => 'lacksStack' in event);
    return lacksLine ? this.#recordEventLog(plan, { keepsPayloads, tracesRejections: true }) : logged;
  }

  async #recordEventLog(
    plan: TrialPlan,
    order: Omit<EventLogOrder, 'path'>,
  ): Promise<LoggedTrial | undefined> {
    const folder = this.#createScratchPath();
    const eventLog = { path: join(folder, 'events.jsonl'), ...order };
    try {
      const { how } = await this.#runWhenFree(plan, { folder, eventLog }, () => undefined);
      const log =
        (how === 'complete' || how === 'failed') && hasTrialEnded(folder) && readEventLog(eventLog.path);
      return log ? { trial: readLiveTrial(folder), log } : undefined;
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  /**
   * Runs a trial that belongs to no run.
   * @throws if a program fails or is refused, if the scenario cannot apply, or if the pool is stopped
   */
  async simulateTrial(plan: TrialPlan): Promise<RecordedTrial> {
    const folder = this.#createScratchPath();
    try {
      assertComplete(await this.record(plan, folder));
      return readLiveTrial(folder);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  /** Runs a trial that belongs to no run, and counts its events. Returns undefined unless it completes. */
  async countEvents(plan: TrialPlan): Promise<number | undefined> {
    const folder = this.#createScratchPath();
    try {
      const outcome = await this.#runWhenFree(plan, { folder, countsEvents: true }, () => undefined);
      return outcome.how === 'complete' ? outcome.events : undefined;
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  /** Like `simulateTrial`, but also records every message. */
  async simulateWithMessages(
    plan: TrialPlan,
  ): Promise<LoggedTrial & { readonly opening: readonly OpeningStep[] }> {
    const folder = this.#createScratchPath();
    const eventLog = {
      path: join(folder, 'events.jsonl'),
      keepsPayloads: false,
      isNetworkOnly: true,
    } as const;
    try {
      const outcome = await this.#runWhenFree(plan, { folder, eventLog }, () => undefined);
      assertComplete(outcome);
      return {
        trial: readLiveTrial(folder),
        log: readEventLog(eventLog.path)!,
        opening: outcome.opening ?? [],
      };
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  /** Running and waiting trials end as interrupted. */
  async halt(): Promise<void> {
    this.#isHalted = true;
    await this.#executor.halt();
  }

  async close(): Promise<void> {
    this.#stop?.removeEventListener('abort', this.#halt);
    await this.#executor.close();
    this.#isHalted = true;
    if (this.#scratchFolder) rmSync(this.#scratchFolder, { recursive: true, force: true });
    const reserve = this.#reserve;
    this.#reserve = undefined;
    await reserve?.release();
  }

  #runWhenFree(plan: TrialPlan, order: TrialOrder, onProgress: (reached: Ms) => void): Promise<PoolOutcome> {
    return this.#slots.use(1, async () => {
      try {
        if (!this.#isHalted) return await this.#run(plan, order, onProgress);
      } catch (error) {
        if (!this.#isHalted) throw error;
      }
      return { how: 'interrupted' };
    });
  }

  #run(plan: TrialPlan, order: TrialOrder, onProgress: (reached: Ms) => void): Promise<VirtualTrialOutcome> {
    resetTrialFolder(order.folder, plan);
    return this.#executor.run(order, onProgress);
  }

  #createScratchPath(): string {
    if (this.#scratchFolder === undefined) {
      this.#scratchFolder = mkdtempSync(join(tmpdir(), 'flatline-virtual-'));
      this.#reaper.remove(this.#scratchFolder);
    }
    return join(this.#scratchFolder, String(this.#scratchTrials++));
  }
}

function assertComplete(outcome: PoolOutcome): asserts outcome is Extract<PoolOutcome, { how: 'complete' }> {
  if (outcome.how === 'failed') throw FlatlineError.from(outcome.error);
  if (outcome.how === 'skipped') throw new FlatlineError('unsupported', outcome.reason);
  if (outcome.how === 'interrupted') throw new FlatlineError('interrupted', 'the simulation was stopped');
}
