/**
 * The distribution of detection times on a trace, over all instants at which the sender could have crashed.
 *
 * If the sender crashes at c, between two heartbeats sent at s and s + length, the last heartbeat led to a deadline d. The
 * crash is detected at d, after d − c. All c are equally likely, so d − c is uniform on (d − s − length, d − s]. The whole
 * trace is a mixture of such uniform components, weighted by their length.
 *
 * Similar components are merged into one with their weighted means, so memory does not grow with the trace. Quantiles stay
 * exact to a small part of a heartbeat interval.
 */
import type { Ms } from '../../base/model.ts';

/** Components are similar if these agree in sign, exponent and so many bits of the mantissa: the end, */
const END_DIGITS = 7;
/** the length, */
const LENGTH_DIGITS = 4;
/** and the spread. The key has 50 bits, and a number holds 53. */
const SPREAD_DIGITS = 5;
const SPREAD_KEYS = 2 ** (11 + SPREAD_DIGITS);
const LENGTH_KEYS = 2 ** (11 + LENGTH_DIGITS);
/** Key, weight, and the weighted sums of end, spread and length. */
const CELL = 5;
const FIRST_CELLS = 256;

/** The same memory as numbers and as words: the upper word holds sign, exponent and the first 20 bits of the mantissa. */
const floats = new Float64Array(3);
const words = new Uint32Array(floats.buffer);

export class DetectionTimes {
  #slots = FIRST_CELLS;
  #used = 0;
  #cells = new Float64Array(CELL * FIRST_CELLS);

  /**
   * Adds a component: detection times uniform on (e − length, e] with e = end + margin · spread. Times below 0 count as 0. The
   * margin is chosen later, so one pass serves a whole curve.
   */
  add(end: Ms, spread: Ms, length: Ms): void {
    if (!(length > 0)) return;
    const at = this.#cellOf(end, spread, length);
    const cells = this.#cells;
    cells[at + 1]! += length;
    cells[at + 2]! += length * end;
    cells[at + 3]! += length * spread;
    cells[at + 4]! += length * length;
  }

  /** A hash table with open addressing: the cell of similar components, or a new one. No key is 0, because no length is. */
  #cellOf(end: Ms, spread: Ms, length: Ms): number {
    floats[0] = end;
    floats[1] = length;
    floats[2] = spread;
    const e = words[1]! >>> (20 - END_DIGITS);
    const l = words[3]! >>> (20 - LENGTH_DIGITS);
    const s = words[5]! >>> (20 - SPREAD_DIGITS);
    const key = (e * LENGTH_KEYS + l) * SPREAD_KEYS + s;
    const hash = Math.imul(Math.imul(e, 31) + s, 0x9e3779b1) + Math.imul(l, 0x85ebca6b);
    const cells = this.#cells;
    const mask = this.#slots - 1;
    for (let slot = (hash ^ (hash >>> 15)) & mask; ; slot = (slot + 1) & mask) {
      const at = CELL * slot;
      if (cells[at] === key) return at;
      if (cells[at] !== 0) continue;
      if (2 * ++this.#used > this.#slots) {
        this.#double();
        return this.#cellOf(end, spread, length);
      }
      cells[at] = key;
      return at;
    }
  }

  #double(): void {
    const before = this.#cells;
    this.#slots *= 2;
    this.#used = 0;
    this.#cells = new Float64Array(CELL * this.#slots);
    for (let from = 0; from < before.length; from += CELL) {
      const weight = before[from + 1]!;
      if (weight === 0) continue;
      const at = this.#cellOf(
        before[from + 2]! / weight,
        before[from + 3]! / weight,
        before[from + 4]! / weight,
      );
      // a mean can round into another cell
      for (let i = 1; i < CELL; i++) this.#cells[at + i]! += before[from + i]!;
    }
  }

  components(): Components {
    const cells = this.#cells;
    const components = {
      ends: new Float64Array(this.#used),
      spreads: new Float64Array(this.#used),
      lengths: new Float64Array(this.#used),
      weights: new Float64Array(this.#used),
    };
    let row = 0;
    for (let at = 0; at < cells.length; at += CELL) {
      const weight = cells[at + 1]!;
      if (weight === 0) continue;
      components.ends[row] = cells[at + 2]! / weight;
      components.spreads[row] = cells[at + 3]! / weight;
      components.lengths[row] = cells[at + 4]! / weight;
      components.weights[row++] = weight;
    }
    return components;
  }
}

/** Uniform components, in columns. */
interface Components {
  readonly ends: Float64Array;
  readonly spreads: Float64Array;
  readonly lengths: Float64Array;
  readonly weights: Float64Array;
}

/** A uniform wait is close to this many waits of equal chance. */
const WAITS = 16;

/** The same crashes if each is noticed at the next of regular checks. */
export function atNextCheck({ ends, spreads, lengths, weights }: Components, check: Ms): Components {
  const each = (column: Float64Array, change: (value: number, wait: Ms) => number): Float64Array => {
    const repeated = new Float64Array(WAITS * column.length);
    for (let i = 0; i < repeated.length; i++) {
      repeated[i] = change(column[Math.floor(i / WAITS)]!, (((i % WAITS) + 0.5) / WAITS) * check);
    }
    return repeated;
  };
  const same = (value: number): number => value;
  return {
    ends: each(ends, (end, wait) => end + wait),
    spreads: each(spreads, same),
    lengths: each(lengths, same),
    weights: each(weights, (weight) => weight / WAITS),
  };
}

/** Components at a margin. One or several of these are a mixture. */
export interface Part {
  readonly components: Components;
  readonly margin: number;
}

/** The distribution function is computed at so many times and interpolated linearly. */
const STEPS = 2048;
/** Longer times count as never: thirty thousand years. */
const LONGEST: Ms = 1e15;
/** Ranges are not refined below this part of the guess. */
const FINEST = 1e-6;

/** The distribution function of a mixture: the weight up to each of evenly spaced times. */
class Distribution {
  readonly #step: Ms;
  /** The function is a sum of ramps. Each adds a jump at one step, and a slope from there on. */
  readonly #jumps = new Float64Array(STEPS + 1);
  readonly #slopes = new Float64Array(STEPS + 1);
  readonly within = new Float64Array(STEPS + 1);

  constructor(mixture: readonly Part[], range: Ms) {
    this.#step = range / STEPS;
    for (const part of mixture) this.#add(part);
    let now = 0;
    let slope = 0;
    for (let i = 0; i <= STEPS; i++) {
      now += slope + this.#jumps[i]!;
      slope += this.#slopes[i]!;
      this.within[i] = now;
    }
  }

  #add({ components: { ends, spreads, lengths, weights }, margin }: Part): void {
    const step = this.#step;
    for (let i = 0; i < ends.length; i++) {
      const end = ends[i]! + margin * spreads[i]!;
      const begin = end - lengths[i]!;
      const perStep = (weights[i]! / lengths[i]!) * step;
      if (end <= 0) this.#jumps[0]! += weights[i]!;
      else {
        if (begin < 0) this.#jumps[0]! -= (perStep * begin) / step;
        this.#bend(Math.max(0, begin) / step, perStep);
        this.#bend(end / step, -perStep);
      }
    }
  }

  /** Raises the slope from a place between two steps on. */
  #bend(place: number, perStep: number): void {
    const next = Math.ceil(place);
    if (!(next <= STEPS)) return;
    this.#jumps[next]! += (next - place) * perStep;
    this.#slopes[next]! += perStep;
  }

  /** The time up to which that weight lies; undefined beyond the range. */
  timeOf(weight: number): Ms | undefined {
    let low = 0;
    let high = STEPS;
    if (this.within[STEPS]! < weight) return undefined;
    if (this.within[0]! >= weight) return 0;
    // Rounding can make `within` dip where it should be flat. There, `lowerBound` could find another crossing.
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (this.within[middle]! >= weight) high = middle;
      else low = middle;
    }
    const below = this.within[low]!;
    const above = this.within[high]!;
    return this.#step * (low + (weight - below) / (above - below));
  }
}

function weightOf(mixture: readonly Part[]): number {
  let all = 0;
  for (const { components } of mixture) for (const weight of components.weights) all += weight;
  return all;
}

/** The weight of crashes that are detected within `time`. */
export function weightWithin(
  { components: { ends, spreads, lengths, weights }, margin }: Part,
  time: Ms,
): number {
  let within = 0;
  for (let i = 0; i < ends.length; i++) {
    const inside = 1 - (ends[i]! + margin * spreads[i]! - time) / lengths[i]!;
    if (inside > 0) within += weights[i]! * Math.min(1, inside);
  }
  return within;
}

/**
 * Quantiles of detection time; NaN without any crash, Infinity for crashes that are never detected.
 * @param shares ascending
 * @param about a guess of the last quantile. A good one saves time, a bad one does no harm.
 */
export function quantilesOf(mixture: readonly Part[], shares: readonly number[], about: Ms): Ms[] {
  const all = weightOf(mixture);
  const last = shares.at(-1)!;
  if (!(all > 0)) return shares.map(() => Number.NaN);
  // rounding can lose a little of the weight
  const aim = (share: number): number => all * Math.min(share, 1 - 1e-12);
  for (let range = 1.2 * about; range < LONGEST; range *= 4) {
    const distribution = new Distribution(mixture, range);
    const end = distribution.timeOf(aim(last));
    // a range that is too short grows, and one that is much too long is too coarse
    if (end === undefined) continue;
    const coarse = (time: Ms): boolean => time > 0 && time < range / 20 && range > FINEST * about;
    if (coarse(end)) {
      range = end / 3.5;
      continue;
    }
    return shares.map((share) => {
      const time = distribution.timeOf(aim(share))!;
      return coarse(time) ? quantilesOf(mixture, [share], time)[0]! : time;
    });
  }
  // the last quantile is infinite; the others need not be
  const rest = shares.slice(0, -1);
  return [...(rest.length > 0 ? quantilesOf(mixture, rest, about) : []), Number.POSITIVE_INFINITY];
}
