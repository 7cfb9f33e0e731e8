/** Values of settings as people write them: `10s`, `10000`, `PT10S`. */

import { formatDurationExact } from '../../../base/util/format-time.ts';
import type { SystemSetting } from '../model/define.ts';
import { amountInCode } from './code.ts';

/** What a number without a unit means. */
export type Bare = 'ms' | 's' | 'min' | 'number';

const MS: Readonly<Record<Exclude<Bare, 'number'>, number>> = { ms: 1, s: 1000, min: 60_000 };

export function bareOf({ unit, bare }: Pick<SystemSetting, 'unit' | 'bare'>): Bare | undefined {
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

function msOf(unit: string): number | undefined {
  return UNITS.find(([pattern]) => pattern.test(unit.toLowerCase()))?.[1];
}

/** In ms: `10s`, `1m30s`, `3 seconds`, `PT1M30S`, and `00:01:30` of .NET. */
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
    // M can be a month
    const name = unit === 'M' ? '' : unit.toLowerCase();
    const ms = UNITS.find(([pattern]) => pattern.test(name))?.[1];
    if (ms === undefined) return undefined;
    sum += Number(amount) * ms;
  }
  return Number(sum.toPrecision(15));
}

/** In ms, or a plain number. Undefined if it is neither, or if nobody knows its unit. */
export function parseValue(written: string, bare: Bare | undefined): number | undefined {
  const text = written.trim();
  if (/^[+-]?(?:\d[\d_]*)?\.?\d+(?:e\d+)?$/i.test(text)) {
    const value = Number(text.replaceAll('_', ''));
    if (bare === undefined || Number.isNaN(value)) return undefined;
    if (bare === 'number') return value;
    return value < 0 ? undefined : value * MS[bare];
  }
  const inCode = amountInCode(text);
  if (inCode && inCode.unit === undefined) return parseValue(String(inCode.amount), bare);
  if (bare === 'number') return undefined;
  const ms = msOf(inCode?.unit ?? '');
  return inCode && ms !== undefined ? inCode.amount * ms : parseTime(text);
}

/**
 * @param before the value to replace: its unit, its spaces and its kind stay
 * @param bare what a number without a unit means there
 */
export function writeValue(
  setting: Pick<SystemSetting, 'unit' | 'bare'>,
  value: number,
  before = '',
  bare: Bare = bareOf(setting) ?? 'ms',
): string {
  const inCode = amountInCode(before);
  if (inCode) {
    const size = inCode.unit === undefined ? (bare === 'number' ? 1 : MS[bare]) : msOf(inCode.unit);
    if (size !== undefined) return `${inCode.before}${value / size}${inCode.after}`;
  }
  if (bare === 'number') return String(value);
  if (/^P/i.test(before)) return `PT${value / 1000}S`;
  if (/^[\d.]*\d\d?:\d\d:\d\d/.test(before)) return clockText(value);
  if (/^[\d._e]+$/i.test(before) || (before === '' && setting.unit !== 'duration'))
    return String(value / MS[bare]);
  const [, space = '', unit = ''] = /^[\d.]+(\s*)([a-zµ]+)$/i.exec(before) ?? [];
  const size = msOf(unit);
  // `10 seconds` becomes `12 seconds`, and `1m` becomes `90s`
  if (size !== undefined && Number.isInteger(value / size)) return `${value / size}${space}${unit}`;
  return formatDurationExact(value).replace(/([a-z]+)$/, `${space}$1`);
}

/** `00:01:30`, or `1.02:00:00` with days. */
function clockText(ms: number): string {
  const seconds = ms / 1000;
  const parts = [Math.floor(seconds / 3600) % 24, Math.floor(seconds / 60) % 60, Math.floor(seconds % 60)];
  const rest = Number((seconds % 1).toFixed(3))
    .toString()
    .slice(1);
  const days = Math.floor(seconds / 86_400);
  return `${days > 0 ? `${days}.` : ''}${parts.map((part) => String(part).padStart(2, '0')).join(':')}${rest}`;
}

/** References can be nested, and each level searches the rest. */
const MAX_REFERENCE_LENGTH = 500;

/** Files with settings hold passwords too, so messages show only what looks like a number, a duration or a reference. */
export function shown(written: string): string | undefined {
  const text = written.trim();
  const [, unit = ''] = /^[-+]?[\d.,:_]{1,20}\s{0,3}([a-zµ]{0,12})$/i.exec(text) ?? [undefined, '?'];
  if (unit === '' || msOf(unit) !== undefined) return text;
  const inCode = amountInCode(text);
  if (inCode && msOf(inCode.unit ?? 'ms') !== undefined)
    return `${inCode.amount} ${inCode.unit ?? ''}`.trim();
  const [, template] = /^\{\{-?\s*([a-z_.][\w.]*)\s*(?:\||-?\}\})/i.exec(text) ?? [];
  if (template !== undefined) return `{{ ${template} }}`;
  if (text.length > MAX_REFERENCE_LENGTH) return undefined;
  const [, name, rest = ''] = /^(\$[({]?\??(?:env:)?\w[\w.]*)([\s\S]*)$/.exec(text) ?? [];
  if (name === undefined) return undefined;
  const [, fallback = '', end = ''] = /^([^)}]*)([)}]?)$/.exec(rest) ?? [];
  return fallback === '' || shown(fallback.replace(/^:?[-=?]?/, '')) ? text : `${name}:…${end}`;
}
