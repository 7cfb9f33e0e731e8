/** Recognises the timers of a node as growing without bound. It reads only counts, so a replay agrees. */
import { LONG_TIMER_MS } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { TimerCounts } from './runtime/timers.ts';

// The following numbers are judgement calls.
/** Leaves room for tens of thousands of request deadlines. Timers that double get here in 16 steps. */
const MAX_NEW_TIMERS = 50_000;
const MAX_NEW_INTERVALS = 5000;
/** An application may set timers for each message. */
const TRAFFIC_FACTOR = 10;
const MIN_LEAKING_ATTEMPTS = 200;
/** A socket may keep its intervals while it closes. The rule `no-leak` allows the same time for that. */
const MIN_INTERVAL_LEAK_MS: Ms = 35_000;

export interface AttemptSample {
  readonly at: Ms;
  readonly sockets: number;
  readonly counts: TimerCounts;
}

/** @param baseline the counts at time 0 */
export function hasTimerFlood(counts: TimerCounts, baseline: TimerCounts, hasTraffic: boolean): boolean {
  const factor = hasTraffic ? TRAFFIC_FACTOR : 1;
  return (
    counts.timers - baseline.timers > factor * MAX_NEW_TIMERS ||
    counts.intervals - baseline.intervals > factor * MAX_NEW_INTERVALS
  );
}

/**
 * Follows the attempts of one client that each add the same number of timers, and no socket. Timers that have
 * another source, such as requests that wait for the server, do not keep step with the attempts.
 */
export class AttemptLeakWatch {
  readonly #intervals = new SteadyGrowth(MIN_INTERVAL_LEAK_MS);
  /** A timer that fires once, and is still there when it would have expired, has been set again. */
  readonly #shortTimers = new SteadyGrowth(LONG_TIMER_MS);
  #sockets = 0;

  /** Returns the number of successive attempts that have leaked, or undefined if too few have. */
  record({ at, sockets, counts }: AttemptSample): number | undefined {
    const hasMoreSockets = sockets > this.#sockets;
    this.#sockets = sockets;
    const byIntervals = this.#intervals.record(at, counts.intervals, hasMoreSockets);
    const byShortTimers = this.#shortTimers.record(at, counts.timers - counts.longTimers, hasMoreSockets);
    return byIntervals ?? byShortTimers;
  }
}

/** A count that rises by the same amount from each sample to the next. */
class SteadyGrowth {
  readonly #minLength: Ms;
  #count = 0;
  #increment = 0;
  #samples = 0;
  #since: Ms = 0;

  constructor(minLength: Ms) {
    this.#minLength = minLength;
  }

  /** Returns the number of samples for which the count has risen, once they are many and span enough time. */
  record(at: Ms, count: number, isExcused: boolean): number | undefined {
    const increment = count - this.#count;
    if (isExcused || increment <= 0 || increment !== this.#increment) {
      this.#samples = 0;
      this.#since = at;
    }
    this.#count = count;
    this.#increment = increment;
    this.#samples++;
    const isSteady = this.#samples >= MIN_LEAKING_ATTEMPTS && at - this.#since > this.#minLength;
    return isSteady ? this.#samples : undefined;
  }
}
