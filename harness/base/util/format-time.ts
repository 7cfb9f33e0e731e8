/**
 * Formatters for durations and dates. Durations are in milliseconds. Use `formatDuration` unless another
 * formatter's comment names your use case.
 *
 * Each format has its own function, so that a page of the documentation site bundles only the formats that it
 * uses.
 */
import { pluralize } from './text.ts';
import { DAY, formatThreeDigits, HOUR, MINUTE } from './units.ts';

type Ms = number;

// Formats in the syntax of flags and scenario files, which `parseDuration` can read.

/**
 * Formats a duration in the default style: three significant digits, in the largest unit up to hours that
 * fits.
 * @example formatDuration(110_000) // '1.83m'
 */
export function formatDuration(ms: Ms): string {
  if (!Number.isFinite(ms)) return ms > 0 ? 'never' : String(ms);
  const size = Math.abs(ms);
  if (size >= HOUR) return `${formatThreeDigits(ms / HOUR)}h`;
  if (size >= MINUTE) return `${formatThreeDigits(ms / MINUTE)}m`;
  if (size >= 1000) return `${formatThreeDigits(ms / 1000)}s`;
  return `${formatThreeDigits(ms)}ms`;
}

/**
 * Formats a duration like `formatDuration`, but in days if it is two days or longer. Use it for the time
 * between rare events.
 * @example formatDurationWithDays(30 * DAY) // '30d'
 */
export function formatDurationWithDays(ms: Ms): string {
  return Number.isFinite(ms) && ms >= 2 * DAY ? `${formatThreeDigits(ms / DAY)}d` : formatDuration(ms);
}

/**
 * Formats a duration to the nanosecond, in seconds or milliseconds. Use it for text that flatline parses
 * again.
 * @example formatDurationExact(1234.5) // '1.2345s'
 */
export function formatDurationExact(ms: Ms): string {
  return Math.abs(ms) >= 1000 ? `${Number((ms / 1000).toFixed(9))}s` : formatDurationExactInMs(ms);
}

/**
 * Formats a duration to the nanosecond, always in milliseconds. Use it for the parameters of a system's
 * model.
 * @example formatDurationExactInMs(1234.5) // '1234.5ms'
 */
export function formatDurationExactInMs(ms: Ms): string {
  return `${Number(ms.toFixed(6))}ms`;
}

/**
 * Formats a duration exactly, in hours or minutes if it is a whole number of them. Use it to echo a user's
 * flag.
 * @example formatDurationAsTyped(90 * MINUTE) // '90m'
 */
export function formatDurationAsTyped(ms: Ms): string {
  if (ms % HOUR === 0) return `${ms / HOUR}h`;
  return ms % MINUTE === 0 ? `${ms / MINUTE}m` : formatDurationExact(ms);
}

/**
 * Formats a duration with five significant digits. Use it where two nearly equal durations must look
 * different.
 * @example formatDurationFiveDigits(103.7596) // '103.76ms'
 */
export function formatDurationFiveDigits(ms: Ms): string {
  return formatDurationExact(Number(ms.toPrecision(5)));
}

/**
 * Formats a duration rounded up to whole seconds, minutes or hours. Use it to suggest a flag value that must
 * be long enough.
 * @example formatDurationRoundedUp(110_000) // '2m'
 */
export function formatDurationRoundedUp(ms: Ms): string {
  if (ms > HOUR) return `${Math.ceil(ms / HOUR)}h`;
  if (ms > MINUTE) return `${Math.ceil(ms / MINUTE)}m`;
  return `${Math.ceil(ms / 1000)}s`;
}

/**
 * Formats a waiting time as minutes and seconds, rounded up. An hour or more is formatted by
 * `formatDuration`.
 * @example formatDurationMinutesSeconds(110_000) // '1m50s'
 */
export function formatDurationMinutesSeconds(ms: Ms): string {
  if (ms >= HOUR) return formatDuration(ms);
  const seconds = Math.ceil(ms / 1000);
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`;
}

// Formats for sentences and tables, with a space before the unit.

/**
 * Inserts a space between the number and the unit of a formatted duration.
 * @example spaceBeforeUnit('100ms') // '100 ms'
 */
export function spaceBeforeUnit(duration: string): string {
  return duration.replace(/(?<=\d)(?=[a-z])/g, ' ');
}

/**
 * Formats a duration like `formatDuration`, with a space before the unit. Use it for the value of a setting
 * in a report.
 * @example formatDurationSpaced(1500) // '1.5 s'
 */
export function formatDurationSpaced(ms: Ms): string {
  return spaceBeforeUnit(formatDuration(ms));
}

/**
 * Formats a duration like `formatDurationSpaced`, but with `min` for minutes. Use it in the message of a
 * check or a warning.
 * @example formatDurationAbbreviated(110_000) // '1.83 min'
 */
export function formatDurationAbbreviated(ms: Ms): string {
  return formatDuration(ms).replace(/[a-zµ]+$/, (unit) => ` ${unit === 'm' ? 'min' : unit}`);
}

/**
 * Formats a duration with about two digits and the unit spelt out, from seconds to days. Use it for the
 * length of a trace.
 * @example formatDurationInWords(110_000) // '1.8 minutes'
 */
export function formatDurationInWords(ms: Ms): string {
  if (ms < 90_000) return spellAmount(ms / 1000, 'second');
  if (ms < 2 * HOUR) return spellAmount(ms / MINUTE, 'minute');
  if (ms < 72 * HOUR) return spellAmount(ms / HOUR, 'hour');
  return spellAmount(ms / DAY, 'day');
}

function spellAmount(amount: number, unit: string): string {
  const text = amount < 10 ? String(Number(amount.toFixed(1))) : Math.round(amount).toLocaleString('en');
  return pluralize(text, unit);
}

/**
 * Formats a duration of any size for a sentence in a report: with `formatDurationSpaced` below a minute, and
 * with `formatDurationInWords` otherwise.
 * @example formatDurationInSentence(250) // '250 ms'
 */
export function formatDurationInSentence(ms: Ms): string {
  return ms < MINUTE ? formatDurationSpaced(ms) : formatDurationInWords(ms);
}

/**
 * Formats a duration with about two digits, in steps of at least 10 ms. Use it for a time that a model
 * predicts.
 * @param toInteger `Math.floor` for a lower bound, `Math.ceil` for an upper bound
 * @example formatDurationCoarse(8240, Math.ceil) // '8.3 s'
 */
export function formatDurationCoarse(ms: Ms, toInteger: (value: number) => number = Math.round): string {
  const units = [
    { size: 1, name: 'ms', below: 995 },
    { size: 1000, name: 's', below: 2 * MINUTE },
    { size: MINUTE, name: 'minutes', below: 2 * HOUR },
    { size: HOUR, name: 'hours', below: Number.POSITIVE_INFINITY },
  ];
  const { size, name } = units.find(({ below }) => ms < below)!;
  const amount = ms / size;
  const step = name === 'ms' ? 10 : amount < 10 ? 0.1 : 1;
  // Floating-point error can turn 8 s into 7.999999 s, which must not be rounded down to 7.9 s.
  const slack = toInteger === Math.floor ? 1e-6 : toInteger === Math.ceil ? -1e-6 : 0;
  return `${Number((toInteger(amount / step + slack) * step).toFixed(1))} ${name}`;
}

/**
 * From this many minutes, hours or days on, `formatDurationTwoUnits` prints only one unit. For example, it
 * prints "4 min 10 s", but "5 min".
 */
const MIN_AMOUNT_FOR_ONE_UNIT = 5;

/**
 * Formats a duration with two digits below a minute, and with up to two units otherwise. Use it for gaps in
 * `flatline watch`.
 * @example formatDurationTwoUnits(110_000) // '1 min 50 s'
 */
export function formatDurationTwoUnits(ms: Ms): string {
  const rounded = Number(ms.toPrecision(Math.abs(ms) >= 100 ? 2 : 1));
  const size = Math.abs(rounded);
  if (size < MINUTE || !Number.isFinite(size)) return formatDurationAbbreviated(rounded);
  const units = [
    { size: DAY, name: 'd' },
    { size: HOUR, name: 'h' },
    { size: MINUTE, name: 'min' },
    { size: 1000, name: 's' },
  ];
  const index = units.findIndex((unit) => size >= unit.size);
  const large = units[index]!;
  const small = units[index + 1]!;
  const step = size < MIN_AMOUNT_FOR_ONE_UNIT * large.size ? small.size : large.size;
  // Round the original duration, not the two-digit value above, so that the text agrees with the table of
  // peers in `flatline watch`.
  const total = Math.round(Math.max(Math.abs(ms), large.size) / step) * step;
  const rest = Math.round((total % large.size) / small.size);
  const sign = ms < 0 ? '-' : '';
  return `${sign}${Math.floor(total / large.size)} ${large.name}${rest > 0 ? ` ${rest} ${small.name}` : ''}`;
}

// Formats with a fixed unit, for durations that readers compare with each other.

/**
 * Formats a duration in seconds with a fixed number of decimals. Use it where the digits of several durations
 * must line up.
 * @example formatSeconds(110_000, 1) // '110.0 s'
 */
export function formatSeconds(ms: Ms, decimals: number): string {
  return `${(ms / 1000).toFixed(decimals)} s`;
}

/**
 * Formats a measured detection time or downtime in seconds, with two decimals below 10 s and one decimal
 * otherwise. `null` means that the event never happened.
 * @example formatMeasuredSeconds(960) // '0.96 s'
 */
export function formatMeasuredSeconds(ms: Ms | null): string {
  return ms === null ? 'never' : formatSeconds(ms, ms < 9995 ? 2 : 1);
}

/**
 * Formats a duration in seconds, with three significant digits and no trailing zeros. Use it for elapsed
 * times.
 * @example formatRoundedSeconds(1500) // '1.5 s'
 */
export function formatRoundedSeconds(ms: Ms): string {
  return `${formatThreeDigits(ms / 1000)} s`;
}

/**
 * Formats a time in milliseconds, exact to the microsecond. Use it for a timestamp that the reader looks up
 * in the input.
 * @example formatMilliseconds(1234.5678) // '1234.568 ms'
 */
export function formatMilliseconds(ms: Ms): string {
  return `${Number(ms.toFixed(3))} ms`;
}

/**
 * Formats a duration in milliseconds: three significant digits below 100 ms, and a whole number otherwise.
 * Use it for delays and timer errors.
 * @example formatRoundedMilliseconds(12.345) // '12.3 ms'
 */
export function formatRoundedMilliseconds(ms: Ms): string {
  return `${formatThreeDigits(ms)} ms`;
}

// Date formats. Dates are in milliseconds since the Unix epoch.

/**
 * Formats a date and time in UTC for display, to the minute unless `seconds` is set.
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

// Formats for the documentation site. These functions use nothing from units.ts, because that would add zod
// to the page's script.

/**
 * Formats seconds like `formatMeasuredSeconds`, with a no-break space. Use it for a detection time in a
 * lesson.
 * @example formatMeasuredSecondsNoBreak(960) // '0.96\u00a0s'
 */
export function formatMeasuredSecondsNoBreak(ms: Ms): string {
  return `${(ms / 1000).toFixed(ms < 9995 ? 2 : 1)}\u00a0s`;
}

/**
 * Formats seconds with up to two decimals and a no-break space. Use it for the value of a slider.
 * @example formatSecondsNoBreak(1500) // '1.5\u00a0s'
 */
export function formatSecondsNoBreak(ms: Ms): string {
  return `${Number((ms / 1000).toFixed(2))}\u00a0s`;
}

/**
 * Formats a duration with all its digits, in milliseconds or seconds, with a no-break space. Use it for a
 * timeout that a page recommends.
 * @example formatDurationExactNoBreak(250) // '250\u00a0ms'
 */
export function formatDurationExactNoBreak(ms: Ms): string {
  return ms < 1000 ? `${ms}\u00a0ms` : `${ms / 1000}\u00a0s`;
}

/**
 * Formats a duration with about two digits, from seconds to hours, with a no-break space. Use it in the
 * tables of the standings page.
 * @example formatDurationCoarseNoBreak(110_000) // '110\u00a0s'
 */
export function formatDurationCoarseNoBreak(ms: Ms): string {
  const seconds = ms / 1000;
  if (!Number.isFinite(seconds)) return 'never';
  if (seconds < 9.95) return `${seconds.toFixed(seconds < 0.95 ? 2 : 1)}\u00a0s`;
  if (seconds < 119.5) return `${seconds.toFixed(0)}\u00a0s`;
  if (seconds < 7170) return `${(seconds / 60).toFixed(0)}\u00a0min`;
  return `${(seconds / 3600).toFixed(1)}\u00a0h`;
}

/**
 * Formats a duration with three significant digits, in seconds or minutes. Use it for a chart label in a
 * lesson.
 * @example formatSecondsOrMinutes(110_000) // '1.83 min'
 */
export function formatSecondsOrMinutes(ms: Ms): string {
  return ms < 60_000
    ? `${Number((ms / 1000).toPrecision(3))} s`
    : `${Number((ms / 60_000).toPrecision(3))} min`;
}

/**
 * Formats a duration with up to one decimal, spelling out "seconds" or "minutes". Use it in a sentence of a
 * lesson.
 * @example formatSecondsOrMinutesInWords(110_000) // '1.8 minutes'
 */
export function formatSecondsOrMinutesInWords(ms: Ms): string {
  return ms < 60_000
    ? `${Number((ms / 1000).toFixed(1))} seconds`
    : `${Number((ms / 60_000).toFixed(1))} minutes`;
}

/**
 * Formats a duration as whole minutes, or as whole hours if it is two hours or longer. Use it for the length
 * of a trace in the playground.
 * @example formatMinutesOrHoursInWords(110_000) // '2 minutes'
 */
export function formatMinutesOrHoursInWords(ms: Ms): string {
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)} minutes` : `${Math.round(ms / 3_600_000)} hours`;
}
