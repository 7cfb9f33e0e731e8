/** Recognizes the values of cells and fields: numbers in any notation, status words and times. */
import { DURATION_UNIT, LEADING_MINUTES } from './durations.ts';

/** Matches an empty cell, or a placeholder such as `null` or `n/a`. */
export const EMPTY_CELL_REGEX = /^(?:nan|null|none|n\/?a|#n\/a|nil|undefined|\\n|-|–)?$/i;
export const IP_ADDRESS: RegExp = /^(?:\d{1,3}(?:\.\d{1,3}){3}|[\da-f]{1,4}(?::[\da-f]{0,4}){3,7})$/i;

const QUANTITY = new RegExp(
  String.raw`^[<>~]?\s?${LEADING_MINUTES}([+-]?(?:\d[\d.,' ]*|[.,]\d+)(?:e[+-]?\d+)?)\s?(?:%|${DURATION_UNIT})?$`,
  'i',
);
const UP_WORD =
  /^(?:up|ok|okay|success(?:ful)?|succeeded|alive|healthy|online|pass(?:ed|ing)?|reachable|ready|available|connected|running|good|✓|✔|✅)$/i;
const DOWN_WORD =
  /^(?:down|n?ko|nok|not[ _-]?(?:ok|ready|reachable)|fail(?:ed|ure|ing)?|error|(?:request )?timed?[ _-]?out\.?|unreachable|unavailable|unhealthy|dead|offline|lost|disconnected|no (?:reply|response|answer)|✗|✘|❌)$/i;
const TRUE_WORD = /^(?:true|t|yes|wahr|vrai|verdadero)$/i;
const FALSE_WORD = /^(?:false|f|no|falsch|faux|falso)$/i;
const FAILURE =
  /\b(?:down|fail\w*|errors?|timed?[ _-]?out|unreachable|unavailable|unhealthy|dead|offline|lost|refused|no (?:reply|response|answer|route))\b/i;

/**
 * Parses a cell such as `1`, `1,00`, `100 %` or `12.3 ms` as a number, ignoring the unit. Booleans become 1
 * and 0, and any other text becomes NaN.
 */
export function parseCellNumber(cell: string): number {
  // Fast path: nearly all cells are plain numbers, or empty.
  if (/^\d+(?:\.\d+)?$/.test(cell)) return Number(cell);
  if (cell === '') return Number.NaN;
  const digits = QUANTITY.exec(cell.normalize('NFKC'))?.[1]?.replaceAll(/[' ]/g, '');
  if (digits === undefined) return TRUE_WORD.test(cell) ? 1 : FALSE_WORD.test(cell) ? 0 : Number.NaN;
  // The last point or comma is the decimal separator, unless it occurs more than once.
  const mark = digits.lastIndexOf(',') > digits.lastIndexOf('.') ? ',' : '.';
  const parts = digits.replaceAll(mark === ',' ? '.' : ',', '').split(mark);
  return Number(parts.join(parts.length > 2 ? '' : '.'));
}

export function parseStatusWord(cell: string): 'up' | 'down' | undefined {
  if (UP_WORD.test(cell)) return 'up';
  return DOWN_WORD.test(cell) ? 'down' : undefined;
}

/**
 * Returns whether a cell states an outcome, as `up`, `true` and `200 OK` do, and a label such as `enabled`
 * does not.
 */
export function isExplicitStatus(cell: string): boolean {
  return parseStatusWord(cell) !== undefined || /^\d/.test(cell) || !Number.isNaN(parseCellNumber(cell));
}

export function containsFailureWord(text: string): boolean {
  return FAILURE.test(text);
}

/** Matches a time of day with an optional date, or a Unix timestamp in seconds to nanoseconds. */
const TIME =
  /^(?:(?:\p{L}{1,9}\.?,? ){0,2}\d[\d\p{L}./, -]*?[T_ ])?\d\d?:\d\d:\d\d(?:[.,]\d+)?(?: ?[AP]\.?M\.?)?(?: ?(?:Z|UTC|GMT|[+-]\d\d(?::?\d\d)?))?$|^1(?:\d{9}(?:\.\d+)?|\d{12}(?:\.\d+)?|\d{15}|\d{18})$/iu;
/** Matches a date with a time of day that has no seconds. */
const MINUTE_TIME = /^(\d{1,4}[-/.]\d\d?[-/.]\d{1,4}[T_ ]+\d\d?:\d\d)(?= ?(?:[AP]M|Z|UTC)?$)/i;

/** Matches a date of C's `ctime`, of `date` or of JavaScript, such as `Thu Jan  1 23:50:00 2026`. */
const SPELLED_DATE =
  /^\w{3} \w{3} +\d\d? (?:[\d:]{8} (?:[A-Z]{3,4} )?\d{4}|\d{4} [\d:]{8} GMT[+-]\d{4}(?: \(.+\))?)$/;

/** Returns whether a cell holds a time of day with an optional date, or a Unix timestamp. */
export function isTimestampCell(cell: string): boolean {
  const time = respellDate(cell.trim());
  return time.length < 60 && TIME.test(addMissingSeconds(time));
}

/** Turns a `SPELLED_DATE` into ISO 8601. Names of zones other than UTC are ambiguous, so they give a local time. */
export function respellDate(text: string): string {
  if (!SPELLED_DATE.test(text)) return text;
  const isExact = /GMT|UTC/.test(text);
  const date = new Date(isExact ? text : text.replace(/(?: [A-Z]+)?( \d{4})$/, '$1 UTC'));
  return date.toJSON()?.replace('.000Z', isExact ? 'Z' : '') ?? text;
}

/** Turns `2026-03-04 10:10` into `2026-03-04 10:10:00`, and leaves any other text as it is. */
export function addMissingSeconds(time: string): string {
  return time.replace(MINUTE_TIME, '$1:00');
}
