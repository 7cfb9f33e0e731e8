/** Real time, for the middleboxes of live links. */
import type { Ms } from '../../../base/model/cluster.ts';

/** The longest delay that a timer of Node.js accepts. The middlebox sets another timer for the rest. */
const MAX_DELAY_MS: Ms = 2 ** 31 - 1;

/** Returns a function that cancels the call. A pending call keeps no process alive. */
export function scheduleMiddleboxCall(delay: Ms, call: () => void): () => void {
  const timer = setTimeout(call, Math.min(Math.ceil(delay), MAX_DELAY_MS)).unref();
  return () => clearTimeout(timer);
}
