/** Finds the columns of a table that hold the latency of its probes, or the results of further hosts. */
import { formatTruncatedList } from '../../../base/util/text.ts';
import { isDurationText } from '../latencies.ts';
import {
  chooseWholeLatency,
  findHostInName,
  findUnitInName,
  isLatencyName,
  isOtherQuantityName,
  normalizeColumnName,
} from '../names.ts';
import { mayNameHost, mayNameMeasuredHost } from '../status/host-results.ts';
import { isAddress } from '../status/text.ts';
import type { ColumnValueStatistics } from './column-statistics.ts';
import { findColumns, type TableLayout } from './layout.ts';

export interface LatencyColumns {
  /** The latency column of each sender in a table with a column per sender, or else the only one. */
  readonly chosen: readonly (number | undefined)[];
  /** Where the chosen columns are, or the columns that look like a latency if none was chosen. */
  readonly place: string;
  /** Why no column was chosen. */
  readonly problem?: string;
}

interface NamedColumn {
  readonly column: number;
  readonly name: string;
}

/** Matches the names that stand for a running clock as often as for a latency. */
const CLOCK_OR_LATENCY = /elapsed|^time|duration/i;

/** Returns whether a column looks like a latency, by its name or by the units in its cells. */
export function holdsLatencies(name: string, profile: ColumnValueStatistics): boolean {
  const values = [...profile.values].filter((value) => /\d/.test(value));
  if (values.length === 0 || isOtherQuantityName(name)) return false;
  if (CLOCK_OR_LATENCY.test(name) && profile.isCounter) return false;
  if (values.filter(isDurationText).length > values.length / 2) return true;
  if (isAddress(name))
    return profile.isNumeric && !profile.isBinary && profile.httpOks <= profile.numbers / 2;
  // A column `ping` of ones and zeros is a status.
  return isLatencyName(name) && (!profile.isBinary || findUnitInName(name) !== undefined);
}

/**
 * Returns undefined if no column looks like a latency.
 * @param senderColumns The status column of each sender, in a table with a column per sender.
 */
export function findLatencyColumns(
  table: TableLayout,
  profiles: ReadonlyMap<number, ColumnValueStatistics>,
  senderColumns: readonly number[] | undefined,
): LatencyColumns | undefined {
  const { header } = table;
  const marked = findColumns(table, 'latency');
  const found = [...profiles]
    .filter(([column, profile]) =>
      marked.length > 0 ? marked.includes(column) : holdsLatencies(header[column] ?? '', profile),
    )
    .map(([column]): NamedColumn => ({ column, name: header[column] ?? '' }));
  if (found.length === 0) return undefined;
  const chosen = senderColumns
    ? senderColumns.map((column) => findLatencyOfSender(column, header[column] ?? '', found))
    : [marked.length === 1 ? found[0] : chooseWholeLatency(found)];
  const used = chosen.filter((latency) => latency !== undefined);
  if (used.length > 0) return { chosen: chosen.map((latency) => latency?.column), place: formatPlace(used) };
  const problem = `it is unclear which column times the whole probe; mark it, as in --columns "${found[0]!.column + 1}=latency"`;
  return { chosen: [], place: formatPlace(found), problem };
}

/** Returns a sender's status column if that is a latency, or else a column such as `db1_ms` for `db1_up`. */
function findLatencyOfSender(
  statusColumn: number,
  statusName: string,
  latencies: readonly NamedColumn[],
): NamedColumn | undefined {
  const host = findHostInName(statusName);
  return (
    latencies.find(({ column }) => column === statusColumn) ??
    latencies.find(({ name }) => findHostInName(name) === host)
  );
}

function formatPlace(columns: readonly NamedColumn[]): string {
  return `in ${formatTruncatedList(columns.map(({ column, name }) => (name ? `"${name}"` : `column ${column + 1}`)))}`;
}

/** Matches the number or letter that tells `host1` from `host2`, or `host_a` from `host_b`. */
const INDEX_SUFFIX = /(?:_?\d+|_[a-z])$/;

/** Returns whether a column holds the latency of one host, as `db1_ms` or `192.0.2.1` does. */
export function isHostLatencyColumn(name: string, profile: ColumnValueStatistics): boolean {
  if (isAddress(name)) return profile.isNumeric;
  if (!holdsLatencies(name, profile)) return false;
  return isAddress(name.split(/[ _]/)[0]!) || mayNameMeasuredHost(findHostInName(name));
}

/**
 * Returns a second column of hosts with results of its own, as in `host1,status1,host2,status2`. In
 * `source,target,status`, both names belong to one result.
 */
export function findSecondHostColumn(
  { header, roles }: TableLayout,
  profiles: ReadonlyMap<number, ColumnValueStatistics>,
): number | undefined {
  const peer = roles.indexOf('peer');
  if (peer < 0) return undefined;
  const getStem = (column: number): string =>
    normalizeColumnName(header[column] ?? '').replace(INDEX_SUFFIX, '');
  const isFollowedByResult = (column: number): boolean => {
    const next = profiles.get(column + 1);
    if (!next || getStem(column + 1) !== getStem(peer + 1)) return false;
    return next.hasStatusWords || next.isNumeric;
  };
  if (!isFollowedByResult(peer)) return undefined;
  return [...profiles].find(([column, { filled, values, isNumeric, hasStatusWords }]) => {
    const holdsNames =
      filled > 0 &&
      !isNumeric &&
      !hasStatusWords &&
      [...values].every((name) => mayNameHost(name) && !name.includes(' '));
    const isSameKind =
      header.length > 0 ||
      profiles.get(column + 1)?.hasStatusWords === profiles.get(peer + 1)!.hasStatusWords;
    return holdsNames && getStem(column) === getStem(peer) && isFollowedByResult(column) && isSameKind;
  })?.[0];
}
