/** Formats a measured value in the unit of the threshold that judges it. */

import type { ThresholdCondition } from '../../../base/model/checks.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { convertHourlyRate, formatRate, RATE_UNITS, toRateScale } from '../../../base/util/rate.ts';
import { formatPercentWithNines, formatThreeDigits, HOUR } from '../../../base/util/units.ts';
import { formatLinkCount } from '../totals/prose.ts';

/** Formats a value with as many digits as it takes to tell it from the limit. */
export function formatValueNearLimit(value: number, limit: ThresholdCondition): string {
  const usual = formatCheckedValue(value, limit);
  if (value === limit.value || usual !== formatCheckedValue(limit.value, limit)) return usual;
  const { factor, symbol } = getPlainUnit(limit);
  const round = (amount: number, digits: number): number => Number((factor * amount).toPrecision(digits));
  let digits = 4;
  while (digits < MAX_SIGNIFICANT_DIGITS && round(value, digits) === round(limit.value, digits)) digits++;
  return `${round(value, digits)}${symbol}`;
}

const MAX_SIGNIFICANT_DIGITS = 17;

function getPlainUnit(limit: ThresholdCondition): { factor: number; symbol: string } {
  const { unit, rateUnit = 'hour' } = limit;
  if (unit === 'share') return { factor: 100, symbol: '%' };
  if (unit === '1/h')
    return { factor: convertHourlyRate(1, toRateScale(limit)), symbol: `/${RATE_UNITS[rateUnit].symbol}` };
  return { factor: 1, symbol: unit === '1/s' ? '/s' : ` ${unit}` };
}

export function formatCheckedValue(
  value: number,
  limit: Pick<ThresholdCondition, 'unit' | 'rateUnit' | 'clusterLinks'>,
): string {
  const { unit } = limit;
  switch (unit) {
    case 'ms':
      return formatDurationSpaced(value);
    case 'us':
      return formatDurationSpaced(value / 1000);
    case 'h':
      return formatDurationSpaced(value * HOUR);
    case 'share':
      return formatPercentWithNines(value);
    case 'count':
      return Number.isInteger(value) ? String(value) : formatThreeDigits(value);
    case '1/h':
      return formatRate(value, toRateScale(limit));
    case '1/s':
      return `${formatThreeDigits(value)}/s`;
    case 'B':
    case 'B/s':
    case 'MB':
      return `${formatThreeDigits(value)} ${unit}`;
  }
}

/** Returns "per link " or "per cluster (… links) " for a limit on an hourly rate, and "" for other limits. */
export function formatLimitScope({ unit, clusterLinks }: ThresholdCondition): string {
  if (unit !== '1/h') return '';
  return clusterLinks ? `per cluster (${formatLinkCount(clusterLinks)}) ` : 'per link ';
}
