/** Formats lists, plurals and wrapped lines for messages. */

/** So many problems or warnings are shown. Whoever has mended them sees the next ones. */
export const MOST_PROBLEMS = 10;
/** So many names are offered to choose from. */
const MOST_CHOICES = 60;

/** `a, b, c and 180 more`: names that come from the user can be any number. */
export function someOf(names: readonly string[], most = MOST_CHOICES): string {
  const shown = names.slice(0, most).join(', ');
  return names.length > most ? `${shown} and ${names.length - most} more` : shown;
}

/**
 * Writes a count with its noun, in the singular for 1 and in the plural otherwise.
 *
 * @param count a number, or a number that is already formatted
 * @param plural needed only if the plural is not the singular with an "s"
 * @example
 * pluralize(1, 'trial'); // '1 trial'
 * pluralize('1,200', 'crash', 'crashes'); // '1,200 crashes'
 */
export function pluralize(count: number | string, singular: string, plural?: string): string {
  return `${count} ${nounForCount(count, singular, plural)}`;
}

/**
 * Chooses the singular or plural of a noun like {@link pluralize}, but leaves out the count.
 *
 * @example
 * nounForCount(2, 'line'); // 'lines'
 */
export function nounForCount(count: number | string, singular: string, plural = `${singular}s`): string {
  return String(count) === '1' ? singular : plural;
}

/**
 * Joins items as in a sentence. Unlike `Intl.ListFormat` for `en`, it puts no comma before the conjunction.
 *
 * @example
 * formatList(['a', 'b', 'c']); // 'a, b and c'
 * formatList(['a', 'b'], 'or'); // 'a or b'
 */
export function formatList(items: readonly string[], conjunction = 'and'): string {
  if (items.length < 2) return items.join('');
  return `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`;
}

/** The line after the first of so many, if there are more. */
export function moreThanShown(count: number, noun: string): string[] {
  const more = count - MOST_PROBLEMS;
  return more > 0 ? [`and ${more} more ${nounForCount(more, noun)}`] : [];
}

/** One problem in each line: each once, and only the first ones. */
export function problemLines(messages: readonly string[]): string {
  const all = [...new Set(messages)];
  return [...all.slice(0, MOST_PROBLEMS), ...moreThanShown(all.length, 'problem')].join('\n');
}

/** The space in `1.40 s` or `8 link-hours`. */
const BEFORE_UNIT =
  /(?<=\d) (?=(?:[nµm]?s|min|h|[kMGT]?B|msg|(?:link-)?(?:second|minute|hour|day)s?)(?![\w-]))/g;

/** The space in `< 3.5`. */
const AFTER_SIGN = /(?<= <) (?=\d)/g;

/**
 * Splits a text into lines of at most `width` characters, or of a single longer word. A no-break space joins two words, and a number
 * stays with its unit. The lines contain only ordinary spaces.
 */
export function wrapText(text: string, width: number): string[] {
  const joined = text.replace(BEFORE_UNIT, '\u00a0').replace(AFTER_SIGN, '\u00a0');
  const lines = joined.match(new RegExp(`.{1,${width}}(?:[^\\S\\u00a0]|$)|[\\S\\u00a0]+`, 'g')) ?? [text];
  return lines.map((line) => line.trim().replaceAll('\u00a0', ' '));
}
