/**
 * Compares the write downtime of two rows if a median is missing, so that there is no ratio to test. A row
 * has no median if no fault interrupted its writes, or if most of its outages outlasted their fault. Without
 * these rules, a cluster that stops failing over would pass a comparison.
 */
import {
  clopperPearsonBounds,
  type Estimate,
  minSampleSizeForQuantile,
} from '../../../base/stats/intervals.ts';
import { pluralize } from '../../../base/util/text.ts';
import { perCandidateMetrics } from '../../scoring/totals/metrics.ts';
import type { UnjudgedComparison } from '../measures.ts';
import type { MatchedRowPair } from '../pairs.ts';
import type { ComparisonSideRow } from '../result.ts';

const METRIC = perCandidateMetrics.find(({ id }) => id === 'write_downtime_p50')!;

/** What the faults did to the writes of one row. */
interface WriteOutcome {
  readonly median: Estimate;
  readonly outages: number;
  readonly faults: number;
}

/** Returns undefined if both rows have a median, if neither had an outage, or if one measured no writes. */
export function measureDowntimeWithoutMedian(row: MatchedRowPair): UnjudgedComparison | undefined {
  const a = readWriteOutcome(row.a);
  const b = readWriteOutcome(row.b);
  if (!a || !b || a.outages + b.outages === 0) return undefined;
  if (a.median.value !== null && b.median.value !== null) return undefined;
  return {
    metric: METRIC.id,
    label: METRIC.label,
    unit: METRIC.unit,
    margin: 'rate',
    a: a.median.value,
    b: b.median.value,
    test: null,
    ratio: Number.NaN,
    identical: false,
    decided: isClearlyWorse(b, a) ? 'worse' : isClearlyWorse(a, b) ? 'better' : 'inconclusive',
    evidence: `${describeOutcome(a)} (old); ${describeOutcome(b)} (new)`,
  };
}

function readWriteOutcome({ metrics }: ComparisonSideRow): WriteOutcome | undefined {
  const median = metrics[METRIC.id];
  if (!median) return undefined;
  const outages = median.n ?? 0;
  // The first client's count lacks the faults that struck while only this client was blocked.
  const faults = Math.max(outages, metrics['write_outages']?.n ?? 0);
  return faults === 0 ? undefined : { median, outages, faults };
}

function isClearlyWorse(subject: WriteOutcome, reference: WriteOutcome): boolean {
  if (reference.outages === 0) {
    const { low } = clopperPearsonBounds(subject.outages, subject.faults);
    const { high } = clopperPearsonBounds(0, reference.faults);
    return low > high;
  }
  // An upper bound on the reference's median shows that significantly more than half of its outages ended.
  return (
    subject.median.value === null &&
    subject.outages >= minSampleSizeForQuantile(0.5) &&
    typeof reference.median.high === 'number'
  );
}

function describeOutcome({ median, outages, faults }: WriteOutcome): string {
  if (outages === 0) return `no outage in ${pluralize(faults, 'fault')}`;
  const counts = `${pluralize(outages, 'outage')} in ${pluralize(faults, 'fault')}`;
  return median.value === null ? `${counts}, most of which outlasted the fault` : counts;
}
