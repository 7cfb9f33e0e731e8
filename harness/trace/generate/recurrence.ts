/** Outages and pauses as a function of time: for generated traces, and for whatever else needs the same trouble. */
import type { Ms } from '../../base/model.ts';
import type { Distribution } from '../../base/stats/distributions.ts';
import type { Rng } from '../../base/stats/random.ts';
import type { Span } from '../timeline.ts';

export interface Recurring {
  /** Time from one start to the next: exact if `regular`, otherwise the mean. */
  readonly every: Ms;
  readonly for: Distribution;
  /** Periodic instead of random. */
  readonly regular?: true;
}

const NEVER: Span = { from: Number.POSITIVE_INFINITY, until: Number.POSITIVE_INFINITY };

/** One after another, without overlaps. The same rule and random numbers give the same ones. */
export class Recurrence {
  /** All that started before the last call of `activeUntil`. */
  readonly started: Span[] = [];
  readonly #rule: Recurring | undefined;
  /**
   * A regular recurrence is late by up to one heartbeat interval. Otherwise, each would cut off the same part of an interval, because its
   * period is usually a multiple of it.
   */
  readonly #interval: Ms;
  readonly #random: Rng;
  #due: Ms = 0;
  #next = NEVER;

  constructor(rule: Recurring | undefined, interval: Ms, random: Rng) {
    this.#rule = rule;
    this.#interval = interval;
    this.#random = random;
    // A regular recurrence starts at a random point of its period.
    if (rule)
      this.#next = this.#spanFrom(
        rule.regular ? rule.every * random.float() : random.exponential(rule.every),
      );
  }

  /** The end of the stall or outage at this time, if there is one. Call with ascending times. */
  activeUntil(time: Ms): Ms | undefined {
    while (this.#next.from <= time) {
      this.started.push(this.#next);
      this.#next = this.#after(this.#next);
    }
    const until = this.started.at(-1)?.until;
    return until !== undefined && time < until ? until : undefined;
  }

  #after({ until }: Span): Span {
    const { every, for: length, regular } = this.#rule!;
    if (regular) return this.#spanFrom(Math.max(until, this.#due + every));
    // `every` is the mean time between starts, so subtract the mean length.
    return this.#spanFrom(until + this.#random.exponential(every - length.mean));
  }

  #spanFrom(due: Ms): Span {
    this.#due = due;
    const from = this.#rule!.regular ? due + this.#interval * this.#random.float() : due;
    return { from, until: from + this.#rule!.for.sample(this.#random) };
  }
}
