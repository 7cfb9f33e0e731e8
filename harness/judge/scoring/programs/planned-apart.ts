/** Marks the results of several systems whose trials differ from those of flatline 0.7.0, for `compare`. */
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { Row } from '../../../base/result/row.ts';
import { lacksKnownTimeout } from '../../../base/watching.ts';

/**
 * Whether planning each system separately gives other trials than 0.7.0 did. That version gave all systems the
 * same faults. Only connection systems had their own durations, and never in a search.
 */
export function isNewlyPlannedApart(
  { scenario, candidates, skippedRows = [] }: PlannedScenario,
  rows: readonly Row[],
): boolean {
  if (skippedRows.some(({ hasNoTrials }) => hasNoTrials)) return true;
  if (!rows.some(({ timing }) => timing)) return false;
  const connections = candidates.flatMap(({ pattern }) => (pattern?.kind === 'connection' ? pattern : []));
  return connections.length === 0 || scenario.chaos !== undefined || connections.some(lacksKnownTimeout);
}
