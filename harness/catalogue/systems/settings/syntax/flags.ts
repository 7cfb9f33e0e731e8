/** Splits command lines such as `etcd --election-timeout=1000` into words and parses their flags. */
import { type SettingsEntry, shiftRange, type TextRange, trimQuotesFromRange } from '../entry.ts';

/** One word of a command line. `from` and `to` exclude its quotes. */
export interface CommandLineWord extends TextRange {
  readonly text: string;
  /** The range of the word including its quotes. */
  readonly whole: TextRange;
}

/**
 * Splits a command line into words, keeping quoted text together. In a list such as `["etcd", "--name=a"]`,
 * only the quoted strings are words.
 */
export function splitCommandLine(text: string): CommandLineWord[] {
  const isList = /\[\s*["']|["'],\s*\]?\s*$/.test(text);
  return Array.from(text.matchAll(isList ? ITEM : WORD), ({ 0: { length }, index }) => {
    const whole = { from: index, to: index + length };
    const span = trimQuotesFromRange(text, whole);
    return { ...span, text: text.slice(span.from, span.to), whole };
  });
}

const ITEM = /"(?:[^"\\]|\\.)*"|'[^']*'/g;
const WORD = /(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|\{\{.{0,500}?\}\}|\$\{[^}]{0,500}\}|[^\s"'\\])+|["'\\]/g;

export function isFlag(text: string): boolean {
  return /^--?[a-zA-Z]/.test(text);
}

export function hasFlag(text: string): boolean {
  return /(?:^|\s)["']?--?[a-zA-Z]/.test(text);
}

/**
 * Parses `--name=value`, `--name value`, Go's `-name value` and Java's `-Dname=value`. Any other word that
 * contains `=` gives an entry with an empty path.
 */
export function parseFlagEntries(words: readonly CommandLineWord[]): SettingsEntry[] {
  return words.flatMap((word, i): SettingsEntry[] => {
    const { text, from, whole } = word;
    const [, dashes = '', name, equals] = FLAG.exec(text) ?? [];
    if (!name) return text.includes('=') ? [createEntry([], word, word, whole)] : [];
    const key = shiftRange({ from: dashes.length, to: dashes.length + name.length }, from);
    if (equals) {
      const value = shiftRange(trimQuotesFromRange(text, { from: key.to + 1 - from, to: text.length }), from);
      return [
        createEntry([name], { ...value, text: text.slice(value.from - from, value.to - from) }, key, whole),
      ];
    }
    const next = words[i + 1];
    if (!next || isFlag(next.text))
      return [createEntry([name], { from: word.to, to: word.to, text: '' }, key, whole)];
    const flagEntry = createEntry([name], next, key, { from: whole.from, to: next.whole.to });
    // Erlang flags take a key and a value, as in `-kernel net_ticktime 60`.
    const third = words[i + 2];
    const isPair = dashes === '-' && /^[a-z_]+$/.test(next.text) && /^\d+$/.test(third?.text ?? '');
    if (!isPair) return [flagEntry];
    const pair = createEntry([name, next.text], third!, next, { from: next.whole.from, to: third!.whole.to });
    return [flagEntry, pair];
  });
}

const FLAG = /^(--?(?:D(?=[\w.-]+=))?)([a-zA-Z][\w.-]*)(=)?/;

function createEntry(
  path: readonly string[],
  value: TextRange & { readonly text: string },
  { from, to }: TextRange,
  whole: TextRange,
): SettingsEntry {
  return {
    path,
    value: value.text,
    from: value.from,
    to: value.to,
    key: { from, to },
    whole,
    owner: [],
    syntax: 'flags',
  };
}
