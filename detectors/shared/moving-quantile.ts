/** Quantiles of recent samples, in three ways: exact, in logarithmic bins (HDR), and from five markers (P²). */
import { lowerBound } from '../../harness/base/stats/arrays.ts';

export interface QuantileWindow {
  push(sample: number): void;
  /** NaN before the first sample. */
  readonly value: number;
}

export function quantileWindow(mode: 'exact' | 'hdr' | 'p2', share: number, window: number): QuantileWindow {
  if (mode === 'exact') return new ExactQuantile(share, window);
  return mode === 'hdr' ? new HdrQuantile(share, window) : new P2Quantile(share);
}

// Exact

/** A quantile of the last `size` samples, interpolated between two ranks (Hyndman and Fan's type 7). */
export class ExactQuantile implements QuantileWindow {
  readonly #samples: RankWindow;
  readonly #share: number;

  constructor(share: number, size: number) {
    this.#share = share;
    this.#samples = new RankWindow(size, (count) => Math.floor((count - 1) * share) + 1);
  }

  push(sample: number): void {
    this.#samples.push(sample);
  }

  get value(): number {
    const place = (this.#samples.count - 1) * this.#share;
    const { value, following } = this.#samples;
    return value + (place - Math.floor(place)) * (following - value);
  }
}

/** The r-th smallest of the last `size` samples. r can grow with the number of samples, while the window fills. */
export class RankWindow {
  /** In order of arrival, and by size. */
  readonly #values: Float64Array;
  readonly #sorted: Float64Array;
  readonly #rankOf: (count: number) => number;
  #count = 0;
  #next = 0;

  /** @param rankOf the rank r for a number of samples, 1 to `count` */
  constructor(size: number, rankOf: (count: number) => number) {
    this.#values = new Float64Array(size);
    this.#sorted = new Float64Array(size);
    this.#rankOf = rankOf;
  }

  get count(): number {
    return this.#count;
  }

  /** The r-th smallest sample; NaN before the first. */
  get value(): number {
    return this.#count === 0 ? Number.NaN : this.#sorted[this.#rankOf(this.#count) - 1]!;
  }

  /** The next larger sample, or the same if it is the last. */
  get following(): number {
    const rank = this.#rankOf(this.#count);
    return rank < this.#count ? this.#sorted[rank]! : this.value;
  }

  push(sample: number): void {
    const sorted = this.#sorted;
    const isFull = this.#count === sorted.length;
    const from = isFull ? lowerBound(sorted, this.#values[this.#next]!) : this.#count++;
    const to = lowerBound(sorted, sample, isFull ? sorted.length : from);
    // what is between both places moves by one
    if (to > from) sorted.copyWithin(from, from + 1, to);
    else sorted.copyWithin(to + 1, to, from);
    sorted[to > from ? to - 1 : to] = sample;
    this.#values[this.#next] = sample;
    this.#next = this.#next + 1 === sorted.length ? 0 : this.#next + 1;
  }

  /** How many samples are at most `limit`, in linear time. */
  countUpTo(limit: number): number {
    let found = 0;
    for (let i = 0; i < this.#count; i++) if (this.#values[i]! <= limit) found++;
    return found;
  }
}

// In bins

/**
 * A bin is the exponent and the first six bits of the mantissa: 64 bins between 2^i and 2^(i+1), each within 0.8 % of its
 * middle.
 */
const BITS = 6;
/** From a microsecond to twelve days, in milliseconds. */
const OCTAVES = [-10, 30] as const;
/** The first bin, as the upper half of a double. */
const FIRST = (1023 + OCTAVES[0]) << BITS;
/** Bits of that half to the right of the bin. */
const REST = 20 - BITS;
const double = new DataView(new ArrayBuffer(8));

/** A quantile from logarithmic bins, like an HDR histogram. Old samples fade. O(1) per sample. */
export class HdrQuantile implements QuantileWindow {
  readonly #ranks: BinnedRanks;

  constructor(share: number, window: number) {
    this.#ranks = new BinnedRanks((OCTAVES[1] - OCTAVES[0]) << BITS, share, window);
  }

  push(sample: number): void {
    double.setFloat64(0, Math.max(0, sample));
    this.#ranks.push(Math.max(0, (double.getUint32(0) >>> REST) - FIRST));
  }

  /** The middle of the bin. */
  get value(): number {
    if (this.#ranks.total === 0) return Number.NaN;
    double.setUint32(0, ((this.#ranks.bin + FIRST) << REST) | (1 << (REST - 1)));
    double.setUint32(4, 0);
    return double.getFloat64(0);
  }
}

/**
 * Samples counted in bins, with a cursor at the bin of one quantile. Memory does not grow with the window.
 *
 * All counts are halved after every `window` samples, so old ones fade. Halving visits only filled bins, so a sample costs O(1)
 * on average.
 */
export class BinnedRanks {
  readonly #counts: Uint32Array;
  /** Bins with a count above 0, in no order. */
  #filled: number[] = [];
  readonly #share: number;
  readonly #window: number;
  #total = 0;
  #sinceHalving = 0;
  /** The bin of the quantile, and how many samples are in lower bins. */
  #cursor = 0;
  #below = 0;

  constructor(bins: number, share: number, window: number) {
    this.#counts = new Uint32Array(bins);
    this.#share = share;
    this.#window = window;
  }

  get total(): number {
    return this.#total;
  }

  /** The bin of the quantile: the lowest one up to which at least that share of all samples lies. */
  get bin(): number {
    return this.#cursor;
  }

  push(bin: number): void {
    const place = Math.min(bin, this.#counts.length - 1);
    if (this.#counts[place]!++ === 0) this.#filled.push(place);
    this.#total++;
    if (place < this.#cursor) this.#below++;
    if (++this.#sinceHalving === this.#window) this.#halve();
    this.#settle();
  }

  /** Share of the samples in this bin and lower ones. */
  shareUpTo(bin: number): number {
    let count = 0;
    for (let i = 0; i <= Math.min(bin, this.#counts.length - 1); i++) count += this.#counts[i]!;
    return this.#total === 0 ? 0 : count / this.#total;
  }

  #settle(): void {
    // 0.9 of 10 is 9, however the product is rounded
    const rank = Math.max(1, Math.ceil(this.#share * this.#total - 1e-9));
    while (this.#below >= rank) this.#below -= this.#counts[--this.#cursor]!;
    while (this.#below + this.#counts[this.#cursor]! < rank) this.#below += this.#counts[this.#cursor++]!;
  }

  /** If all counts are 1, halving would leave nothing, so they stay. */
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

// From five markers

/**
 * P² estimates a quantile without storing samples (Jain and Chlamtac, CACM 28(10), 1985). It never forgets old samples, and a
 * high quantile takes about a thousand of them.
 */
export class P2Quantile {
  readonly #share: number;
  readonly #heights: number[] = [];
  readonly #places = [1, 2, 3, 4, 5];
  readonly #wanted: number[];
  readonly #steps: readonly number[];

  constructor(share: number) {
    this.#share = share;
    this.#steps = [0, share / 2, share, (1 + share) / 2, 1];
    this.#wanted = this.#steps.map((step) => 1 + 4 * step);
  }

  get count(): number {
    return this.#heights.length < 5 ? this.#heights.length : this.#places[4]!;
  }

  /** The five markers, lowest to highest. */
  get markers(): readonly number[] {
    return this.#heights;
  }

  /** The middle marker; before five samples, the sample of that rank; NaN before the first. */
  get value(): number {
    if (this.#heights.length === 5) return this.#heights[2]!;
    return this.#heights[Math.max(0, Math.ceil(this.#share * this.#heights.length) - 1)] ?? Number.NaN;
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
    for (let i = cell + 1; i < 5; i++) this.#places[i]!++;
    for (let i = 0; i < 5; i++) this.#wanted[i]! += this.#steps[i]!;
    for (let i = 1; i < 4; i++) this.#adjust(i);
  }

  /** Moves a marker that is a rank or more off, along a parabola, or along a line if the parabola would pass a neighbour. */
  #adjust(i: number): void {
    const q = this.#heights;
    const n = this.#places;
    const off = this.#wanted[i]! - n[i]!;
    const left = n[i]! - n[i - 1]!;
    const right = n[i + 1]! - n[i]!;
    const step = off >= 1 && right > 1 ? 1 : off <= -1 && left > 1 ? -1 : 0;
    if (step === 0) return;
    const rising = (q[i + 1]! - q[i]!) / right;
    const falling = (q[i]! - q[i - 1]!) / left;
    const parabola = q[i]! + (step / (left + right)) * ((left + step) * rising + (right - step) * falling);
    const between = q[i - 1]! < parabola && parabola < q[i + 1]!;
    q[i] = between ? parabola : q[i]! + step * (step > 0 ? rising : falling);
    n[i]! += step;
  }
}
