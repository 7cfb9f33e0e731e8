/** Opinions over time, and arithmetic with spans of time. */
import type { Ms, Opinion } from '../base/model.ts';
import { lastStartedIndex, sumBy, upperBound } from '../base/stats/arrays.ts';

export interface Span {
  readonly from: Ms;
  readonly until: Ms;
}

/**
 * Suspicions shorter than this are rounding errors and do not count: times are whole microseconds, so a deadline and an arrival
 * that differ by less than half of one are equal.
 */
export const BLINK: Ms = 0.0005;

/** An opinion over time, as a step function. Describes both the truth and what a detector thinks. */
export class Timeline {
  readonly initial: Opinion;
  readonly #flips: Ms[] = [];

  constructor(initial: Opinion, flips: readonly Ms[] = []) {
    this.initial = initial;
    for (const at of flips) this.flip(at);
  }

  /** Reverses the opinion. Flips come in order; two at the same instant cancel out. */
  flip(at: Ms): void {
    const last = this.#flips.at(-1);
    if (last !== undefined && at < last) throw new RangeError(`flip at ${at} after one at ${last}`);
    if (at === last) this.#flips.pop();
    else this.#flips.push(at);
  }

  get flips(): readonly Ms[] {
    return this.#flips;
  }

  /** The opinion after the last flip. */
  get current(): Opinion {
    return this.opinionAfter(this.#flips.length);
  }

  /** A flip counts from its own instant on. */
  at(time: Ms): Opinion {
    return this.opinionAfter(this.flipsUntil(time));
  }

  /** How many flips there were until then, at that instant included. */
  flipsUntil(time: Ms): number {
    return upperBound(this.#flips, time);
  }

  /** When the opinion is held within [from, until). */
  spans(opinion: Opinion, from: Ms, until: Ms): Span[] {
    const spans: Span[] = [];
    let start = from;
    let next = this.flipsUntil(from);
    let now = this.opinionAfter(next);
    for (; next < this.#flips.length; next++) {
      const flip = this.#flips[next]!;
      if (flip >= until) break;
      if (now === opinion) spans.push({ from: start, until: flip });
      start = flip;
      now = other(now);
    }
    if (now === opinion && start < until) spans.push({ from: start, until });
    return spans;
  }

  /** The opinion after the first `count` flips. */
  opinionAfter(count: number): Opinion {
    return count % 2 === 0 ? this.initial : other(this.initial);
  }
}

function other(opinion: Opinion): Opinion {
  return opinion === 'trust' ? 'suspect' : 'trust';
}

/** The total length of disjoint spans. */
export function total(spans: readonly Span[]): Ms {
  return sumBy(spans, (span) => span.until - span.from);
}

/** Sorts spans and merges those that overlap or touch. */
export function union(spans: readonly Span[]): Span[] {
  if (spans.length < 2) return spans.filter(({ from, until }) => until > from);
  const merged: { from: Ms; until: Ms }[] = [];
  for (const span of [...spans].sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last && span.from <= last.until) last.until = Math.max(last.until, span.until);
    else if (span.until > span.from) merged.push({ ...span });
  }
  return merged;
}

/** The parts of `spans` inside `within`. Both must be disjoint and sorted. */
export function intersection(spans: readonly Span[], within: readonly Span[]): Span[] {
  const parts: Span[] = [];
  for (const a of spans) {
    for (let i = Math.max(0, lastStartedIndex(within, a.from)); i < within.length; i++) {
      const b = within[i]!;
      if (b.from >= a.until) break;
      const from = Math.max(a.from, b.from);
      const until = Math.min(a.until, b.until);
      if (from < until) parts.push({ from, until });
    }
  }
  return parts;
}

/** The parts of `spans` outside `holes`. The holes must be disjoint and sorted. */
export function difference(spans: readonly Span[], holes: readonly Span[]): Span[] {
  const parts: Span[] = [];
  for (const span of spans) {
    let from = span.from;
    for (let i = Math.max(0, lastStartedIndex(holes, from)); i < holes.length; i++) {
      const hole = holes[i]!;
      if (hole.from >= span.until) break;
      if (hole.until <= from) continue;
      if (hole.from > from) parts.push({ from, until: hole.from });
      from = Math.max(from, hole.until);
    }
    if (from < span.until) parts.push({ from, until: span.until });
  }
  return parts;
}

/** Whether any span overlaps the closed interval [from, until]. */
export function touches(spans: readonly Span[], from: Ms, until: Ms): boolean {
  return spans.some((span) => span.from <= until && span.until >= from);
}
