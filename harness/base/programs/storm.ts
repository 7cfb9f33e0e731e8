/** Defines a storm of attempts to connect, for the rule `no-storm` and for the simulator that ends one. */
import type { Ms } from '../model/cluster.ts';

export const STORM_WINDOW_MS: Ms = 2000;

/** A fixed delay of 20 ms stays just within this number of attempts in a window. A judgement call. */
const MAX_RETRIES = 100;
/** A heartbeat over HTTP may open a connection each time, and so may a few other requests. */
const CONNECTIONS_PER_HEARTBEAT = 4;

/** Returns how many attempts one client may make in `STORM_WINDOW_MS`. */
export function getStormLimit(interval: Ms): number {
  return MAX_RETRIES + Math.ceil((CONNECTIONS_PER_HEARTBEAT * STORM_WINDOW_MS) / interval);
}
