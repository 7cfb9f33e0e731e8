/**
 * Chooses the heartbeats after which a replay assumes crashes, on a trace that has more than it needs. A
 * heartbeat's chance is proportional to the time until the next is sent, so no outage is left out.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { GOLDEN_RATIO_CONJUGATE } from '../../base/stats/random.ts';

export interface CrashSample {
  /** The mean time between two chosen heartbeats. */
  readonly spacing: Ms;
  /** The heartbeats of earlier replays. Without it, all short incarnations would be sampled at the same ages. */
  readonly offset: number;
}

/**
 * Returns the number of heartbeats that one stands for, or 0 if it is not chosen. The golden ratio spreads the
 * chosen ones evenly, without falling in step with a periodic fault or check.
 * @param length the time until the next heartbeat is sent
 */
export function weighHeartbeat({ spacing, offset }: CrashSample, index: number, length: Ms): number {
  if (length >= spacing) return 1;
  const turns = (offset + index) * GOLDEN_RATIO_CONJUGATE;
  const draw = turns - Math.floor(turns);
  return draw * spacing < length ? spacing / length : 0;
}
