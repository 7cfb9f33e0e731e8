/**
 * Escapes text, suggests names, and reads and writes small formats. Text from scenarios and detectors is untrusted, so
 * always escape it for the place where it appears.
 */
import { parseAssignments } from './assignments.ts';

/**
 * For terminals. Also keeps GitHub Actions from running text as a command, such as `::error::text`. A command may stand after any
 * space, because long lines are wrapped.
 */
export function printable(text: string): string {
  return withoutControls(text)
    .replace(/(?<!\S)::(?=[a-z-]+(?: .*)?::)/gi, '\\u003a:')
    .replaceAll('##[', '\\u0023#[');
}

/** Makes control characters visible, because they could move the cursor or hide text. */
export function withoutControls(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: this matches control characters on purpose
  return text.replace(/[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g, (c) =>
    c === '\n' ? '\n' : `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** For the name of a file, which may have any character, and must not begin a line of its own. */
export function oneLine(name: string): string {
  return withoutControls(name).replaceAll('\n', '\\u000a');
}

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

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (c) => `&#${c.charCodeAt(0)};`);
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

/** For a shell, as a single argument. */
export function shellQuoted(text: string): string {
  // Bash and Zsh read these escapes, so the command is one line and can still be pasted
  if (oneLine(text) !== text) return `$'${oneLine(text.replace(/['\\]/g, '\\$&'))}'`;
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** For text and attributes in XML, which forbids some characters. */
export function escapeXml(text: string): string {
  return escapeHtml(withoutControls(text).toWellFormed()).replace(/[\ufffe\uffff]/g, '\ufffd');
}

/** For regular expressions. Node 22 has no `RegExp.escape()`. */
export function escapePattern(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&');
}

/** For a paragraph of Markdown, or a cell of a table. */
export function escapeMarkdown(text: string): string {
  const escaped = withoutControls(text)
    .replace(/[\\`*_{}[\]<>#|~]|&(?=#?\w+;)|^[-+](?=[-+\s]|$)|(?<=^\d+)[.)](?=\s|$)/g, '\\$&')
    .replace(/\n/g, ' ');
  return withoutGitHub(escaped);
}

/** For HTML inside of Markdown. */
export function escapeMarkdownHtml(text: string): string {
  return withoutGitHub(escapeHtml(withoutControls(text)));
}

/** GitHub makes formulas, mentions, links to issues and emoji of text that Markdown has already escaped, unless an element is between. */
function withoutGitHub(markdown: string): string {
  return markdown.replace(
    /\$|@(?=\w)|(?<!&)\\?#(?=\d)|:(?=(?:[\w\\+-]*[a-z][\w\\+-]*|[+-]1|100|1234):)/gi,
    '<span>$&</span>',
  );
}

/** For a cell of a CSV file: spreadsheets calculate what starts like a formula. `fromCell` undoes it. */
export function toCell(text: string): string {
  return FORMULA.test(text) ? `'${text}` : text;
}

export function fromCell(text: string): string {
  return text.startsWith("'") && FORMULA.test(text) ? text.slice(1) : text;
}

/** Also one that is quoted already, so that each text comes back. */
const FORMULA = /^'*[=+\-@\t\r＝＋－＠]/;

/** The known name that is closest to a misspelt one, or undefined if none is similar. One that was not typed to its end is the likeliest. */
export function nearest(name: string, known: Iterable<string>): string | undefined {
  const names = [...known];
  const begun = names.filter((one) => one.toLowerCase().startsWith(name.toLowerCase()));
  if (name.length > 1 && begun.length === 1) return begun[0];
  let best: string | undefined;
  let bestDistance = Math.max(2, Math.floor(name.length / 3)) + 1;
  for (const candidate of names) {
    // each missing letter is an edit
    if (Math.abs(candidate.length - name.length) >= bestDistance) continue;
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    // two edits turn many longer words into a two-letter name, such as "rate" into "at"
    if (distance === 2 && candidate.length <= 2 && name.length > 2) continue;
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** `; did you mean "crash"?`, or an empty text if no name is similar. */
export function didYouMean(name: string, known: Iterable<string>): string {
  const near = nearest(name, known);
  return near === undefined ? '' : `; did you mean "${near}"?`;
}

/** Levenshtein distance, one row at a time. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = row[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      next[j] = Math.min(row[j]! + 1, next[j - 1]! + 1, substitution);
    }
    row = next;
  }
  return row[b.length]!;
}

const WIDTH = 110;

/** JSON for people and for line-by-line diffs. Short values and arrays of plain values take a single line. */
export function readableJson(value: unknown, indent = ''): string {
  const isPlain = (item: unknown): boolean => typeof item !== 'object' || item === null;
  if (isPlain(value) || (Array.isArray(value) && value.every(isPlain))) return JSON.stringify(value);
  if (!isLong(value)) {
    const line = JSON.stringify(value);
    if (line.length + indent.length <= WIDTH) return line;
  }
  const deeper = `${indent} `;
  if (Array.isArray(value)) {
    return `[\n${value.map((item) => deeper + readableJson(item ?? null, deeper)).join(',\n')}\n${indent}]`;
  }
  const fields = Object.entries(value as object).filter(([, field]) => field !== undefined);
  const lines = fields.map(
    ([name, field]) => `${deeper}${JSON.stringify(name)}: ${readableJson(field, deeper)}`,
  );
  return `{\n${lines.join(',\n')}\n${indent}}`;
}

/** Whether it surely needs several lines. This saves writing large values once for each level around them. */
function isLong(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (Array.isArray(value) && value.length > WIDTH / 2) || Object.values(value).some(isLong);
}

/**
 * Reads `a=1,b=2,flag`. The value of a flag is an empty text.
 * @param known all valid names; a trailing `?` marks optional ones
 * @param what the subject of error messages
 * @throws RangeError without a place, which only the caller knows
 */
export function readSettings(text: string, known: readonly string[], what: string): Map<string, string> {
  const names = known.map((name) => name.replace('?', ''));
  const settings = new Map<string, string>();
  for (const { name, value = '', isRepeated } of text === '' ? [] : parseAssignments(text)) {
    if (!names.includes(name)) {
      const takes = names.length > 0 ? `it takes ${names.join(', ')}` : 'it takes nothing';
      throw new RangeError(`${what} has no "${name}"${didYouMean(name, names) || `; ${takes}`}`);
    }
    if (isRepeated) throw new RangeError(`${what}: ${name} is set twice`);
    settings.set(name, value.trim());
  }
  const missing = known.filter((name) => !name.endsWith('?') && !settings.has(name));
  if (missing.length > 0) throw new RangeError(`${what} lacks ${missing.join(' and ')}`);
  return settings;
}
