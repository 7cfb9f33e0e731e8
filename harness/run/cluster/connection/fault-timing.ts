/** Measures how punctually the faults of a trial were injected. */
import { getCrashedNode, targetsLinks } from '../../../base/effects.ts';
import type { FaultEvent, Ms } from '../../../base/model.ts';
import type { FaultStartOrEnd } from '../../../trace/trace.ts';
import { MAX_SYSTEM_CRASH_TIME_UNCERTAINTY_MS } from '../../../trace/trial.ts';

/** Returns the longest delay with which a fault began, or a link fault ended. */
export function findLongestFaultLag(
  faultEvents: readonly FaultEvent[],
  changes: readonly FaultStartOrEnd[],
): Ms {
  let longestLag = 0;
  for (const { faultEvent, change, before, after } of changes) {
    const { effect, from, until } = faultEvents[faultEvent]!;
    // A fault on a process can wait for the end of a stall or a restart, which is not the host's doing.
    const doneAt = targetsLinks(effect) ? after : before;
    if (change === 'began') longestLag = Math.max(longestLag, doneAt - from);
    else if (targetsLinks(effect)) longestLag = Math.max(longestLag, doneAt - until);
  }
  return longestLag;
}

/** Whether a trial has crashes, and each took so long to inject that scoring would discard it. */
export function lacksTimedCrash(
  faultEvents: readonly FaultEvent[],
  changes: readonly FaultStartOrEnd[],
): boolean {
  const crashes = changes.filter(
    ({ faultEvent, change }) =>
      change === 'began' && getCrashedNode(faultEvents[faultEvent]!.effect) !== undefined,
  );
  return (
    crashes.length > 0 &&
    crashes.every(({ before, after }) => after - before > MAX_SYSTEM_CRASH_TIME_UNCERTAINTY_MS)
  );
}
