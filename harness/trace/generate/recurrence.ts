/** Schedules recurring outages and pauses over time, for example for generated traces. */
import type { Ms } from '../../base/model/cluster.ts';
import type { Distribution } from '../../base/stats/distributions.ts';
import type { Rng } from '../../base/stats/random.ts';
import type { TimeSpan } from '../timeline.ts';

/** How often an outage or a pause recurs, and how long it lasts. */
export interface RecurrenceRule {
  /** The time from one start to the next: exact if `regular` is set, and otherwise the mean. */
  readonly every: Ms;
  readonly for: Distribution;
  /** If set, occurrences are periodic instead of random. */
  readonly regular?: true;
}

const NEVER: TimeSpan = { from: Number.POSITIVE_INFINITY, until: Number.POSITIVE_INFINITY };

/**
 * Draws the successive, non-overlapping periods of a recurring outage or pause. The same rule and random
 * stream always give the same periods.
 */
export class RecurringFaultSchedule {
  /** The periods that had started by the time passed to the last call of `activeUntil`. */
  readonly started: TimeSpan[] = [];
  readonly #rule: RecurrenceRule | undefined;
  /**
   * The heartbeat interval. Each periodic outage or pause starts late by a random fraction of this interval.
   * Otherwise, all would start at the same point between two heartbeats, because `every` is usually a
   * multiple of the interval.
   */
  readonly #interval: Ms;
  readonly #random: Rng;
  #due: Ms = 0;
  #next = NEVER;

  constructor(rule: RecurrenceRule | undefined, interval: Ms, random: Rng) {
    this.#rule = rule;
    this.#interval = interval;
    this.#random = random;
    // With `regular`, the first occurrence starts at a random time between 0 and `every`.
    if (rule)
      this.#next = this.#spanFrom(
        rule.regular ? rule.every * random.float() : random.exponential(rule.every),
      );
  }

  /**
   * Returns the end of the stall or outage in progress at `time`, if there is one. Times must not decrease
   * from call to call.
   */
  activeUntil(time: Ms): Ms | undefined {
    while (this.#next.from <= time) {
      this.started.push(this.#next);
      this.#next = this.#spanAfter(this.#next);
    }
    const until = this.started.at(-1)?.until;
    return until !== undefined && time < until ? until : undefined;
  }

  #spanAfter({ until }: TimeSpan): TimeSpan {
    const { every, for: length, regular } = this.#rule!;
    if (regular) return this.#spanFrom(Math.max(until, this.#due + every));
    // `every` is the mean time between starts, so subtract the mean length.
    return this.#spanFrom(until + this.#random.exponential(every - length.mean));
  }

  #spanFrom(due: Ms): TimeSpan {
    this.#due = due;
    const from = this.#rule!.regular ? due + this.#interval * this.#random.float() : due;
    return { from, until: from + this.#rule!.for.sample(this.#random) };
  }
}
