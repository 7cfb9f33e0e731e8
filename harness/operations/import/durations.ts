/** Reads a duration whose unit is part of the text, as in `900µs`, `2.5 seconds` or Go's `1m2.5s`. */

/** The names of each unit, as a pattern, and its length in microseconds. */
const UNITS: readonly (readonly [names: string, micros: number])[] = [
  ['nanoseconds?|nanos|nsecs?|ns|нс', 0.001],
  ['microseconds?|micros|[uµμ]secs?|[uµμ]s|мкс|微秒', 1],
  ['milliseconds?|millis|msecs?|ms', 1000],
  ['seconds?|secs?|s|сек|с|秒', 1e6],
  // A bare `m` is no minute: Spanish Windows writes `tiempo<1m` for a millisecond.
  ['minutes?|mins?', 60e6],
  ['hours?|hrs?|h', 3600e6],
];
const UNIT_MATCHERS = UNITS.map(([names, micros]) => ({ name: new RegExp(`^(?:${names})$`, 'iu'), micros }));

/** A pattern for the name of any unit. */
export const DURATION_UNIT: string = UNITS.map(([names]) => names).join('|');
/** A pattern for the hours and minutes that Go writes before the seconds. */
export const LEADING_MINUTES: string = String.raw`(?:(?:\d+h)?\d+m(?=\d))?`;

const DURATION = /^(?:(?:(\d+)h)?(\d+)m(?=\d))?(.*\d)\s*(\p{L}+)$/u;

interface WrittenDuration {
  /** The last number, in the notation of the log. */
  readonly number: string;
  readonly unitMicros: number;
  /** The hours and minutes before that number. */
  readonly leadingMicros: number;
}

/** Returns undefined unless the text ends with a known unit. */
export function splitDuration(text: string): WrittenDuration | undefined {
  const [, hours = 0, minutes = 0, number, unit = ''] = DURATION.exec(text) ?? [];
  const unitMicros = UNIT_MATCHERS.find(({ name }) => name.test(unit))?.micros;
  if (number === undefined || unitMicros === undefined) return undefined;
  return { number, unitMicros, leadingMicros: (60 * Number(hours) + Number(minutes)) * 60e6 };
}

/** Ping translates `ms` into many languages, so a unit that is not known stands for that. */
export function dropTranslatedMilliseconds(text: string): string {
  return splitDuration(text) ? text : text.replace(/\D+$/, '');
}
