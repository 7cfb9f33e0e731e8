/**
 * Decides what zeros in a column mean: an outage, which a probe logs as consecutive zeros, or a measurement
 * that is often 0.
 */

/**
 * The fewest consecutive zeros that may be an outage. A judgement call: shorter runs often occur by chance.
 */
const MIN_RUN_LENGTH = 3;
/**
 * Zeros count as frequent in a column if they make up more than this fraction of its rows, and occur in more
 * than `FEW_RUNS` separate stretches. Both values are judgement calls.
 */
const FREQUENT_ZERO_FRACTION = 0.1;
const FEW_RUNS = 3;

interface Run<Row> {
  readonly first: Row;
  count: number;
}

export class ZeroRunOutageDetector<Row> {
  #zeros = 0;
  #runs = 0;
  #positives = 0;
  #sum = 0;
  #minPositive = Number.POSITIVE_INFINITY;
  /**
   * The rows in stretches of at least `MIN_RUN_LENGTH` consecutive zeros: the first such row, and their total
   * count.
   */
  #inLongRuns: Run<Row> | undefined;
  readonly #openBySender = new Map<string, Run<Row>>();

  add(value: number, sender: string, source: Row): void {
    if (value > 0) {
      this.#positives++;
      this.#sum += value;
      this.#minPositive = Math.min(this.#minPositive, value);
    }
    if (value !== 0) {
      this.#openBySender.delete(sender);
      return;
    }
    const run = this.#openBySender.get(sender) ?? { first: source, count: 0 };
    this.#openBySender.set(sender, run);
    this.#zeros++;
    run.count++;
    if (run.count === 1) this.#runs++;
    if (run.count < MIN_RUN_LENGTH) return;
    this.#inLongRuns ??= { first: run.first, count: 0 };
    this.#inLongRuns.count += run.count === MIN_RUN_LENGTH ? MIN_RUN_LENGTH : 1;
  }

  /** Whether 0 is an ordinary value: it is frequent, and other values come close to it. */
  get isGauge(): boolean {
    const zeroFraction = this.#zeros / (this.#zeros + this.#positives);
    const isFrequent = zeroFraction > FREQUENT_ZERO_FRACTION && this.#runs > FEW_RUNS;
    const comesClose = this.#minPositive <= Math.max(1, this.#sum / this.#positives / 2);
    return zeroFraction > 0.5 ? isFrequent || comesClose : isFrequent && comesClose;
  }

  /**
   * The rows with consecutive zeros that may be outages, if any. They count only if they hold over a quarter
   * of all zeros, because many scattered zeros are sometimes consecutive by chance.
   */
  get suspects(): Run<Row> | undefined {
    const rows = this.#inLongRuns;
    return rows && this.#positives > 0 && !this.isGauge && rows.count > this.#zeros / 4 ? rows : undefined;
  }
}
