/**
 * Adds `figures.p99` to the rows of old results. Until 0.3.0, a row had the p99 of detection time only in
 * `metrics`.
 */

import type { Row } from '../../base/result/row.ts';
import type { Result } from '../../base/result.ts';

export function backfillDetectionP99(result: Result): Result {
  const scenarios = result.scenarios.map((scenario) => ({
    ...scenario,
    rows: scenario.rows.map(rowWithP99),
  }));
  return { ...result, scenarios };
}

function rowWithP99(row: Row): Row {
  if (row.figures.p99 !== undefined) return row;
  return { ...row, figures: { ...row.figures, p99: row.metrics['detection_time_p99']?.value ?? null } };
}
