/** Marks the results of several systems whose trials differ from those of flatline 0.7.0, for `compare`. */
import type { PlannedScenario } from '../../../base/model.ts';
import type { Row } from '../../../base/result/row.ts';
import { lacksKnownTimeout } from '../../../base/watching.ts';

/** Until 0.7.0, only connection systems had their own times, outside searches, and all had the same faults. */
export function isNewlyPlannedApart(
  { scenario, candidates, skippedRows = [] }: PlannedScenario,
  rows: readonly Row[],
): boolean {
  if (skippedRows.some(({ hasNoTrials }) => hasNoTrials)) return true;
  if (!rows.some(({ timing }) => timing)) return false;
  const connections = candidates.flatMap(({ pattern }) => (pattern?.kind === 'connection' ? pattern : []));
  return connections.length === 0 || scenario.chaos !== undefined || connections.some(lacksKnownTimeout);
}
