/** Recognizes a detector that looks for silent peers at fixed times of its clock, such as every 15 s. */

import type { Ms } from '../../base/model/cluster.ts';
import { DAY, MINUTE } from '../../base/util/units.ts';
import type { DetectorUnderTest } from './clause.ts';
import { collectDetectorDeadlines, generateJitteryHeartbeats } from './heartbeats.ts';

/**
 * The arrival times with which a detector is probed for periodic checks. They are many and irregular, so
 * their deadlines share no period by chance.
 */
const PROBED_ARRIVALS: readonly Ms[] = Array.from({ length: 16 }, (_, i) => 654_321 * (i + Math.sqrt(i + 2)));
const MONITOR_PROBE_HEARTBEATS = 500;
/** The rounding error that two equal deadlines may have. */
export const DEADLINE_TOLERANCE_MS: Ms = 0.01;

/**
 * Returns the period, in whole milliseconds, at which a detector looks for silent peers: the spacing of the
 * grid on which all its deadlines lie. Returns 1 if there is no such grid.
 */
export function findPeriodicCheckInterval(subject: DetectorUnderTest): Ms {
  const deadlines = listUnrelatedDeadlines(subject);
  const distances = deadlines.map((deadline) => Math.abs(deadline - deadlines[0]!));
  const isWhole = (distance: Ms): boolean =>
    Math.abs(distance - Math.round(distance)) < DEADLINE_TOLERANCE_MS;
  if (!distances.every(isWhole)) return 1;
  return distances.map(Math.round).reduce(findGreatestCommonDivisor) || 1;
}

/** The sweep of a monitor starts with its instance, so one instance gives all its deadlines. */
function listUnrelatedDeadlines({ create, definition, context }: DetectorUnderTest): Ms[] {
  if (!definition.monitor) return PROBED_ARRIVALS.map((at) => create().heartbeat(at, 0, at));
  const heartbeats = generateJitteryHeartbeats(MONITOR_PROBE_HEARTBEATS, context.interval);
  return collectDetectorDeadlines(create(), heartbeats).filter((deadline, i) => deadline > heartbeats[i]!.at);
}

/**
 * Returns a time by whose multiples heartbeats can be shifted, and still keep their offset from whole seconds
 * and from the detector's periodic checks.
 */
export function findPhasePreservingShift(subject: DetectorUnderTest): Ms {
  const period = findPeriodicCheckInterval(subject);
  const commonMultiple = (period * MINUTE) / findGreatestCommonDivisor(period, MINUTE);
  return commonMultiple <= DAY ? commonMultiple : MINUTE;
}

function findGreatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : findGreatestCommonDivisor(b, a % b);
}
