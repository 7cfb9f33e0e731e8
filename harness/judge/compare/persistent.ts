/**
 * Compares the persistent suspicions of two rows. They flatter other figures: a suspected peer cannot be suspected again, and its
 * crash is detected in 0 s. So having them is a regression by itself, and a row that has them gets no credit.
 */
import type { PersistentSuspicions } from '../../base/result.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { Measured } from './measures.ts';
import type { RowPair } from './pairs.ts';
import type { SideRow } from './result.ts';

/** undefined unless b has a kind of suspicion that a lacks, or the reverse. One is enough: it is a defect, not noise. */
export function measurePersistent(row: RowPair): Measured | undefined {
  const a = row.a.persistent;
  const b = row.b.persistent;
  if (!b || (!a && b.count === 0)) return undefined;
  const common = {
    metric: 'false_positives_persistent',
    label: 'persistent suspicions',
    unit: 'count',
    margin: 'rate',
    test: null,
    identical: false,
    evidence: `longest suspicion of a live peer: ${longestOf(a)} (old), ${longestOf(b)} (new)`,
  } as const;
  if (!a)
    return {
      ...common,
      a: null,
      b: b.count,
      ratio: Number.NaN,
      unjudged: 'the old side did not record them',
    };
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

/** A row of b, with its counterpart in a if it has one. */
export interface RowOfB {
  readonly a: SideRow | undefined;
  readonly b: SideRow;
}

/** Whether b's persistent suspicions could explain an improvement of its other figures. */
export function isFlattered({ a, b }: RowOfB): boolean {
  if (!b.persistent?.count) return false;
  return b.persistent.endless > 0 || b.persistent.count > (a?.persistent?.count ?? 0);
}

function isOneSided(countA: number, countB: number): boolean {
  return (countA === 0) !== (countB === 0);
}

function longestOf(suspicions: PersistentSuspicions | undefined): string {
  if (!suspicions) return 'unknown';
  return suspicions.count === 0 ? 'within the allowance' : formatDuration(suspicions.longest);
}
