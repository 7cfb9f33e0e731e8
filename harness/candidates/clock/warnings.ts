/** Warns of a user's detector that depends on a timer that never fires, or gives no deadline. */

import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { ResultWarning } from '../../base/result.ts';
import { formatCallLocation } from '../../base/util/user-frame.ts';
import { EARLY_PROBE_HEARTBEATS, measureCalmTimeout } from '../traits/timeout.ts';
import type { ClockedDefinition } from './supply.ts';

const TIMER_ADVICE = 'if its opinions depend on them, define it as a `monitor` (docs/detectors.md)';

/** @param definitions the definition of each candidate */
export function warnOfDetectorTimers(
  candidates: readonly Candidate[],
  definitions: readonly ClockedDefinition[],
  interval: Ms,
): ResultWarning[] {
  const messages = candidates.flatMap(({ detector, params }, i) => {
    const timer = definitions[i]!.findClockUse?.(params, { interval }).timer;
    if (!timer) return [];
    return `${detector} calls ${timer.name}()${formatCallLocation(timer.stack)}, but only a monitor’s timers fire`;
  });
  return [...new Set(messages)].map((message) => ({ id: 'detector-timer', message, advice: TIMER_ADVICE }));
}

const MISSING_DEADLINE_ADVICE =
  'check that silence alone leads to a suspicion, and that the code takes the time from its arguments or from a supplied clock (docs/reference/plugins.md#clocks)';

/** @param definitions the definition of each candidate */
export function warnOfMissingDeadlines(
  candidates: readonly Candidate[],
  definitions: readonly DetectorDefinition[],
  interval: Ms,
): ResultWarning[] {
  const subjects = candidates
    .filter(
      ({ file, params, pattern }, i) =>
        file !== undefined && !pattern?.counts && hasNoDeadline(definitions[i]!, params, interval),
    )
    .map(({ label }) => label);
  if (subjects.length === 0) return [];
  return [
    {
      id: 'no-deadline',
      message: 'no finite deadline, so no peer is suspected',
      subjects,
      advice: MISSING_DEADLINE_ADVICE,
    },
  ];
}

function hasNoDeadline(definition: DetectorDefinition, params: Candidate['params'], interval: Ms): boolean {
  // The short probe spares a working detector the long one.
  return (
    measureCalmTimeout(definition, params, interval, EARLY_PROBE_HEARTBEATS) === Infinity &&
    measureCalmTimeout(definition, params, interval) === Infinity
  );
}
