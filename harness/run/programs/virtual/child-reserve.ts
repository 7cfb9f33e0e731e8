/**
 * Keeps the idle children of a closed pool for the next pool, because starting a child costs more than most
 * trials. The children end when nobody holds the reserve any more.
 */
import { statSync } from 'node:fs';
import type { OrphanProcessReaper } from '../../cluster/live/reaper.ts';
import type { ChildWatcher, SimulationChild } from './child-handle.ts';

interface IdleChild {
  readonly child: SimulationChild;
  /** When each file that the child has loaded was last changed. */
  readonly changeTimes: ReadonlyMap<string, number | undefined>;
}

interface StartingChild {
  readonly child: SimulationChild;
  /** Resolves when the child is ready or has exited. */
  readonly settled: Promise<void>;
}

export class ChildReserve {
  static #current: ChildReserve | undefined;
  readonly #idle: IdleChild[] = [];
  #reaper: Promise<OrphanProcessReaper> | undefined;
  #starting: StartingChild | undefined;
  #holders = 0;

  /** Starts no process. The caller must `release` the reserve. */
  static hold(): ChildReserve {
    ChildReserve.#current ??= new ChildReserve();
    ChildReserve.#current.#holders++;
    return ChildReserve.#current;
  }

  /**
   * Starts a child for the next pool, unless the reserve has one. If it fails, that pool starts another and
   * reports the problem.
   * @param onReady called when the child has loaded, and no longer keeps a core busy
   */
  static prestartChild(start: (watcher: ChildWatcher) => SimulationChild, onReady: () => void): void {
    const reserve = ChildReserve.#current;
    if (!reserve || reserve.#starting || reserve.#idle.length > 0) return;
    // The child need not wait for the reaper: until it runs a program, it ends with its pipe.
    const reaper = reserve.getReaper().catch(() => undefined);
    const watcher: ChildWatcher = {
      watch: (pid) => void reaper.then((started) => started?.watch(pid)),
      forget: (pid) => void reaper.then((started) => started?.forget(pid)),
      remove: (folder) => void reaper.then((started) => started?.remove(folder)),
    };
    const child = start(watcher);
    reserve.#starting = { child, settled: child.waitUntilReady().then(onReady, () => undefined) };
  }

  /** Returns the reaper that must watch the children of this reserve. */
  getReaper(): Promise<OrphanProcessReaper> {
    this.#reaper ??= import('../../cluster/live/reaper.ts').then(({ startOrphanReaper }) =>
      startOrphanReaper(),
    );
    return this.#reaper;
  }

  keep(child: SimulationChild): void {
    const changeTimes = new Map(child.loadedFiles.map((file) => [file, readChangeTime(file)]));
    this.#idle.push({ child, changeTimes });
  }

  /** Returns a child that behaves as a new one would, and ends those that do not. */
  async take(): Promise<SimulationChild | undefined> {
    const starting = this.#starting;
    this.#starting = undefined;
    if (starting) {
      await starting.settled;
      this.keep(starting.child);
    }
    for (let idle = this.#idle.pop(); idle; idle = this.#idle.pop()) {
      if (isReusable(idle)) return idle.child;
      await idle.child.end();
    }
    return undefined;
  }

  async release(): Promise<void> {
    this.#holders--;
    if (this.#holders > 0) return;
    ChildReserve.#current = undefined;
    await this.#starting?.child.kill();
    await Promise.all(this.#idle.splice(0).map(({ child }) => child.end()));
    const reaper = await this.#reaper?.catch(() => undefined);
    await reaper?.close();
  }
}

/** Lets all pools that `work` opens share their children, such as those that measure a system and test it. */
export async function withSharedChildren<Value>(work: () => Promise<Value>): Promise<Value> {
  const reserve = ChildReserve.hold();
  try {
    return await work();
  } finally {
    await reserve.release();
  }
}

/** A child keeps the compiled code of the files that it has loaded. */
function isReusable({ child, changeTimes }: IdleChild): boolean {
  if (child.isSpent || !child.hasCurrentEnvironment()) return false;
  return [...changeTimes].every(([file, before]) => {
    const now = readChangeTime(file);
    return now === undefined || now === before;
  });
}

function readChangeTime(file: string): number | undefined {
  try {
    return statSync(file).ctimeMs;
  } catch {
    return undefined;
  }
}
