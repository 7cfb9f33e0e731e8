/** Completes and corrects the `figures` of rows from their stored metrics. */

import type { Row } from '../../../base/result/row.ts';
import type { Result } from '../../../base/result.ts';
import { attachPooledFigures } from '../../scoring/aggregation/pool.ts';
import { extractFiguresFromMetrics } from '../../scoring/totals/row.ts';

type Scores = Pick<Result, 'scenarios' | 'pooled'>;

export function correctFigures(stored: Scores): Scores {
  const isMiscounted = omitsPartitions(stored);
  const scenarios = (isMiscounted ? stored.scenarios.map(recomputeFigures) : stored.scenarios).map(withP99);
  const shouldPool = isMiscounted || hasTwoPooledBounds(stored);
  const pooled = stored.pooled.map((group) =>
    withP99(shouldPool ? recomputePooledRows(group, scenarios) : group),
  );
  return { scenarios, pooled };
}

/** Up to 0.3, the p99 of detection time stood only in `metrics`. */
function withP99<Group extends { readonly rows: readonly Row[] }>(group: Group): Group {
  const rows = group.rows.map((row): Row => {
    if (row.figures.p99 !== undefined) return row;
    return { ...row, figures: { ...row.figures, p99: row.metrics['detection_time_p99']?.value ?? null } };
  });
  return { ...group, rows };
}

/**
 * Returns whether a result's headline estimates were computed as until flatline 0.2.0. Those versions left
 * out false positives during partitions, and let missed crashes lengthen detection times.
 */
function omitsPartitions({ scenarios }: Scores): boolean {
  return scenarios.some(({ rows }) => rows.some(({ figures }) => !('excused' in figures)));
}

/**
 * Returns whether a row over several scenarios has two different confidence intervals for its false-positive
 * rate, one in `figures` and another in `metrics`. Results had this defect until flatline 0.3.0.
 */
function hasTwoPooledBounds({ pooled }: Scores): boolean {
  return pooled.some(({ rows }) =>
    rows.some(
      ({ figures, metrics }) =>
        (figures.perHour.high ?? null) !== extractFiguresFromMetrics(metrics).perHour.high,
    ),
  );
}

function recomputeFigures(scenario: Result['scenarios'][0]): Result['scenarios'][0] {
  const rows = scenario.rows.map(
    (row): Row => ({ ...row, figures: { ...row.figures, ...extractFiguresFromMetrics(row.metrics) } }),
  );
  return { ...scenario, rows };
}

/**
 * Recomputes the headline estimates of rows that combine several scenarios, from the matching rows of those
 * scenarios.
 */
export function recomputePooledRows<T extends Pick<Row, 'label' | 'metrics'>>(
  group: Omit<Result['pooled'][0], 'rows'> & { readonly rows: readonly T[] },
  scenarios: Result['scenarios'],
) {
  const scenarioRows = scenarios
    .filter(({ title }) => group.scenarios.includes(title))
    .flatMap(({ rows }) => rows);
  const findRows = (label: string): Row[] => scenarioRows.filter((row) => row.label === label);
  return { ...group, rows: group.rows.map((row) => attachPooledFigures(row, findRows(row.label))) };
}
