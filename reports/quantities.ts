/** The quantities of the trade-off as text: false-positive rates, traffic, CPU time and memory. */
import type { Ms } from '../harness/base/model.ts';
import type { Estimate } from '../harness/base/stats/intervals.ts';
import { formatDurationExact, spaceBeforeUnit } from '../harness/base/util/format-time.ts';
import { nounForCount, pluralize } from '../harness/base/util/text.ts';
import { HOUR, MINUTE } from '../harness/base/util/units.ts';

/** Two significant digits, or the whole number from 100 on: `0.25`, `9.9`, `62`, `1,980`. */
export function showNumber(value: number): string {
  const rounded = value >= 100 ? Math.round(value) : Number(value.toPrecision(2));
  return rounded.toLocaleString('en', { maximumFractionDigits: 20 });
}

/** Uses the largest unit that keeps the number at 1 or above. Each unit is 1000 times the one before. */
function scaled(value: number, units: readonly string[]): string {
  let power = 0;
  while (power < units.length - 1 && Math.round(value / 1000 ** power) >= 1000) power++;
  const amount = value / 1000 ** power;
  const needsDecimal = power > 0 && amount < 9.95;
  return `${needsDecimal ? amount.toFixed(1) : showNumber(amount)} ${units[power]!}`;
}

/** `141 B`, `5.0 kB`, `49 MB` */
export function showBytes(bytes: number): string {
  return scaled(bytes, ['B', 'kB', 'MB', 'GB', 'TB']);
}

/** `496 B/s`, `5.0 kB/s` */
export function showByteRate(bytesPerSecond: number): string {
  return `${showBytes(bytesPerSecond)}/s`;
}

/** `10 msg/s`, `99,000 msg/s` */
export function showMessageRate(messagesPerSecond: number): string {
  const rounded = messagesPerSecond < 1000 ? messagesPerSecond : Number(messagesPerSecond.toPrecision(3));
  return `${showNumber(rounded)} msg/s`;
}

/** `24 ns`, `1.3 ms` */
export function showCpuTime(nanoseconds: number): string {
  return scaled(nanoseconds, ['ns', 'µs', 'ms', 's']);
}

/** A heartbeat interval: `250 ms`, `1 s`. */
export function showHeartbeatInterval(interval: Ms): string {
  return spaceBeforeUnit(formatDurationExact(interval));
}

/** Time observed, summed over links: `12 link-hours`, `7.4 link-minutes`. */
export function showExposure(observedTime: Ms): string {
  const [size, unit] = observedTime >= HOUR ? [HOUR, 'link-hour'] : [MINUTE, 'link-minute'];
  const amount = showNumber(observedTime / size);
  return pluralize(amount, unit);
}

/** `1 false positive per link-hour` */
export function showBudget(perHour: number): string {
  return `${showNumber(perHour)} ${nounForCount(perHour, 'false positive')} per link-hour`;
}

/** False positives per link-hour: `62`. If none were seen, the upper bound: `< 0.25`. */
export function showFalsePositiveRate({ value, high }: Estimate): string {
  if (value === null) return '–';
  if (value > 0) return showNumber(value);
  return typeof high === 'number' ? `< ${showNumber(high)}` : 'none seen';
}

/** `62 (57–67)`, or `< 0.25` if none were seen. */
export function showRateWithInterval(rate: Estimate): string {
  const interval = showRateInterval(rate);
  return `${showFalsePositiveRate(rate)}${interval && ` (${interval})`}`;
}

/** The 95% CI of a rate: `57–67`. Empty if none were seen, or if the run is too short for an interval. */
export function showRateInterval({ value, low, high }: Estimate): string {
  if (!value || typeof low !== 'number' || typeof high !== 'number') return '';
  return `${showNumber(low)}–${showNumber(high)}`;
}
