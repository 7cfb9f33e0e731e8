/** Defines how often a process checks for event-loop lag, and how much lag it records. */
import type { Ms } from '../base/model/cluster.ts';

/**
 * Returns how often a process checks for event-loop lag: a fifth of the heartbeat interval, clamped to 5 to
 * 50 ms.
 */
export function lagCheckPeriod(interval: Ms): Ms {
  return Math.min(50, Math.max(5, interval / 5));
}

/**
 * Returns the event-loop lag above which a process counts as lagging. Lag beyond a tenth of the heartbeat
 * interval could be mistaken for the detector's behaviour.
 */
export function lagThreshold(interval: Ms): Ms {
  return Math.max(2, 0.1 * interval);
}

/** Shorter delays are the noise of any host, and excuse no failure. A judgement call. */
export const MIN_HOST_DELAY_MS: Ms = 20;
