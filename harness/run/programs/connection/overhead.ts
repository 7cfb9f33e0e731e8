/** Turns the measurements of one end into journal records. */
import type { Ms } from '../../../base/model/cluster.ts';
import { type JournalRecord, RECORD_KIND } from '../../../trace/journal.ts';
import type { MeteredTraffic } from './client-link.ts';
import type { RoleUsage } from './role-messages.ts';

export function buildUsageRecord({ cpuTime, rss }: RoleUsage, at: Ms): JournalRecord {
  return { kind: RECORD_KIND.usage, at, other: 1000 * cpuTime, size: Math.round(rss / 1024) };
}

/** Returns the record of the traffic between two readings. */
export function buildTrafficRecord(sent: MeteredTraffic, previous: MeteredTraffic, at: Ms): JournalRecord {
  return {
    kind: RECORD_KIND.traffic,
    at,
    seq: sent.messages - previous.messages,
    other: sent.payloadBytes - previous.payloadBytes,
    size: sent.wireBytes - previous.wireBytes,
  };
}
