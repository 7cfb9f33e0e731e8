/**
 * Compares the checks of a connection system. Its scenarios provoke a defect instead of sampling a rate, so
 * one trial that fails a check is evidence, although it is too little for a statistical test.
 */
import type { CheckVerdict, ComparisonVerdict } from '../../base/result/checks.ts';
import type { UnjudgedComparison } from './measures.ts';
import type { MatchedRowPair } from './pairs.ts';
import { CHECK_METRIC } from './result.ts';

/** Returns a comparison for each check of the new side. Returns none for other kinds of subject. */
export function measureConnectionChecks({ a, b }: MatchedRowPair): UnjudgedComparison[] {
  return (b.connection?.checks ?? []).map(({ condition, phase, verdict }): UnjudgedComparison => {
    const before = a.connection?.checks.find((old) => old.condition === condition && old.phase === phase);
    const failedA = countFailure(before?.verdict);
    const failedB = countFailure(verdict);
    return {
      metric: CHECK_METRIC,
      label: condition,
      unit: 'count',
      margin: 'rate',
      a: failedA,
      b: failedB,
      test: null,
      ratio: Number.NaN,
      identical: false,
      decided: decideByFailures(failedA, failedB),
      ...(!before && { unjudged: 'the old side lacks this check' }),
      evidence: 'the verdict of the check',
    };
  });
}

/** Returns 1 for a failed check, 0 for a passed one, and null for any other. */
function countFailure(verdict: CheckVerdict | undefined): number | null {
  if (verdict === 'fail') return 1;
  return verdict === 'pass' ? 0 : null;
}

function decideByFailures(a: number | null, b: number | null): ComparisonVerdict {
  if (a === null || b === null) return 'inconclusive';
  if (a === b) return 'no difference';
  return b > a ? 'worse' : 'better';
}
