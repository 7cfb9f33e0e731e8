/**
 * The safety margin of a recommendation: each long gap is scored as if it had lasted longer. The detector still
 * hears the recorded heartbeats, because moving them would look like a jump of the clock to one that predicts
 * arrivals.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { TIME_EPSILON_MS } from '../../trace/timeline.ts';

/** Every gap of at least `from` is longer by `factor`. */
export interface LongerGaps {
  readonly from: Ms;
  readonly factor: number;
}

export const RECORDED_GAPS: LongerGaps = { from: Number.POSITIVE_INFINITY, factor: 1 };

export function lengthenGap(gap: Ms, { from, factor }: LongerGaps): Ms {
  return gap < from ? gap : factor * gap;
}

/** Returns the deadline that is as far from the next heartbeat as it would be in the longer gap. */
export function advanceDeadline(deadline: Ms, at: Ms, next: Ms, longer: LongerGaps): Ms {
  const added = lengthenGap(next - at, longer) - (next - at);
  return added > 0 && deadline > at ? Math.max(at + TIME_EPSILON_MS, deadline - added) : deadline;
}
