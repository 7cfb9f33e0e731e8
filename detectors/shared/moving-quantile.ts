/**
 * Quantiles of recent samples, in three ways: exact, in logarithmic bins (HDR), and from five markers (P²).
 */
import { lowerBound } from '../../harness/base/stats/arrays.ts';

export interface QuantileWindow {
  push(sample: number): void;
  /** The current estimate of the quantile, or NaN before the first sample. */
  readonly value: number;
}

export function createQuantileWindow(
  mode: 'exact' | 'hdr' | 'p2',
  fraction: number,
  window: number,
): QuantileWindow {
  if (mode === 'exact') return new ExactQuantile(fraction, window);
  return mode === 'hdr' ? new HdrQuantile(fraction, window) : new P2Quantile(fraction);
}

/** A quantile of the last `size` samples, interpolated between two ranks (Hyndman and Fan's type 7). */
export class ExactQuantile implements QuantileWindow {
  readonly #samples: OrderStatisticWindow;
  readonly #fraction: number;

  constructor(fraction: number, size: number) {
    this.#fraction = fraction;
    this.#samples = new OrderStatisticWindow(size, (count) => Math.floor((count - 1) * fraction) + 1);
  }

  push(sample: number): void {
    this.#samples.push(sample);
  }

  get value(): number {
    const place = (this.#samples.count - 1) * this.#fraction;
    const { value, following } = this.#samples;
    return value + (place - Math.floor(place)) * (following - value);
  }
}

/**
 * Tracks the r-th smallest of the last `size` samples. The rank r is a function of the number of samples, so
 * it can grow while the window fills.
 */
export class OrderStatisticWindow {
  /** The samples in order of arrival, as a ring buffer. */
  readonly #values: Float64Array;
  /** The samples of the window in ascending order. */
  readonly #sorted: Float64Array;
  readonly #rankOf: (count: number) => number;
  #count = 0;
  #next = 0;

  /** @param rankOf returns the rank r, from 1 to `count`, for a given number of samples */
  constructor(size: number, rankOf: (count: number) => number) {
    this.#values = new Float64Array(size);
    this.#sorted = new Float64Array(size);
    this.#rankOf = rankOf;
  }

  get count(): number {
    return this.#count;
  }

  /** The r-th smallest sample, or NaN before the first sample. */
  get value(): number {
    return this.#count === 0 ? Number.NaN : this.#sorted[this.#rankOf(this.#count) - 1]!;
  }

  /**
   * The next larger sample after `value` in sorted order, or `value` itself if that is the largest sample.
   */
  get following(): number {
    const rank = this.#rankOf(this.#count);
    return rank < this.#count ? this.#sorted[rank]! : this.value;
  }

  push(sample: number): void {
    const sorted = this.#sorted;
    const isFull = this.#count === sorted.length;
    const from = isFull ? lowerBound(sorted, this.#values[this.#next]!) : this.#count++;
    const to = lowerBound(sorted, sample, isFull ? sorted.length : from);
    // Shift the samples between the freed slot and the insertion point by one position.
    if (to > from) sorted.copyWithin(from, from + 1, to);
    else sorted.copyWithin(to + 1, to, from);
    sorted[to > from ? to - 1 : to] = sample;
    this.#values[this.#next] = sample;
    this.#next = this.#next + 1 === sorted.length ? 0 : this.#next + 1;
  }

  /** Counts the samples that are at most `limit`, in linear time. */
  countUpTo(limit: number): number {
    let count = 0;
    for (let i = 0; i < this.#count; i++) if (this.#values[i]! <= limit) count++;
    return count;
  }
}

/**
 * The number of mantissa bits in a bin index. A bin is identified by a double's exponent and these bits,
 * which gives 64 bins between 2^i and 2^(i+1). Every value is within 0.8% of the middle of its bin.
 */
const MANTISSA_BITS = 6;
/** The range of the bins, as powers of two in milliseconds: from a microsecond to twelve days. */
const EXPONENT_RANGE = [-10, 30] as const;
/** The biased exponent and mantissa bits of the lowest bin. Bin indexes are relative to this value. */
const FIRST_BIN = (1023 + EXPONENT_RANGE[0]) << MANTISSA_BITS;
/** The number of mantissa bits in a double's upper 32 bits that are not part of the bin index. */
const DISCARDED_BITS = 20 - MANTISSA_BITS;
const double = new DataView(new ArrayBuffer(8));

/** A quantile from logarithmic bins, like an HDR histogram. Old samples fade. O(1) per sample. */
export class HdrQuantile implements QuantileWindow {
  readonly #ranks: DecayingHistogram;

  constructor(fraction: number, window: number) {
    this.#ranks = new DecayingHistogram(
      (EXPONENT_RANGE[1] - EXPONENT_RANGE[0]) << MANTISSA_BITS,
      fraction,
      window,
    );
  }

  push(sample: number): void {
    double.setFloat64(0, Math.max(0, sample));
    this.#ranks.push(Math.max(0, (double.getUint32(0) >>> DISCARDED_BITS) - FIRST_BIN));
  }

  /** The midpoint of the bin that contains the quantile, or NaN before the first sample. */
  get value(): number {
    if (this.#ranks.total === 0) return Number.NaN;
    double.setUint32(0, ((this.#ranks.bin + FIRST_BIN) << DISCARDED_BITS) | (1 << (DISCARDED_BITS - 1)));
    double.setUint32(4, 0);
    return double.getFloat64(0);
  }
}

/**
 * Samples counted in bins, with a cursor at the bin of one quantile. Memory does not grow with the window.
 *
 * All counts are halved after every `window` samples, so old ones fade. Halving visits only filled bins, so a
 * sample costs O(1) on average.
 */
export class DecayingHistogram {
  readonly #counts: Uint32Array;
  /** The indexes of all non-empty bins, unordered. */
  #filled: number[] = [];
  readonly #fraction: number;
  readonly #window: number;
  #total = 0;
  #sinceHalving = 0;
  /** The index of the bin that contains the quantile. */
  #cursor = 0;
  /** The number of samples in the bins below the quantile's bin. */
  #below = 0;

  constructor(bins: number, fraction: number, window: number) {
    this.#counts = new Uint32Array(bins);
    this.#fraction = fraction;
    this.#window = window;
  }

  get total(): number {
    return this.#total;
  }

  /**
   * The bin that contains the quantile: the lowest bin whose cumulative count reaches the requested fraction.
   */
  get bin(): number {
    return this.#cursor;
  }

  push(bin: number): void {
    const place = Math.min(bin, this.#counts.length - 1);
    if (this.#counts[place]!++ === 0) this.#filled.push(place);
    this.#total++;
    if (place < this.#cursor) this.#below++;
    if (++this.#sinceHalving === this.#window) this.#halve();
    this.#moveCursor();
  }

  /** Returns the fraction of samples that fall into `bin` or a lower bin. */
  fractionUpTo(bin: number): number {
    let count = 0;
    for (let i = 0; i <= Math.min(bin, this.#counts.length - 1); i++) count += this.#counts[i]!;
    return this.#total === 0 ? 0 : count / this.#total;
  }

  #moveCursor(): void {
    // The epsilon makes 0.9 of 10 samples rank 9, however the product is rounded.
    const rank = Math.max(1, Math.ceil(this.#fraction * this.#total - 1e-9));
    while (this.#below >= rank) this.#below -= this.#counts[--this.#cursor]!;
    while (this.#below + this.#counts[this.#cursor]! < rank) this.#below += this.#counts[this.#cursor++]!;
  }

  /** Halves all counts, unless every count is 1 and halving would empty the histogram. */
  #halve(): void {
    this.#sinceHalving = 0;
    const counts = this.#counts;
    if (this.#filled.every((bin) => counts[bin] === 1)) return;
    this.#total = 0;
    this.#below = 0;
    for (const bin of this.#filled) {
      const left = counts[bin]! >>> 1;
      counts[bin] = left;
      this.#total += left;
      if (bin < this.#cursor) this.#below += left;
    }
    this.#filled = this.#filled.filter((bin) => counts[bin] !== 0);
  }
}

/**
 * The P² algorithm estimates a quantile without storing samples (Jain and Chlamtac, CACM 28(10), 1985). It
 * never forgets old samples, and needs about a thousand samples to estimate a high quantile.
 */
export class P2Quantile {
  readonly #fraction: number;
  readonly #heights: number[] = [];
  readonly #positions = [1, 2, 3, 4, 5];
  readonly #desiredPositions: number[];
  readonly #steps: readonly number[];

  constructor(fraction: number) {
    this.#fraction = fraction;
    this.#steps = [0, fraction / 2, fraction, (1 + fraction) / 2, 1];
    this.#desiredPositions = this.#steps.map((step) => 1 + 4 * step);
  }

  get count(): number {
    return this.#heights.length < 5 ? this.#heights.length : this.#positions[4]!;
  }

  /** The heights of the five P² markers, from lowest to highest. */
  get markers(): readonly number[] {
    return this.#heights;
  }

  /**
   * The estimated quantile, which is the middle marker. With fewer than five samples, this is the sample at
   * the quantile's rank, or NaN if there is none.
   */
  get value(): number {
    if (this.#heights.length === 5) return this.#heights[2]!;
    return this.#heights[Math.max(0, Math.ceil(this.#fraction * this.#heights.length) - 1)] ?? Number.NaN;
  }

  push(sample: number): void {
    const q = this.#heights;
    if (q.length < 5) {
      q.push(sample);
      q.sort((a, b) => a - b);
      return;
    }
    if (sample < q[0]!) q[0] = sample;
    if (sample > q[4]!) q[4] = sample;
    const cell = sample < q[1]! ? 0 : sample < q[2]! ? 1 : sample < q[3]! ? 2 : 3;
    for (let i = cell + 1; i < 5; i++) this.#positions[i]!++;
    for (let i = 0; i < 5; i++) this.#desiredPositions[i]! += this.#steps[i]!;
    for (let i = 1; i < 4; i++) this.#adjust(i);
  }

  /**
   * Moves one of the five P² markers if it is at least one rank from its desired position. The new height is
   * interpolated on a parabola, or linearly if the parabola would pass a neighbouring marker.
   */
  #adjust(i: number): void {
    const q = this.#heights;
    const n = this.#positions;
    const off = this.#desiredPositions[i]! - n[i]!;
    const left = n[i]! - n[i - 1]!;
    const right = n[i + 1]! - n[i]!;
    const step = off >= 1 && right > 1 ? 1 : off <= -1 && left > 1 ? -1 : 0;
    if (step === 0) return;
    const rising = (q[i + 1]! - q[i]!) / right;
    const falling = (q[i]! - q[i - 1]!) / left;
    const parabola = q[i]! + (step / (left + right)) * ((left + step) * rising + (right - step) * falling);
    const isBetweenNeighbours = q[i - 1]! < parabola && parabola < q[i + 1]!;
    q[i] = isBetweenNeighbours ? parabola : q[i]! + step * (step > 0 ? rising : falling);
    n[i]! += step;
  }
}
