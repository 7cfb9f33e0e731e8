/**
 * The distribution of detection times on a trace, over all instants at which the sender could have crashed.
 *
 * If the sender crashes at c, between two heartbeats sent at s and s + length, the last heartbeat led to a
 * deadline d. The crash is detected at d, after d − c. All c are equally likely, so d − c is uniform on (d −
 * s − length, d − s]. The whole trace is a mixture of such uniform components, weighted by their length.
 *
 * Similar components are merged into one with their weighted means, so memory does not grow with the trace.
 * Quantiles stay exact to a small part of a heartbeat interval.
 */

import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';

/**
 * The precision, in bits of the mantissa, to which the upper ends of two uniform distributions of detection
 * time must agree for the two to be merged. Their lengths and spreads must be similar too.
 */
const END_MANTISSA_BITS = 7;
/**
 * The precision, in bits of the mantissa, to which the lengths of two uniform distributions of detection time
 * must agree for the two to be merged.
 */
const LENGTH_MANTISSA_BITS = 4;
/**
 * The precision, in bits of the mantissa, to which the detector's spreads must agree for two distributions to
 * be merged. The three values together form a 50-bit key, which fits in the 53 bits of a number.
 */
const SPREAD_MANTISSA_BITS = 5;
const SPREAD_KEYS = 2 ** (11 + SPREAD_MANTISSA_BITS);
const LENGTH_KEYS = 2 ** (11 + LENGTH_MANTISSA_BITS);
/**
 * A cell of the hash table has five numbers: the key, the weight, and the weighted sums of end, spread and
 * length.
 */
const CELL_SIZE = 5;
const INITIAL_SLOTS = 256;

/**
 * Two views of the same memory, for reading the bits of a float. The upper word holds the sign, the exponent
 * and the first 20 bits of the mantissa.
 */
const floats = new Float64Array(3);
const words = new Uint32Array(floats.buffer);

export class DetectionTimeDistribution {
  #slots = INITIAL_SLOTS;
  #used = 0;
  #cells = new Float64Array(CELL_SIZE * INITIAL_SLOTS);

  /**
   * Adds the crashes between two heartbeats. Their detection times are uniform on (e − length, e], where e =
   * end + margin · spread. Times below 0 count as 0. The margin is applied later, so one pass serves all
   * configurations of a curve.
   * @param count the number of such gaps that this one stands for
   */
  add(end: Ms, spread: Ms, length: Ms, count = 1): void {
    const weight = count * length;
    if (!(weight > 0)) return;
    const at = this.#findCell(end, spread, length);
    const cells = this.#cells;
    cells[at + 1]! += weight;
    cells[at + 2]! += weight * end;
    cells[at + 3]! += weight * spread;
    cells[at + 4]! += weight * length;
  }

  /**
   * Returns the offset of the hash table cell in which similar distributions are summed, and creates the cell
   * if needed. The table uses open addressing. Key 0 marks an empty cell, which is safe because no length is
   * 0.
   */
  #findCell(end: Ms, spread: Ms, length: Ms): number {
    floats[0] = end;
    floats[1] = length;
    floats[2] = spread;
    const e = words[1]! >>> (20 - END_MANTISSA_BITS);
    const l = words[3]! >>> (20 - LENGTH_MANTISSA_BITS);
    const s = words[5]! >>> (20 - SPREAD_MANTISSA_BITS);
    const key = (e * LENGTH_KEYS + l) * SPREAD_KEYS + s;
    const hash = Math.imul(Math.imul(e, 31) + s, 0x9e3779b1) + Math.imul(l, 0x85ebca6b);
    const cells = this.#cells;
    const mask = this.#slots - 1;
    for (let slot = (hash ^ (hash >>> 15)) & mask; ; slot = (slot + 1) & mask) {
      const at = CELL_SIZE * slot;
      if (cells[at] === key) return at;
      if (cells[at] !== 0) continue;
      if (2 * ++this.#used > this.#slots) {
        this.#grow();
        return this.#findCell(end, spread, length);
      }
      cells[at] = key;
      return at;
    }
  }

  #grow(): void {
    const before = this.#cells;
    this.#slots *= 2;
    this.#used = 0;
    this.#cells = new Float64Array(CELL_SIZE * this.#slots);
    for (let from = 0; from < before.length; from += CELL_SIZE) {
      const weight = before[from + 1]!;
      if (weight === 0) continue;
      const at = this.#findCell(
        before[from + 2]! / weight,
        before[from + 3]! / weight,
        before[from + 4]! / weight,
      );
      // Add instead of assigning, because rounding can move a mean into a cell that is already in use.
      for (let i = 1; i < CELL_SIZE; i++) this.#cells[at + i]! += before[from + i]!;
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
    for (let at = 0; at < cells.length; at += CELL_SIZE) {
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

/** The uniform components of a mixture, stored column by column. */
interface Components {
  readonly ends: Float64Array;
  readonly spreads: Float64Array;
  readonly lengths: Float64Array;
  readonly weights: Float64Array;
}

/** The number of equally likely values that approximate the uniformly distributed wait for the next check. */
const CHECK_WAIT_SAMPLES = 16;

/** Adds the wait for the next periodic check to every detection time. `check` is the period of the checks. */
export function addPeriodicCheckDelay(
  { ends, spreads, lengths, weights }: Components,
  check: Ms,
): Components {
  const expand = (column: Float64Array, change: (value: number, wait: Ms) => number): Float64Array => {
    const repeated = new Float64Array(CHECK_WAIT_SAMPLES * column.length);
    for (let i = 0; i < repeated.length; i++) {
      repeated[i] = change(
        column[Math.floor(i / CHECK_WAIT_SAMPLES)]!,
        (((i % CHECK_WAIT_SAMPLES) + 0.5) / CHECK_WAIT_SAMPLES) * check,
      );
    }
    return repeated;
  };
  const identity = (value: number): number => value;
  return {
    ends: expand(ends, (end, wait) => end + wait),
    spreads: expand(spreads, identity),
    lengths: expand(lengths, identity),
    weights: expand(weights, (weight) => weight / CHECK_WAIT_SAMPLES),
  };
}

/**
 * A set of uniform distributions of detection time, with the margin of the configuration that they are
 * evaluated for. A configuration's whole distribution is a list of such parts.
 */
export interface MixturePart {
  readonly components: Components;
  readonly margin: number;
}

/**
 * The number of evenly spaced times at which the cumulative distribution of detection time is computed.
 * Values in between are interpolated linearly.
 */
const STEPS = 2048;
/** A detection time beyond this limit (about 30,000 years) counts as never. */
const MAX_DETECTION_TIME_MS: Ms = 1e15;
/** The search for a quantile does not narrow its range below this fraction of the initial guess. */
const MIN_RANGE_FRACTION = 1e-6;

/**
 * The cumulative distribution function of a mixture, as the total weight up to each of evenly spaced times.
 */
class Distribution {
  #step: Ms = Number.NaN;
  /**
   * The jump of the cumulative distribution function at each step. The function is a sum of ramps, and each
   * ramp adds a jump at one step and a slope (`#slopes`) from there on.
   */
  readonly #jumps = new Float64Array(STEPS + 1);
  readonly #slopes = new Float64Array(STEPS + 1);
  readonly within = new Float64Array(STEPS + 1);

  /** Replaces the function with that of a mixture, from 0 to `range`. */
  tabulate(mixture: readonly MixturePart[], range: Ms): void {
    const jumps = this.#jumps.fill(0);
    const slopes = this.#slopes.fill(0);
    const { within } = this;
    this.#step = range / STEPS;
    for (const part of mixture) this.#add(part);
    let now = 0;
    let slope = 0;
    for (let i = 0; i <= STEPS; i++) {
      now += slope + jumps[i]!;
      slope += slopes[i]!;
      within[i] = now;
    }
  }

  #add({ components: { ends, spreads, lengths, weights }, margin }: MixturePart): void {
    const step = this.#step;
    for (let i = 0; i < ends.length; i++) {
      const end = ends[i]! + margin * spreads[i]!;
      const begin = end - lengths[i]!;
      const perStep = (weights[i]! / lengths[i]!) * step;
      if (end <= 0) this.#jumps[0]! += weights[i]!;
      else {
        if (begin < 0) this.#jumps[0]! -= (perStep * begin) / step;
        this.#addSlope(Math.max(0, begin) / step, perStep);
        this.#addSlope(end / step, -perStep);
      }
    }
  }

  /** Increases the slope from `position` onwards, which may lie between two steps. */
  #addSlope(position: number, perStep: number): void {
    const next = Math.ceil(position);
    if (!(next <= STEPS)) return;
    this.#jumps[next]! += (next - position) * perStep;
    this.#slopes[next]! += perStep;
  }

  /**
   * Returns the time at which the cumulative weight reaches `weight`, or undefined if that is beyond the
   * range.
   */
  timeOf(weight: number): Ms | undefined {
    let low = 0;
    let high = STEPS;
    if (this.within[STEPS]! < weight) return undefined;
    if (this.within[0]! >= weight) return 0;
    // Rounding can make the cumulative weights dip where they should be flat. The shared binary search
    // `lowerBound` could then give a different result, so it is not used.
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

/** One table serves all configurations, because allocating it takes longer than filling it. */
const distribution = new Distribution();

/** The points of a curve share their components. */
const sumOnce = memoizeWeak((weights: Float64Array) => sum(weights));

function sumWeights(mixture: readonly MixturePart[]): number {
  let totalWeight = 0;
  for (const { components } of mixture) totalWeight += sumOnce(components.weights);
  return totalWeight;
}

/**
 * Returns how many crashes are detected within `time`. Crashes are equally likely at every instant, so the
 * amount is measured in ms of trace.
 */
export function sumWeightDetectedWithin(
  { components: { ends, spreads, lengths, weights }, margin }: MixturePart,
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
 * Returns quantiles of detection time: NaN if there are no crashes, and Infinity where crashes are never
 * detected.
 * @param probabilities the quantiles to compute, in ascending order
 * @param guess an estimate of the last quantile, which affects only the speed
 */
export function computeDetectionQuantiles(
  mixture: readonly MixturePart[],
  probabilities: readonly number[],
  guess: Ms,
): Ms[] {
  const totalWeight = sumWeights(mixture);
  const last = probabilities.at(-1)!;
  if (!(totalWeight > 0)) return probabilities.map(() => Number.NaN);
  // Rounding can make the cumulative weight fall just short of the total, so the probability is capped below
  // 1.
  const targetWeight = (probability: number): number => totalWeight * Math.min(probability, 1 - 1e-12);
  for (let range = 1.2 * guess; range < MAX_DETECTION_TIME_MS; range *= 4) {
    distribution.tabulate(mixture, range);
    const end = distribution.timeOf(targetWeight(last));
    // Grow a range that is too short. Shrink a range that is much too long, because its steps are too coarse.
    if (end === undefined) continue;
    const isTooCoarse = (time: Ms): boolean =>
      time > 0 && time < range / 20 && range > MIN_RANGE_FRACTION * guess;
    if (isTooCoarse(end)) {
      range = end / 3.5;
      continue;
    }
    // All times are read first, because refining one overwrites the table.
    const times = probabilities.map((probability) => distribution.timeOf(targetWeight(probability))!);
    return times.map((time, i) =>
      isTooCoarse(time) ? computeDetectionQuantiles(mixture, [probabilities[i]!], time)[0]! : time,
    );
  }
  // The last quantile is infinite, but the lower quantiles may still be finite.
  const rest = probabilities.slice(0, -1);
  return [
    ...(rest.length > 0 ? computeDetectionQuantiles(mixture, rest, guess) : []),
    Number.POSITIVE_INFINITY,
  ];
}
