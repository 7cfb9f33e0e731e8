/**
 * Inspects the columns and lines that an import format did not use. Any of them might show that a probe
 * failed. Counting that probe as a heartbeat would lead to a timeout that is too short.
 */
import { rejectOrWarnUnparsedLines, type UnparsedLine } from '../../base/unread.ts';
import { formatTruncatedList } from '../../base/util/text.ts';
import { containsFailureWord, EMPTY_CELL_REGEX, parseCellNumber } from './cell-values.ts';
import { isMeasurementColumnName } from './column-names.ts';
import { ZeroRunOutageDetector } from './zero-runs.ts';

/**
 * A column with more distinct values than this is not treated as a possible status. The value is a judgement
 * call.
 */
const MAX_STATUS_VALUES = 8;
const MAX_KEPT_LINES = 5;
const MAX_SHAPES = 1000;
const DATE = /^(?:\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4})$/;

export interface NumberedLogLine {
  readonly line: number;
  readonly text: string;
}

export class UnusedInputTracker {
  /** The hint that tells the user how to resolve the unused input in this format, for example with a flag. */
  resolutionHint: string | undefined;
  readonly #file: string;
  readonly #lines: UnparsedLine[] = [];
  readonly #counts = { decisive: 0, other: 0 };
  readonly #columns = new Map<number, UnusedColumn>();
  readonly #omittedColumns = new Set<number>();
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
  addCell(column: number, name: string, cell: string, sender: string, source: NumberedLogLine): void {
    const unusedColumn = this.#columns.get(column) ?? new UnusedColumn(name || `column ${column + 1}`);
    this.#columns.set(column, unusedColumn);
    // All dates are treated as one value. A date column has few distinct values, like a status, but none of
    // them marks a failure.
    unusedColumn.add(DATE.test(cell) ? 'date' : cell, sender, source);
  }

  /** Records a sentence about input that was understood, but not used. */
  addNotice(text: string): void {
    this.#notices.push(text);
  }

  /** Keeps a column out of the list of ignored columns. Its cells are still checked for signs of failure. */
  omitFromIgnored(column: number): void {
    this.#omittedColumns.add(column);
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
    for (const { first, count } of this.#shapes.exceptions()) this.addLine(first, true, count);
    for (const { first, count } of this.#words.flatMap((word) => word.suspects()))
      this.addLine(first, true, count);
    for (const column of this.#columns.values()) {
      const suspects = column.suspects();
      if (suspects.length > 0) this.#unclearColumns.add(column.name);
      for (const { first, count } of suspects) this.addLine(first, true, count);
    }
    const unclear = [...this.#unclearColumns].map((name) => `"${name}"`);
    const place = unclear.length > 0 ? `values in ${formatTruncatedList(unclear)}` : 'lines';
    const lineWarning = rejectOrWarnUnparsedLines(
      {
        description:
          this.#counts.decisive > 0 ? `${place} that may mark lost heartbeats` : 'lines without a heartbeat',
        lines: this.#lines.toSorted((a, b) => a.line - b.line),
        counts: this.#counts,
        ...(this.resolutionHint !== undefined && { settle: this.resolutionHint }),
        accept: 'add --ignore-unread to import the file without this information',
      },
      isAccepted,
    );
    const ignored = [...this.#columns]
      .filter(([column, { isFilled }]) => isFilled && !this.#omittedColumns.has(column))
      .map(([, { name }]) => name);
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
  isOverflowing = false;
  readonly values = new Map<string, Occurrences>();
  readonly #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  add(value: string, source: NumberedLogLine): void {
    this.total++;
    const occurrences = this.values.get(value);
    if (occurrences) occurrences.count++;
    else if (this.values.size < this.#limit) this.values.set(value, { first: source, count: 1 });
    else this.isOverflowing = true;
  }

  /**
   * Whether the column has a few values that repeat, as a status does. Ids and measurements rarely repeat.
   */
  get hasFewValues(): boolean {
    return (
      !this.isOverflowing &&
      this.values.size > 1 &&
      this.values.size <= Math.max(2, this.total / 2) &&
      this.total > 2
    );
  }

  /** Returns the occurrences of every value except the most common. */
  exceptions(): Occurrences[] {
    return [...this.values.values()].sort((a, b) => b.count - a.count).slice(1);
  }
}

class UnusedColumn {
  readonly name: string;
  isFilled = false;
  readonly #isMeasurement: boolean;
  readonly #values = new Tally(MAX_STATUS_VALUES);
  /**
   * Counts the cells by kind: a positive, negative or zero number, a single word, or a message. Messages that
   * differ only in numbers and ids are the same kind.
   */
  readonly #kinds = new Tally(MAX_STATUS_VALUES);
  readonly #zeroRuns = new ZeroRunOutageDetector<NumberedLogLine>();
  readonly #firstBySender = new Map<string, string>();
  /** Whether the column is constant for each sender, like a region label. */
  #isLabel = true;
  #hasOnlyNumbers = true;
  #hasFractions = false;
  #failures: Occurrences | undefined;
  #emptyCells: Occurrences | undefined;

  constructor(name: string) {
    this.name = name;
    this.#isMeasurement = isMeasurementColumnName(name);
  }

  add(cell: string, sender: string, source: NumberedLogLine): void {
    if (EMPTY_CELL_REGEX.test(cell)) {
      this.#emptyCells ??= { first: source, count: 0 };
      this.#emptyCells.count++;
      return;
    }
    this.isFilled = true;
    if (!this.#firstBySender.has(sender)) this.#firstBySender.set(sender, cell);
    this.#isLabel &&= this.#firstBySender.get(sender) === cell;
    this.#values.add(cell, source);
    const value = parseCellNumber(cell);
    if (!Number.isNaN(value)) {
      this.#zeroRuns.add(value, sender, source);
      this.#hasFractions ||= !Number.isInteger(value);
      this.#kinds.add(value > 0 ? 'positive' : value < 0 ? 'negative' : 'zero', source);
      return;
    }
    this.#hasOnlyNumbers = false;
    this.#kinds.add(cell.includes(' ') ? `text ${toMessageShape(cell)}` : 'word', source);
    if (!containsFailureWord(cell)) return;
    this.#failures ??= { first: source, count: 0 };
    this.#failures.count++;
  }

  /** Returns the rows that differ from the rest in a way that may indicate a failure. */
  suspects(): Occurrences[] {
    if (!this.isFilled) return [];
    if (this.#failures) return [this.#failures];
    if (this.#emptyCells)
      return this.#emptyCells.count > this.#values.total
        ? [...this.#values.values.values()]
        : [this.#emptyCells];
    const isFlag =
      this.#hasOnlyNumbers && [...this.#values.values.keys()].every((cell) => parseCellNumber(cell) <= 1);
    if (this.#isLabel && !(isFlag && !this.#isMeasurement)) return [];
    if (this.#hasOnlyNumbers && this.#isMeasurement) {
      const zeroRuns = this.#zeroRuns.suspects;
      return zeroRuns ? [zeroRuns] : this.#negatives();
    }
    if (this.#values.hasFewValues && !this.#hasFractions) return this.#values.exceptions();
    if (!this.#hasOnlyNumbers) return this.#kinds.hasFewValues ? this.#kinds.exceptions() : [];
    // One zero per sender does not suggest a failure, because an id or a counter starts at 0.
    const zeros = this.#kinds.values.get('zero');
    const hasZeros =
      zeros !== undefined && zeros.count > this.#firstBySender.size && zeros.count < this.#kinds.total;
    return hasZeros && !this.#zeroRuns.isGauge ? [zeros] : this.#negatives();
  }

  /** Returns the rows with negative numbers if they are rare, because -1 then probably means "no value". */
  #negatives(): Occurrences[] {
    const negatives = this.#kinds.values.get('negative');
    return negatives && negatives.count < this.#kinds.total / 4 ? [negatives] : [];
  }
}
