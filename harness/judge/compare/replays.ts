/** Measures the rows of two replays of one recording, which store estimates and no results of single trials. */
import { perCandidateMetrics } from '../scoring/totals/metrics.ts';
import { measureFromEstimates, type RowComparisonInput, type UnjudgedComparison } from './measures.ts';

export function measureReplayedMetrics(subject: RowComparisonInput): UnjudgedComparison[] {
  return perCandidateMetrics.flatMap((metric): UnjudgedComparison[] => {
    const { id, label, unit, compare } = metric;
    const isCompared =
      compare === 'detection times' || compare === 'false positives' || compare === 'time in suspicion';
    const measured = isCompared ? measureFromEstimates(subject, metric) : undefined;
    if (!measured) return [];
    const comparison = { metric: id, label, unit, ...measured };
    if (compare !== 'detection times') return [comparison];
    if (!subject.paired) return [{ ...comparison, margin: 'time' }];
    // Crashes at every instant of the same heartbeats leave nothing to chance.
    const evidence = 'the same recorded heartbeats on both sides';
    return [{ ...comparison, margin: 'time', test: null, repeatable: true, evidence }];
  });
}
