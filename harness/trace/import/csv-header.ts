/** Finds the header of a table, however a spreadsheet saved it: below a title, in other letters, with any separator. */
import { FlatlineError } from '../../base/util/errors.ts';
import { didYouMean, nearest } from '../../base/util/suggest.ts';
import { arrivalsIn, isSeqName, withoutUnit } from './arrival-columns.ts';
import { plainName } from './column-names.ts';
import type { ImportJob } from './define.ts';
import type { Fields, TimeUnit } from './lines.ts';

export const REQUIRED = ['seq', 'sent_ms', 'arrived_ms'] as const;
const OPTIONAL = ['peer', 'observer', 'incarnation'] as const;
const KNOWN = [...REQUIRED, ...OPTIONAL];
export const HEADER = `start the file with the header ${REQUIRED.join(',')} (optional: ${OPTIONAL.join(',')}), or include a column of times such as 2026-12-01 08:00:00`;

const UNIT =
  'set the unit with --unit s, or put it in the column name, such as time_s or "time (ms)". Arrival times alone are enough. For a file of bare times without a header, use --from arrivals --unit s';

export type CsvColumn = (typeof KNOWN)[number];

const SEPARATORS = [',', ';', '\t', '|'] as const;
/** Titles and notes above a table are short. */
export const MOST_ABOVE = 20;

/** So many lines show what a table has. */
const MOST_COMPARED = 200;

/** With a unit, such as `sent_s`. */
const TIMES = {
  sent_ms: /^(?:sent|send)(?:_?(?:at|time))?$/,
  arrived_ms: /^(?:arrived|arrival|received|receive|recv)(?:_?(?:at|time))?$/,
} as const;

/** The column that a name stands for, in any usual spelling. @param given unit of times */
function columnNamed(name: string, given: TimeUnit | undefined): CsvColumn | undefined {
  const known = KNOWN.find((column) => column === plainName(name)) ?? (isSeqName(name) ? 'seq' : undefined);
  if (known) return known;
  const { stem, unit } = withoutUnit(name, given);
  return unit && (['sent_ms', 'arrived_ms'] as const).find((column) => TIMES[column].test(stem));
}

/** How many of the columns that every table needs are in these cells. */
function requiredIn(cells: readonly string[], given?: TimeUnit): number {
  const names = cells.map((name) => columnNamed(name, given));
  return REQUIRED.filter((column) => names.includes(column)).length;
}

/** Whether it has all columns of a table for flatline. */
export function isComplete(header: readonly string[], given?: TimeUnit): boolean {
  return requiredIn(header, given) === REQUIRED.length;
}

/** undefined if no line looks like a header. One correct name is enough: `readHeader` explains what is wrong with the others. */
export function separatorIn(head: readonly string[]): string | undefined {
  const found = head.slice(0, MOST_ABOVE).flatMap((line) =>
    SEPARATORS.flatMap((separator) => {
      const cells = line.split(separator);
      const count = cells.length < REQUIRED.length ? 0 : requiredIn(cells);
      return count > 0 ? [{ separator, count }] : [];
    }),
  );
  return found.sort((a, b) => b.count - a.count)[0]?.separator ?? separatorOfArrivals(head);
}

/** The one with which the header has most columns. The comma comes last, because dates and numbers can have one, too. */
function separatorOfArrivals(head: readonly string[]): string | undefined {
  const lines = head.slice(0, MOST_COMPARED);
  const found = [...SEPARATORS.slice(1), SEPARATORS[0]].flatMap((separator) => {
    const table = arrivalsIn(lines.map((line) => cellsOf(line, separator)));
    const isTable = table?.isPlain && (table.header.length > 0 || table.peer !== undefined);
    return isTable ? [{ separator, columns: table.header.length }] : [];
  });
  return found.sort((a, b) => b.columns - a.columns)[0]?.separator;
}

function cellsOf(line: string, separator: string): string[] {
  const cells = [''];
  let isQuoted = false;
  for (const char of line) {
    if (char === '"') isQuoted = !isQuoted;
    else if (char === separator && !isQuoted) cells.push('');
    else cells[cells.length - 1] += char;
  }
  return cells;
}

/** The index of the record with the names, or of the first one if none has them. */
export function headerAt(records: readonly (readonly string[])[], given?: TimeUnit): number {
  const counts = records.map((cells) => requiredIn(cells, given));
  return Math.max(0, counts.indexOf(Math.max(1, ...counts)));
}

export function readHeader(record: readonly string[], fields: Fields, job: ImportJob) {
  const columns: Partial<Record<CsvColumn, number>> = {};
  const unknown: string[] = [];
  record.forEach((written, at) => {
    const name = written.trim();
    const known = columnNamed(name, job.options.unit);
    const isExact = known === plainName(name);
    // the exact name counts, or else the first one that means the same
    const isOther =
      !isExact && (columns[known!] !== undefined || record.some((one) => plainName(one) === known));
    if (!known || isOther) unknown.push(name);
    else if (columns[known] === undefined) columns[known] = at;
    else throw fields.problem(`duplicate column "${name}"`);
  });
  for (const column of REQUIRED) {
    if (columns[column] === undefined) {
      const time = unknown.find((name) => /^(?:t$|time|timestamp|ts|date|zeit)/i.test(name));
      if (time === undefined || columns.sent_ms !== undefined || columns.arrived_ms !== undefined)
        throw fields.problem(`missing column "${column}"${didYouMean(column, unknown)}`, { fix: HEADER });
      if (withoutUnit(time, job.options.unit).unit)
        throw new FlatlineError('not-enough-data', `the column "${time}" has no times`, {
          where: job.log.file,
        });
      throw fields.problem(`the numbers in "${time}" have neither a unit nor a date`, { fix: UNIT });
    }
  }
  // A misspelled optional column is an error; any other unknown column is ignored.
  for (const name of unknown) {
    const meant = nearest(name, OPTIONAL);
    if (meant !== undefined && columns[meant as CsvColumn] === undefined)
      throw fields.problem(`unknown column "${name}"; did you mean "${meant}"?`, { fix: HEADER });
  }
  if (columns.peer !== undefined && job.peer !== undefined)
    throw new FlatlineError('unsupported', 'the log already names its senders in the column "peer"', {
      where: 'flag --peer',
      fix: 'remove --peer',
    });
  return columns;
}
