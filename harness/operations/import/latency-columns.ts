/** Finds the columns of a table that hold the latency of its probes. */
import { formatTruncatedList } from '../../base/util/text.ts';
import type { ArrivalTableLayout } from './arrival-columns.ts';
import type { ColumnValueStatistics } from './column-statistics.ts';
import { isDurationText } from './latencies.ts';
import {
  chooseWholeLatency,
  findHostInName,
  findLatencyUnit,
  isLatencyName,
  isOtherQuantityName,
} from './latency-names.ts';
import { isAddress } from './status-text.ts';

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
  return isLatencyName(name) && (!profile.isBinary || findLatencyUnit(name) !== undefined);
}

/**
 * Returns undefined if no column looks like a latency.
 * @param senderColumns The status column of each sender, in a table with a column per sender.
 */
export function findLatencyColumns(
  table: ArrivalTableLayout,
  profiles: ReadonlyMap<number, ColumnValueStatistics>,
  senderColumns: readonly number[] | undefined,
): LatencyColumns | undefined {
  const { header, latencies: marked = [] } = table;
  const found = [...profiles]
    .filter(([column, profile]) =>
      marked.length > 0 ? marked.includes(column) : holdsLatencies(header[column] ?? '', profile),
    )
    .map(([column]): NamedColumn => ({ column, name: header[column] ?? '' }));
  if (found.length === 0) return undefined;
  const allowed = found.filter(
    ({ column }) => marked.length > 0 || (table.statuses?.includes(column) ?? true),
  );
  const chosen = senderColumns
    ? senderColumns.map((column) => findLatencyOfSender(column, header[column] ?? '', allowed))
    : [marked.length === 1 ? allowed[0] : chooseWholeLatency(allowed)];
  const used = chosen.filter((latency) => latency !== undefined);
  if (used.length > 0) return { chosen: chosen.map((latency) => latency?.column), place: formatPlace(used) };
  const cause =
    allowed.length === 0 ? '--columns skips it' : 'it is unclear which column times the whole probe';
  return { chosen: [], place: formatPlace(found), problem: `${cause}; mark it as latency in --columns` };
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
