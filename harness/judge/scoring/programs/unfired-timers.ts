/** Finds the timers that outlived their connection, and that a trial was too short to see fire. */
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { findMin } from '../../../base/stats/arrays.ts';
import { getPromise, requireConnectionSystem } from '../../../base/subject.ts';
import type { PendingTimer, RecordedTrial } from '../../../trace/trace.ts';
import { formatLength, formatTrialTime, nameNode } from './trial-wording.ts';

/** A working heartbeat fires or refreshes its own timers within this many promises. A judgement call. */
const MIN_AGE_IN_PROMISES = 2;
/** Node.js rounds the start of a timer down to a whole millisecond. */
const TIMER_RESOLUTION_MS: Ms = 1;

/**
 * Returns a pending timer that its node set after its first connection began, and before all that it has at
 * the end.
 */
export function findUnfiredTimer({ plan, product, end }: RecordedTrial): PendingTimer | undefined {
  if (!end.pendingTimers) return undefined;
  const latest = end.end - MIN_AGE_IN_PROMISES * getPromise(requireConnectionSystem(plan.pattern));
  return end.pendingTimers.find(({ node, setAt }) => {
    if (setAt > latest) return false;
    const { firstBeganAt, oldestOpenBeganAt } = summarizeSockets(product?.events ?? [], node);
    const setBy = setAt + TIMER_RESOLUTION_MS;
    // Without a connection, the timer may be the wait for the next attempt.
    return firstBeganAt <= setBy && setBy < oldestOpenBeganAt && oldestOpenBeganAt < Infinity;
  });
}

export function warnOfUnfiredTimer(trial: RecordedTrial): ResultWarning | undefined {
  const timer = findUnfiredTimer(trial);
  if (!timer) return undefined;
  const { scenario } = trial.plan;
  const missing = formatLength(timer.setAt + timer.delay - trial.end.end);
  const setting = scenario.chaos ? 'chaos.recovery' : 'the last phase';
  return {
    id: 'unfired-timer',
    message: `the effect of a timer of ${formatLength(timer.delay)} was not judged: ${nameNode(timer.node)} set it at ${formatTrialTime(timer.setAt, scenario)}, before its present connection, and the trial ended before it fired`,
    advice: `if it belongs to a connection, clear it when that ends, or add ${missing} to ${setting} to see it fire`,
  };
}

/** Covers the node's latest process. A time is Infinity if there is no such socket. */
function summarizeSockets(
  events: readonly TrialEvent[],
  node: NodeId,
): { firstBeganAt: Ms; oldestOpenBeganAt: Ms } {
  const open = new Map<number | undefined, Ms>();
  let firstBeganAt = Infinity;
  for (const event of events) {
    if (!('node' in event) || event.node !== node) continue;
    if (event.kind === 'started') {
      open.clear();
      firstBeganAt = Infinity;
    } else if (event.kind === 'closed') open.delete(event.connection);
    else if ((event.kind === 'connect' || event.kind === 'open') && !open.has(event.connection)) {
      open.set(event.connection, event.at);
      firstBeganAt = Math.min(firstBeganAt, event.at);
    }
  }
  return { firstBeganAt, oldestOpenBeganAt: open.size > 0 ? findMin([...open.values()]) : Infinity };
}
