/** Finds out which column of a table has the times of heartbeats, which one their senders, and which one their numbers. */
import { SECRET_NAME } from '../../base/secrets/find.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { EMPTY, numberIn, statusWordIn } from './cell-values.ts';
import { plainName, topicOf } from './column-names.ts';
import type { TimeUnit } from './lines.ts';

/** Which columns have what. */
export interface ArrivalColumns {
  /** Empty without a header. */
  readonly header: readonly string[];
  /** The index of the first row below the header. */
  readonly start: number;
  /** The number of cells in a row. */
  readonly width: number;
  readonly time: number;
  /** Send times, which date the rows that have no arrival time. */
  readonly sent: number | undefined;
  /** If times count from any start; dates have none. */
  readonly unit: TimeUnit | undefined;
  /** Where `time` has only the time of day. */
  readonly date: number | undefined;
  readonly peer: number | undefined;
  /** Only its values suggest that the column has senders, not its name. */
  readonly isPeerGuessed: boolean;
  /** Sequence numbers. */
  readonly seq: number | undefined;
  /** Each sender counts its own heartbeats, so a missing number is a lost one. Otherwise they only tell rows apart. */
  readonly isOwnSeq: boolean;
  /** All columns without one of the roles above. Any of them can say that an attempt failed. */
  readonly others: readonly number[];
  /** Those that the user called a status, if there is a layout. */
  readonly statuses?: readonly number[];
  /** It is no log: it has nothing but times, names and numbers, or says what it has. */
  readonly isPlain: boolean;
}

/** A date with a time, or seconds to nanoseconds since 1970. */
const TIME =
  /^(?:(?:\p{L}{1,9}\.?,? ){0,2}\d[\d\p{L}./, -]*?[T_ ])?\d\d?:\d\d:\d\d(?:[.,]\d+)?(?: ?[AP]\.?M\.?)?(?: ?(?:Z|UTC|GMT|[+-]\d\d(?::?\d\d)?))?$|^1(?:\d{9}(?:\.\d+)?|\d{12}|\d{15}|\d{18})$/iu;
const DATE = /^\d{1,4}([-/.])\d\d?\1\d{1,4}$/;
const OF_DAY = /^\d\d?:/;
const IPV4 = /^\d{1,3}(?:\.\d{1,3}){3}$/;
/** Also with its unit. */
const CLOCK_TIME = /^[+-]?\d[\d.,]*(?:e[+-]?\d+)?(?: ?[nmuµμ]?s)?$/i;
/** Up to three spaces, as in `db 1 (west)`. */
const NAME = /^(?=.{1,80}$)\S+(?: \S+){0,3}$/;

/** Of several columns with times, that of the arrival. */
const ARRIVAL_NAMES = [
  /arriv|receiv|heard|recv/i,
  /beat|seen/i,
  /^@?(?:time|timestamp|ts|date|datetime)(?!\p{L})/iu,
  /updat|renew|last/i,
];
const PEER_NAMES =
  /(?:^|[_\s])(?:peer|series|node|host|hostname|worker|instance|server|sender|source|member|client|device|pod|name|id|monitor|target|ip|address|url|endpoint)(?:$|[_\s])/i;
/** Numbers are senders in `node` or `node_id`, but the status of one in `node_1` or `node_load`. */
const NUMBERED_PEER_NAMES =
  /(?:^|_)(?:peer|series|node|host|worker|instance|server|sender|source|member|client|device|pod|name|monitor|target|ip|address|id|no|nr|num|number|index)$/;
/** The address of one sender can change. */
const ADDRESS_NAMES = /(?:^|[_\s])(?:ip|address)$/i;
const LOG_NAMES = /^[@_]?(?:line|log|message|msg|raw|content|body)$/i;
const NO_PEER_NAMES = /status|state|level|type|event|queue|message|error|version|reason/i;

/** `seq`, `SeqNo`, `sequence number`, `hb_seq` or `heartbeat_no`; but TCP counts bytes. */
const SEQ_NAME =
  /^(?!tcp)(?:\p{L}+_)?(?:seq|sequence|sequenz)(?:_?(?:no|nr|num|number|nummer|id))?$|^(?:heartbeat|beat|hb|packet|message|msg|ping|probe)_(?:no|nr|num|number|seq)$/u;

export function isSeqName(name: string): boolean {
  return SEQ_NAME.test(plainName(name));
}

/** Names of columns with times that count from any start. */
const CLOCK_NAME =
  /^(?:t|time|timestamp|ts|zeit|elapsed|uptime|at)$|arriv|receiv|recv|heard|seen|beat|(?:^|_)(?:time|timestamp)$/;
const NO_CLOCK = /interval|delay|latency|rtt|duration|timeout|gap|trip|sent|send/;
const UNIT_NAMES: Readonly<Record<TimeUnit, RegExp>> = {
  s: /_(?:s|secs?|seconds?|sekunden)$/,
  ms: /_(?:ms|msecs?|millis|milliseconds?|millisekunden)$/,
  us: /_(?:[uμ]s|usecs?|micros|microseconds?|mikrosekunden)$/,
  ns: /_(?:ns|nsecs?|nanos|nanoseconds?|nanosekunden)$/,
};

/** `time_s` or `Time (s)` is the time in seconds. @param given unit, by the user */
export function withoutUnit(
  name: string,
  given?: TimeUnit,
): { readonly stem: string; readonly unit?: TimeUnit } {
  const plain = plainName(name);
  const [own, end] = Object.entries(UNIT_NAMES).find(([, unit]) => unit.test(plain)) ?? [];
  const unit = given ?? (own as TimeUnit | undefined);
  return { stem: end ? plain.replace(end, '') : plain, ...(unit && { unit }) };
}

/** The unit of a column with times that count from any start. */
function clockUnit(name: string, given: TimeUnit | undefined): TimeUnit | undefined {
  const { stem, unit } = withoutUnit(name, given);
  return CLOCK_NAME.test(stem) && !NO_CLOCK.test(stem) ? unit : undefined;
}

/** Undefined if no column has times. @param given unit of times that are no dates */
export function arrivalsIn(
  records: readonly (readonly string[])[],
  given?: TimeUnit,
  layout?: readonly string[],
): ArrivalColumns | undefined {
  const dated = records.findIndex((cells) => cells.some(isTime));
  const head = dated < 0 ? records.findIndex((cells) => cells.some((name) => clockUnit(name, given))) : -1;
  const clocks = (records[head] ?? []).map((name) => clockUnit(name, given));
  const isClock = (cell: string, column: number): boolean =>
    clocks[column] !== undefined && CLOCK_TIME.test(cell.trim());
  const hasClock = records.some((cells, i) => i > head && cells.some(isClock));
  const first = dated >= 0 ? dated : hasClock ? head + 1 : -1;
  if (first < 0) return undefined;
  const rows = records.slice(first);
  const usualWidth = records[head]?.length ?? mostCommonLength(rows);
  const hasNames = (cells: readonly string[]): boolean => cells.some((cell) => /\p{L}/u.test(cell));
  const above = records.slice(0, first);
  // exporters differ in whether they write the empty cells at the end of a line
  const headerCells =
    records[head] ??
    above.findLast((cells) => cells.length === usualWidth && isHeader(cells, rows[0]!)) ??
    above.findLast((cells) => cells.length > 1 && isHeader(cells, rows[0]!)) ??
    above.findLast((cells) => cells.length === usualWidth && hasNames(cells));
  const header = (headerCells ?? []).map((cell) => cell.trim());
  const width = Math.max(usualWidth, header.findLastIndex((name) => name !== '') + 1);
  if (layout) checkLayout(layout, width);
  const cellsOf = (column: number): string[] =>
    rows.map((cells) => cells[column]?.trim() ?? '').filter((cell) => !EMPTY.test(cell));
  const columns = Array.from({ length: width }, (_, column) => ({ column, cells: cellsOf(column) }));
  const times = columns.filter(({ cells, column }) =>
    dated < 0 ? cells.some((cell) => isClock(cell, column)) : cells.length > 0 && mostly(cells, isTime),
  );
  const named = ARRIVAL_NAMES.map((name) => times.filter(({ column }) => name.test(header[column] ?? '')));
  const [guessedTime] = [...named, times].find((some) => some.length > 0) ?? [];
  const time = layout ? columns[layout.indexOf('time')] : guessedTime;
  if (!time) return undefined;
  const date = columns.find(({ cells }) => cells.length > 0 && mostly(cells, (cell) => DATE.test(cell)));
  const others = columns.filter((one) => !times.includes(one) && one !== date && one.cells.length > 0);
  const numbers = others.filter(({ cells }) => mostly(cells, isValue));
  const seq = layout
    ? columns[layout.indexOf('seq')]
    : numbers.find(({ column }) => isSeqName(header[column] ?? ''));
  const isPeer = ({ column }: { column: number }): boolean => PEER_NAMES.test(header[column] ?? '');
  const names = others.filter((one) => {
    const name = header[one.column] ?? '';
    const topic = topicOf(name);
    if (one === seq || (topic !== undefined && !NUMBERED_PEER_NAMES.test(plainName(name)))) return false;
    if (numbers.includes(one))
      return isPeer(one) && NUMBERED_PEER_NAMES.test(plainName(name)) && one.cells.every(isId);
    if (isPeer(one)) return true;
    // names of senders are printed and stored; a bare `key` is that of a series
    if (SECRET_NAME.test(name) && plainName(name) !== 'key') return false;
    // each row has a sender, but only some have a remark
    return (
      one.cells.length > rows.length / 2 &&
      mostly(one.cells, (cell) => NAME.test(cell)) &&
      !NO_PEER_NAMES.test(name) &&
      !one.cells.some(statusWordIn)
    );
  });
  const countOf = ({ cells }: { cells: readonly string[] }): number => new Set(cells).size;
  // a sender has many rows, and an id of the row only one
  const repeated = names.filter((one) => countOf(one) < one.cells.length || rows.length === 1);
  const [guessedPeer] = (repeated.length > 0 ? repeated : names).toSorted(
    (a, b) => Number(isPeer(b)) - Number(isPeer(a)) || countOf(b) - countOf(a),
  );
  // the same text in each row, beside several series of 1 and 0
  const isNote =
    guessedPeer !== undefined &&
    !isPeer(guessedPeer) &&
    countOf(guessedPeer) === 1 &&
    numbers.filter(({ cells }) => cells.every((cell) => [0, 1].includes(numberIn(cell)))).length > 1;
  const peer = layout ? columns[layout.indexOf('peer')] : isNote ? undefined : guessedPeer;
  const isNamed = peer !== undefined && isPeer(peer) && named.some((some) => some.length > 0);
  const hasStatus =
    named.some((some) => some.length > 0) && numbers.some(({ column }) => topicOf(header[column] ?? ''));
  const hasOutcomes = others.some(({ column, cells }) => holdsOutcomes(header[column] ?? '', cells));
  const usedDate = mostly(time.cells, (cell) => OF_DAY.test(cell)) ? date : undefined;
  const sent = times.find((one) => one !== time && /sen[td]/i.test(header[one.column] ?? ''));
  const used = new Set([time, usedDate, peer, seq, sent]);
  return {
    header,
    start: first,
    width,
    time: time.column,
    sent: sent?.column,
    unit: clocks[time.column],
    date: usedDate?.column,
    peer: peer?.column,
    isPeerGuessed:
      !layout && peer !== undefined && (!isPeer(peer) || ADDRESS_NAMES.test(header[peer.column]!)),
    seq: seq?.column,
    isOwnSeq: seq !== undefined && !countsRows(rows, seq.column, peer?.column),
    others: columns.filter((one) => !used.has(one)).map(({ column }) => column),
    ...(layout && { statuses: layout.flatMap((role, column) => (role === 'status' ? [column] : [])) }),
    isPlain:
      hasOutcomes ||
      (!header.some((name) => LOG_NAMES.test(name)) &&
        (isNamed ||
          (mostly(rows, (cells) => cells.length === width) &&
            (hasStatus ||
              others.every(
                (one) => numbers.includes(one) || mostly(one.cells, (cell) => NAME.test(cell)),
              ))))),
  };
}

const ROLES = ['time', 'peer', 'seq', 'status', '-'];

function checkLayout(layout: readonly string[], width: number): void {
  const where = 'flag --columns';
  for (const role of layout) {
    if (!ROLES.includes(role))
      throw new FlatlineError('unknown-name', `unknown column "${role}"${didYouMean(role, ROLES)}`, {
        where,
        fix: `use ${ROLES.join(', ')}`,
      });
    if (role !== '-' && role !== 'status' && layout.indexOf(role) !== layout.lastIndexOf(role))
      throw new FlatlineError('invalid-value', `duplicate column "${role}"`, { where });
  }
  if (layout.length !== width || !layout.includes('time'))
    throw new FlatlineError(
      'invalid-value',
      `expected a role for each of the ${width} columns, including one "time"`,
      {
        where,
        fix: 'use - for columns to ignore, such as --columns time,peer,status,-',
      },
    );
}

/** A header has a name above each time, and no title does that. */
function isHeader(cells: readonly string[], firstRow: readonly string[]): boolean {
  const names = cells.filter((cell) => /\p{L}/u.test(cell)).length;
  return (
    names > firstRow.length / 2 &&
    firstRow.every((cell, column) => !isTime(cell) || /\p{L}/u.test(cells[column] ?? ''))
  );
}

function mostCommonLength(rows: readonly (readonly string[])[]): number {
  const groups = [...Map.groupBy(rows, (cells) => cells.length)];
  return groups.sort(([, a], [, b]) => b.length - a.length)[0]![0];
}

/** A number in any spelling, or a status word in its place. */
function isValue(cell: string): boolean {
  return !IPV4.test(cell) && (!Number.isNaN(numberIn(cell)) || statusWordIn(cell) !== undefined);
}

/** Up and down, or 1 and 0, as a monitor writes them. The status of a log is a level, such as `info` or `error`. */
function holdsOutcomes(name: string, cells: readonly string[]): boolean {
  const topic = topicOf(name);
  if (topic !== 'status' && topic !== 'success') return false;
  return (
    cells.some((cell) => statusWordIn(cell) === 'up' || numberIn(cell) === 1) &&
    mostly(cells, (cell) => statusWordIn(cell) !== undefined || [0, 1].includes(numberIn(cell)))
  );
}

function isId(cell: string): boolean {
  return /^\d[\d,.]*$/.test(cell) && Number.isInteger(numberIn(cell));
}

/** Whether the numbers go on from one sender to the next: their ranges overlap, but no two senders have the same one. */
function countsRows(rows: readonly (readonly string[])[], seq: number, peer: number | undefined): boolean {
  const byPeer = Map.groupBy(rows, (cells) => (peer === undefined ? '' : cells[peer]));
  const numbers = [...byPeer.values()].map((own) => new Set(own.map((cells) => Number(cells[seq]))));
  const ranges = numbers.map((own) => [Math.min(...own), Math.max(...own)] as const);
  const isShared = new Set(numbers.flatMap((own) => [...own])).size < sumBy(numbers, (own) => own.size);
  return (
    !isShared &&
    ranges.some(([low], i) => ranges.some(([from, until], k) => k !== i && from < low && low < until))
  );
}

export function isTime(cell: string): boolean {
  return cell.length < 60 && TIME.test(cell.trim());
}

function mostly<T>(items: readonly T[], test: (item: T) => boolean): boolean {
  return items.filter(test).length > 0.8 * items.length;
}
