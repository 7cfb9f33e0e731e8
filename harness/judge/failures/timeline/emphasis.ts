/** Chooses the dozen rows that matter for a failure, and the rows that the diagram shows around them. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { RowEmphasis } from '../../../base/result/failure.ts';
import { isActiveFault, isClusterMilestone, isEvidence, type RowDraft } from './draft.ts';

const KEY_ROWS = 12;
const MAX_CONTEXT_ROWS = 45;
/** The rows after the failure that the diagram shows. */
const TRAILING_ROWS = 3;
/** The faults before the evidence that may have led to it. */
const LEADING_FAULTS = 2;
const MAX_PREFERRED_FAULTS = 4;
const DISTANT_FAULT_RANK = 5;
/** The milestones of a cluster can add this many rows to the key rows. */
const MAX_EXTRA_MILESTONES = 8;

/** A lower rank is chosen first. */
function rankRow(row: RowDraft): number {
  if (row.kind === 'fault') return 0;
  if (row.kind !== 'event') return 2;
  return { up: 1, down: 1, error: 1, timer: 2, socket: 3, log: 3, message: 4 }[row.category];
}

/** Returns the emphasis of each row. The evidence must include a row at the failure. */
export function chooseEmphases(
  rows: readonly RowDraft[],
  failureAt: Ms,
  isOfCluster: boolean,
): RowEmphasis[] {
  const indexes = [...rows.keys()];
  const evidence = indexes.filter((i) => isEvidence(rows[i]!));
  const last = Math.max(
    evidence.at(-1) ?? 0,
    rows.findLastIndex(({ at }) => at < failureAt),
  );
  const firstEvidence = evidence[0] ?? last;
  const latestFaults = indexes
    .filter((i) => i < firstEvidence && rows[i]!.kind === 'fault')
    .slice(-LEADING_FAULTS);
  // The end of a fault says little without its start.
  const leadingFaults = indexes.filter((i) => {
    const row = rows[i]!;
    return latestFaults.some((other) => other === i || (row.kind === 'fault' && row.end === rows[other]));
  });
  const first = Math.max(0, Math.min(firstEvidence, last - KEY_ROWS, ...leadingFaults));
  const distanceToEvidence = (i: number): number =>
    Math.min(last - i, ...evidence.map((other) => Math.abs(other - i)));
  const candidates = indexes
    .filter((i) => i >= first && i <= last && !evidence.includes(i))
    .sort((a, b) => distanceToEvidence(a) - distanceToEvidence(b) || b - a);
  // Many faults and reconnects must leave room for what happened next to the evidence.
  const distantFaults = new Set(
    candidates.filter((i) => rows[i]!.kind === 'fault').slice(MAX_PREFERRED_FAULTS),
  );
  const score = (i: number): number => {
    if (leadingFaults.includes(i)) return 0;
    return (distantFaults.has(i) ? DISTANT_FAULT_RANK : rankRow(rows[i]!)) + candidates.indexOf(i) / KEY_ROWS;
  };
  const activeFaults = indexes.filter((i) => isActiveFault(rows[i]!, failureAt) && !evidence.includes(i));
  const room = Math.max(0, KEY_ROWS - evidence.length - activeFaults.length);
  const others = candidates.filter((i) => !activeFaults.includes(i));
  const milestones = others
    .filter((i) => isOfCluster && isClusterMilestone(rows[i]!))
    .slice(0, room + MAX_EXTRA_MILESTONES);
  const ranked = others.filter((i) => !milestones.includes(i)).sort((a, b) => score(a) - score(b));
  const keys = new Set([
    ...activeFaults,
    ...milestones,
    ...ranked.slice(0, Math.max(0, room - milestones.length)),
  ]);
  const context = new Set(candidates.slice(0, MAX_CONTEXT_ROWS - KEY_ROWS));
  return indexes.map((i) => {
    if (evidence.includes(i)) return 'evidence';
    if (keys.has(i)) return 'key';
    return context.has(i) || (i > last && i <= last + TRAILING_ROWS) ? 'context' : 'rest';
  });
}
