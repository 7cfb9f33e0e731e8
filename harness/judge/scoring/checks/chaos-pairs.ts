/** What the rules of a chaos search share: their input, and how they name a time. */
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import type { OpinionTimeline } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';

export interface JudgedPair extends ObserverPeerPair {
  readonly opinion: OpinionTimeline;
}

/** Formats a time of a trial like the `at` of its faults, which counts from the end of the warm-up. */
export function formatChaosTime({ plan }: RecordedTrial, time: Ms): string {
  return formatDurationExact(Math.round(time - plan.scenario.warmup));
}
