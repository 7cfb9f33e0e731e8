import { defineWrapper } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import {
  forwardAnnouncements,
  listRows,
  type UpcomingHeartbeats,
} from '../../harness/base/upcoming-heartbeats.ts';
import { positiveDuration } from '../../harness/base/util/unit-schemas.ts';

/**
 * Chen's cutoff ignores heartbeats that took too long to arrive. With a fixed timeout, detection then takes
 * at most the timeout plus the cutoff. It needs synchronized clocks. In traces without sending times it has
 * no effect.
 */
export default defineWrapper<Ms>({
  name: 'cutoff',
  cite: 'Chen, Toueg, Aguilera, On the Quality of Service of Failure Detectors, IEEE ToC 51(5), 2002, SFD',
  value: positiveDuration.describe(
    'Heartbeats that take longer than this to arrive are ignored. Needs synchronized clocks. Shorter: a tighter bound on detection time, but more false positives.',
  ),
  wrap: (inner, maxDelay) => {
    let deadline: Ms | undefined;
    return {
      heartbeat(at, seq, sentAt) {
        if (at - sentAt <= maxDelay) deadline = inner.heartbeat(at, seq, sentAt);
        // An ignored heartbeat leaves the deadline unchanged. Until a heartbeat is accepted, the peer stays
        // suspected.
        return deadline ?? at;
      },
      ...forwardAnnouncements(inner, (upcoming) => dropLateHeartbeats(upcoming, maxDelay)),
      ...(inner.overtaken && {
        overtaken(at: Ms, seq: number, sentAt: Ms) {
          if (at - sentAt <= maxDelay) inner.overtaken!(at, seq, sentAt);
        },
      }),
      ...(inner.suspicion && { suspicion: (now: Ms) => inner.suspicion!(now) }),
      ...(inner.stalled && {
        stalled(from: Ms, until: Ms) {
          const postponed = inner.stalled!(from, until);
          if (deadline === undefined) return until;
          deadline = postponed;
          return deadline;
        },
      }),
    };
  },
});

function dropLateHeartbeats(upcoming: UpcomingHeartbeats, maxDelay: Ms): UpcomingHeartbeats {
  const { at, seq, sentAt, stalls, onLateTrust } = upcoming;
  const rows = listRows(upcoming).filter((row) => at[row]! - sentAt[row]! <= maxDelay);
  const pick = (column: ArrayLike<number>): number[] => rows.map((row) => column[row]!);
  return {
    at: pick(at),
    seq: pick(seq),
    sentAt: pick(sentAt),
    from: 0,
    to: rows.length,
    stalls,
    onLateTrust,
  };
}
