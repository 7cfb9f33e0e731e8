/** Formats lists, plurals and wrapped lines for messages. */

/** The maximum number of problems or warnings that one message lists. Any others are only counted. */
export const MAX_LISTED_PROBLEMS = 10;
/** The maximum number of names that an error message offers as choices. */
const MAX_LISTED_NAMES = 60;

/** Joins names with commas and truncates a long list, as in "a, b, c and 180 more". */
export function formatTruncatedList(names: readonly string[], maxNames = MAX_LISTED_NAMES): string {
  const shown = names.slice(0, maxNames).join(', ');
  return names.length > maxNames ? `${shown} and ${names.length - maxNames} more` : shown;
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
 * Joins items as in a sentence. The British form has no comma before the conjunction.
 *
 * @example
 * formatList(['a', 'b', 'c']); // 'a, b and c'
 * formatList(['a', 'b'], 'or'); // 'a or b'
 */
export function formatList(items: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  const type = conjunction === 'and' ? 'conjunction' : 'disjunction';
  return new Intl.ListFormat('en-GB', { type }).format(items);
}

/**
 * Returns a line such as "and 3 more problems" if `count` exceeds `MAX_LISTED_PROBLEMS`, and no line
 * otherwise.
 */
export function formatOmittedCount(count: number, noun: string): string[] {
  const more = count - MAX_LISTED_PROBLEMS;
  return more > 0 ? [`and ${more} more ${nounForCount(more, noun)}`] : [];
}

/** Formats problems one per line, without duplicates, and truncates the list after `MAX_LISTED_PROBLEMS`. */
export function formatProblemList(messages: readonly string[]): string {
  const unique = [...new Set(messages)];
  return [...unique.slice(0, MAX_LISTED_PROBLEMS), ...formatOmittedCount(unique.length, 'problem')].join(
    '\n',
  );
}

/** Matches the space between a number and its unit, as in `1.40 s` or `8 link-hours`. */
const BEFORE_UNIT =
  /(?<=\d) (?=(?:[nµm]?s|min|h|[kMGT]?B|msg|(?:link-)?(?:second|minute|hour|day)s?)(?![\w-]))/g;

/** Matches the space after the sign in a comparison such as `< 3.5`. */
const AFTER_SIGN = /(?<= <) (?=\d)/g;

/**
 * Wraps text into lines of at most `width` characters, except that a longer word gets its own line. Lines
 * never break at a no-break space, or between a number and its unit. No-break spaces become ordinary spaces.
 */
export function wrapText(text: string, width: number): string[] {
  const joined = text.replace(BEFORE_UNIT, '\u00a0').replace(AFTER_SIGN, '\u00a0');
  const lines = joined.match(new RegExp(`.{1,${width}}(?:[^\\S\\u00a0]|$)|[\\S\\u00a0]+`, 'g')) ?? [text];
  return lines.map((line) => line.trim().replaceAll('\u00a0', ' '));
}
