/** Migrates `flatline-result/6`, which 0.1 wrote. Its rows get `figures` from their metrics and trials. */

import type { Row } from '../../../base/result/row.ts';
import type { Result, ResultWarning, ScenarioResult } from '../../../base/result.ts';
import { type CrashDetectionStats, CrashDetectionTally } from '../../scoring/aggregation/events.ts';
import { decodeObservedCrashes } from '../../scoring/totals/paired-crashes.ts';
import { addFiguresToRow } from '../../scoring/totals/row.ts';
import { recomputePooledRows } from './figures.ts';
import type { Result7 } from './result-7.ts';

type Row6 = Omit<Row, 'figures' | 'detectionTimes'>;

interface Result6 extends Omit<Result7, 'scenarios' | 'pooled'> {
  readonly scenarios: readonly (Omit<ScenarioResult, 'rows'> & { readonly rows: readonly Row6[] })[];
  readonly pooled: readonly (Omit<Result['pooled'][0], 'rows'> & { readonly rows: readonly Row6[] })[];
}

export function migrateResult6(stored: Result6): Result7 & { readonly schema: string } {
  const scenarios = stored.scenarios.map(
    (scenario): ScenarioResult => ({
      ...scenario,
      warnings: scenario.warnings.map(withCandidate),
      rows: scenario.rows.map((row) => addFiguresToRow(row, rebuildCrashStats(scenario, row))),
    }),
  );
  const pooled = stored.pooled.map((group) => recomputePooledRows(group, scenarios));
  return { ...stored, schema: 'flatline-result/7', scenarios, pooled };
}

function rebuildCrashStats(
  scenario: Pick<ScenarioResult, 'trials'>,
  row: Row6,
): CrashDetectionStats | undefined {
  if (!row.trials) return undefined;
  const tally = new CrashDetectionTally();
  for (const { views } of decodeObservedCrashes(scenario, row).values())
    tally.add(views.map((view) => ({ ...view, crash: '', already: false, wavered: false })));
  return tally.crashes();
}

/**
 * Adds the configuration's label (`candidate`) to a `cliff` warning, which says that a tiny change would
 * greatly alter the number of false positives. In flatline 0.1, only the warning's message named the
 * configuration.
 */
function withCandidate(warning: ResultWarning): ResultWarning {
  const [, candidate] = /would give (.+) \d+ false positives instead of/.exec(warning.message) ?? [];
  return warning.id === 'cliff' && candidate !== undefined ? { ...warning, candidate } : warning;
}
