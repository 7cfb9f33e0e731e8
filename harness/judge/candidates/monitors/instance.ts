/** Runs one instance of a user's monitor. All methods must be called within `callAtTrialTime`. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Monitor, MonitorContext } from '../../../base/monitor.ts';
import { partitionPoint } from '../../../base/stats/arrays.ts';
import { TIME_EPSILON_MS, type TimeSpan } from '../../../trace/timeline.ts';
import { activateTimers, hasActiveTimers } from '../clock/stand-ins.ts';
import { refuseMonitor } from './refusal.ts';
import { TimerQueue } from './timers.ts';

/** One configuration of a monitor, on one link. */
export interface MonitorSource {
  readonly create: (events: Pick<MonitorContext, 'suspect' | 'trust'>) => Monitor;
  readonly interval: Ms;
  /** Returns `DetectorContext.phase`. It is read only for a monitor whose constructor sets a timer. */
  readonly getPhase: () => number;
  /** The silence after which a monitor that still trusts its peer counts as never suspecting it. */
  readonly maxSilence: Ms;
  /** Called if the monitor reports outside the heartbeats and timers of its own instance. */
  readonly onStrayReport: () => void;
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
    const timers = new TimerQueue(at);
    const report = (suspects: boolean) => (): void =>
      hasActiveTimers(timers) ? this.#report(suspects) : source.onStrayReport();
    this.timers = timers;
    this.#source = source;
    activateTimers(timers);
    this.#monitor = source.create({ suspect: report(true), trust: report(false) });
    if (typeof this.#monitor?.heartbeat !== 'function')
      throw new TypeError('monitor() must return an object with a heartbeat() method');
    for (const timer of [...timers.pending]) {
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
    while (this.timers.nextDue <= arrival - TIME_EPSILON_MS) this.fireNext(arrival);
  }

  /** Fires timers until one raises a suspicion, as after a crash. */
  runInSilence(): Reaction {
    const { timers } = this;
    const end = timers.now + this.#source.maxSilence;
    for (let fired = 0; timers.pending.length > 0 && !this.#hasTimerSuspected; fired++) {
      if (fired >= MIN_SILENT_TIMERS && timers.nextDue > end) break;
      this.fireNext(Number.POSITIVE_INFINITY);
    }
    return this;
  }

  /** As in Node.js, a timer that falls due in a pause fires once at its end, before the waiting heartbeats. */
  fireNext(nextArrival: Ms): void {
    const { timers, stalls } = this;
    const timer = timers.pending[0]!;
    const { due } = timer;
    const stall =
      stalls.length > 0 ? stalls[partitionPoint(stalls.length, (i) => stalls[i]!.until < due)] : undefined;
    const firesAt = stall && stall.from < due ? Math.min(stall.until, nextArrival) : due;
    timers.remove(timer);
    timers.now = Math.max(timers.now, firesAt);
    this.#due = due;
    activateTimers(timers);
    Reflect.apply(timer.callback, timer, timer.args);
    if (timer.repeats) timer.refresh();
    this.#poll();
  }

  /** Returns the opinion as it is now, even if it has changed outside a heartbeat or timer. */
  readOpinion(): boolean {
    activateTimers(this.timers);
    this.#poll();
    return this.suspects;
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
    if (this.#hasTimerSuspected)
      throw refuseMonitor('suspects a peer and trusts it again, with no heartbeat in between');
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
