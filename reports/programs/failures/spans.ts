/** Finds the stretches of rows that a sequence diagram marks with a bar or a bracket. */
import type { NodeId } from '../../../harness/base/model/cluster.ts';
import type { TimelineRow } from '../../../harness/base/result/failure.ts';

/** Indexes of rows. */
export interface RowSpan {
  readonly from: number;
  readonly until: number | 'never';
}

/** Lists the stretches in which a node has at least one connection. A crash ends all its connections. */
export function listConnectionSpans(rows: readonly TimelineRow[], node: NodeId): RowSpan[] {
  const spans: RowSpan[] = [];
  let open = 0;
  let from = 0;
  for (const [index, row] of rows.entries()) {
    const before = open;
    if (row.kind === 'fault' && row.effect === 'down' && row.nodes.includes(node)) open = 0;
    if (row.kind === 'event' && row.node === node && row.category === 'up') open++;
    if (row.kind === 'event' && row.node === node && row.category === 'down') open = Math.max(0, open - 1);
    if (before === 0 && open > 0) from = index;
    if (before > 0 && open === 0) spans.push({ from, until: index });
  }
  return open > 0 ? [...spans, { from, until: 'never' }] : spans;
}

/**
 * Returns the stretch from the first row of evidence to the last, or undefined if there are fewer than two.
 */
export function findEvidenceSpan(rows: readonly TimelineRow[]): RowSpan | undefined {
  const from = rows.findIndex(({ emphasis }) => emphasis === 'evidence');
  const until = rows.findLastIndex(({ emphasis }) => emphasis === 'evidence');
  return from < until ? { from, until } : undefined;
}
