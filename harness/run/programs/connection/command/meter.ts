/** Measures the CPU time and the memory of a command's processes, and how long they wait for a core. */
import type { Ms } from '../../../../base/model/cluster.ts';
import {
  CLOCK_TICK_MS,
  listThreads,
  readProcessStatus,
  readProcFile,
} from '../../../../base/platform/proc.ts';
import { sum, sumBy } from '../../../../base/stats/arrays.ts';
import { RecentDelays } from '../../../cluster/delay-log.ts';
import type { RoleUsage } from '../role-messages.ts';

const NANOSECONDS_PER_MS = 1e6;

/** The scheduler's totals for one thread, from /proc/PID/task/TID/schedstat. */
export interface ThreadTimes {
  readonly running: Ms;
  /** The time for which it was ready to run, but had no core. */
  readonly waiting: Ms;
  readonly turns: number;
}

export class CommandMeter {
  /**
   * The periods in which a thread is known to have waited for a core. Each is dated at the sample that saw
   * it.
   */
  readonly waits = new RecentDelays();
  readonly #listProcesses: () => number[];
  #threads = new Map<number, ThreadTimes>();
  #sampledAt: Ms | undefined;
  #threadTime: Ms = 0;
  #firstTicks: number | undefined;
  #cpuTime: Ms = 0;

  constructor(listProcesses: () => number[]) {
    this.#listProcesses = listProcesses;
  }

  /** Reads the times of all threads. The shorter the gap between two calls, the better it sees their waits. */
  sample(now: Ms): void {
    const threads = new Map(this.#listProcesses().flatMap(readThreadTimes));
    if (this.#sampledAt !== undefined) {
      let longestWait = 0;
      for (const [thread, times] of threads) {
        const previous = this.#threads.get(thread);
        this.#threadTime += times.running - (previous?.running ?? 0);
        // A new thread may belong to a process that is starting, whose timers do not run yet.
        if (previous)
          longestWait = Math.max(longestWait, boundLongestWait(previous, times, now - this.#sampledAt));
      }
      this.waits.add(longestWait);
    }
    this.#threads = threads;
    this.#sampledAt = now;
  }

  /**
   * Returns the CPU time since the first call. The times of threads are exact, but miss a thread or a child that
   * comes and goes between two samples. Clock ticks count those too, but are coarse.
   */
  readUsage(now: Ms): RoleUsage | undefined {
    const own = readProcessStatus(process.pid);
    if (!own) return undefined;
    this.sample(now);
    const pids = this.#listProcesses();
    const processes = pids.flatMap((pid) => readProcessStatus(pid) ?? []);
    const ticks = own.childTicks + sumBy(processes, ({ ownTicks, childTicks }) => ownTicks + childTicks);
    if (this.#firstTicks === undefined) this.#threadTime = 0;
    this.#firstTicks ??= ticks;
    // Each process rounds its user time and its system time down.
    const byTicks = (ticks - this.#firstTicks - 2 * processes.length) * CLOCK_TICK_MS;
    this.#cpuTime = Math.max(this.#cpuTime, this.#threadTime, byTicks);
    return { cpuTime: this.#cpuTime, rss: sum(pids.map(readResidentBytes)) };
  }
}

/**
 * Returns a lower bound on the longest single wait between two readings. The scheduler adds a wait when it has
 * ended, so what exceeds the time between the readings belongs to one wait.
 */
export function boundLongestWait(previous: ThreadTimes, current: ThreadTimes, elapsed: Ms): Ms {
  const waiting = current.waiting - previous.waiting;
  return Math.max(waiting - elapsed, waiting / Math.max(1, current.turns - previous.turns));
}

export function readThreadTimes(pid: number): [thread: number, times: ThreadTimes][] {
  return listThreads(pid).flatMap((thread) => {
    const [running, waiting, turns] = readProcFile(`${pid}/task/${thread}/schedstat`).split(' ').map(Number);
    if (running === undefined || waiting === undefined || turns === undefined) return [];
    return [
      [thread, { running: running / NANOSECONDS_PER_MS, waiting: waiting / NANOSECONDS_PER_MS, turns }],
    ];
  });
}

function readResidentBytes(pid: number): number {
  return 1024 * Number(/^VmRSS:\s+(\d+)/m.exec(readProcFile(`${pid}/status`))?.[1] ?? 0);
}
