import { defineWrapper } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model.ts';
import { positiveDuration } from '../../harness/base/util/units.ts';

/**
 * For probes with a time limit: an answer that takes longer is none. A peer that is suspected for it starts anew, as a container does that is
 * restarted, or a node that joins again. So a peer that is always too slow is suspected again and again.
 */
export default defineWrapper<Ms>({
  name: 'answerTimeout',
  cite: 'kubernetes pkg/kubelet/prober/worker.go; Elasticsearch FollowersChecker.java; Ray gcs_health_check_manager.cc',
  value: positiveDuration.describe(
    'Probe timeout. A slower reply counts as lost. Needs synchronized clocks. Shorter: more false positives.',
  ),
  wrap: (inner, limit) => {
    let [deadline, last]: [Ms, Ms] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY];
    return {
      heartbeat(at, seq, sentAt) {
        // suspected since the last one came, or new
        const startsAnew = last >= deadline;
        if (startsAnew || at - sentAt <= limit) deadline = inner.heartbeat(at, seq, sentAt);
        last = at;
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
