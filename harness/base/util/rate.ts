/**
 * Parses and formats rates of events. A rate is computed and stored per hour, and shown to people in the unit
 * in which they wrote it.
 */
import * as z from 'zod';
import { expectedValueMessage } from './unit-schemas.ts';
import { DAY, formatThreeDigits, HOUR, MINUTE, parseDuration, WEEK } from './units.ts';

/** The period to which a displayed rate refers. A month is 30 days, and a year 365. */
export type RateUnit = 'second' | 'minute' | 'hour' | 'day' | 'week' | 'month' | 'year';

/** A rate that a user wrote. */
export interface Rate {
  readonly perHour: number;
  readonly unit: RateUnit;
}

interface RateUnitDefinition {
  readonly ms: number;
  /** The name that flatline writes after a slash. */
  readonly symbol: string;
  readonly spellings: RegExp;
}

/** The units, from the shortest to the longest. A capital M could be a minute or a month, so it is neither. */
export const RATE_UNITS: Readonly<Record<RateUnit, RateUnitDefinition>> = {
  second: { ms: 1000, symbol: 's', spellings: /^(s|secs?|seconds?)$/i },
  minute: { ms: MINUTE, symbol: 'min', spellings: /^(mins?|minutes?)$/i },
  hour: { ms: HOUR, symbol: 'h', spellings: /^(h|hrs?|hours?)$/i },
  day: { ms: DAY, symbol: 'day', spellings: /^(d|days?)$/i },
  week: { ms: WEEK, symbol: 'week', spellings: /^(w|wks?|weeks?)$/i },
  month: { ms: 30 * DAY, symbol: 'month', spellings: /^(mos?|months?)$/i },
  year: { ms: 365 * DAY, symbol: 'year', spellings: /^(y|yrs?|years?)$/i },
};

const UNIT_NAMES = Object.keys(RATE_UNITS) as RateUnit[];

export const RATE_EXAMPLES =
  '0.5/h, 1/day or 2 per 30 days (units: /s, /min, /h, /day, /week, /month, /year)';

const RATE_SYNTAX = /^(?<count>\d+(?:\.\d+)?)(?:\s*\/\s*|\s+(?:per|an?|in|every)\s+)(?<period>\S.*)$/i;
/** Reports write "per link-day", so users may too. */
const PERIOD_SYNTAX = /^(?<amount>\d+(?:\.\d+)?)?\s*(?:link[- ])?(?<name>[a-z]+)$/i;

/**
 * Parses a rate such as `10/h`, `1/month` or `2 per 30 days`. Its unit is the longest that divides the period,
 * so `1/30d` is a rate per month.
 */
export function parseRate(text: string): Rate | undefined {
  const { count, period } = RATE_SYNTAX.exec(text.trim())?.groups ?? {};
  const ms = period === undefined ? undefined : parsePeriod(period);
  if (!ms) return undefined;
  const unit = UNIT_NAMES.findLast((name) => ms % RATE_UNITS[name].ms === 0) ?? 'second';
  return { perHour: (Number(count) * HOUR) / ms, unit };
}

function parsePeriod(text: string): number | undefined {
  const { amount = '1', name = '' } = PERIOD_SYNTAX.exec(text)?.groups ?? {};
  const named = Object.values(RATE_UNITS).find(({ spellings }) => spellings.test(name));
  return named ? Number(amount) * named.ms : parseDuration(/^\d/.test(text) ? text : `1${text}`);
}

/** Converts events per hour to events per `unit`. */
export function convertHourlyRate(perHour: number, unit: RateUnit): number {
  return perHour * (RATE_UNITS[unit].ms / HOUR);
}

/** Formats a rate with three significant digits, as in `2.35/day`. */
export function formatRate(perHour: number, unit: RateUnit): string {
  return `${formatThreeDigits(convertHourlyRate(perHour, unit))}/${RATE_UNITS[unit].symbol}`;
}

/** Formats a rate so that `parseRate` reads it back, as in `10/h`, `1/month` or `1/3day`. */
export function formatRateExact({ perHour, unit }: Rate): string {
  const shorten = (value: number): number => Number(value.toPrecision(6));
  const count = convertHourlyRate(perHour, unit);
  const { symbol } = RATE_UNITS[unit];
  const texts = [`${shorten(count)}/${symbol}`, `1/${shorten(1 / count)}${symbol}`];
  const isExact = (text: string): boolean => {
    const parsed = parseRate(text);
    return parsed?.perHour === perHour && parsed.unit === unit;
  };
  return texts.find(isExact) ?? `${count.toFixed(20)}/${symbol}`;
}

const EXPECTED_RATE = `expected a rate above 0, such as ${RATE_EXAMPLES}`;

/** A zod schema that parses a positive rate such as `'1/day'`. */
export const positiveRateSchema: z.ZodType<Rate, string> = z
  .string({ error: expectedValueMessage(EXPECTED_RATE) })
  .transform((text, context) => {
    const rate = parseRate(text);
    if (rate && rate.perHour > 0 && Number.isFinite(rate.perHour)) return rate;
    context.addIssue({ code: 'custom', message: `${EXPECTED_RATE}, not "${text}"` });
    return z.NEVER;
  });

/** Chooses the unit for an observed time: that of the rates beside it, if the time is that long. */
export function chooseExposureUnit(ms: number, rateUnit: RateUnit): RateUnit {
  const units: RateUnit[] = RATE_UNITS[rateUnit].ms > HOUR ? [rateUnit, 'day', 'hour'] : ['hour'];
  return units.find((unit) => ms >= RATE_UNITS[unit].ms) ?? 'minute';
}
