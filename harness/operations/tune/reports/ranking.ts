/** The ranked table of settings on a trace. It has the columns and the wording of the table of a run. */
import {
  buildTable,
  type ColumnDefinition,
  defineNumberColumn,
  defineTextColumn,
  type RowHighlight,
  type TableBlock,
} from '../../../../reports/model.ts';
import { formatRateWithConfidenceInterval } from '../../../../reports/wording/quantities.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import type { RateUnit } from '../../../base/util/rate.ts';
import type { ConfigurationReplayResult } from '../../../judge/tuning/result.ts';

export interface RankedSetting {
  readonly point: ConfigurationReplayResult;
  readonly mark?: RowHighlight | undefined;
  /** Replaces the setting's own name. */
  readonly name?: string;
}

interface RankingOptions<Row> {
  readonly unit: RateUnit;
  readonly title?: string;
  /** A last column that judges each row. */
  readonly verdict?: ColumnDefinition<Row>;
  readonly extraColumns?: readonly ColumnDefinition<Row>[];
}

export function buildRankingTable<Row extends RankedSetting>(
  rows: readonly Row[],
  { unit, title, verdict, extraColumns = [] }: RankingOptions<Row>,
): TableBlock {
  const longestMean = findMax(rows.map(({ point }) => point.detection.mean ?? 0));
  return buildTable<Row>(
    rows,
    [
      defineTextColumn(
        'configuration',
        ({ point, mark, name = point.spec }) => `${name}${mark === 'current' ? ' (current)' : ''}`,
      ),
      defineNumberColumn(
        'mean detection',
        ({ point: { detection } }) => ({
          text: formatMeasuredSeconds(detection.mean),
          bar: (detection.mean ?? 0) / longestMean,
        }),
        'Mean time from a crash to its detection, for a crash at every moment of the trace.',
      ),
      defineNumberColumn(
        'p99',
        ({ point }) => formatMeasuredSeconds(point.detection.p99),
        '99% of crashes are detected within this time.',
      ),
      defineNumberColumn(
        `false\u00a0positives per\u00a0link-${unit} (95%\u00a0CI)`,
        ({ point }) => formatRateWithConfidenceInterval(point.rate, unit),
        'If there were none, < marks the upper bound.',
      ),
      defineNumberColumn('count', ({ point }) => formatFalsePositiveCount(point.falsePositives)),
      ...extraColumns,
      ...(verdict ? [verdict] : []),
    ],
    { ...(title !== undefined && { title }), markOf: ({ mark }) => mark },
  );
}

/**
 * Returns true if a false-positive count is small enough to show as 0. A count can be a fraction if the
 * system checks its peers periodically, because it is then averaged over the possible offsets of those
 * checks.
 */
export function isNegligibleCount(count: number): boolean {
  return count < 0.05;
}

/** Formats a false-positive count, which may be fractional: "0", "0–1", or a rounded number. */
export function formatFalsePositiveCount(count: number): string {
  if (isNegligibleCount(count)) return '0';
  return count < 0.5 ? '0–1' : Math.round(count).toLocaleString('en');
}
