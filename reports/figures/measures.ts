/** What figures and tables show of a setting: metrics, by the names of `flatline list metrics`. */

import type { Unit } from '../../harness/base/model.ts';
import type { Row } from '../../harness/base/result.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { FlatlineError } from '../../harness/base/util/errors.ts';
import { didYouMean } from '../../harness/base/util/suggest.ts';
import type { DetectorMetric } from '../../harness/judge/scoring/metric.ts';
import { detectorMetrics } from '../../harness/judge/scoring/metrics.ts';
import { sentence } from '../text.ts';

export interface Measure {
  /** Absent if it is no metric. */
  readonly id?: string;
  /** `Mean detection time`. */
  readonly title: string;
  readonly unit: Unit;
  readonly better: DetectorMetric['better'];
  /** A time after an event, such as a crash. It goes across a figure, and everything else up. */
  readonly isTime: boolean;
  /** undefined if it is only known for each scenario. */
  of(row: MeasuredRow): Estimate | undefined;
}

/** Over several scenarios, somebody must have added up the metrics. */
export type MeasuredRow = Pick<Row, 'figures'> & Partial<Pick<Row, 'metrics'>>;

export function measureNamed(id: string): Measure {
  const found = detectorMetrics.find((metric) => metric.id === id);
  if (found)
    return {
      id,
      title: titleOf(found),
      unit: found.unit,
      better: found.better,
      isTime: found.aggregate !== undefined,
      // charts and headlines take this one from the figures
      of: ({ figures, metrics }) => (id === 'false_positive_rate' ? figures.perHour : metrics?.[id]),
    };
  const known = detectorMetrics.map((metric) => metric.id);
  throw new FlatlineError('unknown-name', `unknown metric "${id}"${didYouMean(id, known)}`, {
    where: 'flag --metric',
    fix: 'see flatline list metrics',
  });
}

/** `detection_time_p99` becomes “Detection time, 99th percentile”. */
function titleOf({ metric, aggregate }: DetectorMetric): string {
  // its unit says that it is a rate
  if (metric.id === 'false_positive_rate') return 'False positives';
  const name = metric.id.replaceAll('_', ' ');
  if (aggregate === undefined) return sentence(name);
  if (aggregate === 'avg') return `Mean ${name}`;
  const percent = Number((100 * aggregate.quantile).toPrecision(12));
  return percent === 50 ? `Median ${name}` : `${sentence(name)}, ${percent}th percentile`;
}

/** No metric, because it grows with the number of crashes. */
export const slowest: Measure = {
  title: 'Max detection time',
  unit: 'ms',
  better: 'lower',
  isTime: true,
  of: ({ figures }) => ({ value: figures.unnoticed > 0 ? null : figures.slowest }),
};

export const falsePositives: Measure = measureNamed('false_positive_rate');

/** Crashes that were never noticed, or not before the node restarted. */
export const missed: Measure = {
  title: 'Missed crashes',
  unit: 'count',
  better: 'lower',
  isTime: false,
  of: ({ figures }) => ({ value: figures.unnoticed }),
};
