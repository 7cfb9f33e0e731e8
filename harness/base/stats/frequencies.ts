/** Frequency tables of durations, in bounded memory. */
import type { Ms } from '../model/cluster.ts';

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

/**
 * New durations are buffered until there are at least this many, and as many as the sorted table has. They are
 * then merged into the table.
 */
const MIN_BUFFERED_TIMES = 128;

const EMPTY_TABLE: DurationFrequencyTable = { times: [], counts: [] };

/**
 * Builds a frequency table of durations. The result does not depend on the order in which durations or other
 * tables are added. A scenario has hundreds of these tables, so they use sorted arrays, which take a fifth of
 * the memory of a map.
 */
export class FrequencyTally {
  /** The table is replaced rather than changed, so `parts` can return it without a copy. */
  #table = EMPTY_TABLE;
  /** The durations that are not in the table yet. */
  #buffer: Ms[] = [];
  readonly #maxExactTimes: number;
  readonly #significantBits: number;

  constructor(
    maxExactTimes: number = MAX_UNROUNDED_DISTINCT_TIMES,
    significantBits: number = ROUNDED_SIGNIFICANT_BITS,
  ) {
    this.#maxExactTimes = maxExactTimes;
    this.#significantBits = significantBits;
  }

  add(time: Ms): void {
    this.#buffer.push(time);
    if (this.#buffer.length >= Math.max(MIN_BUFFERED_TIMES, this.#table.times.length)) this.#flushBuffer();
  }

  /** Adds a table. Its durations must be sorted, but may repeat. */
  join(other: DurationFrequencyTable): void {
    if (other.rounded) this.#round();
    if (other.times.length === 0) return;
    this.#table = mergeTables(this.#table, this.#table.rounded ? this.#roundTimes(other) : other);
    if (this.#table.times.length > this.#maxExactTimes) this.#round();
  }

  get parts(): DurationFrequencyTable {
    this.#flushBuffer();
    return this.#table;
  }

  #flushBuffer(): void {
    if (this.#buffer.length === 0) return;
    const times = this.#buffer.sort((a, b) => a - b);
    this.#buffer = [];
    this.join({ times, counts: times.map(() => 1) });
  }

  #round(): void {
    if (!this.#table.rounded) this.#table = mergeTables(EMPTY_TABLE, this.#roundTimes(this.#table));
  }

  #roundTimes({ times, counts }: DurationFrequencyTable): DurationFrequencyTable {
    const rounded = times.map((time) => roundToSignificantBits(time, this.#significantBits));
    return { times: rounded, counts, rounded: true };
  }
}

/** Merges two sorted tables, and adds up the counts of equal durations. */
function mergeTables(a: DurationFrequencyTable, b: DurationFrequencyTable): DurationFrequencyTable {
  const times: Ms[] = [];
  const counts: number[] = [];
  let nextA = 0;
  let nextB = 0;
  while (nextA < a.times.length || nextB < b.times.length) {
    const isFromA =
      nextB === b.times.length || (nextA < a.times.length && a.times[nextA]! <= b.times[nextB]!);
    const time = isFromA ? a.times[nextA]! : b.times[nextB]!;
    const count = isFromA ? a.counts[nextA++]! : b.counts[nextB++]!;
    const last = times.length - 1;
    if (last >= 0 && times[last] === time) counts[last]! += count;
    else {
      times.push(time);
      counts.push(count);
    }
  }
  return a.rounded || b.rounded ? { times, counts, rounded: true } : { times, counts };
}

function roundToSignificantBits(time: Ms, significantBits: number): Ms {
  if (time === 0) return 0;
  const step = 2 ** (Math.floor(Math.log2(time)) + 1 - significantBits);
  return step * Math.round(time / step);
}
