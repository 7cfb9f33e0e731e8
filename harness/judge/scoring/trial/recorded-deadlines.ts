/** An observer states no deadlines. Its recorded suspicions give those that passed, and all others are unknown. */
import type { Detector } from '../../../base/detector.ts';
import { partitionPoint, upperBound } from '../../../base/stats/arrays.ts';
import type { OpinionChange } from '../../../trace/trace.ts';

/**
 * Returns a detector that repeats an observer's opinions. An unknown deadline is infinite.
 * @param arrivals the heartbeats that the detector will be given
 */
export function repeatOpinions(changes: readonly OpinionChange[], arrivals: Float64Array): Detector {
  return {
    heartbeat(at) {
      const nextArrival = arrivals[upperBound(arrivals, at)] ?? Number.POSITIVE_INFINITY;
      const after = partitionPoint(changes.length, (i) => changes[i]!.at <= at);
      // A report can follow its heartbeat by a moment.
      const isTrusted = changes[after - 1]?.state === 'trust';
      if (!isTrusted && !(changes[after]?.state === 'trust' && changes[after].at < nextArrival)) return at;
      const suspicion = changes[isTrusted ? after : after + 1];
      return suspicion && suspicion.at <= nextArrival ? suspicion.at : Number.POSITIVE_INFINITY;
    },
  };
}
