/** Finds the header of a table, and the role of each column that its first rows can tell. */
import { SECRET_NAME_PATTERN } from '../../../base/secrets/find.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { didYouMean } from '../../../base/util/suggest.ts';
import {
  containsFailureWord,
  EMPTY_CELL_REGEX,
  IP_ADDRESS,
  isTimestampCell,
  parseCellNumber,
  parseStatusWord,
} from '../cell-values.ts';
import { COLUMNS_FLAG, type ColumnRole, type GivenColumnRoles } from '../column-roles.ts';
import {
  classifyColumnName,
  findLinkRole,
  findTimeRoleInName,
  findUnitInName,
  hasLatencyWord,
  isAddressName,
  isLatencyName,
  isSequenceColumnName,
  normalizeColumnName,
  removeUnitFromName,
} from '../names.ts';

export interface TableLayout {
  /** The column names. Empty if the table has no header. */
  readonly header: readonly string[];
  /** The index of the first record below the header. */
  readonly start: number;
  /**
   * The role of each column. `date` completes a time of day. A column without a role is judged by all of its
   * values, because any of them might show that a probe failed.
   */
  readonly roles: readonly (ColumnRole | 'date' | undefined)[];
  /** Whether the `peer` column was chosen from its values, without a name that clearly means "sender". */
  readonly isPeerGuessed: boolean;
  /** Whether the file is clearly a table of data, and not a text log that happens to have commas. */
  readonly isPlain: boolean;
}

type Records = readonly (readonly string[])[];

/** A column with its filled cells in the first rows. */
interface SampledColumn {
  readonly index: number;
  readonly name: string;
  readonly cells: readonly string[];
  role: TableLayout['roles'][number];
}

/** The header is searched in this many records. A judgement call, which assumes that titles are short. */
const MAX_HEADER_SEARCH_LINES = 20;
const DATE = /^\d{1,4}([-/.])\d\d?\1\d{1,4}$/;
/** Matches a numeric time with an optional unit, such as `12.5` or `12.5 ms`. */
const CLOCK_TIME = /^[+-]?\d[\d.,' \u00A0\u202F’]*(?:e[+-]?\d+)?(?: ?[nmuµμ]?s)?$/i;
/** Matches a plausible sender name of up to four words, such as `db 1 (west)`. */
const SENDER_NAME = /^(?=.{1,80}$)\S+(?: \S+){0,3}$/;

/** The names that identify the time of a probe among several columns of times, in order of preference. */
const MAIN_TIME_NAMES = [
  /arriv|receiv|heard|recv|^(?:rx|sub)(?:_|$)/,
  /beat|seen/,
  /^(?:time|timestamp|ts|date|datetime)(?:_|$)/,
  /updat|renew|last/,
];
/** The names of the column that makes a pair with an arrival time. `started_at` may be the start of a job. */
const SEND_TIME_NAME =
  /^(?:(?:time|ts|hb|heartbeat|client|sender)_)?(?:sen[td]|tx|pub|publish(?:ed)?)(?:_?(?:at|time|ts|timestamp))?$/;
/** The names of columns whose numbers are times with an arbitrary origin, such as `elapsed`. */
const CLOCK_NAME =
  /^(?:t|ts|zeit|elapsed|uptime|at)$|arriv|receiv|recv|heard|seen|beat|(?:^|_)(?:time|timestamp)$/;
const NO_CLOCK_NAME = /interval|delay|latency|rtt|duration|timeout|gap|trip|response_time|ping_time/;
/** The names of a count, which numbers the probes of a table that has only round trips beside it. */
const COUNT_NAME = /^(?:count|counter|index|number|num|no|nr|n|i|#)$/i;
const LOG_NAME = /^[@_]?(?:line|log|message|msg|raw|content|body)$/i;
const NO_PEER_NAME = /status|state|level|type|event|queue|message|error|version|reason/i;

/** Infers the layout from a table's first records. Roles that the user has given come first. */
export function detectTableLayout(records: Records, given: GivenColumnRoles): TableLayout {
  const headerIndex = findHeader(records, given);
  const header = records[headerIndex] ?? [];
  const below = records.slice(headerIndex + 1);
  // Titles, units and totals have no time.
  const dated = below.filter((cells) => cells.some(isTimestampCell));
  const rows =
    dated.length > below.length / 2 ? dated : below.filter((cells) => cells.some((cell) => /\d/.test(cell)));
  // Some exporters omit the empty cells at the end of a line.
  const width = Math.max(
    dated.length > 0 || headerIndex < 0 ? findUsualLength(rows) : 0,
    header.findLastIndex(Boolean) + 1,
  );
  const columns = Array.from({ length: width }, (_, index): SampledColumn => {
    const cells = rows.map((row) => row[index] ?? '').filter((cell) => !EMPTY_CELL_REGEX.test(cell));
    return { index, name: header[index] ?? '', cells, role: undefined };
  });
  applyGivenRoles(columns, given);
  assignTimes(columns);
  const date = columns.find(
    ({ cells, role }) => (!role || role === '-') && isTrueForMost(cells, (cell) => DATE.test(cell)),
  );
  if (
    date &&
    columns.some(
      ({ role, cells }) => isTimeRole(role) && isTrueForMost(cells, (cell) => /^\d\d?:/.test(cell)),
    )
  )
    date.role = 'date';
  const isPeerGuessed = given.kind === 'some' && assignLinks(columns, rows);
  if (given.kind === 'some') assignNumbers(columns, rows);
  const roles = columns.map(({ role }) => role);
  return { header, start: headerIndex + 1, roles, isPeerGuessed, isPlain: isPlainTable(columns, rows) };
}

export function findColumns({ roles }: TableLayout, wanted: ColumnRole | undefined): number[] {
  return roles.flatMap((role, column) => (role === wanted ? [column] : []));
}

export function isTimeRole(role: string | undefined): boolean {
  return role === 'time' || role === 'sent' || role === 'arrived';
}

/** Returns the index of the header among the records, or -1 if there is none. */
function findHeader(records: Records, given: GivenColumnRoles): number {
  const top = records.slice(0, MAX_HEADER_SEARCH_LINES);
  const hasKnownRole = (name: string): boolean =>
    isClockName(name) || isSequenceColumnName(name) || !!findLinkRole(name);
  const scores = top.map((cells) =>
    cells.some((cell) => isTimestampCell(cell) || CLOCK_TIME.test(cell))
      ? 0
      : cells.filter(hasKnownRole).length,
  );
  const best = Math.max(0, ...scores);
  const isData = (cells: readonly string[]): boolean =>
    cells.some(
      (cell, i) =>
        isTimestampCell(cell) ||
        (given.kind === 'all' && isTimeRole(given.roles[i]) && CLOCK_TIME.test(cell)),
    );
  const first = records.findIndex(isData);
  if (best > 1) return scores.indexOf(best);
  if (first < 0) return top.findIndex((cells) => cells.some(isClockName) || isCountedHeader(cells));
  // A title has one cell, and a row of units has few.
  const countNames = (cells: readonly string[]): number => cells.filter((cell) => /\p{L}/u.test(cell)).length;
  const above = records.slice(0, first).map((cells, i) => countNames(cells) + (scores[i] ?? 0));
  const index = above.lastIndexOf(Math.max(1, ...above));
  return index >= 0 && records[index]!.length >= Math.min(2, records[first]!.length) ? index : -1;
}

function applyGivenRoles(columns: readonly SampledColumn[], given: GivenColumnRoles): void {
  if (given.kind === 'all') {
    if (given.roles.length !== columns.length)
      throw new FlatlineError(
        'invalid-value',
        `expected a role for each of the ${columns.length} columns, not ${given.roles.length}`,
        {
          where: COLUMNS_FLAG,
          fix: 'write - for a column to ignore, as in "time,peer,-", or name only some, as in "region=peer"',
        },
      );
    for (const column of columns) column.role = given.roles[column.index];
    return;
  }
  for (const [key, role] of given.roles) {
    const column =
      columns.find(({ name }) => name === key) ??
      columns.find(({ name }) => name !== '' && normalizeColumnName(name) === normalizeColumnName(key)) ??
      columns[Number(key) - 1];
    const names = columns.map(({ name }) => name);
    if (!column)
      throw new FlatlineError('unknown-name', `the table has no column "${key}"${didYouMean(key, names)}`, {
        where: COLUMNS_FLAG,
        fix: 'use its name in the header, or its number',
      });
    column.role = role;
  }
}

/** Finds the send and the arrival time, or the only time, or else the count of a table that has no times. */
function assignTimes(columns: readonly SampledColumn[]): void {
  if (columns.some(({ role }) => isTimeRole(role))) return;
  const free = columns.filter(({ role }) => !role);
  // A lost heartbeat may have a word such as "timeout" in place of its arrival time.
  const hasDates = ({ cells }: SampledColumn): boolean =>
    isTrueForMost(
      cells.filter((cell) => !containsFailureWord(cell)),
      isTimestampCell,
    );
  const certain = free.filter(
    (column) => hasDates(column) || (isClockName(column.name) && findUnitInName(column.name)),
  );
  // Beside such a time, `sent` and `received` are counts of packets.
  const times = certain.length > 0 ? certain : free.filter(({ name }) => isClockName(name));
  const sent = times.find(({ name }) => SEND_TIME_NAME.test(removeUnitFromName(name)));
  const isPair = (column: SampledColumn): boolean =>
    column !== sent &&
    (hasDates(column) === hasDates(sent!) || findTimeRoleInName(column.name) === 'arrived');
  const arrived = sent && findMainTime(times.filter(isPair));
  const time = findMainTime(times.some(hasDates) ? times.filter(hasDates) : times);
  if (sent && arrived) {
    sent.role = 'sent';
    arrived.role = 'arrived';
  } else if (time) time.role = findTimeRoleInName(time.name) ?? 'time';
  else if (isCountedHeader(columns.map(({ name }) => name)))
    for (const column of free) column.role = isCountName(column.name) ? 'seq' : 'latency';
}

function findMainTime(columns: readonly SampledColumn[]): SampledColumn | undefined {
  const named = MAIN_TIME_NAMES.flatMap((pattern) =>
    columns.filter(({ name }) => pattern.test(normalizeColumnName(name))),
  );
  return named[0] ?? columns[0];
}

function isClockName(name: string): boolean {
  const stem = removeUnitFromName(name);
  const isOther = NO_CLOCK_NAME.test(stem) || findLinkRole(name) !== undefined || isSequenceColumnName(name);
  return SEND_TIME_NAME.test(stem) || (CLOCK_NAME.test(stem) && !isOther);
}

function isCountName(name: string): boolean {
  return COUNT_NAME.test(name) || isSequenceColumnName(name);
}

/** Matches a header such as `count,pings`. */
function isCountedHeader(cells: readonly string[]): boolean {
  const names = cells.slice(0, 2);
  const hasLatency = names.some((name) => isLatencyName(name) || hasLatencyWord(name.replace(/s$/i, '')));
  return hasLatency && names.filter(isCountName).length === 1 && !cells.slice(2).some(Boolean);
}

/** Finds the sender and the observer. Returns whether the sender's column is only a guess. */
function assignLinks(columns: readonly SampledColumn[], rows: Records): boolean {
  const names = columns.filter((column) => !column.role && holdsNames(column, rows.length));
  // A sender's name repeats across rows, whereas a row id is unique.
  const repeated = names.filter((column) => countDistinct(column) < column.cells.length);
  const isSource = ({ name }: SampledColumn): boolean => findLinkRole(name) === 'observer';
  const candidates = (repeated.length > 0 ? repeated : names).toSorted(
    (a, b) => rankAsPeer(b, names, rows) - rankAsPeer(a, names, rows) || countDistinct(b) - countDistinct(a),
  );
  const given = columns.find(({ role }) => role === 'peer');
  const peer = given ?? candidates.find(({ name }) => !/^(?:observer|receiver)/i.test(name));
  // If several columns hold 0 or 1, each of them is a sender. A column of constant text beside them is a note.
  const flags = columns.filter(({ role, cells }) => !role && cells.length > 0 && cells.every(isZeroOrOne));
  const isNote = !given && peer && !findLinkRole(peer.name) && countDistinct(peer) === 1 && flags.length > 1;
  if (peer && !isNote) peer.role = 'peer';
  const observer = names.find(
    (column) =>
      column !== peer &&
      isSource(column) &&
      !isAddressName(column.name) &&
      column.cells.length === rows.length,
  );
  if (observer && !columns.some(({ role }) => role === 'observer')) observer.role = 'observer';
  return !given && peer?.role === 'peer' && (!findLinkRole(peer.name) || isAddressName(peer.name));
}

function holdsNames({ name, cells }: SampledColumn, rowCount: number): boolean {
  if (isSequenceColumnName(name) || isTrueForMost(cells, (cell) => isTimestampCell(cell) || DATE.test(cell)))
    return false;
  if (findLinkRole(name)) return cells.length > 0 && (!isTrueForMost(cells, isValue) || cells.every(isId));
  // Sender names are printed and stored, so a column of secrets must not be used. A bare `key` names a series.
  const isSecret = SECRET_NAME_PATTERN.test(name) && normalizeColumnName(name) !== 'key';
  if (isSecret || classifyColumnName(name) || NO_PEER_NAME.test(name) || isTrueForMost(cells, isValue))
    return false;
  // A sender column is filled in most rows, unlike a column of remarks.
  return (
    cells.length > rowCount / 2 &&
    isTrueForMost(cells, (cell) => SENDER_NAME.test(cell)) &&
    !cells.some(parseStatusWord) &&
    !(name === '' && isTrueForMost(cells, (cell) => isStatusPhrase(cell) || isHostWithResult(cell)))
  );
}

/** An address ranks below a name, unless it tells the rows of one name and time apart, as the hops of mtr do. */
function rankAsPeer(column: SampledColumn, names: readonly SampledColumn[], rows: Records): number {
  const role = findLinkRole(column.name);
  if (role !== 'peer') return role ? 1 : 0;
  if (!isAddressName(column.name)) return 3;
  const identify = (row: readonly string[]): string =>
    [
      ...row.filter(isTimestampCell),
      ...names.map(({ index }) => (index === column.index ? '' : row[index])),
    ].join();
  return column.cells.length === rows.length && new Set(rows.map(identify)).size < rows.length / 1.5 ? 3 : 2;
}

function assignNumbers(columns: readonly SampledColumn[], rows: Records): void {
  const findFree = (role: ColumnRole, test: (name: string) => boolean): SampledColumn | undefined =>
    columns.some((column) => column.role === role)
      ? undefined
      : columns.find((column) => !column.role && test(column.name));
  const incarnation = findFree('incarnation', (name) => normalizeColumnName(name) === 'incarnation');
  if (incarnation) incarnation.role = 'incarnation';
  const seq = findFree('seq', isSequenceColumnName);
  if (seq && (seq.cells.length === 0 || seq.cells.some(isValue)))
    seq.role = isRowCounter(rows, seq, columns) ? '-' : 'seq';
}

/**
 * Returns whether the numbers count the rows of all senders, so that a missing one is no loss. No number then
 * occurs twice, and the next one often belongs to another sender.
 */
function isRowCounter(rows: Records, seq: SampledColumn, columns: readonly SampledColumn[]): boolean {
  const links = columns.filter(({ role }) => role === 'peer' || role === 'observer');
  const linkByNumber = new Map(
    rows.map((row) => [parseCellNumber(row[seq.index] ?? ''), links.map(({ index }) => row[index]).join()]),
  );
  const handovers = [...linkByNumber].filter(
    ([number, link]) => (linkByNumber.get(number + 1) ?? link) !== link,
  );
  return linkByNumber.size >= seq.cells.length && handovers.length >= new Set(linkByNumber.values()).size;
}

/** A table has a header that says what it holds, or holds only times, names and numbers. */
function isPlainTable(columns: readonly SampledColumn[], rows: Records): boolean {
  const times = columns.filter(({ role }) => isTimeRole(role));
  const hasHeader = columns.some(({ name }) => name !== '');
  const peer = columns.find(({ role }) => role === 'peer');
  if (times.length === 0 || (!hasHeader && !peer)) return false;
  const others = columns.filter(
    ({ role, cells }) => !isTimeRole(role) && cells.length > 0 && !isTrueForMost(cells, isTimestampCell),
  );
  if (times.length > 1 || others.some(holdsOutcomes)) return true;
  const hasDates = isTrueForMost(times[0]!.cells, isTimestampCell);
  if (
    !hasDates &&
    !isTrueForMost(times[0]!.cells, (cell) => CLOCK_TIME.test(cell)) &&
    !columns.some(({ role }) => role === 'seq')
  )
    return false;
  const listsHostsInCells =
    !hasHeader && others.filter(({ cells }) => isTrueForMost(cells, isHostWithResult)).length > 1;
  if (listsHostsInCells || columns.some(({ name }) => LOG_NAME.test(name))) return false;
  const isTimeNamed = MAIN_TIME_NAMES.some((pattern) => pattern.test(normalizeColumnName(times[0]!.name)));
  if (isTimeNamed && peer && findLinkRole(peer.name)) return true;
  const fitsColumns = ({ length }: readonly string[]): boolean =>
    length === columns.length || (isTimeNamed && length > 1 && length < columns.length);
  const holdsNumbers = ({ cells }: SampledColumn): boolean => isTrueForMost(cells, isValue);
  const hasStatus =
    isTimeNamed && others.some((column) => holdsNumbers(column) && classifyColumnName(column.name));
  return (
    (rows.length === 0 || isTrueForMost(rows, fitsColumns)) &&
    (hasStatus ||
      others.every(
        (column) => holdsNumbers(column) || isTrueForMost(column.cells, (cell) => SENDER_NAME.test(cell)),
      ))
  );
}

/**
 * Returns whether a column holds check results as a monitor writes them: up and down, or 1 and 0. This
 * excludes a log's status column, which holds levels such as `info` or `error`.
 */
function holdsOutcomes({ name, cells }: SampledColumn): boolean {
  const kind = classifyColumnName(name);
  return (
    (kind === 'status' || kind === 'success') &&
    cells.some((cell) => parseStatusWord(cell) === 'up' || parseCellNumber(cell) === 1) &&
    isTrueForMost(cells, (cell) => parseStatusWord(cell) !== undefined || isZeroOrOne(cell))
  );
}

/** Returns whether a cell reports an outcome without naming a sender, as `ping OK!` does. */
function isStatusPhrase(cell: string): boolean {
  const [, outcome] =
    /^(?:ping|check|site|host|server|link|connection|internet) (?:is )?(.+?)[.!]?$/i.exec(cell) ?? [];
  return outcome !== undefined && parseStatusWord(outcome) !== undefined;
}

/** Returns whether a cell is a name and a result, such as `db1: UP`. */
function isHostWithResult(cell: string): boolean {
  const [, name, result = ''] =
    /^(\S+?)(?:[:=] ?| (?:is )?)([^\s\d]\S*|\d[\d.]* ?ms)(?: .*)?$/.exec(cell) ?? [];
  return (
    name !== undefined && !isValue(name) && (parseStatusWord(result) !== undefined || /^\d/.test(result))
  );
}

/** Returns whether a cell is a number in any notation, or a status word in place of a number. */
function isValue(cell: string): boolean {
  return (
    !IP_ADDRESS.test(cell) && (!Number.isNaN(parseCellNumber(cell)) || parseStatusWord(cell) !== undefined)
  );
}

function isId(cell: string): boolean {
  return /^\d[\d,.]*$/.test(cell) && Number.isInteger(parseCellNumber(cell));
}

function isZeroOrOne(cell: string): boolean {
  return [0, 1].includes(parseCellNumber(cell));
}

function countDistinct({ cells }: SampledColumn): number {
  return new Set(cells).size;
}

function findUsualLength(rows: Records): number {
  const [usual] = [...Map.groupBy(rows, (cells) => cells.length)].sort(([, a], [, b]) => b.length - a.length);
  return usual?.[0] ?? 0;
}

/** Whether over 80% of the items pass the test. The limit is a judgement call, which allows for a few bad rows. */
function isTrueForMost<T>(items: readonly T[], test: (item: T) => boolean): boolean {
  return items.filter(test).length > 0.8 * items.length;
}
