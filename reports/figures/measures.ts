/**
 * The values that figures and tables can show for a configuration: mostly metrics, under the names that
 * `flatline list metrics` prints.
 */

import type { MetricUnit } from '../../harness/base/model/checks.ts';
import type { Row } from '../../harness/base/result/row.ts';
import { countUntimedCrashes } from '../../harness/base/result/row.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { FlatlineError } from '../../harness/base/util/errors.ts';
import { didYouMean } from '../../harness/base/util/suggest.ts';
import type { PerCandidateMetric } from '../../harness/judge/scoring/totals/metric.ts';
import { perCandidateMetrics } from '../../harness/judge/scoring/totals/metrics.ts';
import { capitalizeFirstLetter } from '../wording/text.ts';

export interface FigureMetric {
  /**
   * The id of the metric. Absent for a value that is not a listed metric, such as the maximum detection time.
   */
  readonly id?: string;
  /** The title of an axis or column, such as "Mean detection time". */
  readonly title: string;
  readonly unit: MetricUnit;
  readonly better: PerCandidateMetric['better'];
  /**
   * Whether the value is a time since an event, such as a crash. Such times go on a figure's horizontal axis,
   * and all other values on the vertical axis.
   */
  readonly isTime: boolean;
  /**
   * Returns this metric's estimate for one configuration. Returns undefined if the row covers several
   * scenarios and the metric is only known for each scenario separately.
   */
  of(row: RowWithMetrics): Estimate | undefined;
}

/**
 * The results of one configuration. A row that covers several scenarios has `metrics` only if the run
 * computed pooled metrics for exactly those scenarios.
 */
export type RowWithMetrics = Pick<Row, 'figures'> & Partial<Pick<Row, 'metrics'>>;

export function requireFigureMetric(id: string): FigureMetric {
  const definition = perCandidateMetrics.find((metric) => metric.id === id);
  if (definition)
    return {
      id,
      title: formatMetricTitle(definition),
      unit: definition.unit,
      better: definition.better,
      isTime: definition.aggregate !== undefined,
      // The false-positive rate is read from the row's `figures`, so that it matches the charts and
      // headlines.
      of: ({ figures, metrics }) => (id === 'false_positive_rate' ? figures.perHour : metrics?.[id]),
    };
  const metricIds = perCandidateMetrics.map((metric) => metric.id);
  throw new FlatlineError('unknown-name', `unknown metric "${id}"${didYouMean(id, metricIds)}`, {
    where: 'flag --metric',
    fix: 'see flatline list metrics',
  });
}

/**
 * Returns the display title of a metric, so that `detection_time_p99` becomes “Detection time, 99th
 * percentile”.
 */
function formatMetricTitle({ metric, aggregate }: PerCandidateMetric): string {
  // The title omits the word "rate", because the unit already says so.
  if (metric.id === 'false_positive_rate') return 'False positives';
  const name = metric.id.replaceAll('_', ' ');
  if (aggregate === undefined) return capitalizeFirstLetter(name);
  if (aggregate === 'avg') return `Mean ${name}`;
  const percent = Number((100 * aggregate.quantile).toPrecision(12));
  return percent === 50 ? `Median ${name}` : `${capitalizeFirstLetter(name)}, ${percent}th percentile`;
}

/** The maximum detection time. It is not a listed metric, because it grows with the number of crashes. */
export const MAX_DETECTION_TIME_METRIC: FigureMetric = {
  title: 'Max detection time',
  unit: 'ms',
  better: 'lower',
  isTime: true,
  of: ({ figures }) => ({ value: countUntimedCrashes(figures) > 0 ? null : figures.slowest }),
};

export const FALSE_POSITIVE_RATE_METRIC: FigureMetric = requireFigureMetric('false_positive_rate');

/** The number of crashes that were not detected before the node restarted or the trial ended. */
export const MISSED_CRASHES_METRIC: FigureMetric = {
  title: 'Missed crashes',
  unit: 'count',
  better: 'lower',
  isTime: false,
  of: ({ figures }) => ({ value: figures.unnoticed }),
};
