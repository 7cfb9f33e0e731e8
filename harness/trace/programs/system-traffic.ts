/** Reads the traffic of a real system from the journals of its nodes. */
import { RECORD_KIND } from '../journal.ts';
import type { NodeJournal } from '../pattern-journals.ts';
import type { RecordedTrial, TrialEnd } from '../trace.ts';

/**
 * Sums the `RECORD_KIND.traffic` records. All messages of a real system have one type, because flatline
 * cannot tell heartbeats from other messages. The result is empty if the journals have no such record.
 */
export function readSystemTraffic(
  journals: readonly NodeJournal[],
  { keepaliveNodes }: TrialEnd,
): RecordedTrial['traffic'] {
  const totals = { messages: 0, bytes: 0, wireBytes: 0 };
  let isMeasured = false;
  for (const { journal } of journals) {
    for (const i of journal.indexesOf(RECORD_KIND.traffic)) {
      isMeasured = true;
      totals.messages += journal.seq(i);
      totals.bytes += journal.other(i);
      totals.wireBytes += journal.size(i);
    }
  }
  // The relays cannot see keepalive probes, which are all the traffic of a program that sends nothing else.
  const isHidden = keepaliveNodes !== undefined && totals.messages === 0;
  return isMeasured && !isHidden ? { system: totals } : {};
}
