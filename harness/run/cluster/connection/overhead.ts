/** Turns the counters of a role's process into journal records. */
import type { Ms } from '../../../base/model.ts';
import { computeWireCost } from '../../../base/wire.ts';
import { type JournalRecord, RECORD_KIND } from '../../../trace/journal.ts';
import type { RoleCounters } from './role-messages.ts';

/**
 * Returns the records of the usage so far, and of the traffic since the previous sample. Each write counts as a
 * message. The payload is measured, and the bytes on the wire are computed from the mean size of a write.
 */
export function buildOverheadRecords(
  counters: RoleCounters,
  previous: RoleCounters,
  at: Ms,
): JournalRecord[] {
  const writes = counters.writes - previous.writes;
  const payload = counters.bytesSent - previous.bytesSent;
  const wireBytes = writes === 0 ? payload : writes * computeWireCost('stream', payload / writes).bytes;
  return [
    { kind: RECORD_KIND.usage, at, other: 1000 * counters.cpuTime, size: Math.round(counters.rss / 1024) },
    { kind: RECORD_KIND.traffic, at, seq: writes, other: payload, size: Math.round(wireBytes) },
  ];
}
