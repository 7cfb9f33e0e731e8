/**
 * A virtual clock on which the timers of a system run naively, one event at a time. There is an observer, a peer
 * that pauses or crashes once, and a link between them that delays every message. Any other nodes are next to
 * the observer. Nothing here uses flatline's detectors.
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
  /** Delivers a message over the link, which `work` handles. */
  receive(work: () => void): void;
}

export interface World {
  readonly observer: Process;
  readonly peer: Process;
  now(): Ms;
  /** Returns a random number between `low` and `high`. */
  between(low: number, high: number): number;
  /** Sends a request to the peer's host, which refuses it while the peer is silent. */
  sendRefusable(onReply: (isAccepted: boolean) => void): void;
  /** Whether the peer has been paused. A lease holder that gives up because of that is no false positive. */
  wasPeerSilent(): boolean;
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

/** Several times as fast as `findLastIndex` and `splice`, which took most of the time of the tests. */
function insertInOrder(queue: ScheduledWork[], event: ScheduledWork): void {
  let index = queue.length;
  for (; index > 0 && queue[index - 1]!.at <= event.at; index--) queue[index] = queue[index - 1]!;
  queue[index] = event;
}

/** Returns the time of the first suspicion, or undefined if there is none until `end`. */
export function runTimers(
  start: (world: World) => void,
  silence: Silence,
  end: Ms,
  random: (now: Ms) => number,
  delayAt: (now: Ms) => Ms,
): Ms | undefined {
  // The next event is the last element. Events of the same time run in the order in which they were scheduled.
  const queue: ScheduledWork[] = [];
  let now: Ms = 0;
  let suspectedAt: Ms | undefined;

  const createProcess = (runsAt: (due: Ms) => Ms): Process => {
    const after = (delay: Ms, work: () => void): Timer => {
      const event = { at: runsAt(now + delay), work };
      // The work of a crashed peer would pile up.
      if (event.at <= end) insertInOrder(queue, event);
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
    return { after, every, receive: (work) => void after(delayAt(now), work) };
  };

  const isSilent = (time: Ms): boolean => time >= silence.from && time < silence.until;
  const observer = createProcess((due) => due);
  start({
    observer,
    peer: createProcess((due) => (isSilent(due) ? silence.until : due)),
    now: () => now,
    sendRefusable: (onReply) =>
      observer.receive(() => {
        const isAccepted = !isSilent(now);
        observer.receive(() => onReply(isAccepted));
      }),
    wasPeerSilent: () => now >= silence.from,
    between: (low, high) => low + random(now) * (high - low),
    suspect() {
      suspectedAt ??= now;
    },
  });
  for (let event = queue.pop(); event && suspectedAt === undefined; event = queue.pop()) {
    now = event.at;
    event.work();
  }
  return suspectedAt;
}
