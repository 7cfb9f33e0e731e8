/**
 * Formats values with units, confidence intervals and lists of names, the same way in every report and chart.
 */
import type { MetricUnit } from '../../harness/base/model/checks.ts';
import type { MedianWriteOutage } from '../../harness/base/result/failovers.ts';
import type { Figures } from '../../harness/base/result/row.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import type { MachineInfo } from '../../harness/base/util/host.ts';
import {
  convertHourlyRate,
  formatCalculatedRate,
  formatRate,
  formatRateUnitName,
  RATE_UNITS,
  type RateScale,
} from '../../harness/base/util/rate.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import { formatThreeDigits } from '../../harness/base/util/units.ts';
import type { TableCell } from '../model.ts';

/** The unit in which a metric is shown. Values of a rate are passed per hour, and converted to this unit. */
export type DisplayUnit = Exclude<MetricUnit, '1/h'> | RateScale;

export function toDisplayUnit({
  unit,
  rateUnit = 'hour',
}: {
  readonly unit: MetricUnit;
  readonly rateUnit?: RateScale;
}): DisplayUnit {
  return unit === '1/h' ? rateUnit : unit;
}

function isRateUnit(unit: DisplayUnit): unit is RateScale {
  return typeof unit === 'object' || unit in RATE_UNITS;
}

const UNIT_SUFFIXES: Readonly<Record<Exclude<DisplayUnit, RateScale>, string>> = {
  ms: ' ms',
  count: '',
  share: '',
  '1/s': '/s',
  'B/s': ' B/s',
  us: ' µs',
  B: ' B',
  MB: ' MB',
  h: ' h',
};

/** Formats a metric's value without its unit. Returns a dash if there is no value. */
export function formatValueWithoutUnit(value: number | null | undefined, unit: DisplayUnit): string {
  if (value === null || value === undefined) return '–';
  if (unit === 'share') return formatFraction(value);
  if (isRateUnit(unit)) return formatThreeDigits(convertHourlyRate(value, unit));
  return `${unit === 'count' && Number.isInteger(value) ? String(value) : formatThreeDigits(value)}`;
}

export function formatValueWithUnit(value: number | null | undefined, unit: DisplayUnit): string {
  if (value === null || value === undefined) return '–';
  return isRateUnit(unit)
    ? formatRate(value, unit)
    : formatValueWithoutUnit(value, unit) + UNIT_SUFFIXES[unit];
}

/** Formats a fraction as a percentage, with enough digits to distinguish it from 100%. */
function formatFraction(value: number): string {
  const rest = 1 - value;
  if (rest > 0 && rest < 0.005) return `${(100 * value).toFixed(Math.min(6, Math.ceil(-Math.log10(rest))))}%`;
  return `${formatThreeDigits(100 * value)}%`;
}

/** Formats a rate, or its upper confidence bound if no event occurred. */
function formatRateOrBound(estimate: Estimate, unit: RateScale): string {
  if (estimate.value === null) return '–';
  if (estimate.value === 0) return `<${formatValueWithoutUnit(estimate.high, unit)}`;
  return formatValueWithoutUnit(estimate.value, unit);
}

/**
 * Formats a confidence interval as `low – high`, with a question mark for a missing bound. Returns an empty
 * string if both bounds are missing.
 */
export function formatConfidenceBounds(
  { low, high }: Pick<Estimate, 'low' | 'high'>,
  unit: DisplayUnit,
): string {
  if (typeof low !== 'number' && typeof high !== 'number') return '';
  const side = (bound: number | null | undefined): string =>
    bound === null ? '?' : formatValueWithoutUnit(bound, unit);
  return `${side(low)} – ${side(high)}`;
}

/** Formats an estimate on one line: its value, confidence interval, sample size and note. */
function formatFullEstimate(estimate: Estimate, unit: DisplayUnit): string {
  const interval = formatConfidenceBounds(estimate, unit);
  const parts = [
    formatValueWithUnit(estimate.value, unit),
    interval && `95% CI ${interval}`,
    // The sample size can be fractional. For a detector that checks its peers periodically, it is an average
    // over the possible offsets of those checks.
    estimate.n !== undefined && `n = ${Number(estimate.n.toFixed(1))}`,
    estimate.views !== undefined && `${estimate.views} observations`,
    estimate.note,
  ];
  return parts.filter(Boolean).join('; ');
}

/**
 * Builds a table cell for an estimate, without the unit, which belongs in the column heading. A rate
 * of 0 is shown as its upper confidence bound, as in `<0.25`.
 */
export function buildEstimateCell(estimate: Estimate | undefined, unit: DisplayUnit): TableCell {
  if (!estimate) return { text: '–' };
  if (estimate.isCalculated && isRateUnit(unit))
    return { text: formatCalculatedRate(estimate, unit), small: 'calculated' };
  const text = isRateUnit(unit)
    ? formatRateOrBound(estimate, unit)
    : formatValueWithoutUnit(estimate.value, unit);
  // A count is exact for this run, so the cell omits its confidence interval. That interval only describes
  // what other runs might count.
  const bounded = estimate.value !== null && !text.startsWith('<') && unit !== 'count';
  return {
    text,
    ...(bounded && { small: formatConfidenceBounds(estimate, unit) }),
    tooltip: formatFullEstimate(estimate, unit),
  };
}

/** Formats a column heading with its unit, as in `detection, ms`. */
export function formatHeadingWithUnit(label: string, unit: DisplayUnit): string {
  if (isRateUnit(unit)) return `${label}, per ${typeof unit === 'string' ? unit : formatRateUnitName(unit)}`;
  const shown = UNIT_SUFFIXES[unit].trim();
  if (shown === '') return label;
  return `${label}, ${shown}`;
}

export function formatMachineSpecs({ cores, cpu, platform, node }: MachineInfo): string {
  return `${cores} × ${cpu}, ${platform}, Node ${node}`;
}

/**
 * Formats the median detection time. Returns `missed` if some crashes were detected, but too few to have a
 * median.
 */
export function formatMedianDetectionTime({
  typical,
  slowest,
}: Pick<Figures, 'typical' | 'slowest'>): string {
  return typical === null && slowest !== null ? 'missed' : formatMeasuredSeconds(typical);
}

/** Formats the median write downtime: `7.30 s`, or `over 7.30 s` if the value is only a lower bound. */
export function formatMedianDowntime({ typical, isLonger }: MedianWriteOutage): string {
  return typical === null ? '–' : `${isLonger ? 'over ' : ''}${formatMeasuredSeconds(typical)}`;
}

/**
 * If `tune` tried fewer configurations of a detector than this, reports show the number next to its name. By
 * default it tries more, so such a search may have missed the detector's best configuration.
 */
const MIN_FULL_SEARCH_SIZE = 100;

/**
 * Appends the number of configurations to a detector's name if only a few were tried, as in `mine (8
 * configurations)`. Readers would otherwise assume an equally thorough search.
 */
export function appendConfigurationCount(name: string, { tried }: { readonly tried: number }): string {
  return tried > 1 && tried < MIN_FULL_SEARCH_SIZE ? `${name} (${pluralize(tried, 'configuration')})` : name;
}

/** The most names that a sentence lists in full. A longer list is abbreviated or replaced by a count. */
export const MAX_LISTED_NAMES = 3;

/** Joins names as `a, b and c`, and abbreviates a long list as `a, b and 198 more`. */
export function formatAbbreviatedList(names: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  if (names.length > MAX_LISTED_NAMES)
    return `${names.slice(0, MAX_LISTED_NAMES - 1).join(', ')} and ${names.length - MAX_LISTED_NAMES + 1} more`;
  return formatList(names, conjunction);
}

/**
 * Capitalises the first letter. Never pass text that may begin with an identifier, such as `phi` or `etcd`.
 */
export function capitalizeFirstLetter(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
