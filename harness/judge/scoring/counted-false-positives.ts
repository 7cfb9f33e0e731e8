/** The false positives of a pair that a run counts, as reports and `explain` need them. */
import type { Ms } from '../../base/model.ts';
import type { Span } from '../../trace/timeline.ts';
import type { FalsePositive, PairScore } from './observation.ts';

export interface CountedFalsePositive extends Pick<FalsePositive, 'at' | 'until' | 'persisted'> {
  /** Set if it outlasted its allowance: from when the peer was up, reachable and suspected, until that ended. */
  readonly persistence?: Span;
}

/** In order. Suspicions that the truth policy excuses are not among them. */
export function countedFalsePositives(score: PairScore): CountedFalsePositive[] {
  return score.falsePositives
    .filter(({ excused }) => !excused)
    .map((falsePositive) => {
      const { at, until, persisted } = falsePositive;
      const persistence = persistenceOf(falsePositive, score);
      return { at, until, ...(persisted && { persisted }), ...(persistence && { persistence }) };
    });
}

export function persistenceOf({ at, persisted }: FalsePositive, { persistent }: PairScore): Span | undefined {
  const countsFrom = ({ since, overdue }: PairScore['persistent'][number]): Ms =>
    persisted ? overdue[0]!.from : since;
  const found = persistent.find((suspicion) => countsFrom(suspicion) === at);
  return found && { from: found.since, until: found.overdue.at(-1)!.until };
}
