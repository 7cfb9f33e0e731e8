/** A histogram of any number of values in bounded memory. */

/** A histogram stores up to this many values (about a million), so that its quantiles are exact. */
const MAX_STORED_VALUES = 2 ** 20;
const INITIAL_CAPACITY = 256;

/**
 * A histogram that is too large to store its values counts them in bins. There are 2^10 bins between two
 * powers of two, so the relative error of a value is about 0.1%.
 */
const MANTISSA_BITS = 10;
/**
 * Once a histogram counts its values in bins, magnitudes below 2^−12 count as 0, and magnitudes above 2^43
 * count as 2^43.
 */
const MIN_EXPONENT = -12;
const BINS_PER_SIGN = (43 - MIN_EXPONENT) << MANTISSA_BITS;
const FIRST_KEY = (1023 + MIN_EXPONENT) << MANTISSA_BITS;

const bits = new DataView(new ArrayBuffer(8));

/** Collects values and reports their mean, standard deviation and quantiles, in bounded memory. */
export class Histogram {
  count = 0;
  min = Number.POSITIVE_INFINITY;
  max = Number.NEGATIVE_INFINITY;
  #mean = 0;
  #squares = 0;
  #values: Float64Array | undefined = new Float64Array(INITIAL_CAPACITY);
  #sorted = true;
  /**
   * The count in each bin. Negative values fill the array from the middle downwards, and other values from
   * the middle upwards.
   */
  #bins: Float64Array | undefined;

  add(value: number): void {
    if (this.#values && this.count === this.#values.length) this.#grow(this.count + 1);
    if (this.#bins) this.#bins[toBinIndex(value)]!++;
    else this.#values![this.count] = value;
    const delta = value - this.#mean;
    this.count++;
    this.#mean += delta / this.count;
    this.#squares += delta * (value - this.#mean);
    if (value < this.min) this.min = value;
    if (value > this.max) this.max = value;
    this.#sorted = false;
  }

  /** Adds all values of another histogram. */
  merge(other: Histogram): void {
    if (other.count === 0) return;
    const count = this.count + other.count;
    const delta = other.#mean - this.#mean;
    if (this.#values && (other.#bins || count > this.#values.length)) this.#grow(count);
    if (this.#bins) {
      if (other.#bins) for (let i = 0; i < other.#bins.length; i++) this.#bins[i]! += other.#bins[i]!;
      else for (const value of other.#storedValues()) this.#bins[toBinIndex(value)]!++;
    } else this.#values!.set(other.#storedValues(), this.count);
    this.#mean += (delta * other.count) / count;
    this.#squares += other.#squares + (delta ** 2 * this.count * other.count) / count;
    this.count = count;
    this.min = Math.min(this.min, other.min);
    this.max = Math.max(this.max, other.max);
    this.#sorted = false;
  }

  /**
   * The mean of the values. The mean, the standard deviation and all quantiles of an empty histogram are NaN.
   */
  get mean(): number {
    return this.count === 0 ? Number.NaN : this.#mean;
  }

  get deviation(): number {
    return Math.sqrt(this.#squares / this.count);
  }

  /** Whether quantiles are exact. Once the values are binned, quantiles are accurate to about 0.1%. */
  get exact(): boolean {
    return this.#bins === undefined;
  }

  /**
   * Returns a quantile by the nearest-rank method. For example, 0.9 gives the smallest value that at least
   * 90% of all values do not exceed.
   */
  quantile(fraction: number): number {
    if (this.count === 0) return Number.NaN;
    const rank = Math.min(this.count, Math.max(1, Math.ceil(fraction * this.count - 1e-9)));
    if (!this.#bins) return this.#sortedValues()[rank - 1]!;
    if (rank === 1) return this.min;
    if (rank === this.count) return this.max;
    let bin = -1;
    let seen = 0;
    while (seen < rank) seen += this.#bins[++bin]!;
    return Math.min(this.max, Math.max(this.min, computeBinMidpoint(bin)));
  }

  /**
   * Counts the values between each two adjacent edges, including the lower edge. The edges must be in
   * ascending order.
   */
  countsBetween(edges: readonly number[]): number[] {
    const counts = edges.slice(1).map(() => 0);
    let edgeIndex = 0;
    const put = (value: number, count: number): void => {
      while (edgeIndex < edges.length && value >= edges[edgeIndex]!) edgeIndex++;
      if (edgeIndex > 0 && edgeIndex < edges.length) counts[edgeIndex - 1]! += count;
    };
    if (this.#bins) this.#bins.forEach((count, bin) => count > 0 && put(computeBinMidpoint(bin), count));
    else for (const value of this.#sortedValues()) put(value, 1);
    return counts;
  }

  #storedValues(): Float64Array {
    return this.#values!.subarray(0, this.count);
  }

  #sortedValues(): Float64Array {
    if (!this.#sorted) this.#storedValues().sort();
    this.#sorted = true;
    return this.#storedValues();
  }

  /** Grows the storage to hold `count` values, or switches to bins if that is too many to store. */
  #grow(count: number): void {
    const storedValues = this.#storedValues();
    if (count > MAX_STORED_VALUES) {
      this.#bins = new Float64Array(2 * BINS_PER_SIGN);
      for (const value of storedValues) this.#bins[toBinIndex(value)]!++;
      this.#values = undefined;
      return;
    }
    this.#values = new Float64Array(2 ** Math.ceil(Math.log2(count)));
    this.#values.set(storedValues);
  }
}

/**
 * Returns the index of the bin for a value. The index is derived from the exponent and the leading mantissa
 * bits of the float, read as one integer.
 */
function toBinIndex(value: number): number {
  bits.setFloat64(0, Math.abs(value));
  const key = (bits.getUint32(0) >>> (20 - MANTISSA_BITS)) - FIRST_KEY;
  const magnitudeBin = key < 0 ? 0 : key >= BINS_PER_SIGN ? BINS_PER_SIGN - 1 : key;
  return value < 0 ? BINS_PER_SIGN - 1 - magnitudeBin : BINS_PER_SIGN + magnitudeBin;
}

function computeBinMidpoint(bin: number): number {
  if (bin < BINS_PER_SIGN) return -computeBinMidpoint(2 * BINS_PER_SIGN - 1 - bin);
  return (computeLowerEdge(bin - BINS_PER_SIGN) + computeLowerEdge(bin - BINS_PER_SIGN + 1)) / 2;
}

function computeLowerEdge(magnitudeBin: number): number {
  if (magnitudeBin === 0) return 0;
  bits.setUint32(0, (magnitudeBin + FIRST_KEY) << (20 - MANTISSA_BITS));
  bits.setUint32(4, 0);
  return bits.getFloat64(0);
}
