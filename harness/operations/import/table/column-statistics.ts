/** Counts the kinds of values in a table's column, from which its role is inferred. */
import { EMPTY_CELL_REGEX, IP_ADDRESS, parseCellNumber, parseStatusWord } from '../cell-values.ts';

/**
 * A column needs at least this many filled cells before its empty cells can mean "not probed" rather than
 * "lost". The value is a judgement call.
 */
const MIN_SPARSE_CELLS = 5;
/**
 * Some probes log their timeout as the latency. A column's maximum, such as 5000, is taken for that timeout
 * only if it is over this many times the smallest positive value. The ratio is a judgement call.
 */
const MIN_TIMEOUT_RATIO = 10;
const MAX_KEPT_VALUES = 100;

/** Counts the kinds of values in a column. */
export class ColumnValueStatistics {
  /** The first distinct values in the column, up to `MAX_KEPT_VALUES`. */
  readonly values: Set<string> = new Set();
  empty = 0;
  filled = 0;
  words = 0;
  ups = 0;
  numbers = 0;
  zeros = 0;
  ones = 0;
  httpCodes = 0;
  httpOks = 0;
  hasPercentSign = false;
  max = Number.NEGATIVE_INFINITY;
  minPositive = Number.POSITIVE_INFINITY;
  isConstant = true;
  hasOnlyAddresses = true;
  #first: string | undefined;
  #rises = 0;
  #falls = 0;
  #runs = 0;
  #wasEmpty = true;
  readonly #lastBySender = new Map<string, number>();

  add(cell: string, sender: string): void {
    this.#first ??= cell;
    this.isConstant &&= cell === this.#first;
    const isEmpty = EMPTY_CELL_REGEX.test(cell);
    if (this.#wasEmpty && !isEmpty) this.#runs++;
    this.#wasEmpty = isEmpty;
    if (isEmpty) {
      this.empty++;
      return;
    }
    if (this.values.size < MAX_KEPT_VALUES) this.values.add(cell);
    this.filled++;
    this.hasOnlyAddresses &&= IP_ADDRESS.test(cell);
    const value = parseCellNumber(cell);
    if (Number.isNaN(value)) {
      const word = parseStatusWord(cell);
      if (word) this.words++;
      if (word === 'up' || /^2\d\d /.test(cell)) this.ups++;
      return;
    }
    this.numbers++;
    if (value === 0) this.zeros++;
    if (value === 1) this.ones++;
    if (Number.isInteger(value) && value >= 100 && value < 600) this.httpCodes++;
    if (value === 200) this.httpOks++;
    if (value > 0) this.minPositive = Math.min(this.minPositive, value);
    this.max = Math.max(this.max, value);
    this.hasPercentSign ||= cell.endsWith('%');
    const last = this.#lastBySender.get(sender) ?? value;
    if (value > last) this.#rises++;
    if (value < last) this.#falls++;
    this.#lastBySender.set(sender, value);
  }

  get isBinary(): boolean {
    return this.numbers > 0 && this.zeros + this.ones === this.numbers;
  }

  get isNumeric(): boolean {
    return this.numbers > 0 && this.numbers + this.words > 0.8 * this.filled;
  }

  get hasStatusWords(): boolean {
    return this.words > this.filled / 2;
  }

  /** Whether the column looks like a counter, which moves in one direction except after a restart. */
  get isCounter(): boolean {
    const steps = Math.max(this.#rises, this.#falls);
    const reversals = Math.min(this.#rises, this.#falls);
    return !this.isBinary && steps > Math.max(1, this.numbers / 10) && reversals < steps / 10;
  }

  /** Whether the column might be a latency under a name that flatline does not know. */
  get mayBeLatency(): boolean {
    const isMeasured = this.isNumeric && !this.isConstant && !this.isBinary && !this.isCounter;
    return isMeasured && !this.hasOnlyAddresses && this.httpOks <= this.numbers / 2;
  }

  /**
   * The latency that probably marks a failure, because some probes log their timeout or 9999 when they get no
   * reply. Infinity if the column's maximum does not look like such a value.
   */
  get timeoutValue(): number {
    const isRound = this.max >= 999 && [0, 999].includes(this.max % 1000);
    return isRound && this.max > MIN_TIMEOUT_RATIO * this.minPositive ? this.max : Number.POSITIVE_INFINITY;
  }

  /**
   * Whether most values stand alone between empty cells. This happens when series are sampled at different
   * times and share a table.
   */
  get isSparse(): boolean {
    return this.filled >= MIN_SPARSE_CELLS && this.#runs > 0.9 * this.filled;
  }
}
