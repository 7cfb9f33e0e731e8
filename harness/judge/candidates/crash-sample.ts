/**
 * Chooses the heartbeats after which a replay assumes crashes, for a detector whose deadlines are expensive. A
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
  const draw = ((offset + index) * GOLDEN_RATIO_CONJUGATE) % 1;
  return draw * spacing < length ? spacing / length : 0;
}
