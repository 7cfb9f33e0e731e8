/**
 * The timed loop of the benchmarks. Runs load a separate copy of this module for each detector, so keep other
 * code out of it.
 */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';

export interface SyntheticHeartbeats {
  readonly at: Float64Array;
  readonly seq: Uint32Array;
  readonly sentAt: Float64Array;
  /** The number of heartbeats sent, including lost ones. */
  readonly slots: number;
  readonly interval: Ms;
}

/**
 * Feeds a detector `count` heartbeats, starting at index `from`. The sequence repeats with later times when
 * it runs out. Returns the sum of the deadlines, so that the compiler cannot optimize their computation away.
 */
export function feedHeartbeats(
  detector: Detector,
  { at, seq, sentAt, slots, interval }: SyntheticHeartbeats,
  from: number,
  count: number,
): number {
  let sum = 0;
  for (let index = from; index < from + count;) {
    const lap = Math.floor(index / at.length);
    const first = index - lap * at.length;
    const end = Math.min(at.length, first + from + count - index);
    const ahead = lap * slots;
    const later = ahead * interval;
    for (let i = first; i < end; i++) {
      sum += detector.heartbeat(at[i]! + later, seq[i]! + ahead, sentAt[i]! + later);
    }
    index += end - first;
  }
  return sum;
}

/** Returns a function that feeds the detector its next `count` heartbeats on each call. */
export function createHeartbeatFeeder(
  detector: Detector,
  heartbeats: SyntheticHeartbeats,
  from: number,
): (count: number) => number {
  let next = from;
  return (count) => {
    const sum = feedHeartbeats(detector, heartbeats, next, count);
    next += count;
    return sum;
  };
}
