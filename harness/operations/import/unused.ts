/**
 * Inspects the columns and lines that an import format did not use. Any of them might show that a probe
 * failed. Counting that probe as a heartbeat would lead to a timeout that is too short.
 */
import { rejectOrWarnUnparsedLines, type UnparsedLine } from '../../base/unread.ts';
import { formatTruncatedList } from '../../base/util/text.ts';
import { containsFailureWord, EMPTY_CELL_REGEX, parseCellNumber, respellDate } from './cell-values.ts';
import type { NumberedLogLine } from './lines.ts';
import { isMeasurementColumnName } from './names.ts';

/**
 * A column with more distinct values than this is not treated as a possible status. The value is a judgement
 * call.
 */
const MAX_STATUS_VALUES = 8;
/** A gauge comes close to 0 if its smallest value is below its largest divided by this. A judgement call. */
const MAX_GAUGE_RANGE = 100;
const MAX_KEPT_LINES = 5;
const MAX_SHAPES = 1000;
const DATE = /^(?:\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4})$/;

export class UnusedInputTracker {
  /** Tells the user how to resolve the unused input in this format, for example with a flag. */
  describeFix: (unclearColumns: readonly string[], hasUnknownStatus: boolean) => string | undefined = () =>
    undefined;
  readonly #file: string;
  readonly #lines: UnparsedLine[] = [];
  readonly #counts = { decisive: 0, other: 0 };
  readonly #columns = new Map<string, UnusedColumn>();
  readonly #omittedColumns = new Set<string>();
  readonly #notices: string[] = [];
  readonly #words: UnusedColumn[] = [];
  readonly #unclearColumns = new Set<string>();
  readonly #shapes = new Tally(MAX_SHAPES);

  constructor(file: string) {
    this.#file = file;
  }

  /**
   * Records a line that the format skipped or could not interpret.
   * @param isDecisive Whether the line may mark a lost heartbeat, and so could change the result.
   */
  addLine({ line, text }: NumberedLogLine, isDecisive: boolean, count = 1): void {
    const kind = isDecisive ? 'decisive' : 'other';
    const kept = this.#lines.filter((leftover) => leftover.isDecisive === isDecisive);
    if (kept.some((leftover) => leftover.line === line)) return;
    if (kept.length < MAX_KEPT_LINES) this.#lines.push({ file: this.#file, line, text, isDecisive });
    this.#counts[kind] += count;
  }

  /** Records a row whose status column has a value that means neither success nor failure. */
  addUnknownStatus(columnName: string, source: NumberedLogLine): void {
    this.#unclearColumns.add(columnName);
    this.addLine(source, true);
  }

  /** Records an unused cell of a row that counted as a heartbeat. */
  addCell(name: string, cell: string, sender: string, source: NumberedLogLine): void {
    const unusedColumn = this.#columns.getOrInsertComputed(name, () => new UnusedColumn(name));
    // All dates are treated as one value. A date column has few distinct values, like a status, but none of
    // them marks a failure.
    unusedColumn.add(DATE.test(cell) ? 'date' : respellDate(cell), sender, source);
  }

  /** Records a sentence about input that was understood, but not used. */
  addNotice(text: string): void {
    this.#notices.push(text);
  }

  /** Keeps a column out of the list of ignored columns. Its cells are still checked for signs of failure. */
  omitFromIgnored(name: string): void {
    this.#omittedColumns.add(name);
  }

  /** Records an unused word with digits, such as an HTTP status, from a line that counted as a heartbeat. */
  addWord(position: number, word: string, source: NumberedLogLine): void {
    this.#words[position] ??= new UnusedColumn('');
    this.#words[position].add(word, '', source);
  }

  /** Records the unused text of a line that counted as a heartbeat. */
  addText(text: string, source: NumberedLogLine): void {
    if (containsFailureWord(text)) this.addLine(source, true);
    else this.#shapes.add(toMessageShape(text), source);
  }

  /**
   * Evaluates all unused input. Call this once, after the whole file is read.
   * @returns A single warning, if there is unused input that does not stop the import.
   * @throws `unread-input` if unused input may mark a lost heartbeat and `isAccepted` is false.
   */
  account(isAccepted: boolean): string | undefined {
    const hasUnknownStatus = this.#unclearColumns.size > 0;
    for (const { first, count } of this.#shapes.exceptions()) this.addLine(first, true, count);
    for (const { first, count } of this.#words.flatMap((word) => word.suspects()))
      this.addLine(first, true, count);
    for (const [name, column] of this.#columns) {
      const suspects = column.suspects();
      if (suspects.length > 0) this.#unclearColumns.add(name);
      for (const { first, count } of suspects) this.addLine(first, true, count);
    }
    const unclear = [...this.#unclearColumns].map((name) => `"${name}"`);
    const place = unclear.length > 0 ? `values in ${formatTruncatedList(unclear)}` : 'lines';
    const settle = this.describeFix([...this.#unclearColumns], hasUnknownStatus);
    const lineWarning = rejectOrWarnUnparsedLines(
      {
        description:
          this.#counts.decisive > 0 ? `${place} that may mark lost heartbeats` : 'lines without a heartbeat',
        lines: this.#lines.toSorted((a, b) => a.line - b.line),
        counts: this.#counts,
        ...(settle !== undefined && { settle }),
        accept: 'add --ignore-unread to import the file without this information',
      },
      isAccepted,
    );
    const ignored = [...this.#columns]
      .filter(([column, { isFilled }]) => isFilled && !this.#omittedColumns.has(column))
      .map(([name]) => name);
    const columnWarning = ignored.length > 0 ? `ignored columns: ${formatTruncatedList(ignored)}` : undefined;
    return (
      [...this.#notices, columnWarning, lineWarning].filter((text) => text !== undefined).join('; ') ||
      undefined
    );
  }
}

/**
 * Reduces a text to its words, without numbers, addresses and ids, so that similar messages compare equal.
 */
function toMessageShape(text: string): string {
  const words = text
    .split(/[^\p{L}\d]+/u)
    .filter((word) => /^\p{L}+$/u.test(word) && !/^[a-f]{2,}$/.test(word));
  return words.join(' ');
}

interface Occurrences {
  readonly first: NumberedLogLine;
  count: number;
}

/** Counts the occurrences of each value, up to a limit on distinct values. */
class Tally {
  total = 0;
  readonly values = new Map<string, Occurrences>();
  readonly #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  add(value: string, source: NumberedLogLine): void {
    this.total++;
    const occurrences = this.values.get(value);
    if (occurrences) occurrences.count++;
    else if (this.values.size <= this.#limit) this.values.set(value, { first: source, count: 1 });
  }

  /** Whether there are a few values that repeat, as those of a status do. Ids and measurements rarely repeat. */
  get hasFewValues(): boolean {
    return this.total > 2 && this.values.size <= Math.min(this.#limit, Math.max(2, this.total / 2));
  }

  /** Returns the occurrences of every value except the most common. */
  exceptions(): Occurrences[] {
    return [...this.values.values()].sort((a, b) => b.count - a.count).slice(1);
  }
}

class UnusedColumn {
  readonly #isMeasurement: boolean;
  readonly #values = new Tally(MAX_STATUS_VALUES);
  /** Counts the cells by kind: a number with its sign, a single word, or the shape of a message. */
  readonly #kinds = new Tally(MAX_STATUS_VALUES);
  /** Counts the cells that are `empty`, and those that report a `failure`. */
  readonly #marks = new Tally(Number.POSITIVE_INFINITY);
  readonly #firstBySender = new Map<string, string>();
  /** Whether the column is constant for each sender, like a region. */
  #isLabel = true;
  #hasOnlyNumbers = true;
  #hasFractions = false;
  #minPositive = Number.POSITIVE_INFINITY;
  #max = 0;

  constructor(name: string) {
    this.#isMeasurement = isMeasurementColumnName(name);
  }

  get isFilled(): boolean {
    return this.#values.total > 0;
  }

  add(cell: string, sender: string, source: NumberedLogLine): void {
    if (EMPTY_CELL_REGEX.test(cell)) {
      this.#marks.add('empty', source);
      return;
    }
    if (this.#firstBySender.getOrInsert(sender, cell) !== cell) this.#isLabel = false;
    this.#values.add(cell, source);
    const value = parseCellNumber(cell);
    if (Number.isNaN(value)) {
      this.#hasOnlyNumbers = false;
      this.#kinds.add(cell.includes(' ') ? `text ${toMessageShape(cell)}` : 'word', source);
      if (containsFailureWord(cell)) this.#marks.add('failure', source);
      return;
    }
    this.#kinds.add(String(Math.sign(value)), source);
    this.#hasFractions ||= !Number.isInteger(value);
    this.#max = Math.max(this.#max, value);
    if (value > 0) this.#minPositive = Math.min(this.#minPositive, value);
  }

  /** Returns the rows that differ from the rest in a way that may indicate a failure. */
  suspects(): Occurrences[] {
    const values = this.#values;
    const { empty, failure } = Object.fromEntries(this.#marks.values);
    if (failure || !this.isFilled) return failure ? [failure] : [];
    if (empty) return empty.count > values.total ? [...values.values.values()] : [empty];
    const isMeasured = this.#hasOnlyNumbers && (this.#isMeasurement || this.#hasFractions);
    const isFlag = this.#hasOnlyNumbers && !isMeasured && this.#max <= 1;
    if (this.#isLabel && !isFlag) return [];
    if (values.hasFewValues && !isMeasured) return values.exceptions();
    if (!this.#hasOnlyNumbers) return this.#kinds.hasFewValues ? this.#kinds.exceptions() : [];
    // Probes write 0 or -1 for "no value". A gauge comes close to its zeros, and a counter has one per sender.
    const zeros = this.#kinds.values.get('0');
    const isFarFromZero = this.#minPositive > Math.max(1, this.#max / MAX_GAUGE_RANGE) && this.#max > 0;
    if (zeros && zeros.count > this.#firstBySender.size && isFarFromZero) return [zeros];
    const negatives = this.#kinds.values.get('-1');
    return negatives && negatives.count < values.total / 4 ? [negatives] : [];
  }
}
