import { defineWrapper, withAdjustedDeadline } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import { positiveDuration } from '../../harness/base/util/unit-schemas.ts';

/**
 * Cassandra's local pause guard: after a pause of its own, an observer suspects no peer for a while, because
 * it may have caused the silence itself.
 */
export default defineWrapper<Ms>({
  name: 'pauseGuard',
  cite: 'FailureDetector.java, cassandra.max_local_pause_in_ms (apache/cassandra@07242de); HDFS HeartbeatManager; Redis Sentinel TILT',
  value: positiveDuration.describe(
    'If the observer itself pauses for longer than this, it raises no new suspicions for the same length of time. Shorter: covers shorter pauses, but protects for less time.',
  ),
  wrap: (inner, guard) => {
    let guardedUntil = Number.NEGATIVE_INFINITY;
    let deadline: Ms = Number.POSITIVE_INFINITY;
    const guarded = withAdjustedDeadline(inner, (innerDeadline, at) => {
      deadline = innerDeadline;
      // If a heartbeat's own deadline has already passed, the peer stays suspected, even just after a pause
      // of the observer.
      return innerDeadline <= at ? innerDeadline : Math.max(innerDeadline, guardedUntil);
    });
    return {
      ...guarded,
      stalled(from, until) {
        const current = guarded.stalled ? guarded.stalled(from, until) : deadline;
        if (until - from > guard) guardedUntil = until + guard;
        return Math.max(current, guardedUntil);
      },
    };
  },
});
