/** The formats that are tables. They differ only in what they assume about the columns. */
import { CsvError } from 'csv-parse';
import { isTimestampCell, parseCellNumber } from '../cell-values.ts';
import { type GivenColumnRoles, parseColumnRoles } from '../column-roles.ts';
import type { ImportFormat, ImportJob, LogDescription } from '../define.ts';
import { forEachLogLine, LineFieldParser, stripTerminalFormatting } from '../lines.ts';
import { detectTableLayout } from './layout.ts';
import { type NumberedRecord, TableReader } from './reader.ts';
import { forEachCsvRecord } from './records.ts';

/** The separators in order of preference. The comma loses ties, because dates and numbers can contain it too. */
const SEPARATORS = [';', '\t', '|', ','];
/** Stands for any run of white space. */
const SPACES = ' ';
const MAX_SAMPLED_LINES = 200;
/** This many records are read ahead to detect the header and the notation of numbers. */
const SAMPLED_RECORDS = 1000;
const NO_ROLES = parseColumnRoles();

export const csv: ImportFormat = {
  description:
    'a table with one heartbeat or check per row, in any order, such as seq,sent_ms,arrived_ms,peer with an empty arrived_ms for a lost heartbeat. Any table works if it has a column of dates or times. Give the unit of the times in the column name (time_s) or with --unit',
  options: ['clocks', 'unit', 'columns', 'up', 'down'],
  recognize: (head) => !/^\s*\{/.test(head[0] ?? '') && findPlainSeparator(head) !== undefined,
  acceptsUnrecognized: (head) => findNumberSeparator(head) !== undefined,
  read: (job) => readTable(job, findSeparator(job.log.head, parseColumnRoles(job.options.columns))),
};

/** The ten-node PlanetLab heartbeat logs: `<site> <numseq> <timestamp send> <timestamp receive> <hops>`. */
export const planetlab: ImportFormat = {
  description:
    'PlanetLab heartbeat logs, with the columns site, sequence number, send time, arrival time and hops. Times are in ns. For other layouts, set --columns and --unit',
  options: ['columns', 'unit', 'clocks'],
  recognize: (head) => head.length > 0 && head.every((line) => /^\d+ \d+ \d{12,} \d{12,} \d+\s*$/.test(line)),
  async read(job) {
    const {
      columns = ['peer', 'seq', 'sent', 'arrived', '-'],
      unit = 'ns',
      clocks = 'unrelated',
    } = job.options;
    return {
      ...(await readTable({ ...job, options: { columns, unit, clocks } }, SPACES)),
      keepsOrigin: false,
    };
  },
};

async function readTable(job: ImportJob, separator: string): Promise<LogDescription> {
  const sample: NumberedRecord[] = [];
  let reader: TableReader | undefined;
  const add = (record: readonly string[], line: number): void => {
    const cells = record.map(cleanCell);
    if (!cells.some(Boolean)) return;
    if (reader) reader.add(cells, line);
    else if (sample.push([cells, line]) === SAMPLED_RECORDS) reader = new TableReader(job, sample, separator);
  };
  try {
    if (separator === SPACES)
      await forEachLogLine(job.log, (text, { line }) => add(splitCells(text, SPACES), line));
    else await forEachCsvRecord(job.log.read(), separator, add);
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const fields = new LineFieldParser(job.file);
    fields.line = Number(error['lines']);
    throw fields.error(error.message, { fix: 'close or remove the quote; numbers do not need quotes' });
  }
  return await (reader ?? new TableReader(job, sample, separator)).end();
}

/** Text that was copied from a terminal can contain ANSI codes. */
function cleanCell(cell: string): string {
  return (cell.includes('\u001B') ? stripTerminalFormatting(cell) : cell).trim();
}

function findSeparator(head: readonly string[], given: GivenColumnRoles): string {
  const fitsRoles = (separator: string): boolean => {
    const fitting = sampleRecords(head, separator).filter(
      ({ length }) => given.kind === 'all' && length === given.roles.length,
    );
    return fitting.length > Math.min(head.length, MAX_SAMPLED_LINES) / 2;
  };
  const splitsMost = (separator: string): boolean =>
    head.filter((line) => line.includes(separator)).length > head.length / 2;
  const detected = findPlainSeparator(head) ?? findNumberSeparator(head);
  return (
    [detected ?? [], ...SEPARATORS, SPACES].flat().find(fitsRoles) ??
    detected ??
    [...SEPARATORS, SPACES].find(splitsMost) ??
    ','
  );
}

/** Returns the separator that gives a plain table with the widest header, if any does. */
function findPlainSeparator(head: readonly string[]): string | undefined {
  const candidates = SEPARATORS.flatMap((separator) => {
    const { isPlain, header } = detectTableLayout(sampleRecords(head, separator), NO_ROLES);
    return isPlain ? [{ separator, width: header.length }] : [];
  });
  return candidates.sort((a, b) => b.width - a.width)[0]?.separator;
}

/** Returns the separator of a table whose rows are numbers beside a time, as in `1700000001,21`, or a count. */
function findNumberSeparator(head: readonly string[]): string | undefined {
  return SEPARATORS.find((separator) => {
    const records = sampleRecords(head, separator);
    const { roles } = detectTableLayout(records, NO_ROLES);
    return roles.includes('seq') || records.filter(isTimeWithNumbers).length > records.length / 2;
  });
}

function isTimeWithNumbers(cells: readonly string[]): boolean {
  const others = cells.filter((cell) => !isTimestampCell(cell));
  const hasOneTime = others.length === cells.length - 1;
  return hasOneTime && others.length > 0 && others.every((cell) => !Number.isNaN(parseCellNumber(cell)));
}

function sampleRecords(head: readonly string[], separator: string): string[][] {
  return head.slice(0, MAX_SAMPLED_LINES).map((line) => splitCells(line, separator).map(cleanCell));
}

function splitCells(line: string, separator: string): string[] {
  if (separator === SPACES) return line.trim().split(/\s+/);
  const cells = [''];
  let isQuoted = false;
  for (const char of line) {
    if (char === '"') isQuoted = !isQuoted;
    else if (char === separator && !isQuoted) cells.push('');
    else cells[cells.length - 1] += char;
  }
  return cells;
}
