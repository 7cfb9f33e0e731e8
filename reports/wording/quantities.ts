/** Formats false-positive rates, traffic, CPU time and memory for reports. */

import type { Ms } from '../../harness/base/model/cluster.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { formatDurationExact } from '../../harness/base/util/format-time.ts';
import {
  chooseExposureUnit,
  convertHourlyRate,
  formatCalculatedRate,
  formatRateUnitName,
  RATE_UNITS,
  type RateScale,
} from '../../harness/base/util/rate.ts';
import { pluralize } from '../../harness/base/util/text.ts';

/**
 * Formats a number with two significant digits, or as a whole number from 100 up: `0.25`, `9.9`, `62`,
 * `1,980`.
 */
export function formatRoundedNumber(value: number): string {
  const rounded = value >= 100 ? Math.round(value) : Number(value.toPrecision(2));
  allDigitsFormat ??= new Intl.NumberFormat('en', { maximumFractionDigits: 20 });
  return allDigitsFormat.format(rounded);
}

/** `toLocaleString` would create this format again for each of the thousands of numbers in a report. */
let allDigitsFormat: Intl.NumberFormat | undefined;

/**
 * Formats a value in the largest unit that keeps the number at 1 or above. Each unit is 1000 times the
 * previous unit.
 */
function formatWithScaledUnit(value: number, units: readonly string[]): string {
  let power = 0;
  while (power < units.length - 1 && Math.round(value / 1000 ** power) >= 1000) power++;
  const amount = value / 1000 ** power;
  const needsDecimal = power > 0 && amount < 9.95;
  return `${needsDecimal ? amount.toFixed(1) : formatRoundedNumber(amount)} ${units[power]!}`;
}

/** Formats a size in decimal units: `141 B`, `5.0 kB`, `49 MB`. */
export function formatByteSize(bytes: number): string {
  return formatWithScaledUnit(bytes, ['B', 'kB', 'MB', 'GB', 'TB']);
}

/** Formats a data rate: `496 B/s`, `5.0 kB/s`. */
export function formatByteRate(bytesPerSecond: number): string {
  return `${formatByteSize(bytesPerSecond)}/s`;
}

/** Formats a message rate: `10 msg/s`, `99,000 msg/s`. */
export function formatMessageRate(messagesPerSecond: number): string {
  const rounded = messagesPerSecond < 1000 ? messagesPerSecond : Number(messagesPerSecond.toPrecision(3));
  return `${formatRoundedNumber(rounded)} msg/s`;
}

/** Formats a CPU time to two digits: `4.8 ns`, `290 ns`, `1.3 ms`. */
export function formatCpuTime(nanoseconds: number): string {
  const rounded = Number(nanoseconds.toPrecision(2));
  return rounded < 10 ? `${rounded.toFixed(1)} ns` : formatWithScaledUnit(rounded, ['ns', 'µs', 'ms', 's']);
}

/** Formats a heartbeat interval without rounding: `250 ms`, `1 s`. */
export function formatHeartbeatInterval(interval: Ms): string {
  return formatDurationExact(interval).replace(/m?s$/, ' $&');
}

/**
 * Formats the observed time, summed over links: `12 link-hours`, `7.4 link-minutes`. A time that reaches the
 * unit of the report's rates is given in that unit: `3 link-months`.
 */
export function formatObservedLinkTime(observedTime: Ms, rateUnit: RateScale): string {
  const unit = chooseExposureUnit(observedTime, rateUnit);
  return pluralize(formatRoundedNumber(observedTime / RATE_UNITS[unit].ms), `link-${unit}`);
}

/** Formats an hourly rate as a number of events per `unit`, without naming the unit. */
export function formatRateValue(perHour: number, unit: RateScale): string {
  return formatRoundedNumber(convertHourlyRate(perHour, unit));
}

/** Formats a false-positive budget, as in `1 false positive per link-day`. */
export function formatFalsePositiveBudget(perHour: number, unit: RateScale): string {
  return `${pluralize(formatRateValue(perHour, unit), 'false positive')} per ${formatRateUnitName(unit)}`;
}

/**
 * Formats an hourly estimate as false positives in the scale `unit`, as in `62`. If none occurred, shows the
 * upper confidence bound instead: `< 0.25`.
 */
export function formatFalsePositiveRate(rate: Estimate, unit: RateScale): string {
  const { value, high } = rate;
  if (rate.isCalculated) return `${formatCalculatedRate(rate, unit)} (calculated)`;
  if (value === null) return '–';
  if (value > 0) return formatRateValue(value, unit);
  return typeof high === 'number' ? `< ${formatRateValue(high, unit)}` : 'none seen';
}

/** Formats a false-positive rate with its 95% CI, as in `62 (57–67)`, or as `< 0.25` if none occurred. */
export function formatRateWithConfidenceInterval(rate: Estimate, unit: RateScale): string {
  const interval = formatRateConfidenceInterval(rate, unit);
  return `${formatFalsePositiveRate(rate, unit)}${interval && ` (${interval})`}`;
}

/**
 * Formats the 95% CI of a rate, as in `57–67`. Returns an empty string if the rate is zero or calculated, or
 * if the run is too short for an interval.
 */
export function formatRateConfidenceInterval(
  { value, low, high, isCalculated }: Estimate,
  unit: RateScale,
): string {
  if (!value || isCalculated || typeof low !== 'number' || typeof high !== 'number') return '';
  return `${formatRateValue(low, unit)}–${formatRateValue(high, unit)}`;
}

/** Converts an hourly rate and its bounds to events per `unit`, for the axis of a chart. */
export function convertHourlyEstimate(rate: Estimate, unit: RateScale): Estimate {
  const convert = (perHour: number | null): number | null => perHour && convertHourlyRate(perHour, unit);
  const { value, low = null, high = null } = rate;
  return { ...rate, value: convert(value), low: convert(low), high: convert(high) };
}
