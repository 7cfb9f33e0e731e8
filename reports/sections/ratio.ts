/** Formats the ratio between the new and the old side of a comparison. */

import { finiteOrNull } from '../../harness/base/result/values.ts';
import { formatPercent, formatThreeDigits } from '../../harness/base/util/units.ts';
import type { MetricComparison } from '../../harness/judge/compare/result.ts';

/** Formats a ratio as a relative change: `+12%`, or `×3.4` if the change is large. */
export function formatRatioAsChange(ratio: number | null): string {
  if (ratio === null) return '–';
  if (ratio >= 2 || ratio < 0.5) return `×${formatThreeDigits(ratio)}`;
  const fraction = ratio - 1;
  return Math.abs(fraction) < 5e-5 ? '0%' : `${fraction > 0 ? '+' : '−'}${formatPercent(Math.abs(fraction))}`;
}

/** A ratio above 1 always means worse, so that of a tolerated pause is the inverse of its change. */
export function formatMetricChange({ metric, ratio, a, b }: MetricComparison): string {
  return formatRatioAsChange(metric === 'tolerated_pause' ? finiteOrNull(b! / a!) : ratio);
}
