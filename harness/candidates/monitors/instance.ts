/** Runs one instance of a user's monitor. All methods must be called within `callAtTrialTime`. */
import type { Ms } from '../../base/model/cluster.ts';
import type { Monitor, MonitorContext } from '../../base/monitor.ts';
import { partitionPoint } from '../../base/stats/arrays.ts';
import { TIME_EPSILON_MS, type TimeSpan } from '../../trace/timeline.ts';
import { activateTimers, getActiveTimers } from '../clock/stand-ins.ts';
import { TimerQueue } from '../clock/timers.ts';

type InexactReplayCause = 'deferred work' | 'trust in a silent peer';

/** One configuration of a monitor, on one link. */
export interface MonitorSource {
  readonly create: (events: Pick<MonitorContext, 'suspect' | 'trust'>) => Monitor;
  readonly interval: Ms;
  /** Returns `DetectorContext.phase`. It is read only for a monitor whose constructor sets a timer. */
  readonly getPhase: () => number;
  /** The silence after which a monitor that still trusts its peer counts as never suspecting it. */
  readonly maxSilence: Ms;
  readonly earlyTimers: boolean | undefined;
  /** Called if the monitor reports outside the heartbeats and timers of its own instance. */
  readonly onStrayReport: () => void;
  /** Called if the monitor does what a replay cannot follow. Throws, unless that is known to be harmless. */
  readonly onInexactReplay: (cause: InexactReplayCause) => void;
}

/** What a monitor does between a heartbeat and the next, or in the silence after it. */
export interface Reaction {
  /** As a detector's deadline: the heartbeat's arrival if the peer stays suspected, and Infinity for never. */
  readonly deadline: Ms;
  /** Set if the peer stays suspected after the heartbeat, until a timer restores trust at this time. */
  readonly trustedAt: Ms | undefined;
}

/** Single timers cost little, so this many fire even beyond `maxSilence`. A wrong unit then shows as a deadline. */
const MIN_SILENT_TIMERS = 100;
/** More pending timers for one peer are a leak. A judgement call. */
export const MAX_PENDING_TIMERS_PER_PEER = 10_000;

export class MonitorInstance implements Reaction {
  readonly timers: TimerQueue;
  /** The pauses of the observer, in order. */
  stalls: readonly TimeSpan[] = [];
  suspects = false;
  deadline: Ms = Number.POSITIVE_INFINITY;
  trustedAt: Ms | undefined;
  readonly #source: MonitorSource;
  readonly #monitor: Monitor;
  /** When the timer that is firing was due. */
  #due: Ms | undefined;
  #hasTimerSuspected = false;

  /** Creates the instance just before the heartbeat at `at`. Its sweeps are not aligned with that heartbeat. */
  constructor(source: MonitorSource, at: Ms) {
    const timers = new TimerQueue(at, {
      maxPending: MAX_PENDING_TIMERS_PER_PEER,
      firesEarly: source.earlyTimers,
    });
    const report = (suspects: boolean) => (): void =>
      getActiveTimers() === timers ? this.#report(suspects) : source.onStrayReport();
    this.timers = timers;
    this.#source = source;
    activateTimers(timers);
    this.#monitor = source.create({ suspect: report(true), trust: report(false) });
    if (typeof this.#monitor?.heartbeat !== 'function')
      throw new TypeError('monitor() must return an object with a heartbeat() method');
    for (const timer of timers.collectPending()) {
      const period = timer.repeats ? timer.delay : Math.min(timer.delay, source.interval);
      timers.schedule(timer, timer.due - source.getPhase() * period);
    }
  }

  /** Whether the peer has been suspected ever since the last heartbeat. */
  get isOnProbation(): boolean {
    return this.suspects && !this.#hasTimerSuspected;
  }

  hear(at: Ms, seq: number, sentAt: Ms): void {
    const { timers } = this;
    this.runUntil(at);
    timers.now = at;
    timers.isInHeartbeat = true;
    this.#due = undefined;
    activateTimers(timers);
    this.#monitor.heartbeat(at, seq, sentAt);
    this.#poll();
    timers.isInHeartbeat = false;
    this.deadline = this.suspects ? at : Number.POSITIVE_INFINITY;
    this.trustedAt = undefined;
    this.#hasTimerSuspected = false;
  }

  /** Fires the timers that are due before a heartbeat at `arrival`. As in a replay, the heartbeat wins a tie. */
  runUntil(arrival: Ms): void {
    while (this.timers.nextExpiry <= arrival - TIME_EPSILON_MS) this.fireNext(arrival);
  }

  /** Fires timers until one raises a suspicion, as after a crash. */
  runInSilence(): Reaction {
    const { timers } = this;
    const end = timers.now + this.#source.maxSilence;
    for (let fired = 0; timers.size > 0 && !this.#hasTimerSuspected;) {
      if (fired >= MIN_SILENT_TIMERS && timers.nextExpiry > end) break;
      if (this.fireNext(Number.POSITIVE_INFINITY)) fired++;
    }
    return this;
  }

  /**
   * Advances to the next expiry, and returns whether a timer fired. As in Node.js, a timer that falls due in a
   * pause fires once at its end, before the waiting heartbeats.
   */
  fireNext(nextArrival: Ms): boolean {
    const { timers, stalls } = this;
    const expiry = timers.nextExpiry;
    const stall =
      stalls.length > 0 ? stalls[partitionPoint(stalls.length, (i) => stalls[i]!.until < expiry)] : undefined;
    const firesAt = stall && stall.from < expiry ? Math.min(stall.until, nextArrival) : expiry;
    timers.now = Math.max(timers.now, firesAt);
    const timer = timers.takeDue();
    if (!timer) return false;
    this.#due = timer.due;
    activateTimers(timers);
    timers.fire(timer);
    this.#poll();
    return true;
  }

  #poll(): void {
    if (this.#monitor.isSuspected) this.#report(Boolean(this.#monitor.isSuspected()));
  }

  #report(suspects: boolean): void {
    if (suspects === this.suspects) return;
    this.suspects = suspects;
    if (this.#due === undefined) return;
    if (suspects) {
      // Scoring moves a deadline within a pause to its end, as for any detector.
      this.deadline = this.#due;
      this.#hasTimerSuspected = true;
      return;
    }
    if (this.#hasTimerSuspected) this.#source.onInexactReplay('trust in a silent peer');
    this.trustedAt = this.timers.now;
    this.deadline = Number.POSITIVE_INFINITY;
  }
}

export function isSameTime(a: Ms | undefined, b: Ms | undefined): boolean {
  return a === b || Math.abs(a! - b!) < TIME_EPSILON_MS;
}

export function isSameReaction(a: Reaction, b: Reaction): boolean {
  return isSameTime(a.deadline, b.deadline) && isSameTime(a.trustedAt, b.trustedAt);
}
