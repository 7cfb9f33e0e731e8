/**
 * Compares the persistent suspicions of two rows. Persistent suspicions make other metrics look better: a
 * suspected peer cannot be suspected again, and its crash is detected in 0 s. New persistent suspicions are
 * therefore a regression by themselves, and they rule out `better` verdicts for their row.
 */
import type { PersistentSuspicions } from '../../base/result/row.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { UnjudgedComparison } from './measures.ts';
import type { MatchedRowPair } from './pairs.ts';
import type { ComparisonSideRow } from './result.ts';

/**
 * Compares the number of persistent suspicions in two rows. If both rows have some, compares the number that
 * never ended. Returns undefined if neither count separates the rows, that is, if no count is zero in one row
 * only. A single such suspicion decides the verdict, because it is a defect and not noise.
 */
export function measurePersistentSuspicions(row: MatchedRowPair): UnjudgedComparison | undefined {
  const a = row.a.persistent;
  const b = row.b.persistent;
  const common = {
    metric: 'false_positives_persistent',
    label: 'persistent suspicions',
    unit: 'count',
    margin: 'rate',
    test: null,
    identical: false,
    evidence: `longest suspicion of a live peer: ${formatLongestSuspicion(a)} (old), ${formatLongestSuspicion(b)} (new)`,
  } as const;
  if (isOneSided(a.count, b.count))
    return { ...common, a: a.count, b: b.count, ratio: b.count / a.count, repeatable: true };
  if (!isOneSided(a.endless, b.endless)) return undefined;
  return {
    ...common,
    metric: 'false_positives_endless',
    label: 'endless suspicions',
    a: a.endless,
    b: b.endless,
    ratio: b.endless / a.endless,
    repeatable: true,
  };
}

/** A row of the new side (`b`), with its counterpart on the old side (`a`) if there is one. */
export interface NewRowWithCounterpart {
  readonly a: ComparisonSideRow | undefined;
  readonly b: ComparisonSideRow;
}

/** Returns whether the new row's persistent suspicions could explain an improvement in its other metrics. */
export function canSuspicionsExplainImprovement({ a, b }: NewRowWithCounterpart): boolean {
  if (b.persistent.count === 0) return false;
  return b.persistent.endless > 0 || b.persistent.count > (a?.persistent.count ?? 0);
}

function isOneSided(countA: number, countB: number): boolean {
  return (countA === 0) !== (countB === 0);
}

function formatLongestSuspicion(suspicions: PersistentSuspicions): string {
  return suspicions.count === 0 ? 'within the allowance' : formatDuration(suspicions.longest);
}
