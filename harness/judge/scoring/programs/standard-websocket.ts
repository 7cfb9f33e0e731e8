/** The standard `WebSocket` is judged alike in a page and in Node.js. Its owner can only call `close()`. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { ConnectionEndName } from '../../../base/model/connection.ts';
import { isPageSystem } from '../../../base/subject.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/** A browser waits this long for the answer to a close frame. Node.js waits until the kernel gives up. */
export const STANDARD_CLOSING_TIME_MS: Ms = 60_000;

export function hasStandardWebSocket({ plan, product }: RecordedTrial, end: ConnectionEndName): boolean {
  if (end === 'server') return false;
  return (
    isPageSystem(plan.pattern) || (product?.events ?? []).some(({ kind }) => kind === 'standard-websocket')
  );
}
