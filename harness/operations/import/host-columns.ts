/** Finds the tables whose rows have several hosts in a way that a single column of senders would hide. */
import type { ArrivalTableLayout } from './arrival-columns.ts';
import { normalizeColumnName } from './column-names.ts';
import type { ColumnValueStatistics } from './column-statistics.ts';
import { mayNameHost, mayNameMeasuredHost } from './host-results.ts';
import { holdsLatencies } from './latency-columns.ts';
import { findHostInName } from './latency-names.ts';
import { isAddress } from './status-text.ts';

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
  { header, peer, statuses }: ArrivalTableLayout,
  profiles: ReadonlyMap<number, ColumnValueStatistics>,
): number | undefined {
  if (peer === undefined || statuses) return undefined;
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
