/** Measures the leadership of a cluster that declares `leads`. */
import type { Ms } from '../../../base/model.ts';
import { intersectSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { getActualScoredSpans } from '../truth.ts';
import { findMajoritySpans } from './majority.ts';
import { findLeaderlessSpans } from './rules.ts';
import { findOverlaps, findOwnTerms, findPossibleTerms } from './terms.ts';

export interface LeadershipEvidence {
  /** The longest scored time for which several nodes led at once. Undefined unless step-downs are logged. */
  readonly longestOverlap: Ms | undefined;
  /** The longest time for which a majority waited for a leader and got none, until the faults changed. */
  readonly longestFailedElection: Ms;
}

/** Returns undefined unless the trial ran a cluster that declares `leads`. */
export function collectLeadershipEvidence(trial: RecordedTrial): LeadershipEvidence | undefined {
  const log = trial.product?.leadership;
  if (!log) return undefined;
  const overlaps = intersectSpans(findOverlaps(findOwnTerms(trial, log)), getActualScoredSpans(trial));
  const terms = findPossibleTerms(trial, log, Number.POSITIVE_INFINITY);
  const failedElections = findMajoritySpans(trial).flatMap((majority) =>
    findLeaderlessSpans(majority, terms).filter(({ until }) => until === majority.until),
  );
  return {
    longestOverlap: log.stepDowns === 'logged' ? findLongestDuration(overlaps) : undefined,
    longestFailedElection: findLongestDuration(failedElections),
  };
}

export function mergeLeadershipEvidence(
  a: LeadershipEvidence | undefined,
  b: LeadershipEvidence | undefined,
): LeadershipEvidence | undefined {
  if (!a || !b) return a ?? b;
  return {
    longestOverlap:
      b.longestOverlap === undefined ? a.longestOverlap : Math.max(a.longestOverlap ?? 0, b.longestOverlap),
    longestFailedElection: Math.max(a.longestFailedElection, b.longestFailedElection),
  };
}

function findLongestDuration(spans: readonly TimeSpan[]): Ms {
  return spans.reduce((longest, { from, until }) => Math.max(longest, until - from), 0);
}
