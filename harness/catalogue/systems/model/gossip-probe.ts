/** The faults that fail no probe of a SWIM system, and so need no refutation by gossip. */
import type { GossipProbe } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';

/** Returns the longest outage after which the repetition of a lost datagram is answered in time. */
export function findOutageWithinProbe({ timeout, retryAfter }: GossipProbe, roundTrip: Ms): Ms {
  // A repetition over TCP needs one round trip to connect.
  if (retryAfter === undefined || retryAfter + 2 * roundTrip >= timeout) return 0;
  return Math.max(0, retryAfter - roundTrip);
}
