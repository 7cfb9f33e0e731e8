/** The child processes that run programs in virtual time, one trial at a time each. */
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { Ms, TrialPlan } from '../../../base/model.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { ensureFolder } from '../../../base/util/files.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { readLiveTrial, writeTrialPlan } from '../../../trace/live-trial.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { type OrphanProcessReaper, startOrphanReaper } from '../live/reaper.ts';
import { Semaphore } from '../semaphore.ts';
import type { VirtualTrialOutcome } from './channel.ts';
import { ChildOutOfMemoryError, ChildStuckError, SimulationChild } from './child-handle.ts';

/** Long enough to load a large library on a busy machine. A judgement call. */
const MAX_TURN_TIME_MS: Ms = 60_000;
const RUN_LIVE_FIX = 'run it live, without --simulate';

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
  ): Promise<VirtualTrialOutcome | { readonly how: 'interrupted' }> {
    return this.#slots.use(1, async () => {
      try {
        if (!this.#isHalted) return await this.#runInChild(plan, folder, onProgress);
      } catch (error) {
        if (!this.#isHalted) throw error;
      }
      return { how: 'interrupted' };
    });
  }

  /**
   * Runs a trial that belongs to no run.
   * @throws if a program fails or is refused, if the scenario cannot apply, or if the pool is stopped
   */
  async simulateTrial(plan: TrialPlan): Promise<RecordedTrial> {
    const folder = join(this.#getScratchFolder(), String(this.#scratchTrials++));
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

  async #runInChild(
    plan: TrialPlan,
    folder: string,
    onProgress: (reached: Ms) => void,
  ): Promise<VirtualTrialOutcome> {
    const { maxTurnTime = MAX_TURN_TIME_MS } = this.#options;
    rmSync(folder, { recursive: true, force: true });
    ensureFolder(folder);
    writeTrialPlan(folder, plan);
    const child = this.#idle.pop() ?? (await this.#startChild());
    const outcome = await child
      .run({ folder: resolve(folder) }, maxTurnTime, onProgress)
      .catch((error: unknown) => {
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

  #getScratchFolder(): string {
    if (this.#scratchFolder === undefined) {
      this.#scratchFolder = mkdtempSync(join(tmpdir(), 'flatline-virtual-'));
      this.#reaper.remove(this.#scratchFolder);
    }
    return this.#scratchFolder;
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
