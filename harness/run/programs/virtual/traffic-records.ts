/** Turns the traffic of a machine into journal records. */
import type { Ms } from '../../../base/model/cluster.ts';
import { type JournalRecord, RECORD_KIND } from '../../../trace/journal.ts';
import type { HostTraffic } from './network/host.ts';

/** A record has 32 bits for the bytes on the wire, which a long trial exceeds. */
const MAX_WIRE_BYTES_PER_RECORD = 2 ** 31;

/** Returns at least one record, so that no traffic is reported as 0, and not as unmeasured. */
export function buildTrafficRecords(
  { writes, payloadBytes, wireBytes }: HostTraffic,
  at: Ms,
): JournalRecord[] {
  const count = Math.max(1, Math.ceil(wireBytes / MAX_WIRE_BYTES_PER_RECORD));
  const takeShare = (total: number, i: number): number =>
    Math.round((total * (i + 1)) / count) - Math.round((total * i) / count);
  return Array.from({ length: count }, (_, i) => ({
    kind: RECORD_KIND.traffic,
    at,
    seq: takeShare(writes, i),
    other: takeShare(payloadBytes, i),
    size: takeShare(wireBytes, i),
  }));
}
