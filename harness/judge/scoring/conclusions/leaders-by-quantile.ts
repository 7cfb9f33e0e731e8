/** Finds the configurations that are the fastest at one quantile of the detection time, and those that tie. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Row } from '../../../base/result/row.ts';
import { TIE_RATIO } from './choice.ts';

export interface QuantileLeaders {
  /** The fastest row and all that tie with it, in the order of the rows. */
  readonly labels: readonly string[];
  readonly time: Ms;
}

/**
 * A row loses only if it is more than 5% slower than the fastest, and their 95% CIs do not overlap. Returns
 * undefined unless at least two rows have such an interval.
 */
export function findQuantileLeaders(
  rows: readonly Pick<Row, 'label' | 'metrics'>[],
  quantile: 'p50' | 'p90' | 'p99',
): QuantileLeaders | undefined {
  const timed = rows.flatMap(({ label, metrics }) => {
    const { value = null, low = null, high = null } = metrics[`detection_time_${quantile}`] ?? {};
    return value === null || low === null || high === null ? [] : [{ label, value, low, high }];
  });
  const [leader, ...others] = timed.toSorted((a, b) => a.value - b.value);
  if (!leader || others.length === 0) return undefined;
  const slower = others.filter(({ value, low }) => value > TIE_RATIO * leader.value && low > leader.high);
  return {
    labels: timed.filter((row) => !slower.includes(row)).map(({ label }) => label),
    time: leader.value,
  };
}
