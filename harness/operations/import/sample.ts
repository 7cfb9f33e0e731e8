const CAPACITY = 2 ** 20;

/**
 * Estimates quantiles of a stream in bounded memory. It is exact up to about a million values, and then keeps
 * every second value, every fourth, and so on.
 */
export class QuantileSampler {
  readonly #kept = new Float64Array(CAPACITY);
  #count = 0;
  #stride = 1;
  #skip = 0;

  push(value: number): void {
    if (this.#skip > 0) {
      this.#skip--;
      return;
    }
    if (this.#count === CAPACITY) this.#thin();
    this.#kept[this.#count++] = value;
    this.#skip = this.#stride - 1;
  }

  /**
   * Returns the smallest value that is at least as large as the given fraction of all values, or NaN if there
   * are none.
   */
  quantile(fraction: number): number {
    const sorted = this.#kept.slice(0, this.#count).sort();
    return sorted[Math.max(0, Math.ceil(fraction * this.#count - 1e-9) - 1)] ?? Number.NaN;
  }

  #thin(): void {
    this.#stride *= 2;
    this.#count = CAPACITY / 2;
    for (let i = 0; i < this.#count; i++) this.#kept[i] = this.#kept[2 * i]!;
  }
}
