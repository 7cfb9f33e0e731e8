/** The child processes that run programs in virtual time, one trial at a time each. */
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Ms, TrialPlan } from '../../../base/model.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { ensureFolder } from '../../../base/util/files.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { readEventLog } from '../../../trace/event-log/file.ts';
import { hasTrialEnded, readLiveTrial, writeTrialPlan } from '../../../trace/live-trial.ts';
import type { LoggedTrial, RecordedTrial } from '../../../trace/trace.ts';
import { type OrphanProcessReaper, startOrphanReaper } from '../live/reaper.ts';
import { Semaphore } from '../semaphore.ts';
import type { TrialOrder, VirtualTrialOutcome } from './channel.ts';
import { ChildOutOfMemoryError, ChildStuckError, SimulationChild } from './child-handle.ts';

/** Long enough to load a large library on a busy machine. A judgement call. */
const MAX_TURN_TIME_MS: Ms = 60_000;
const RUN_LIVE_FIX = 'run it live, without --simulate';

type PoolOutcome = VirtualTrialOutcome | { readonly how: 'interrupted' };

interface VirtualPoolOptions {
  /** The most children that run at once (default: the number of cores). */
  readonly jobs?: number | undefined;
  /** Aborting it kills the children. */
  readonly stop?: AbortSignal | undefined;
  /** The real time for which a program may compute without a break. */
  readonly maxTurnTime?: Ms;
}

export class VirtualTrialPool {
  readonly #options: VirtualPoolOptions;
  readonly #reaper: OrphanProcessReaper;
  readonly #slots: Semaphore;
  readonly #children = new Set<SimulationChild>();
  readonly #idle: SimulationChild[] = [];
  readonly #halt = (): void => void this.halt();
  #isHalted: boolean;
  #scratchFolder: string | undefined;
  #scratchTrials = 0;

  /**
   * Starts the first child. The caller must `close` the pool.
   * @throws if the self-test fails
   */
  static async open(options: VirtualPoolOptions = {}): Promise<VirtualTrialPool> {
    const pool = new VirtualTrialPool(options, await startOrphanReaper());
    try {
      pool.#idle.push(await pool.#startChild());
      return pool;
    } catch (error) {
      await pool.close();
      throw error;
    }
  }

  private constructor(options: VirtualPoolOptions, reaper: OrphanProcessReaper) {
    this.#options = options;
    this.#reaper = reaper;
    this.#slots = new Semaphore(options.jobs ?? availableParallelism());
    this.#isHalted = options.stop?.aborted ?? false;
    options.stop?.addEventListener('abort', this.#halt);
  }

  /** The most trials that run at once. */
  get size(): number {
    return this.#slots.size;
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
    const folder = this.#createScratchPath();
    const eventLog = { path: join(folder, 'events.jsonl'), keepsPayloads };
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
      const outcome = await this.record(plan, folder);
      if (outcome.how === 'failed') throw FlatlineError.from(outcome.error);
      if (outcome.how === 'skipped') throw new FlatlineError('unsupported', outcome.reason);
      if (outcome.how === 'interrupted') throw new FlatlineError('interrupted', 'the simulation was stopped');
      return readLiveTrial(folder);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  /** Kills the children. Running and waiting trials end as interrupted. */
  async halt(): Promise<void> {
    this.#isHalted = true;
    await Promise.all([...this.#children].map((child) => child.kill()));
  }

  async close(): Promise<void> {
    this.#options.stop?.removeEventListener('abort', this.#halt);
    await this.halt();
    if (this.#scratchFolder) rmSync(this.#scratchFolder, { recursive: true, force: true });
    await this.#reaper.close();
  }

  #runWhenFree(plan: TrialPlan, order: TrialOrder, onProgress: (reached: Ms) => void): Promise<PoolOutcome> {
    return this.#slots.use(1, async () => {
      try {
        if (!this.#isHalted) return await this.#runInChild(plan, order, onProgress);
      } catch (error) {
        if (!this.#isHalted) throw error;
      }
      return { how: 'interrupted' };
    });
  }

  async #runInChild(
    plan: TrialPlan,
    order: TrialOrder,
    onProgress: (reached: Ms) => void,
  ): Promise<VirtualTrialOutcome> {
    const { maxTurnTime = MAX_TURN_TIME_MS } = this.#options;
    const { folder } = order;
    rmSync(folder, { recursive: true, force: true });
    ensureFolder(folder);
    writeTrialPlan(folder, plan);
    const child = this.#idle.pop() ?? (await this.#startChild());
    const outcome = await child.run(order, maxTurnTime, onProgress).catch((error: unknown) => {
      if (this.#isHalted) throw error;
      return { how: 'failed', error: explainLostChild(error, plan, maxTurnTime).details } as const;
    });
    // A trial that failed may have stopped in the middle of a program's turn.
    if (outcome.how === 'failed' || child.isSpent) await child.kill();
    else this.#idle.push(child);
    return outcome;
  }

  async #startChild(): Promise<SimulationChild> {
    const child = new SimulationChild(this.#reaper);
    this.#children.add(child);
    void child.ended.then(() => this.#children.delete(child));
    if (this.#isHalted) void child.kill();
    await child.waitUntilReady().catch((error: unknown) => {
      if (this.#isHalted) throw new FlatlineError('interrupted', 'the simulation was stopped');
      throw new FlatlineError(
        'host-unsuitable',
        `Node.js ${process.versions.node} cannot simulate programs: ${getErrorMessage(error)}`,
        { fix: `${RUN_LIVE_FIX}, or use another version of Node.js` },
      );
    });
    return child;
  }

  #createScratchPath(): string {
    if (this.#scratchFolder === undefined) {
      this.#scratchFolder = mkdtempSync(join(tmpdir(), 'flatline-virtual-'));
      this.#reaper.remove(this.#scratchFolder);
    }
    return join(this.#scratchFolder, String(this.#scratchTrials++));
  }
}

function explainLostChild(error: unknown, { pattern }: TrialPlan, maxTurnTime: Ms): FlatlineError {
  const where = pattern?.file;
  if (error instanceof ChildStuckError) {
    const problem = `it blocked the event loop for more than ${formatDuration(maxTurnTime)} of real time`;
    return new FlatlineError('unsupported', `the program cannot run in virtual time: ${problem}`, {
      where,
      fix: `remove the endless loop, or ${RUN_LIVE_FIX}`,
    });
  }
  if (error instanceof ChildOutOfMemoryError)
    return new FlatlineError('out-of-memory', 'the simulated programs ran out of memory', {
      where,
      fix: 'simulate fewer nodes or a shorter time',
    });
  return new FlatlineError('internal', `the simulation crashed: ${getErrorMessage(error)}`, {
    where,
    fix: RUN_LIVE_FIX,
  });
}
