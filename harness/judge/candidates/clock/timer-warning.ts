/** Warns of a user's detector that sets a timer, which never fires. */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatCallLocation } from '../../../base/util/user-frame.ts';
import type { ClockedDefinition } from './supply.ts';

const TIMER_ADVICE = 'compare the clock with the time of the last heartbeat instead';

/** @param definitions the definition of each candidate */
export function warnOfDetectorTimers(
  candidates: readonly Candidate[],
  definitions: readonly ClockedDefinition[],
  interval: Ms,
): ResultWarning[] {
  const messages = candidates.flatMap(({ detector, params }, i) => {
    const timer = definitions[i]!.findClockUse?.(params, { interval }).timer;
    if (!timer) return [];
    return `${detector} calls ${timer.name}()${formatCallLocation(timer.stack)}, but a detector’s timers never fire`;
  });
  return [...new Set(messages)].map((message) => ({ id: 'detector-timer', message, advice: TIMER_ADVICE }));
}
