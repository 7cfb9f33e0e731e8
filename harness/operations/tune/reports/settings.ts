/** The metric columns for the configuration tables of `flatline tune`. */

import { type ColumnDefinition, defineNumberColumn } from '../../../../reports/model.ts';
import { buildEstimateCell, type DisplayUnit } from '../../../../reports/wording/text.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import type { RateUnit } from '../../../base/util/rate.ts';
import type { ConfigurationReplayResult } from '../../../judge/tuning/result.ts';

/** A table column that shows one metric of a configuration. */
export type TuneMetricColumn = ColumnDefinition<{ readonly point: ConfigurationReplayResult }>;

function buildEstimateColumn(
  head: string,
  unit: DisplayUnit,
  definition: string,
  getEstimate: (point: ConfigurationReplayResult) => Estimate,
): TuneMetricColumn {
  return defineNumberColumn(head, ({ point }) => buildEstimateCell(getEstimate(point), unit), definition);
}

function buildDetectionTimeColumn(name: 'p50' | 'p99' | 'mean', definition: string): TuneMetricColumn {
  return buildEstimateColumn(`${name} ms`, 'ms', definition, ({ detection }) => ({
    value: detection[name],
    ...detection.intervals?.[name],
  }));
}

export const detectionP50Column = buildDetectionTimeColumn(
  'p50',
  'Median detection time: half of the crashes are detected within this time.',
);
export const detectionP99Column = buildDetectionTimeColumn(
  'p99',
  'Detection time, 99th percentile: 99 of 100 crashes are detected within this time.',
);
const meanDetectionColumn = buildDetectionTimeColumn('mean', 'Mean detection time.');
const worstPhaseColumn = buildEstimateColumn(
  'worst phase ms',
  'ms',
  'Mean detection time of crashes right after a heartbeat was sent, as papers plot it.',
  ({ detection }) => ({ value: detection.worst }),
);
const falsePositiveCountColumn: TuneMetricColumn = defineNumberColumn(
  'false positives',
  ({ point }) => formatFalsePositiveCount(point.falsePositives),
  'How often a live peer was suspected.',
);
const accuracyColumn = buildEstimateColumn(
  'accuracy',
  'share',
  'Share of the observed time in which the peer was trusted.',
  (point) => ({ value: point.accuracy, ...point.bounds?.accuracy }),
);
export const falsePositiveDurationColumn = buildEstimateColumn(
  'duration ms',
  'ms',
  'Mean duration of a false positive.',
  (point) => ({
    value: point.falsePositiveDuration,
    ...point.bounds?.falsePositiveDuration,
  }),
);

export function buildRateColumn(unit: RateUnit): TuneMetricColumn {
  const definition = `False positives per link-${unit}. If there were none, < marks the upper bound.`;
  return { ...buildEstimateColumn(`per ${unit}`, unit, definition, (point) => point.rate), small: '95% CI' };
}

export function listBasicMetricColumns(unit: RateUnit): TuneMetricColumn[] {
  return [detectionP50Column, detectionP99Column, falsePositiveCountColumn, buildRateColumn(unit)];
}

export function listMainMetricColumns(unit: RateUnit): TuneMetricColumn[] {
  return [...listBasicMetricColumns(unit), accuracyColumn];
}

/** The columns of a report without targets, whose rates are per hour. */
export const ALL_METRIC_COLUMNS: readonly TuneMetricColumn[] = [
  detectionP50Column,
  detectionP99Column,
  meanDetectionColumn,
  worstPhaseColumn,
  falsePositiveCountColumn,
  buildRateColumn('hour'),
  accuracyColumn,
  falsePositiveDurationColumn,
];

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

/** The symbol that marks the user's current configurations in tables. */
export const CURRENT_CONFIGURATION_MARKER = '▸';
