/**
 * Finds the columns of a table that say whether a probe succeeded, and interprets their cells. The choice
 * uses statistics of the whole table.
 */

import { FlatlineError } from '../../../base/util/errors.ts';
import { containsFailureWord, EMPTY_CELL_REGEX, parseCellNumber, parseStatusWord } from '../cell-values.ts';
import type { ImportFormatOptions } from '../define.ts';
import { type ColumnValueKind, classifyColumnName, isGenericColumnName, isLatencyName } from '../names.ts';
import type { ColumnValueStatistics } from './column-statistics.ts';
import { isHostLatencyColumn } from './latency-columns.ts';
import { findColumns, isTimeRole, type TableLayout } from './layout.ts';

/**
 * What a status cell says about a probe. `absent` means that this sender was not probed in this row.
 * `unknown` means that only the user can interpret the value.
 */
type AttemptOutcome = 'heard' | 'lost' | 'absent' | 'unknown';

interface StatusColumn {
  readonly column: number;
  /** Interprets a status cell. It must be called once per row, in file order, because it can keep state. */
  outcomeOf(cell: string, sender: string, row: readonly string[]): AttemptOutcome;
}

export interface DetectedStatusColumns {
  readonly columns: readonly StatusColumn[];
  /** Whether each column holds the status of a different sender, as in Grafana exports. */
  readonly isWide: boolean;
}

interface ProfiledColumn {
  readonly column: number;
  readonly name: string;
  readonly kind: ColumnValueKind | undefined;
  readonly profile: ColumnValueStatistics;
}

type OutcomeReader = StatusColumn['outcomeOf'];

/** @param hasArrivals Whether an empty arrival time marks a loss, so that only a clear status adds to that. */
export function findStatusColumns(
  table: TableLayout,
  profiles: ReadonlyMap<number, ColumnValueStatistics>,
  { up, down }: ImportFormatOptions,
  hasArrivals: boolean,
): DetectedStatusColumns {
  const candidates = [...profiles].map(([column, profile]): ProfiledColumn => {
    const name = table.header[column] ?? '';
    const kind = name === '' ? classifyUnnamedColumn(profile) : classifyColumnName(name);
    return { column, name, kind: table.roles[column] === 'latency' ? 'latency' : kind, profile };
  });
  const { chosen, isSeries } = chooseColumns(table, candidates, hasArrivals);
  const isWide = isSeries && chosen.length > 1;
  if ((up || down) && chosen.length === 0)
    throw new FlatlineError('missing-value', 'no status column was recognized in the table', {
      where: `flag --${up ? 'up' : 'down'}`,
      fix: 'name it with --columns, as in --columns "3=status"',
    });
  const hasStatus = chosen.some(({ kind }) => kind !== 'latency' && kind !== 'loss');
  const listable = chosen.filter(
    ({ kind }) => isWide || !hasStatus || (kind !== 'latency' && kind !== 'loss'),
  );
  // The lists explain the columns that hold their values, and leave the others as they are.
  const isGiven = createValueMatcher([...(up ?? []), ...(down ?? [])]);
  const holding = isWide ? [] : listable.filter(({ profile }) => [...profile.values].some(isGiven));
  const listed = holding.length > 0 ? holding : listable;
  const isBesideClearStatus = (candidate: ProfiledColumn): boolean =>
    !isWide &&
    chosen.some((other) => other !== candidate && (other.profile.hasStatusWords || other.kind === 'success'));
  const latency = candidates.find(({ kind, profile }) => kind === 'latency' && profile.isNumeric);
  const columns = chosen.map((candidate) => ({
    column: candidate.column,
    outcomeOf:
      (up || down) && listed.includes(candidate)
        ? createListReader(up, down, isWide ? chosen : [candidate])
        : createCellReader(candidate, {
            isWide,
            isBesideClearStatus: isBesideClearStatus(candidate),
            latency,
          }),
  }));
  return { columns, isWide };
}

/** In a table without a header, a column of `True` and `False`, or of mostly HTTP 200, holds the status. */
function classifyUnnamedColumn(profile: ColumnValueStatistics): ColumnValueKind | undefined {
  const isBoolean = profile.isBinary && [...profile.values].every((value) => /^(?:true|false)$/i.test(value));
  const isHttp =
    profile.httpOks > profile.filled / 2 && profile.httpCodes + profile.zeros === profile.numbers;
  return (isBoolean && profile.ones >= profile.zeros) || isHttp ? 'status' : undefined;
}

function chooseColumns(
  table: TableLayout,
  candidates: readonly ProfiledColumn[],
  hasArrivals: boolean,
): { chosen: readonly ProfiledColumn[]; isSeries: boolean } {
  const { header, roles } = table;
  const hasPeer = roles.includes('peer');
  const statuses = findColumns(table, 'status');
  if (statuses.length > 0 || !roles.includes(undefined)) {
    const marked = statuses.length > 0 || hasArrivals ? statuses : findColumns(table, 'latency');
    const chosen = candidates.filter(({ column }) => marked.includes(column));
    return { chosen, isSeries: !hasPeer && !chosen.every(({ name }) => isGenericColumnName(name)) };
  }
  const isGrafana = header[roles.findIndex(isTimeRole)] === 'Time';
  const named = candidates.filter(({ name }) => name !== '');
  const filled = candidates.filter(({ profile }) => profile.filled > 0);
  if (hasArrivals) return { chosen: filled.filter(isStatus), isSeries: false };
  if (!hasPeer && !roles.includes('latency') && !filled.some(({ name }) => isGenericColumnName(name))) {
    const binary = named.filter(({ profile }) => profile.isBinary && profile.isNumeric);
    const numeric = named.filter(({ profile }) => profile.isNumeric);
    const worded = named.filter(({ profile }) => profile.hasStatusWords);
    const series = isGrafana || numeric.length === 1 ? numeric : binary;
    // If several numeric columns each stand for a sender, a column of words such as "ok" next to them is just
    // a note.
    const chosen = series.length > 1 || worded.length === 0 ? series : worded;
    if (chosen.length > 0) {
      const neverUp = named.filter(({ profile, name }) => profile.filled === 0 && resembles(name, chosen));
      return { chosen: [...chosen, ...neverUp].sort((a, b) => a.column - b.column), isSeries: true };
    }
  }
  const explicit = filled.filter(isStatus);
  const perHost = named.filter(({ name, profile }) => isHostLatencyColumn(name, profile));
  const hasOverallResult = explicit.length > 0 || filled.some(({ name }) => isGenericColumnName(name));
  if (!hasPeer && perHost.length > 1 && !hasOverallResult) {
    const neverUp = named.filter(({ name, profile }) => profile.numbers === 0 && isLatencyName(name));
    return { chosen: [...perHost, ...neverUp].sort((a, b) => a.column - b.column), isSeries: true };
  }
  const implicit = filled.filter(({ kind, profile }) => {
    const isOnlyMetric = isGrafana && filled.length === 1;
    return profile.isNumeric && (kind === 'latency' || kind === 'value' || isOnlyMetric);
  });
  // Use the latency column with the most filled cells, because another (such as TLS time) may be empty for
  // reasons other than failure.
  const fullest = implicit.toSorted((a, b) => b.profile.filled - a.profile.filled).slice(0, 1);
  return { chosen: explicit.length > 0 ? explicit : fullest, isSeries: false };
}

/**
 * Returns whether an empty column is named like one of the columns that stand for senders, as `db3` is like
 * `db1`.
 */
function resembles(name: string, series: readonly ProfiledColumn[]): boolean {
  return series.some((other) => other.name.slice(0, 2) === name.slice(0, 2));
}

function isStatus({ kind, profile }: ProfiledColumn): boolean {
  if (kind === 'failure') return profile.isNumeric;
  if (kind === 'value') return profile.isBinary || profile.hasStatusWords;
  if (kind === 'latency') return profile.numbers === 0 && profile.hasStatusWords;
  return kind !== undefined || profile.hasStatusWords;
}

/**
 * Returns a reader that applies the `--up` and `--down` lists. If only one list is given, all other values
 * mean the opposite.
 */
function createListReader(
  up: readonly string[] | undefined,
  down: readonly string[] | undefined,
  columns: readonly ProfiledColumn[],
): OutcomeReader {
  const isUp = createValueMatcher(up ?? []);
  const isDown = createValueMatcher(down ?? []);
  if (!up && columns.every((column) => marksOnlyFailures(column, isDown)))
    return (cell) => (isDown(cell) ? 'lost' : EMPTY_CELL_REGEX.test(cell) ? 'heard' : 'unknown');
  return (cell) => {
    if (isUp(cell)) return 'heard';
    if (isDown(cell) || EMPTY_CELL_REGEX.test(cell) || !down) return 'lost';
    return up ? 'unknown' : 'heard';
  };
}

/** Returns whether a column is empty for successful probes, like a column of error messages. */
function marksOnlyFailures({ kind, profile }: ProfiledColumn, isDown: (cell: string) => boolean): boolean {
  if (kind === 'latency' || profile.zeros > 0 || profile.ups > 0) return false;
  return [...profile.values].every(isDown) || (profile.numbers === 0 && profile.empty > profile.filled);
}

function createValueMatcher(values: readonly string[]): (cell: string) => boolean {
  const texts = new Set(values.map((value) => value.trim().toLowerCase()));
  const numbers = new Set(values.map(parseCellNumber).filter((value) => !Number.isNaN(value)));
  return (cell) => texts.has(cell.toLowerCase()) || numbers.has(parseCellNumber(cell));
}

/** What the other columns say about a status column. */
interface StatusContext {
  readonly isWide: boolean;
  readonly isBesideClearStatus: boolean;
  readonly latency: ProfiledColumn | undefined;
}

function createCellReader(candidate: ProfiledColumn, context: StatusContext): OutcomeReader {
  const { kind, profile } = candidate;
  const { isWide } = context;
  const readNumber = createNumberReader(candidate, context);
  return (cell, sender, row) => {
    if (EMPTY_CELL_REGEX.test(cell)) {
      if (isWide && profile.isSparse) return 'absent';
      if (kind === 'failure' && profile.filled > 0) return profile.zeros === 0 ? 'heard' : 'unknown';
      // An empty cell is unclear in a column that might only mark failures, because it could then mean
      // success.
      return profile.numbers === 0 && profile.ups === 0 && profile.filled > 0 ? 'unknown' : 'lost';
    }
    // A reason may follow a failure, as in "DOWN (timed out)". After a success, such text may take it back.
    const isFailure = parseStatusWord(cell.split(/ ?[(:]| - /, 1)[0]!) === 'down';
    const word = isFailure ? 'down' : parseStatusWord(cell);
    if (word) return word === 'up' ? 'heard' : 'lost';
    // A status cell can have text after its HTTP code, as in "503 Service Unavailable".
    const value = parseCellNumber(kind === 'status' ? cell.replace(/^([1-5]\d\d) .*/, '$1') : cell);
    if (!Number.isNaN(value)) return readNumber(value, sender, cell, row);
    return profile.isConstant && !containsFailureWord(cell) ? 'heard' : 'unknown';
  };
}

type NumberReader = (value: number, sender: string, cell: string, row: readonly string[]) => AttemptOutcome;

function createNumberReader(
  { name, kind, profile }: ProfiledColumn,
  { isWide, isBesideClearStatus, latency }: StatusContext,
): NumberReader {
  const binary = (value: number): AttemptOutcome =>
    value === 1 ? 'heard' : value === 0 ? 'lost' : 'unknown';
  if (kind === 'success') return binary;
  if (kind === 'loss') return createLossReader(name, profile, latency);
  if (kind === 'failure') {
    // A column with larger numbers counts failures, so a heartbeat may have arrived despite a nonzero value.
    const isFlag = profile.isBinary || /exit|\brc\b|errno|code/i.test(name);
    return (value) => (value === 0 ? 'heard' : isFlag ? 'lost' : 'unknown');
  }
  if (kind === 'status') {
    return (value, _, cell) => {
      if (value >= 200 && value < 400) return 'heard';
      if ((value >= 500 && value < 600) || (value <= 0 && profile.httpCodes > 0)) return 'lost';
      // A column of mostly zeros is unclear, because exit codes and Nagios use 0 for success.
      const isClear = /\p{L}/u.test(cell) || (profile.isBinary && profile.ones >= profile.zeros);
      if (isClear) return binary(value);
      return value === 0 && isBesideClearStatus ? 'heard' : 'unknown';
    };
  }
  if (profile.isBinary && kind !== 'latency') {
    // A single column that is mostly 0 could just as well be a failure flag.
    const isClear = isWide || kind === 'value' || profile.ones >= profile.zeros;
    return isClear ? binary : (value) => (value === 1 ? 'heard' : 'unknown');
  }
  if (profile.isCounter && kind !== 'latency') return createCounterReader();
  // A latency of 0 counts as a reply only if the smallest positive latency is 1, which suggests rounding.
  // Otherwise it is unclear, because probes also write 0 or -1 for "no reply".
  const isZeroRounded = kind === 'latency' && profile.minPositive === 1;
  const looksLikeHttp = kind !== 'latency' && profile.httpOks > profile.numbers / 2;
  return (value) => {
    if (looksLikeHttp && value >= 400) return 'unknown';
    if (value >= profile.timeoutValue) return 'unknown';
    if (value > 0 || (value === 0 && isZeroRounded)) return 'heard';
    return value < 0 && kind === 'latency' ? 'lost' : 'unknown';
  };
}

/**
 * A loss may be a percentage, a fraction, or a count of lost packets. Any loss below the column's maximum is
 * partial. At the maximum, a latency shows that some reply came.
 */
function createLossReader(
  name: string,
  { hasPercentSign, max }: ColumnValueStatistics,
  latency: ProfiledColumn | undefined,
): NumberReader {
  const isPercent = hasPercentSign || /%|pct|percent/i.test(name) || max === 100;
  return (value, _sender, _cell, row) => {
    if (value < 0 || (isPercent && value > 100)) return 'unknown';
    if (isPercent) return value === 100 ? 'lost' : 'heard';
    if (value === 0 || value < max || !Number.isInteger(value)) return 'heard';
    if (!latency) return value === 1 ? 'lost' : 'unknown';
    const roundTrip = parseCellNumber(row[latency.column] ?? '');
    if (!(roundTrip > 0) || roundTrip >= latency.profile.timeoutValue) return 'lost';
    return value === 1 ? 'unknown' : 'heard';
  };
}

/** Returns a reader for a counter column, in which a heartbeat has arrived only if the value changed. */
function createCounterReader(): NumberReader {
  const lastBySender = new Map<string, number>();
  return (value, sender) => {
    const hasChanged = lastBySender.get(sender) !== value;
    lastBySender.set(sender, value);
    return hasChanged ? 'heard' : 'absent';
  };
}
