/** Frequency tables of durations, in bounded memory. */
import type { Ms } from '../model.ts';

/** A frequency table: `counts[i]` is how often the duration `times[i]` occurred. */
export interface DurationFrequencyTable {
  /** The distinct durations, in ascending order. */
  readonly times: readonly Ms[];
  readonly counts: readonly number[];
  /** Set if the durations were rounded because the table had too many distinct values. */
  readonly rounded?: true;
}

/**
 * If a frequency table has more distinct durations than this, the durations are rounded, which limits the
 * table's memory.
 */
export const MAX_UNROUNDED_DISTINCT_TIMES = 10_000;

/** The significant bits that a rounded duration keeps. The relative error is at most 2^−13, or 0.012%. */
const ROUNDED_SIGNIFICANT_BITS = 13;

/** New durations are buffered until there are at least this many, and then merged into the sorted table. */
const MIN_BUFFERED_TIMES = 128;

/**
 * Builds a frequency table of durations. The result does not depend on the order in which durations or other
 * tables are added. A scenario has hundreds of these tables, so they use typed arrays, which take a fifth of
 * the memory of a map.
 */
export class FrequencyTally {
  /** The distinct durations, in ascending order. */
  #times = new Float64Array(0);
  #counts = new Float64Array(0);
  readonly #buffer: { times: number[]; counts: number[] } = { times: [], counts: [] };
  #rounded = false;
  readonly #maxExactTimes: number;
  readonly #significantBits: number;

  constructor(
    maxExactTimes: number = MAX_UNROUNDED_DISTINCT_TIMES,
    significantBits: number = ROUNDED_SIGNIFICANT_BITS,
  ) {
    this.#maxExactTimes = maxExactTimes;
    this.#significantBits = significantBits;
  }

  add(time: Ms, count = 1): void {
    const { times, counts } = this.#buffer;
    times.push(this.#rounded ? roundToSignificantBits(time, this.#significantBits) : time);
    counts.push(count);
    if (times.length >= Math.max(MIN_BUFFERED_TIMES, this.#times.length / 4)) this.#flushBuffer();
  }

  join(other: DurationFrequencyTable): void {
    if (other.rounded && !this.#rounded) this.#round();
    other.times.forEach((time, i) => void this.add(time, other.counts[i]));
  }

  get parts(): DurationFrequencyTable {
    this.#flushBuffer();
    return {
      times: toArray(this.#times),
      counts: toArray(this.#counts),
      ...(this.#rounded && { rounded: true }),
    };
  }

  #flushBuffer(): void {
    const { times, counts } = this.#buffer;
    if (times.length === 0) return;
    // A plain array sorts by merging runs, and joined tables come as sorted runs.
    const order = times.map((_, i) => i).sort((a, b) => times[a]! - times[b]!);
    const oldTimes = this.#times;
    const oldCounts = this.#counts;
    const mergedTimes = new Float64Array(oldTimes.length + times.length);
    const mergedCounts = new Float64Array(mergedTimes.length);
    let last = -1;
    const put = (time: Ms, count: number): void => {
      if (last < 0 || mergedTimes[last] !== time) mergedTimes[++last] = time;
      mergedCounts[last]! += count;
    };
    let old = 0;
    for (const i of order) {
      for (; old < oldTimes.length && oldTimes[old]! <= times[i]!; old++)
        put(oldTimes[old]!, oldCounts[old]!);
      put(times[i]!, counts[i]!);
    }
    for (; old < oldTimes.length; old++) put(oldTimes[old]!, oldCounts[old]!);
    this.#times = mergedTimes.slice(0, last + 1);
    this.#counts = mergedCounts.slice(0, last + 1);
    times.length = 0;
    counts.length = 0;
    if (!this.#rounded && this.#times.length > this.#maxExactTimes) this.#round();
  }

  #round(): void {
    this.#flushBuffer();
    if (this.#rounded) return;
    const times = this.#times;
    const counts = this.#counts;
    this.#times = new Float64Array(0);
    this.#counts = new Float64Array(0);
    this.#rounded = true;
    times.forEach((time, i) => void this.add(time, counts[i]));
    this.#flushBuffer();
  }
}

function roundToSignificantBits(time: Ms, significantBits: number): Ms {
  if (time === 0) return 0;
  const step = 2 ** (Math.floor(Math.log2(time)) + 1 - significantBits);
  return step * Math.round(time / step);
}

/** Several times as fast as spreading. */
function toArray(values: Float64Array): number[] {
  const copy: number[] = [];
  for (let i = 0; i < values.length; i++) copy.push(values[i]!);
  return copy;
}
