/**
 * Lists the false positives that count for an observer–peer pair, in the form that reports and `explain`
 * need.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { FalsePositive, PairScore } from './observation.ts';

/**
 * A suspicion of a live peer that counts as a false positive, because the scenario's `truth` key does not
 * allow it.
 */
export interface CountedFalsePositive extends Pick<FalsePositive, 'at' | 'until' | 'persisted'> {
  /**
   * Set if the suspicion outlasted its allowance: the time during which the peer was up and reachable, but
   * still suspected.
   */
  readonly persistence?: TimeSpan;
}

/**
 * Returns the false positives of one observer about one peer, in chronological order. Suspicions that the
 * scenario's `truth` key allows are left out.
 */
export function listCountedFalsePositives(score: PairScore): CountedFalsePositive[] {
  return score.falsePositives
    .filter(({ excused }) => !excused)
    .map((falsePositive) => {
      const { at, until, persisted } = falsePositive;
      const persistence = findPersistentSuspicionSpan(falsePositive, score);
      return { at, until, ...(persisted && { persisted }), ...(persistence && { persistence }) };
    });
}

/**
 * Returns the span of the persistent suspicion that a false positive belongs to, or undefined if the
 * suspicion ended within its allowance.
 */
export function findPersistentSuspicionSpan(
  { at, persisted }: FalsePositive,
  { persistent }: PairScore,
): TimeSpan | undefined {
  const countsFrom = ({ since, overdue }: PairScore['persistent'][number]): Ms =>
    persisted ? overdue[0]!.from : since;
  const match = persistent.find((suspicion) => countsFrom(suspicion) === at);
  return match && { from: match.since, until: match.overdue.at(-1)!.until };
}
