/**
 * Finds the persistent suspicions that a configuration would have had, so that a recommendation cannot hide
 * them.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { PersistentSuspicions } from '../../base/result/row.ts';
import { findMax, sum } from '../../base/stats/arrays.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { computeAllowanceEnd, defaultDetectorAllowance } from '../scoring/trial/allowance.ts';
import type { ReplayedDeadlinesAndSuspicions } from '../scoring/trial/incident.ts';
import type { PairScore } from '../scoring/trial/observation.ts';
import type { ReplayablePeerHistory } from '../scoring/trial/stories.ts';

/** Returns the persistent suspicions that scoring found for one observer and peer in a run. */
export function listScoredPersistentSuspicions({ persistent }: PairScore): PersistentSuspicions[] {
  return persistent.map(({ since, overdue, endless }) =>
    summarizeSuspicion(overdue.at(-1)!.until - since, endless),
  );
}

/**
 * Finds persistent suspicions in a trace that does not come from a run. Without ground truth, a peer counts
 * as up and reachable while its heartbeats arrive.
 */
export function findPersistentSuspicionsInLife(
  story: ReplayablePeerHistory,
  judged: ReplayedDeadlinesAndSuspicions,
  interval: Ms,
): PersistentSuspicions[] {
  const allowance = { afterFirstHeartbeat: defaultDetectorAllowance(interval) };
  const lastArrival = story.at.at(-1)!;
  const isSuspectedAtEnd = judged.deadlines.at(-1)! <= lastArrival;
  return judged.suspicions
    .filter(({ from, until }) => computeAllowanceEnd(allowance, story, from) < Math.min(until, lastArrival))
    .map(({ from, until }) =>
      summarizeSuspicion(Math.min(until, lastArrival) - from, isSuspectedAtEnd && until >= lastArrival),
    );
}

/** Combines several summaries of persistent suspicions. Returns undefined for an empty list. */
export function mergePersistenceCounts(
  parts: readonly PersistentSuspicions[],
): PersistentSuspicions | undefined {
  if (parts.length === 0) return undefined;
  return {
    count: sum(parts.map(({ count }) => count)),
    endless: sum(parts.map(({ endless }) => endless)),
    longest: findMax(parts.map(({ longest }) => longest)),
  };
}

function summarizeSuspicion(lasted: Ms, isEndless: boolean): PersistentSuspicions {
  return { count: 1, endless: isEndless ? 1 : 0, longest: roundToMicroseconds(lasted) };
}
