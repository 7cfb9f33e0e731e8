/**
 * Reads tables that were not made for flatline, as Grafana, databases and monitors export them: each row is an attempt.
 * The first pass profiles the columns, because the first failure can be in the last row. The second one reads the attempts.
 */
import type { Ms } from '../../base/model.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { fromCell } from '../../base/util/escape.ts';
import { someOf } from '../../base/util/text.ts';
import { type ArrivalColumns, isTime } from './arrival-columns.ts';
import { Attempts, NO_SEQ } from './attempts.ts';
import { EMPTY, mentionsFailure } from './cell-values.ts';
import { ClockChanges, isLocalTime } from './daylight-saving.ts';
import type { ImportJob } from './define.ts';
import type { Fields } from './lines.ts';
import { LogClock } from './log-clock.ts';
import { warnAboutAbsentSenders } from './outages.ts';
import { type Conversion, DEFAULT_PEER } from './rows.ts';
import { nominalInterval } from './schedule.ts';
import { rowQuoter } from './secret-cells.ts';
import { Spool } from './spool.ts';
import { ColumnProfile, findStatusColumns, type StatusColumns } from './status-columns.ts';
import type { SourceLine } from './unused.ts';

/** What spreadsheets write below a table. */
export const TOTAL = /^\s*(?:grand )?(?:total|sum|average|mean|summe|gesamt|somme|suma)\s*:?\s*$/i;

/** The time is in microseconds. A row with a send time but no arrival is lost. */
type TimedRow = readonly [
  line: number,
  at: number,
  seq: number,
  hasArrived: boolean,
  cells: readonly string[],
];

/** Senders that together have no more rows than this share of one sender's take turns. */
const ONE_SENDER = 1.1;

export class ArrivalReader {
  readonly #job: ImportJob;
  readonly #table: ArrivalColumns;
  readonly #quote: (cells: readonly string[]) => string;
  readonly #clock = new LogClock();
  readonly #clockChanges = new ClockChanges();
  readonly #spool: Spool<TimedRow>;
  /** Of the columns that are not the time, the sender or the sequence number. */
  readonly #profiles: ReadonlyMap<number, ColumnProfile>;
  readonly #firstRows = new Map<string, SourceLine>();
  #hasLocalTimes: boolean;
  #hasUnknownStatus = false;
  #lastAt = Number.NEGATIVE_INFINITY;

  /** @param first rows that say how all others are written */
  constructor(
    job: ImportJob,
    table: ArrivalColumns,
    first: readonly (readonly string[])[],
    separator: string,
  ) {
    if (table.peer !== undefined && job.peer !== undefined)
      throw new FlatlineError(
        'unsupported',
        `the log already names its senders${inColumn(table, table.peer)}`,
        {
          where: 'flag --peer',
          fix: 'remove --peer',
        },
      );
    this.#job = job;
    this.#table = table;
    this.#quote = rowQuoter(table.header, separator);
    this.#spool = new Spool(job.scratch);
    this.#profiles = new Map(table.others.map((column) => [column, new ColumnProfile()]));
    this.#hasLocalTimes = table.unit === undefined;
    if (table.unit === undefined)
      this.#clock.recognize(first.map((cells) => this.#timeIn(cells, table.time)));
  }

  add(cells: readonly string[], fields: Fields): void {
    const { time, sent, peer, header, width } = this.#table;
    const { line } = fields;
    const hasArrived = sent === undefined || !EMPTY.test(cells[time] ?? '');
    const text = this.#timeIn(cells, hasArrived ? time : sent);
    const at = EMPTY.test(text) ? undefined : this.#read(text, fields);
    if (at === undefined) {
      this.#job.unused.addLine(this.#source(line, cells), this.#mayBeAttempt(cells));
      return;
    }
    if (cells.length < width || cells.slice(width).some((cell) => cell !== ''))
      this.#job.unused.addLine(this.#source(line, cells), true);
    const sender = this.#senderIn(cells);
    if (sender === '') throw fields.problem('expected the name of a sender', { field: header[peer!] });
    if (!this.#firstRows.has(sender)) this.#firstRows.set(sender, this.#source(line, cells));
    for (const [column, profile] of this.#profiles) profile.add(cells[column] ?? '', sender);
    this.#hasLocalTimes &&= isLocalTime(text);
    if (this.#hasLocalTimes) this.#clockChanges.observe(sender, at / 1000);
    this.#spool.push([line, at, this.#seqIn(cells, fields), hasArrived, cells]);
  }

  async end(): Promise<Conversion> {
    const job = this.#job;
    const table = this.#table;
    const statuses = findStatusColumns(table, this.#profiles, job.options);
    if (this.#hasLocalTimes)
      for (const warning of this.#clockChanges.resolve(this.#clock.epoch)) job.warn(warning);
    const attempts = new Attempts(job);
    const used = new Set(statuses.columns.map(({ column }) => column));
    const unused = table.statuses ? [] : table.others.filter((column) => !used.has(column));
    for await (const rows of this.#spool.blocks())
      for (const row of rows) this.#addRow(row, statuses, unused, attempts);
    job.unused.settle = howToSettle(table, statuses, this.#hasUnknownStatus);
    const repeated = await attempts.write(table.isOwnSeq);
    if (repeated > 0)
      job.warn(
        table.seq === undefined
          ? `duplicate rows dropped (same sender and time): ${repeated}; if they are separate heartbeats, add a seq column with their sequence numbers`
          : `duplicate rows dropped (same heartbeat): ${repeated}`,
      );
    if (attempts.areStatusChanges) {
      job.unused.settle = 'the rows look like status changes, not periodic checks: export one row per check';
      for (const source of this.#firstRows.values()) job.unused.addLine(source, true);
    }
    this.#requireRepeatedSenders();
    const interval = nominalInterval(job);
    this.#checkGuessedSenders(interval);
    warnAboutAbsentSenders(job, interval, this.#lastAt);
    return {
      interval,
      sendTimes: 'unknown',
      startAtZero: true,
      epoch: this.#clock.epoch || 0,
      hasLocalTimes: this.#hasLocalTimes,
      clock: 'the table’s clock; send times are unknown and set to the arrival times',
      method: describeMethod(table, statuses),
    };
  }

  #addRow(
    row: TimedRow,
    { columns, isWide }: StatusColumns,
    unused: readonly number[],
    attempts: Attempts,
  ): void {
    const [line, written, seq, hasArrived, cells] = row;
    const table = this.#table;
    const sender = this.#senderIn(cells);
    const at = this.#hasLocalTimes ? 1000 * this.#clockChanges.correct(sender, written / 1000) : written;
    this.#lastAt = Math.max(this.#lastAt, at);
    const source = this.#source(line, cells);
    const outcomes = columns.map(({ column, outcomeOf }) => outcomeOf(cells[column] ?? '', sender));
    const isLost = !hasArrived || (!isWide && outcomes.includes('lost'));
    for (const [i, outcome] of outcomes.entries()) {
      const name = nameOf(table, columns[i]!.column);
      if (outcome === 'unknown' && !isLost) {
        this.#job.unused.addUnknownStatus(name, source);
        this.#hasUnknownStatus = true;
      }
      if (isWide && outcome !== 'absent') attempts.add(name, at, seq, isLost || outcome === 'lost');
    }
    if (!isWide && (isLost || !outcomes.includes('absent'))) attempts.add(sender, at, seq, isLost);
    if (isLost || outcomes.includes('lost')) return;
    for (const column of unused)
      this.#job.unused.addCell(column, nameOf(table, column), cells[column] ?? '', sender, source);
  }

  #requireRepeatedSenders(): void {
    const { rows, log, unused, interval } = this.#job;
    if (interval !== undefined) return;
    const { peer } = this.#table;
    if (peer === undefined || rows.peers.length < 3 || rows.peers.some(({ heard, lost }) => heard + lost > 1))
      return;
    throw new FlatlineError('not-enough-data', `each sender${inColumn(this.#table, peer)} has only one row`, {
      where: log.file,
      fix: `if that column does not contain senders, ${unused.settle}`,
    });
  }

  /** Names that take turns, as `an` and `aus` do, are more likely the status of one sender. */
  #checkGuessedSenders(interval: Ms): void {
    const { peer, isPeerGuessed } = this.#table;
    const { rows, unused } = this.#job;
    if (!isPeerGuessed || rows.peers.length < 2) return;
    const attempts = sumBy(rows.peers, ({ heard, lost }) => heard + lost);
    const start = rows.peers.reduce((min, { firstSent }) => Math.min(min, firstSent), this.#lastAt);
    if (attempts > ONE_SENDER * ((this.#lastAt - start) / (1000 * interval) + 1)) return;
    for (const source of this.#firstRows.values())
      unused.addUnknownStatus(nameOf(this.#table, peer!), source);
  }

  /** Unlike a repeated header, a row of units, a total or a count of rows. */
  #mayBeAttempt(cells: readonly string[]): boolean {
    const { header, time } = this.#table;
    if (cells[time] === header[time] || cells.some((cell) => TOTAL.test(cell))) return false;
    const filled = cells.filter((cell) => cell !== '');
    return (
      filled.some(mentionsFailure) ||
      /\d.*[:/.-]\d|^\d+$/.test(cells[time] ?? '') ||
      (filled.length > 1 && filled.some((cell) => /\d/.test(cell)))
    );
  }

  #source(line: number, cells: readonly string[]): SourceLine {
    return { line, text: this.#quote(cells) };
  }

  #senderIn(cells: readonly string[]): string {
    const { peer } = this.#table;
    return peer === undefined ? (this.#job.peer ?? DEFAULT_PEER) : fromCell(cells[peer] ?? '');
  }

  /** In microseconds; undefined if it is no time. */
  #read(text: string, fields: Fields): number | undefined {
    const { unit, header, time } = this.#table;
    if (unit !== undefined) return /\p{Nd}/u.test(text) ? fields.time(text, unit, header[time]) : undefined;
    const at = isTime(text) ? this.#clock.read(text) : undefined;
    return at === undefined || Number.isNaN(at) ? undefined : 1000 * at;
  }

  #seqIn(cells: readonly string[], fields: Fields): number {
    const { seq, header } = this.#table;
    const text = seq === undefined ? '' : (cells[seq] ?? '');
    return EMPTY.test(text) ? NO_SEQ : fields.seq(text, header[seq!]);
  }

  #timeIn(cells: readonly string[], column: number): string {
    const { date } = this.#table;
    return [...(date === undefined ? [] : [cells[date]]), cells[column]].join(' ').trim();
  }
}

function nameOf({ header }: ArrivalColumns, column: number): string {
  return header[column] || `column ${column + 1}`;
}

function inColumn({ header }: ArrivalColumns, column: number): string {
  return ` in the column ${header[column] ? `"${header[column]}"` : column + 1}`;
}

function describeMethod(table: ArrivalColumns, { columns, isWide }: StatusColumns): string {
  const parts = [`arrival times${inColumn(table, table.time)}`];
  if (table.peer !== undefined) parts.push(`senders${inColumn(table, table.peer)}`);
  const names = someOf(columns.map(({ column }) => `"${nameOf(table, column)}"`));
  if (isWide) parts.push(`one sender per column, with its status, in ${names}`);
  else if (columns.length > 0) parts.push(`status in ${names}`);
  if (table.isOwnSeq)
    parts.push(`sequence numbers${inColumn(table, table.seq!)}, missing numbers are lost heartbeats`);
  else if (columns.length > 0 || table.sent !== undefined)
    parts.push('numbered consecutively, failed attempts are lost');
  else parts.push('numbered consecutively, assuming no loss');
  return parts.join(', ');
}

const MAX_LISTED_COLUMNS = 20;

/** Starts with what helps: `--columns` alone cannot explain the values of a column that is already a status. */
function howToSettle(
  { width, time, peer, seq }: ArrivalColumns,
  { columns }: StatusColumns,
  hasUnknownStatus: boolean,
): string {
  const roles = Array.from({ length: width }, () => '-');
  for (const { column } of columns) roles[column] = 'status';
  for (const [role, column] of Object.entries({ time, peer, seq }))
    if (column !== undefined) roles[column] = role;
  const current = width <= MAX_LISTED_COLUMNS ? ` (read as ${roles.join(',')})` : '';
  const giveRoles = `give each column a role with --columns: time, peer, seq, status or -${current}`;
  if (hasUnknownStatus)
    return `list the success values with --up, or the failure values with --down; if the column is not a status, ${giveRoles}`;
  return `${giveRoles}; list status values with --up or --down`;
}
