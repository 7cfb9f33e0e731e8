/** The last resort: names of settings anywhere in a text, such as a program, with what is behind each. */
import { escapePattern } from '../../../base/util/escape.ts';
import { withoutComments } from './comments.ts';
import type { Entries, FoundEntry } from './entries.ts';
import { unquoted } from './entry.ts';
import { UNIT_WORDS } from './match.ts';

/** @param names such as `session.timeout.ms`, of settings that no reader found */
export function mentionsOf(
  text: string,
  names: readonly (readonly string[])[],
  found: Entries,
): FoundEntry[] {
  if (names.length === 0) return [];
  const parts = names.map((words) => words.map(escapePattern).join('[^a-z\\d\\n]{0,3}'));
  const pattern = `(?:${parts.join('|')})(?:[._-]?(?:${Object.keys(UNIT_WORDS).join('|')}))?(?![a-z\\d])`;
  const plain = withoutComments(text);
  const known = new Set(found.entries.filter(hasPlainName).map(({ key }) => key.to));
  return Array.from(plain.matchAll(new RegExp(pattern, 'gi')), (match): FoundEntry[] => {
    const to = match.index + match[0].length;
    const from = to - /[\w.$-]*$/.exec(plain.slice(Math.max(0, to - 200), to))![0].length;
    const value = known.has(to) ? undefined : valueBehind(plain, to);
    if (!value) return [];
    const { from: start, to: end } = value;
    const place = { ...value, key: { from, to }, whole: { from, to: end }, ...found.originOf(from) };
    const path = [plain.slice(from, to)];
    return [
      { path, around: [], owner: [], syntax: 'lines', loose: true, value: text.slice(start, end), ...place },
    ];
  }).flat();
}

/** Programs can look like settings files, with half a line as a name. */
export function hasPlainName({ path }: Pick<FoundEntry, 'path'>): boolean {
  return /^[\w.$/@[\]-]*\w[\w.$/@[\]-]*$/.test(path.at(-1) ?? '');
}

/** `: 10`, `=> 10`, `", value = "10"`, `(10)`, or the next line of a list. */
const BEHIND = new RegExp(
  [
    String.raw`(?:_CONFIG|\.getName\(\))?["'\`\])]*[ \t]*(?:=>|->|:=|[=:,(]|[ \t](?=\d))[ \t]*(?:["']?value["']?[ \t]*[=:][ \t]*)?`,
    String.raw`["']?[ \t]*\r?\n[ \t]*(?:\d+\)[ \t]*)?(?=["']?\d+["']?[ \t]*\r?$)`,
  ].join('|'),
  'my',
);

function valueBehind(text: string, at: number): { from: number; to: number } | undefined {
  BEHIND.lastIndex = at;
  const between = BEHIND.exec(text);
  if (!between) return undefined;
  const from = at + between[0].length;
  const to = endOfValue(text, from);
  return to > from ? unquoted(text, { from, to }) : undefined;
}

/** Before what closes a block that was open already, and before the next word. */
export function endOfValue(text: string, from: number): number {
  let depth = 0;
  let quote = '';
  let at = from;
  for (; at < text.length; at++) {
    const char = text[at]!;
    if (char === '\n') break;
    if (quote) {
      if (char === quote) quote = '';
    } else if (/["'`]/.test(char)) {
      // this one closes a text that the value is in
      if (at > from && depth === 0) break;
      quote = char;
    } else if (/[([{]/.test(char)) depth++;
    else if (/[)\]}]/.test(char)) depth--;
    if (depth < 0) break;
    if (depth > 0 || quote) continue;
    // the end of sed "s/timeout: .*/timeout: 20s/"
    if (/^\/[a-z]{0,3}["']/i.test(text.slice(at, at + 5))) break;
    if (/[,;&]/.test(char)) break;
    // `20 * time.Second` is one value
    if (/\s/.test(char) && !/\*\s*$/.test(text.slice(from, at)) && !/^\s*\*\s/.test(text.slice(at, at + 9))) {
      // `process.env.LOCK_MS || 45000` too
      const isOr =
        /^\s*(?:\|\||\?\?)\s/.test(text.slice(at, at + 9)) || /(?:\|\||\?\?)\s*$/.test(text.slice(from, at));
      if (!isOr || !/\benv\b/i.test(text.slice(from, at))) break;
    }
  }
  return from + text.slice(from, at).trimEnd().length;
}
