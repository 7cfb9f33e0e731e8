import { defineWrapper } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import { positiveDuration } from '../../harness/base/util/unit-schemas.ts';

/**
 * Models probes with a timeout: a reply that takes longer counts as lost. A peer that is suspected as a
 * result starts afresh, like a restarted container or a node that rejoins. A peer that is always too slow is
 * therefore suspected repeatedly.
 */
export default defineWrapper<Ms>({
  name: 'answerTimeout',
  cite: 'kubernetes pkg/kubelet/prober/worker.go; Elasticsearch FollowersChecker.java; Ray gcs_health_check_manager.cc',
  value: positiveDuration.describe(
    'Probe timeout. A slower reply counts as lost. Needs synchronized clocks. Shorter: more false positives.',
  ),
  wrap: (inner, limit) => {
    let deadline: Ms = Number.NEGATIVE_INFINITY;
    let lastArrival: Ms = Number.NEGATIVE_INFINITY;
    return {
      heartbeat(at, seq, sentAt) {
        // The peer is new, or was already suspected when its previous heartbeat arrived.
        const startsAfresh = lastArrival >= deadline;
        if (startsAfresh || at - sentAt <= limit) deadline = inner.heartbeat(at, seq, sentAt);
        lastArrival = at;
        return deadline;
      },
      ...(inner.overtaken && {
        overtaken(at: Ms, seq: number, sentAt: Ms) {
          if (at - sentAt <= limit) inner.overtaken!(at, seq, sentAt);
        },
      }),
      ...(inner.suspicion && { suspicion: (now: Ms) => inner.suspicion!(now) }),
      ...(inner.stalled && {
        stalled(from: Ms, until: Ms) {
          deadline = inner.stalled!(from, until);
          return deadline;
        },
      }),
    };
  },
});
