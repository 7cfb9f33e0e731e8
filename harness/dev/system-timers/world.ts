/**
 * A virtual clock on which the timers of a system run naively, one event at a time. There is an observer, a peer
 * that pauses or crashes once, and a network without delay. Nothing here uses flatline's detectors.
 */
import type { Ms } from '../../base/model/cluster.ts';

export interface Timer {
  cancel(): void;
}

/** A process. While it is paused, its work waits, and each of its timers fires once when it resumes. */
interface Process {
  after(delay: Ms, work: () => void): Timer;
  /** Runs `work` repeatedly, from a random phase. A function gives each period anew. */
  every(period: Ms | (() => Ms), work: () => void): Timer;
  /** Delivers a message, which `work` handles. */
  receive(work: () => void): void;
}

export interface World {
  readonly observer: Process;
  readonly peer: Process;
  now(): Ms;
  /** Returns a random number between `low` and `high`. */
  between(low: number, high: number): number;
  /** Ends the run: the system treats the peer as failed. */
  suspect(): void;
}

/** The peer stops at `from`. If `until` is infinite, it has crashed. */
export interface Silence {
  readonly from: Ms;
  readonly until: Ms;
}

interface ScheduledWork {
  readonly at: Ms;
  readonly work: () => void;
}

/** Returns the time of the first suspicion, or undefined if there is none until `end`. */
export function runTimers(
  start: (world: World) => void,
  silence: Silence,
  end: Ms,
  random: (now: Ms) => number,
): Ms | undefined {
  // The next event is the last element. Events of the same time run in the order in which they were scheduled.
  const queue: ScheduledWork[] = [];
  let now: Ms = 0;
  let suspectedAt: Ms | undefined;

  const createProcess = (runsAt: (due: Ms) => Ms): Process => {
    const after = (delay: Ms, work: () => void): Timer => {
      const event = { at: runsAt(now + delay), work };
      queue.splice(queue.findLastIndex(({ at }) => at > event.at) + 1, 0, event);
      return {
        cancel() {
          const index = queue.indexOf(event);
          if (index >= 0) queue.splice(index, 1);
        },
      };
    };
    const every = (period: Ms | (() => Ms), work: () => void): Timer => {
      const nextPeriod = typeof period === 'number' ? () => period : period;
      const fire = (): void => {
        timer = after(nextPeriod(), fire);
        work();
      };
      let timer = after(random(now) * nextPeriod(), fire);
      return { cancel: () => timer.cancel() };
    };
    return { after, every, receive: (work) => void after(0, work) };
  };

  start({
    observer: createProcess((due) => due),
    peer: createProcess((due) => (due >= silence.from && due < silence.until ? silence.until : due)),
    now: () => now,
    between: (low, high) => low + random(now) * (high - low),
    suspect() {
      suspectedAt ??= now;
    },
  });
  for (let event = queue.pop(); event && event.at <= end && suspectedAt === undefined; event = queue.pop()) {
    now = event.at;
    event.work();
  }
  return suspectedAt;
}
