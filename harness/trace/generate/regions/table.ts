/**
 * Parses a user's table of round-trip times: either rows of from,to,ms, or a matrix with the regions in its
 * first row and column.
 */
import { CsvError, parse } from 'csv-parse/sync';
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { fileSizeBytes } from '../../../base/util/files.ts';
import { readTextFile } from '../../../base/util/text-files.ts';
import { MINUTE, roundToMicroseconds } from '../../../base/util/units.ts';
import { normalizeRegionName, RoundTripTable } from './round-trips.ts';

interface Line {
  readonly cells: readonly string[];
  /** The file name and line number, for error messages. */
  readonly where: string;
}

/** The unparsed table cell that holds the round-trip time for one pair of regions. */
interface Entry {
  readonly from: string;
  readonly to: string;
  readonly cell: string;
  /** The column header, or the corner cell of a matrix. Either may name the unit. */
  readonly header: string;
  readonly where: string;
}

const MAX_TABLE_BYTES = 2 ** 20;
const MAX_ROUND_TRIP_MS: Ms = MINUTE;
const TABLE_LAYOUT_HINT =
  'use rows of from,to,ms, or a matrix with the regions in its first row and first column';

const TIME = /^((?:\d+(?:[.,]\d+)?|[.,]\d+)(?:e[+-]?\d+)?)\s*(ms|msec|s|us|μs)?$/i;
const UNIT = /(?<![a-z'’])(?:(us|μs|microseconds)|s|secs?|seconds)[)\]]?$/i;
/** Matches the placeholders that tables use for a missing value. */
const MISSING_VALUE = /^(?:|[-–—]+|x|\?|n\/?a|#n\/a|nan|null|none)$/i;
/** Matches the labels of the summary rows and columns that spreadsheets add. */
const TOTAL = /^(?:grand )?(?:total|sum|average|mean):?$/i;
const FROM = /^(?:from|source|src|origin)(?![a-z])/i;
const TO = /^(?:to|destination|dest|dst|target)(?![a-z])/i;
/** Header patterns for the round-trip column, in order of preference. */
const TIME_COLUMNS = [
  /median|p50/i,
  /avg|average|mean/i,
  /(?<![a-z])ms(?![a-z])|rtt|round.?trip|latency|ping/i,
];

export function readRoundTripTable(file: string): RoundTripTable {
  const lines = readTableLines(file);
  const entries = (parseHeadedRows(lines) ?? parsePlainRows(lines) ?? parseMatrix(lines)).filter(
    ({ from, to, cell }) =>
      !MISSING_VALUE.test(cell) &&
      !TOTAL.test(from) &&
      !TOTAL.test(to) &&
      normalizeRegionName(from) !== normalizeRegionName(to),
  );
  const hasDecimalCommas = entries.some(({ cell }) => /\d,(?!\d{3}(?!\d))\d|^0,/.test(cell));
  const table = new RoundTripTable();
  for (const entry of entries) {
    if (entry.from === '' || entry.to === '')
      throw invalidTableError(`"${entry.cell}" is missing a region`, entry.where);
    const time = parseRoundTrip(entry, hasDecimalCommas);
    // Published tables use 0 for pairs that were not measured.
    if (time > 0) table.add(entry.from, entry.to, time);
  }
  if (table.names.size === 0) throw invalidTableError('the table has no round trips', file);
  return table;
}

/** Reads the file and splits its lines into cells. Titles, notes and empty lines are dropped. */
function readTableLines(file: string): Line[] {
  if (fileSizeBytes(file) > MAX_TABLE_BYTES)
    throw new FlatlineError('too-large', 'the table of round-trip times is larger than 1 MB', {
      where: file,
      fix: 'keep only your regions, with one value per pair',
    });
  const text = readTextFile(file, 'table of round trips');
  const delimiter = detectSeparator(text);
  const lines: Line[] = [];
  try {
    parse(text, {
      delimiter,
      record_delimiter: ['\r\n', '\n', '\r'],
      relax_column_count: true,
      relax_quotes: true,
      comment: '#',
      comment_no_infix: true,
      on_record: (record: string[], { lines: number }) => {
        const cells = record.map((cell) => cell.replace(/^[\s"*]+|(?<![\s"*])[\s"*]+$/g, ''));
        // A Markdown row starts with a bar, which produces an empty first cell.
        if (delimiter === '|' && cells[0] === '' && cells.at(-1) === '') cells.shift();
        lines.push({ cells: cells.slice(0, cells.findLastIndex(Boolean) + 1), where: `${file}:${number}` });
        return undefined;
      },
    });
  } catch (error) {
    if (error instanceof CsvError) throw invalidTableError(`cannot read the table: ${error.message}`, file);
    throw error;
  }
  const filled = lines.filter(
    ({ cells }) => cells.length > 1 && !cells.every((cell) => /^[:-]*$/.test(cell)),
  );
  const indent = filled.reduce((least, { cells }) => Math.min(least, cells.findIndex(Boolean)), Infinity);
  return filled.map(({ cells, where }) => ({ cells: cells.slice(indent), where }));
}

/**
 * Guesses the cell separator. The comma is the last resort, because numbers and names can contain commas too.
 */
function detectSeparator(text: string): string {
  const lines = text.split(/[\r\n]+/);
  const count = (separator: string): number => lines.filter((line) => line.includes(separator)).length;
  const [mostFrequent] = ['\t', ';', '|'].sort((a, b) => count(b) - count(a));
  return 2 * count(mostFrequent!) > count(',') ? mostFrequent! : ',';
}

const isTime = (cell: string): boolean => TIME.test(cell);
const isName = (cell: string): boolean => !isTime(cell) && !MISSING_VALUE.test(cell);

/**
 * Parses a table whose header names a "from" and a "to" column. Returns undefined if there is no such header.
 */
function parseHeadedRows(lines: readonly Line[]): Entry[] | undefined {
  const headerIndex = lines.findIndex(({ cells }) =>
    [FROM, TO].every((name) => cells.some((cell) => name.test(cell))),
  );
  const header = lines[headerIndex];
  if (!header) return undefined;
  const regions = [FROM, TO].map((name) => header.cells.findIndex((cell) => name.test(cell)));
  return toEntries(lines.slice(headerIndex + 1), header.cells, [...regions, findTimeColumn(header, regions)]);
}

/**
 * Parses rows of two names and a time, with a header in any language or with none. Returns undefined if the
 * table is a matrix.
 */
function parsePlainRows(lines: readonly Line[]): Entry[] | undefined {
  const headerIndex = lines.findIndex(({ cells }) => isTime(cells[2] ?? ''));
  const rows = lines.slice(headerIndex);
  // A matrix with a mistyped number in its second column has one row that seems to start with two names.
  // Check all rows to rule that out.
  if (
    headerIndex < 0 ||
    !rows[0]!.cells.slice(0, 2).every(isName) ||
    rows.some(({ cells }) => isTime(cells[1]!))
  )
    return undefined;
  const [from = '', to = '', time = ''] = lines[headerIndex - 1]?.cells ?? [];
  return toEntries(rows, [from, to, time], [0, 1, 2]);
}

/**
 * Converts rows to entries, and skips repeated headers.
 * @param columns The indexes of the "from", "to" and time columns.
 */
function toEntries(rows: readonly Line[], header: readonly string[], columns: readonly number[]): Entry[] {
  return rows
    .filter(({ cells }) => columns.some((column) => cells[column] !== header[column]))
    .map((line) => {
      rejectExtraCells(line, header.length);
      const [from = '', to = '', cell = ''] = columns.map((column) => line.cells[column]);
      return { from, to, cell, header: header[columns[2]!]!, where: line.where };
    });
}

function findTimeColumn({ cells, where }: Line, taken: readonly number[]): number {
  const others = [...cells.keys()].filter((column) => !taken.includes(column));
  const fitting = TIME_COLUMNS.map((name) => others.filter((column) => name.test(cells[column]!)));
  const candidates = fitting.find((columns) => columns.length > 0) ?? others;
  if (candidates.length === 1) return candidates[0]!;
  throw invalidTableError(
    'cannot tell which column contains the round-trip times',
    where,
    'name that column "median"',
  );
}

/**
 * Parses a matrix. Web pages split a large matrix into several, so each header row applies to the rows below
 * it.
 */
function parseMatrix(lines: readonly Line[]): Entry[] {
  const parts: { header: readonly string[]; rows: Line[] }[] = [];
  for (const line of lines) {
    const { cells } = line;
    const isHeader = !cells.some(isTime) && cells.slice(1).every((cell) => cell === '' || isName(cell));
    if (isHeader) parts.push({ header: cells, rows: [] });
    else parts.at(-1)?.rows.push(line);
  }
  if (lines[0] && parts.length === 0)
    throw invalidTableError('the table has no header with region names', lines[0].where);
  return parts.flatMap(({ header, rows }) => {
    // A browser omits the empty corner cell when a table is copied.
    const lacksCorner = rows.some(
      ({ cells }) => header[0] !== '' && normalizeRegionName(cells[0]!) === normalizeRegionName(header[0]!),
    );
    const [corner = '', ...columns] = lacksCorner ? ['', ...header] : header;
    return rows.flatMap((line) => {
      rejectExtraCells(line, columns.length + 1);
      const [from = '', ...cells] = line.cells;
      const unit = /[([]/.test(corner) ? corner : '';
      return cells.map((cell, i) => ({ from, to: columns[i]!, cell, header: unit, where: line.where }));
    });
  });
}

function rejectExtraCells({ cells, where }: Line, width: number): void {
  if (cells.length <= width) return;
  const fix = 'name each column in a header, and write decimals with a point, as in 12.5';
  throw invalidTableError(
    `this line has ${cells.length} cells, but the table has ${width} columns`,
    where,
    fix,
  );
}

const UNITS: Readonly<Record<string, Ms>> = { ms: 1, msec: 1, s: 1000, us: 0.001, μs: 0.001 };

function parseRoundTrip({ from, to, cell, header, where }: Entry, hasDecimalCommas: boolean): Ms {
  const [, number, cellUnit] = TIME.exec(cell) ?? [];
  const pair = `between ${from} and ${to}`;
  if (number === undefined)
    throw invalidTableError(
      `expected a round trip ${pair}, not "${cell}"`,
      where,
      'use a number of milliseconds, such as 87 or 12.5',
    );
  if (/^[1-9]\d{0,2}[.,]\d{3}$/.test(number) && number.includes(',') !== hasDecimalCommas) {
    const fix = `write ${number.replace(/[.,]/, '')}, or use the same decimal separator in every cell, preferably a point`;
    throw invalidTableError(
      `"${cell}" is ambiguous: the separator could mark decimals or thousands`,
      where,
      fix,
    );
  }
  const inHeader = UNIT.exec(header);
  const unit = cellUnit?.normalize('NFKC').toLowerCase() ?? (inHeader ? (inHeader[1] ? 'us' : 's') : 'ms');
  const time = roundToMicroseconds(Number(number.replace(',', '.')) * UNITS[unit]!);
  if (time <= MAX_ROUND_TRIP_MS) return time;
  throw invalidTableError(
    `"${cell}" ${pair} is longer than a minute`,
    where,
    'give round-trip times in milliseconds',
  );
}

function invalidTableError(message: string, where: string, fix = TABLE_LAYOUT_HINT): FlatlineError {
  return new FlatlineError('invalid-file', message, { where, fix });
}
