/**
 * The styles in which flatline writes durations and dates. Durations are in milliseconds. Use `formatDuration`
 * unless the comment of another style describes the place better.
 *
 * Each style is a function of its own, so that a page of the site bundles only the styles that it calls.
 */
import { pluralize } from './text.ts';
import { DAY, HOUR, MINUTE, round } from './units.ts';

type Ms = number;

// Styles in the syntax of flags and scenario files, which `parseDuration` reads.

/**
 * The default style: three significant digits, in the largest unit up to hours that fits.
 * @example formatDuration(110_000) // '1.83m'
 */
export function formatDuration(ms: Ms): string {
  if (!Number.isFinite(ms)) return ms > 0 ? 'never' : String(ms);
  const size = Math.abs(ms);
  if (size >= HOUR) return `${round(ms / HOUR)}h`;
  if (size >= MINUTE) return `${round(ms / MINUTE)}m`;
  if (size >= 1000) return `${round(ms / 1000)}s`;
  return `${round(ms)}ms`;
}

/**
 * Like `formatDuration`, but in days from two days on. Use it for the time between rare events.
 * @example formatDurationWithDays(30 * DAY) // '30d'
 */
export function formatDurationWithDays(ms: Ms): string {
  return Number.isFinite(ms) && ms >= 2 * DAY ? `${round(ms / DAY)}d` : formatDuration(ms);
}

/**
 * Exact to the nanosecond, in seconds or milliseconds. Use it for text that flatline parses again.
 * @example formatDurationExact(1234.5) // '1.2345s'
 */
export function formatDurationExact(ms: Ms): string {
  return Math.abs(ms) >= 1000 ? `${Number((ms / 1000).toFixed(9))}s` : formatDurationExactInMs(ms);
}

/**
 * Exact to the nanosecond, always in milliseconds. Use it for the parameters of a system's model.
 * @example formatDurationExactInMs(1234.5) // '1234.5ms'
 */
export function formatDurationExactInMs(ms: Ms): string {
  return `${Number(ms.toFixed(6))}ms`;
}

/**
 * Exact, in hours or minutes if the duration is a whole number of them. Use it to repeat a user's flag.
 * @example formatDurationAsTyped(90 * MINUTE) // '90m'
 */
export function formatDurationAsTyped(ms: Ms): string {
  if (ms % HOUR === 0) return `${ms / HOUR}h`;
  return ms % MINUTE === 0 ? `${ms / MINUTE}m` : formatDurationExact(ms);
}

/**
 * Five significant digits. Use it where two durations that differ little must look different.
 * @example formatDurationFiveDigits(103.7596) // '103.76ms'
 */
export function formatDurationFiveDigits(ms: Ms): string {
  return formatDurationExact(Number(ms.toPrecision(5)));
}

/**
 * Rounded up to whole seconds, minutes or hours. Use it to suggest a flag that must be long enough.
 * @example formatDurationRoundedUp(110_000) // '2m'
 */
export function formatDurationRoundedUp(ms: Ms): string {
  if (ms > HOUR) return `${Math.ceil(ms / HOUR)}h`;
  if (ms > MINUTE) return `${Math.ceil(ms / MINUTE)}m`;
  return `${Math.ceil(ms / 1000)}s`;
}

/**
 * Minutes and seconds, rounded up, or `formatDuration` from an hour on. Use it for a time to wait.
 * @example formatDurationMinutesSeconds(110_000) // '1m50s'
 */
export function formatDurationMinutesSeconds(ms: Ms): string {
  if (ms >= HOUR) return formatDuration(ms);
  const seconds = Math.ceil(ms / 1000);
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`;
}

// Styles for sentences and tables, with a space before the unit.

/**
 * Separates the unit from the number in a duration that is already text.
 * @example spaceBeforeUnit('100ms') // '100 ms'
 */
export function spaceBeforeUnit(duration: string): string {
  return duration.replace(/(?<=\d)(?=[a-z])/g, ' ');
}

/**
 * `formatDuration` with a space before the unit. Use it for the value of a setting in a report.
 * @example formatDurationSpaced(1500) // '1.5 s'
 */
export function formatDurationSpaced(ms: Ms): string {
  return spaceBeforeUnit(formatDuration(ms));
}

/**
 * Like `formatDurationSpaced`, but with `min` for minutes. Use it in the message of a check or a warning.
 * @example formatDurationAbbreviated(110_000) // '1.83 min'
 */
export function formatDurationAbbreviated(ms: Ms): string {
  return formatDuration(ms).replace(/[a-zµ]+$/, (unit) => ` ${unit === 'm' ? 'min' : unit}`);
}

/**
 * About two digits, with the unit spelt out, from seconds to days. Use it for the length of a recording.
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
 * `formatDurationSpaced` below a minute, and `formatDurationInWords` from there on. Use it in a sentence of a
 * report, for a duration that can have any size.
 * @example formatDurationInSentence(250) // '250 ms'
 */
export function formatDurationInSentence(ms: Ms): string {
  return ms < MINUTE ? formatDurationSpaced(ms) : formatDurationInWords(ms);
}

/**
 * About two digits, in steps of at least 10 ms. Use it for a time that a model predicts.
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

/** `formatDurationTwoUnits` leaves out the smaller unit from this amount of the larger unit on. */
const MIN_AMOUNT_FOR_ONE_UNIT = 5;

/**
 * Two digits below a minute, and up to two units from there on. Use it for silences in `flatline watch`.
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
  // The total starts from the unrounded duration, so that it agrees with the table of peers.
  const total = Math.round(Math.max(Math.abs(ms), large.size) / step) * step;
  const rest = Math.round((total % large.size) / small.size);
  const sign = ms < 0 ? '-' : '';
  return `${sign}${Math.floor(total / large.size)} ${large.name}${rest > 0 ? ` ${rest} ${small.name}` : ''}`;
}

// Styles with a fixed unit, for durations that readers compare with each other.

/**
 * Seconds with a fixed number of decimals. Use it where the digits of several durations must line up.
 * @example formatSeconds(110_000, 1) // '110.0 s'
 */
export function formatSeconds(ms: Ms, decimals: number): string {
  return `${(ms / 1000).toFixed(decimals)} s`;
}

/**
 * Seconds with two decimals below 10 s, and one from there on. Use it for a measured detection time or
 * downtime, where `null` means that the event never happened.
 * @example formatMeasuredSeconds(960) // '0.96 s'
 */
export function formatMeasuredSeconds(ms: Ms | null): string {
  return ms === null ? 'never' : formatSeconds(ms, ms < 9995 ? 2 : 1);
}

/**
 * Seconds with three significant digits and no trailing zeros. Use it for how long some work took.
 * @example formatRoundedSeconds(1500) // '1.5 s'
 */
export function formatRoundedSeconds(ms: Ms): string {
  return `${round(ms / 1000)} s`;
}

/**
 * Milliseconds, exact to the microsecond. Use it for an instant that the reader looks up in the input.
 * @example formatMilliseconds(1234.5678) // '1234.568 ms'
 */
export function formatMilliseconds(ms: Ms): string {
  return `${Number(ms.toFixed(3))} ms`;
}

/**
 * Milliseconds with three significant digits, or all digits from 100 ms on. Use it for delays and timer errors.
 * @example formatRoundedMilliseconds(12.345) // '12.3 ms'
 */
export function formatRoundedMilliseconds(ms: Ms): string {
  return `${round(ms)} ms`;
}

// Dates, given in milliseconds since 1970.

/**
 * A date and time in UTC, to the minute unless `seconds` is set. Use it in text for people.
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
 * A date and time in UTC as ISO 8601, to the second and without the `Z`. Use it for flags and file names.
 * @example formatDateIso(0) // '1970-01-01T00:00:00'
 */
export function formatDateIso(at: number | Date): string {
  return new Date(at).toISOString().slice(0, 19);
}

// Styles of the site. They use nothing from units.ts, which would add zod to the script of a page.

/**
 * `formatMeasuredSeconds` with a no-break space. Use it for a detection time in a lesson.
 * @example formatMeasuredSecondsNoBreak(960) // '0.96\u00a0s'
 */
export function formatMeasuredSecondsNoBreak(ms: Ms): string {
  return `${(ms / 1000).toFixed(ms < 9995 ? 2 : 1)}\u00a0s`;
}

/**
 * Seconds with up to two decimals and a no-break space. Use it for the value of a slider.
 * @example formatSecondsNoBreak(1500) // '1.5\u00a0s'
 */
export function formatSecondsNoBreak(ms: Ms): string {
  return `${Number((ms / 1000).toFixed(2))}\u00a0s`;
}

/**
 * All digits, in milliseconds or seconds, with a no-break space. Use it for a timeout that a page recommends.
 * @example formatDurationExactNoBreak(250) // '250\u00a0ms'
 */
export function formatDurationExactNoBreak(ms: Ms): string {
  return ms < 1000 ? `${ms}\u00a0ms` : `${ms / 1000}\u00a0s`;
}

/**
 * About two digits, from seconds to hours, with a no-break space. Use it in the tables of the standings.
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
 * Three significant digits, in seconds or minutes. Use it for a label in a figure of a lesson.
 * @example formatSecondsOrMinutes(110_000) // '1.83 min'
 */
export function formatSecondsOrMinutes(ms: Ms): string {
  return ms < 60_000
    ? `${Number((ms / 1000).toPrecision(3))} s`
    : `${Number((ms / 60_000).toPrecision(3))} min`;
}

/**
 * Up to one decimal, in seconds or minutes, with the unit spelt out. Use it in a sentence of a lesson.
 * @example formatSecondsOrMinutesInWords(110_000) // '1.8 minutes'
 */
export function formatSecondsOrMinutesInWords(ms: Ms): string {
  return ms < 60_000
    ? `${Number((ms / 1000).toFixed(1))} seconds`
    : `${Number((ms / 60_000).toFixed(1))} minutes`;
}

/**
 * Whole minutes, or whole hours from two hours on. Use it for the length of a recording in the playground.
 * @example formatMinutesOrHoursInWords(110_000) // '2 minutes'
 */
export function formatMinutesOrHoursInWords(ms: Ms): string {
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)} minutes` : `${Math.round(ms / 3_600_000)} hours`;
}
