/** Reads the round trips of a user: rows of from,to,ms, or a matrix with the regions above it and on its left. */
import { CsvError, parse } from 'csv-parse/sync';
import type { Ms } from '../../../base/model.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { readText, sizeOf } from '../../../base/util/files.ts';
import { MINUTE, wholeMicroseconds } from '../../../base/util/units.ts';
import { RoundTrips, regionId } from './round-trips.ts';

interface Line {
  readonly cells: readonly string[];
  /** File and line. */
  readonly where: string;
}

/** The cell for a pair of regions. */
interface Entry {
  readonly from: string;
  readonly to: string;
  readonly cell: string;
  /** The header of its column, or the corner of a matrix, which may name a unit. */
  readonly header: string;
  readonly where: string;
}

const MOST_BYTES = 2 ** 20;
const LONGEST: Ms = MINUTE;
const SHAPES = 'use rows of from,to,ms, or a matrix with the regions in its first row and first column';

const TIME = /^((?:\d+(?:[.,]\d+)?|[.,]\d+)(?:e[+-]?\d+)?)\s*(ms|msec|s|us|μs)?$/i;
const UNIT = /(?<![a-z'’])(?:(us|μs|microseconds)|s|secs?|seconds)[)\]]?$/i;
/** How tables say that they have no figure. */
const NOTHING = /^(?:|[-–—]+|x|\?|n\/?a|#n\/a|nan|null|none)$/i;
/** What spreadsheets write below a table, or beside it. */
const TOTAL = /^(?:grand )?(?:total|sum|average|mean):?$/i;
const FROM = /^(?:from|source|src|origin)(?![a-z])/i;
const TO = /^(?:to|destination|dest|dst|target)(?![a-z])/i;
/** Of several columns with times, the first of these counts. */
const TIME_COLUMNS = [
  /median|p50/i,
  /avg|average|mean/i,
  /(?<![a-z])ms(?![a-z])|rtt|round.?trip|latency|ping/i,
];

export function readRoundTrips(file: string): RoundTrips {
  const lines = linesOf(file);
  const entries = (namedRows(lines) ?? plainRows(lines) ?? matrix(lines)).filter(
    ({ from, to, cell }) =>
      !NOTHING.test(cell) && !TOTAL.test(from) && !TOTAL.test(to) && regionId(from) !== regionId(to),
  );
  const hasDecimalCommas = entries.some(({ cell }) => /\d,(?!\d{3}(?!\d))\d|^0,/.test(cell));
  const table = new RoundTrips();
  for (const entry of entries) {
    if (entry.from === '' || entry.to === '')
      throw invalid(`"${entry.cell}" is missing a region`, entry.where);
    const time = timeOf(entry, hasDecimalCommas);
    // published tables have 0 for what they did not measure
    if (time > 0) table.add(entry.from, entry.to, time);
  }
  if (table.names.size === 0) throw invalid('the table has no round trips', file);
  return table;
}

/** Without titles, notes and empty lines. */
function linesOf(file: string): Line[] {
  if (sizeOf(file) > MOST_BYTES)
    throw new FlatlineError('too-large', 'the table of round-trip times is larger than 1 MB', {
      where: file,
      fix: 'keep only your regions, with one value per pair',
    });
  const text = readText(file, 'table of round trips').text.replace(/^\uFEFF/, '');
  const delimiter = separatorOf(text);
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
        // Markdown has a bar before the first cell too
        if (delimiter === '|' && cells[0] === '' && cells.at(-1) === '') cells.shift();
        lines.push({ cells: cells.slice(0, cells.findLastIndex(Boolean) + 1), where: `${file}:${number}` });
        return undefined;
      },
    });
  } catch (error) {
    if (error instanceof CsvError) throw invalid(`cannot read the table: ${error.message}`, file);
    throw error;
  }
  const filled = lines.filter(
    ({ cells }) => cells.length > 1 && !cells.every((cell) => /^[:-]*$/.test(cell)),
  );
  const indent = filled.reduce((least, { cells }) => Math.min(least, cells.findIndex(Boolean)), Infinity);
  return filled.map(({ cells, where }) => ({ cells: cells.slice(indent), where }));
}

/** The comma comes last, because numbers and names can have one too. */
function separatorOf(text: string): string {
  const lines = text.split(/[\r\n]+/);
  const count = (separator: string): number => lines.filter((line) => line.includes(separator)).length;
  const [most] = ['\t', ';', '|'].sort((a, b) => count(b) - count(a));
  return 2 * count(most!) > count(',') ? most! : ',';
}

const isTime = (cell: string): boolean => TIME.test(cell);
const isName = (cell: string): boolean => !isTime(cell) && !NOTHING.test(cell);

/** Undefined if the table has no such header. */
function namedRows(lines: readonly Line[]): Entry[] | undefined {
  const at = lines.findIndex(({ cells }) => [FROM, TO].every((name) => cells.some((one) => name.test(one))));
  const header = lines[at];
  if (!header) return undefined;
  const regions = [FROM, TO].map((name) => header.cells.findIndex((cell) => name.test(cell)));
  return entriesOf(lines.slice(at + 1), header.cells, [...regions, timeColumn(header, regions)]);
}

/** Two names and a time, with a header in any language or without one. Undefined if the table is a matrix. */
function plainRows(lines: readonly Line[]): Entry[] | undefined {
  const at = lines.findIndex(({ cells }) => isTime(cells[2] ?? ''));
  const rows = lines.slice(at);
  // a typing error in a matrix looks like a name too, but only in one row
  if (at < 0 || !rows[0]!.cells.slice(0, 2).every(isName) || rows.some(({ cells }) => isTime(cells[1]!)))
    return undefined;
  const [from = '', to = '', time = ''] = lines[at - 1]?.cells ?? [];
  return entriesOf(rows, [from, to, time], [0, 1, 2]);
}

/** @param columns of from, to and the time */
function entriesOf(rows: readonly Line[], header: readonly string[], columns: readonly number[]): Entry[] {
  return rows
    .filter(({ cells }) => columns.some((column) => cells[column] !== header[column]))
    .map((line) => {
      refuseWider(line, header.length);
      const [from = '', to = '', cell = ''] = columns.map((column) => line.cells[column]);
      return { from, to, cell, header: header[columns[2]!]!, where: line.where };
    });
}

function timeColumn({ cells, where }: Line, taken: readonly number[]): number {
  const others = [...cells.keys()].filter((column) => !taken.includes(column));
  const fitting = TIME_COLUMNS.map((name) => others.filter((column) => name.test(cells[column]!)));
  const found = fitting.find((columns) => columns.length > 0) ?? others;
  if (found.length === 1) return found[0]!;
  throw invalid('cannot tell which column contains the round-trip times', where, 'name that column "median"');
}

/** Pages split a large matrix into several, so each header counts for the rows below it. */
function matrix(lines: readonly Line[]): Entry[] {
  const parts: { header: readonly string[]; rows: Line[] }[] = [];
  for (const line of lines) {
    const { cells } = line;
    const isHeader = !cells.some(isTime) && cells.slice(1).every((cell) => cell === '' || isName(cell));
    if (isHeader) parts.push({ header: cells, rows: [] });
    else parts.at(-1)?.rows.push(line);
  }
  if (lines[0] && parts.length === 0)
    throw invalid('the table has no header with region names', lines[0].where);
  return parts.flatMap(({ header, rows }) => {
    // a browser does not copy an empty corner
    const lacksCorner = rows.some(
      ({ cells }) => header[0] !== '' && regionId(cells[0]!) === regionId(header[0]!),
    );
    const [corner = '', ...columns] = lacksCorner ? ['', ...header] : header;
    return rows.flatMap((line) => {
      refuseWider(line, columns.length + 1);
      const [from = '', ...cells] = line.cells;
      const unit = /[([]/.test(corner) ? corner : '';
      return cells.map((cell, i) => ({ from, to: columns[i]!, cell, header: unit, where: line.where }));
    });
  });
}

function refuseWider({ cells, where }: Line, width: number): void {
  if (cells.length <= width) return;
  const fix = 'name each column in a header, and write decimals with a point, as in 12.5';
  throw invalid(`this line has ${cells.length} cells, but the table has ${width} columns`, where, fix);
}

const UNITS: Readonly<Record<string, Ms>> = { ms: 1, msec: 1, s: 1000, us: 0.001, μs: 0.001 };

function timeOf({ from, to, cell, header, where }: Entry, hasDecimalCommas: boolean): Ms {
  const [, number, own] = TIME.exec(cell) ?? [];
  const pair = `between ${from} and ${to}`;
  if (number === undefined)
    throw invalid(
      `expected a round trip ${pair}, not "${cell}"`,
      where,
      'use a number of milliseconds, such as 87 or 12.5',
    );
  if (/^[1-9]\d{0,2}[.,]\d{3}$/.test(number) && number.includes(',') !== hasDecimalCommas) {
    const fix = `write ${number.replace(/[.,]/, '')}, or use the same decimal separator in every cell, preferably a point`;
    throw invalid(`"${cell}" is ambiguous: the separator could mark decimals or thousands`, where, fix);
  }
  const inHeader = UNIT.exec(header);
  const unit = own?.normalize('NFKC').toLowerCase() ?? (inHeader ? (inHeader[1] ? 'us' : 's') : 'ms');
  const time = wholeMicroseconds(Number(number.replace(',', '.')) * UNITS[unit]!);
  if (time <= LONGEST) return time;
  throw invalid(`"${cell}" ${pair} is longer than a minute`, where, 'give round-trip times in milliseconds');
}

function invalid(message: string, where: string, fix = SHAPES): FlatlineError {
  return new FlatlineError('invalid-file', message, { where, fix });
}
