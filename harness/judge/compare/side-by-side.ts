/** Lists the values of two rows that were measured under unequal revisions, and judges none of them. */
import { isRevisedSince } from '../../base/result/revision.ts';
import { perCandidateMetrics } from '../scoring/totals/metrics.ts';
import type { UnjudgedComparison } from './measures.ts';
import type { MatchedRowPair, ScenarioPair } from './pairs.ts';
import { priceSides } from './traffic.ts';

/** Whether a change of flatline between the two sides moved the figures of either configuration. */
export function isRowRevised(pair: ScenarioPair, row: MatchedRowPair): boolean {
  return isRevisedSince(row.b, pair.a) || isRevisedSince(row.a, pair.b);
}

export function listValuesSideBySide(pair: ScenarioPair, row: MatchedRowPair): UnjudgedComparison[] {
  const why = `flatline ${pair.a.flatline} and ${pair.b.flatline} measure differently`;
  return perCandidateMetrics.flatMap(({ id, label, unit, better, compare }): UnjudgedComparison | [] => {
    const a = row.a.metrics[id]?.value ?? null;
    const b = row.b.metrics[id]?.value ?? null;
    const isCompared = compare === undefined ? better !== 'neither' : compare !== false;
    if (!isCompared || (a === null && b === null)) return [];
    const price = id === 'wire_bytes_sent' ? priceSides(pair, row.a, row.b) : undefined;
    return {
      metric: id,
      label,
      unit,
      margin: 'rate',
      a,
      b,
      ...(price && { price }),
      test: null,
      ratio: Number.NaN,
      identical: false,
      corrected: { metrics: [id], why },
      evidence: 'not compared',
    };
  });
}
