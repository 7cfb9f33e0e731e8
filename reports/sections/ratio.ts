/** Formats the ratio between the new and the old side of a comparison. */

import { formatPercent, formatThreeDigits } from '../../harness/base/util/units.ts';

/** Formats a ratio as a relative change: `+12%`, or `×3.4` if the change is large. */
export function formatRatioAsChange(ratio: number | null): string {
  if (ratio === null) return '–';
  if (ratio >= 2 || ratio < 0.5) return `×${formatThreeDigits(ratio)}`;
  const fraction = ratio - 1;
  return Math.abs(fraction) < 5e-5 ? '0%' : `${fraction > 0 ? '+' : '−'}${formatPercent(Math.abs(fraction))}`;
}
