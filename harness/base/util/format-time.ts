/**
 * Formats durations, which are in milliseconds, and dates. A duration has the same unit in every format that
 * rounds: milliseconds below a second, seconds below two minutes, then minutes and hours.
 *
 * This file imports nothing, so that it adds little to a page of the documentation site.
 */

type Ms = number;

interface TimeUnit {
  /** The spelling in flags and scenario files. */
  readonly suffix: string;
  /** The spelling in sentences and tables. */
  readonly name: string;
  readonly size: Ms;
  /** The shortest duration that is given in this unit. */
  readonly from: Ms;
}

/** From the largest unit to the smallest. */
const FLAG_UNITS: readonly TimeUnit[] = [
  { suffix: 'h', name: 'h', size: 3_600_000, from: 3_600_000 },
  { suffix: 'm', name: 'min', size: 60_000, from: 120_000 },
  { suffix: 's', name: 's', size: 1000, from: 1000 },
  { suffix: 'ms', name: 'ms', size: 1, from: 0 },
];
const TEXT_UNITS: readonly TimeUnit[] = [
  { suffix: 'd', name: 'days', size: 86_400_000, from: 259_200_000 },
  ...FLAG_UNITS,
];

function selectUnit(ms: Ms, units: readonly TimeUnit[]): TimeUnit {
  return units.find(({ from }) => Math.abs(ms) >= from)!;
}

/** Rounds to significant digits, but keeps every digit of the whole part. */
function roundToDigits(amount: number, digits: number): number {
  return Math.abs(amount) >= 10 ** (digits - 1) ? Math.round(amount) : Number(amount.toPrecision(digits));
}

function formatNonFinite(ms: Ms): string {
  return ms > 0 ? 'never' : String(ms);
}

/**
 * Formats a duration as flags and scenario files write it, rounded to three significant digits. Exactly
 * one minute is `1m`, as users type it.
 * @param digits more digits, where two nearly equal durations must look different
 * @example formatDuration(150_000) // '2.5m'
 */
export function formatDuration(ms: Ms, { digits = 3 }: { readonly digits?: number } = {}): string {
  if (!Number.isFinite(ms)) return formatNonFinite(ms);
  if (ms === 60_000) return '1m';
  const { size, suffix } = selectUnit(ms, FLAG_UNITS);
  return `${roundToDigits(ms / size, digits)}${suffix}`;
}

/**
 * Formats a duration to the nanosecond, in seconds or milliseconds. Use it for text that flatline parses
 * again.
 * @example formatDurationExact(1234.5) // '1.2345s'
 */
export function formatDurationExact(ms: Ms): string {
  return Math.abs(ms) >= 1000 ? `${Number((ms / 1000).toFixed(9))}s` : `${Number(ms.toFixed(6))}ms`;
}

/**
 * Formats a duration for a sentence or a table, rounded to three significant digits.
 * @example formatDurationSpaced(150_000) // '2.5 min'
 */
export function formatDurationSpaced(ms: Ms): string {
  if (!Number.isFinite(ms)) return formatNonFinite(ms);
  const { size, name } = selectUnit(ms, TEXT_UNITS);
  return `${roundToDigits(ms / size, 3)} ${name}`;
}

/**
 * Formats a duration like `formatDurationSpaced`, with about two digits. Use it where more digits would claim
 * false precision, such as a time that a model predicts or the length of a trace.
 * @param toInteger `Math.floor` for a lower bound, `Math.ceil` for an upper bound
 * @example formatDurationCoarse(8240, Math.ceil) // '8.3 s'
 */
export function formatDurationCoarse(ms: Ms, toInteger: (value: number) => number = Math.round): string {
  if (!Number.isFinite(ms)) return formatNonFinite(ms);
  const { size } = selectUnit(ms, TEXT_UNITS);
  const amount = Math.abs(ms / size);
  const wholeStep = size === 1 && amount >= 100 ? 10 : 1;
  const step = size * (amount < 10 ? 0.1 : wholeStep);
  // Floating-point error can turn 8 s into 7.999999 s, which must not be rounded down to 7.9 s.
  const slack = toInteger === Math.floor ? 1e-6 : toInteger === Math.ceil ? -1e-6 : 0;
  return formatDurationSpaced(toInteger(ms / step + slack) * step);
}

/**
 * Formats a measured time in seconds, with trailing zeros, so that readers can compare several. `null` means
 * that the event never happened.
 * @param decimals by default two below 10 s, one below 100 s, and none otherwise
 * @example formatMeasuredSeconds(900) // '0.90 s'
 */
export function formatMeasuredSeconds(
  ms: Ms | null,
  { decimals }: { readonly decimals?: number } = {},
): string {
  if (ms === null) return 'never';
  const usualDecimals = ms < 9995 ? 2 : ms < 99_950 ? 1 : 0;
  return `${(ms / 1000).toFixed(decimals ?? usualDecimals)} s`;
}

/**
 * Formats a date and time in UTC for display, to the minute unless `seconds` is set.
 * @param at milliseconds since the Unix epoch
 * @example formatDate(0) // '1970-01-01 00:00 UTC'
 */
export function formatDate(at: number, { seconds = false } = {}): string {
  // The Swedish locale writes year, month and day in ISO order.
  const format = new Intl.DateTimeFormat('sv', {
    dateStyle: 'short',
    timeStyle: seconds ? 'medium' : 'short',
    timeZone: 'UTC',
  });
  return `${format.format(at)} UTC`;
}

/**
 * Formats a date and time in UTC as ISO 8601, to the second and without the `Z`. Use it for flags and file
 * names.
 * @example formatDateIso(0) // '1970-01-01T00:00:00'
 */
export function formatDateIso(at: number | Date): string {
  return new Date(at).toISOString().slice(0, 19);
}

/** Writes a duration exactly, and as a user would type it: in hours or minutes if it is a whole number of them. */
export function formatDurationAsFlag(ms: number): string {
  if (ms === 0) return '0s';
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000}h`;
  return ms % 60_000 === 0 ? `${ms / 60_000}m` : formatDurationExact(ms);
}
