/** Parses and formats setting values in their common notations, such as `10s`, `10000` and `PT10S`. */

import { formatDurationExact } from '../../../base/util/format-time.ts';
import type { SystemSettingDefinition } from '../model/define.ts';
import { parseAmountExpression } from './code.ts';

/** The unit of a number that is written without one. `number` means that the value is not a time. */
export type ImplicitUnit = 'ms' | 's' | 'min' | 'number';

const MS_PER_UNIT: Readonly<Record<Exclude<ImplicitUnit, 'number'>, number>> = {
  ms: 1,
  s: 1000,
  min: 60_000,
};

/**
 * Returns the unit that a plain number has for this setting, or undefined if the setting does not define one.
 */
export function getImplicitUnit({
  unit,
  bare,
}: Pick<SystemSettingDefinition, 'unit' | 'bare'>): ImplicitUnit | undefined {
  return unit === 'duration' ? bare : unit;
}

const UNITS: readonly [pattern: RegExp, ms: number][] = [
  [/^(?:ns|nanos?|nanoseconds?)$/, 1e-6],
  [/^(?:us|µs|micros?|microseconds?)$/, 1e-3],
  [/^(?:ms|msecs?|millis?|milliseconds?)$/, 1],
  [/^(?:s|secs?|seconds?)$/, 1000],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hrs?|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, 86_400_000],
];

function getUnitMs(unit: string): number | undefined {
  return UNITS.find(([pattern]) => pattern.test(unit.toLowerCase()))?.[1];
}

/**
 * Parses a duration into milliseconds. Accepts `10s`, `1m30s`, `3 seconds`, `PT1M30S` and .NET's `00:01:30`.
 */
function parseTime(written: string): number | undefined {
  const clock = /^(?:(\d+)\.)?(\d\d?):(\d\d):(\d\d(?:\.\d+)?)$/.exec(written);
  if (clock) {
    const [days = 0, hours = 0, minutes = 0, seconds = 0] = clock.slice(1).map((part) => Number(part ?? 0));
    return (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000;
  }
  const [, iso] = /^P(?:T|(?=\d+D))([\dT.HMSD]+)$/i.exec(written) ?? [];
  const text = iso?.replace(/T/i, '').toLowerCase() ?? written;
  if (text.length > 100 || !/^(?:\d+(?:\.\d+)?\s{0,9}[a-zµ]+\s{0,9})+$/i.test(text)) return undefined;
  let sum = 0;
  for (const [, amount, unit = ''] of text.matchAll(/([\d.]+)\s*([a-zµ]+)/gi)) {
    // An upper-case M is rejected, because it could mean months.
    const name = unit === 'M' ? '' : unit.toLowerCase();
    const ms = UNITS.find(([pattern]) => pattern.test(name))?.[1];
    if (ms === undefined) return undefined;
    sum += Number(amount) * ms;
  }
  return Number(sum.toPrecision(15));
}

/**
 * Parses a value into milliseconds, or into a plain number if `bare` is `number`. Returns undefined if the
 * text is malformed or its unit is unknown.
 */
export function parseSettingValue(written: string, bare: ImplicitUnit | undefined): number | undefined {
  const text = written.trim();
  if (/^[+-]?(?:\d[\d_]*)?\.?\d+(?:e\d+)?$/i.test(text)) {
    const value = Number(text.replaceAll('_', ''));
    if (bare === undefined || Number.isNaN(value)) return undefined;
    if (bare === 'number') return value;
    return value < 0 ? undefined : value * MS_PER_UNIT[bare];
  }
  const inCode = parseAmountExpression(text);
  if (inCode && inCode.unit === undefined) return parseSettingValue(String(inCode.amount), bare);
  if (bare === 'number') return undefined;
  const ms = getUnitMs(inCode?.unit ?? '');
  return inCode && ms !== undefined ? inCode.amount * ms : parseTime(text);
}

/**
 * Formats a value for a settings file.
 * @param before The text being replaced. Its notation, unit and spacing are kept where possible.
 * @param bare The unit of a plain number at that position in the file.
 */
export function formatSettingValue(
  setting: Pick<SystemSettingDefinition, 'unit' | 'bare' | 'boolean'>,
  value: number,
  before = '',
  bare: ImplicitUnit = getImplicitUnit(setting) ?? 'ms',
): string {
  if (setting.boolean) return String(value !== 0);
  const inCode = parseAmountExpression(before);
  if (inCode) {
    const size =
      inCode.unit === undefined ? (bare === 'number' ? 1 : MS_PER_UNIT[bare]) : getUnitMs(inCode.unit);
    if (size !== undefined) return `${inCode.before}${value / size}${inCode.after}`;
  }
  if (bare === 'number') return String(value);
  if (/^P/i.test(before)) return `PT${value / 1000}S`;
  if (/^[\d.]*\d\d?:\d\d:\d\d/.test(before)) return formatClockTime(value);
  if (/^[\d._e]+$/i.test(before) || (before === '' && setting.unit !== 'duration'))
    return String(value / MS_PER_UNIT[bare]);
  const [, space = '', unit = ''] = /^[\d.]+(\s*)([a-zµ]+)$/i.exec(before) ?? [];
  const size = getUnitMs(unit);
  // The old unit is kept if the new value is a whole multiple of it: `10 seconds` becomes `12 seconds`, but
  // `1m` becomes `90s`.
  if (size !== undefined && Number.isInteger(value / size)) return `${value / size}${space}${unit}`;
  return formatDurationExact(value).replace(/([a-z]+)$/, `${space}$1`);
}

/** Formats a duration as `00:01:30`, or as `1.02:00:00` if it includes days. */
function formatClockTime(ms: number): string {
  const seconds = ms / 1000;
  const parts = [Math.floor(seconds / 3600) % 24, Math.floor(seconds / 60) % 60, Math.floor(seconds % 60)];
  const rest = Number((seconds % 1).toFixed(3))
    .toString()
    .slice(1);
  const days = Math.floor(seconds / 86_400);
  return `${days > 0 ? `${days}.` : ''}${parts.map((part) => String(part).padStart(2, '0')).join(':')}${rest}`;
}

/**
 * The longest variable reference that is printed. References can be nested, and checking each level scans the
 * rest of the text.
 */
const MAX_REFERENCE_LENGTH = 500;

/**
 * Returns a form of the value that is safe to print, or undefined if there is none. Settings files also hold
 * passwords, so only numbers, durations and references are shown.
 */
export function redactValueForDisplay(written: string): string | undefined {
  const text = written.trim();
  const [, unit = ''] = /^[-+]?[\d.,:_]{1,20}\s{0,3}([a-zµ]{0,12})$/i.exec(text) ?? [undefined, '?'];
  if (unit === '' || getUnitMs(unit) !== undefined) return text;
  const inCode = parseAmountExpression(text);
  if (inCode && getUnitMs(inCode.unit ?? 'ms') !== undefined)
    return `${inCode.amount} ${inCode.unit ?? ''}`.trim();
  const [, template] = /^\{\{-?\s*([a-z_.][\w.]*)\s*(?:\||-?\}\})/i.exec(text) ?? [];
  if (template !== undefined) return `{{ ${template} }}`;
  if (text.length > MAX_REFERENCE_LENGTH) return undefined;
  const [, name, rest = ''] = /^(\$[({]?\??(?:env:)?\w[\w.]*)([\s\S]*)$/.exec(text) ?? [];
  if (name === undefined) return undefined;
  const [, fallback = '', end = ''] = /^([^)}]*)([)}]?)$/.exec(rest) ?? [];
  return fallback === '' || redactValueForDisplay(fallback.replace(/^:?[-=?]?/, ''))
    ? text
    : `${name}:…${end}`;
}
