/** Reads any settings file: also texts inside of values, such as JSON in YAML, HOCON in XML, or flags in a unit. */

import { upperBound } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { blank, type Entry, moved, type Owner, type TextRange } from './entry.ts';
import type { LineOrigin } from './include.ts';
import { patchesIn, withoutPatches } from './kubectl-patch.ts';
import { withoutLiterals } from './literals.ts';
import { resolved } from './references.ts';
import { hasFlag, readFlags, wordsIn } from './syntax/flags.ts';
import { readSyntax } from './syntax/index.ts';

export interface Entries {
  readonly entries: readonly FoundEntry[];
  /** The line of a character. */
  readonly originOf: (at: number) => LineOrigin;
  /** The first line that is not valid. What comes after it may be missing. */
  readonly faultyLine?: number;
}

export interface FoundEntry extends Entry, LineOrigin {
  /** The names of the value that has this one inside, such as those of a file in a ConfigMap. */
  readonly around: readonly string[];
  /** Found by its name alone, in a text that no reader understands. */
  readonly loose?: true;
  /** Why this may not be the value in force. It follows the name of the setting: "has no effect here". */
  readonly doubt?: string;
  /** Why the characters of the value cannot be replaced. */
  readonly readOnly?: string;
}

const MOST = 200_000;
const DEEPEST = 6;

/** @param origins of each line, if files were put together */
export function readEntries(written: string, origins?: readonly LineOrigin[]): Entries {
  const file = withoutWrapping(written);
  const lineOf = linesOf(file);
  const originOf = (at: number): LineOrigin => origins?.[lineOf(at) - 1] ?? { line: lineOf(at) };
  const entries: FoundEntry[] = [];

  /** Lists a value, and reads it once more if it is a text with settings. */
  const list = (entry: Entry, at: number, around: readonly string[], depth: number): void => {
    if (entries.length >= MOST)
      throw new FlatlineError('too-large', `the settings file has more than ${MOST} values`, {
        fix: 'pass a smaller file that contains only the relevant settings',
      });
    const { path, owner, inherited, item } = entry;
    const place = {
      ...moved(entry, at),
      key: moved(entry.key, at),
      whole: wholeOf(file, moved(entry.whole, at)),
    };
    if (path.length > 0) entries.push({ ...entry, ...place, ...originOf(place.from), around });
    const text = file.slice(place.from, place.to);
    if (depth >= DEEPEST || text.length < 3 || entry.unless !== undefined) return;
    const plain = unescaped(text);
    const outside = { owner, ...(inherited && { inherited }) };
    if (isWholeText(plain)) readText(plain, place.from, outside, [...around, ...path], depth + 1);
    else
      for (const inner of partsOf(plain)) {
        if (inner.from === 0 && inner.to === plain.length) continue;
        const names = inner.path.length > 0 ? [...path, ...inner.path] : [];
        const isItem = item && inner.whole.to - inner.whole.from === plain.length;
        list({ ...inner, ...outside, path: names, ...(isItem && { item }) }, place.from, around, depth + 1);
      }
  };

  const readText = (
    text: string,
    at: number,
    { owner, ...inherited }: Pick<Entry, 'owner' | 'inherited' | 'patch'>,
    around: readonly string[],
    depth: number,
  ): number | undefined => {
    const { documents, fault } = readSyntax(text);
    for (const document of documents) {
      const outside = [...owner, ...profileOf(document)];
      for (const entry of resolved(document))
        list({ ...inherited, ...entry, owner: [...outside, ...entry.owner] }, at, around, depth);
    }
    return fault;
  };

  const patches = patchesIn(file);
  const { rest, texts } = withoutLiterals(withoutPatches(file, patches));
  const fault = readText(rest, 0, { owner: [] }, [], 0);
  for (const { from, to, owner } of patches)
    readText(unescaped(file.slice(from, to)), from, { owner, patch: 'merge' }, [], 1);
  for (const { text, from } of texts) readText(unescaped(text), from, { owner: [] }, [], 1);
  return {
    entries,
    originOf,
    ...(fault !== undefined && { faultyLine: originOf(fault).line }),
  };
}

/** The same text, in which each character keeps its place: with line feeds, and without what is around a copied text. */
function withoutWrapping(written: string): string {
  // line ends of old Macs
  const text = written.includes('\n') ? written : written.replaceAll('\r', '\n');
  const copied = text.replaceAll(/^[ \t]*```[^\n`]*$/gm, (fence) => ' '.repeat(fence.length));
  // a text in Scala or Kotlin has a margin
  return /\.(?:strip|trim)Margin/.test(copied) ? copied.replaceAll(/^([ \t]*)\|/gm, '$1 ') : copied;
}

function linesOf(file: string): (at: number) => number {
  const starts = Array.from(file.matchAll(/\n/g), ({ index }) => index + 1);
  return (at) => upperBound(starts, at) + 1;
}

function isWholeText(text: string): boolean {
  return /^\s*(?:\{[\s\S]*\}|<[\s\S]*>)\s*$/.test(text) || text.trim().includes('\n');
}

/** Flags and assignments in a line, such as `a=1;b=2`. */
function partsOf(text: string): Entry[] {
  if (hasFlag(text)) return readFlags(wordsIn(text));
  // the options of an address, such as amqp://host?heartbeat=30
  const [address = '', scheme] = /^(\w+):\/\/[^\s?]*\?/.exec(text) ?? [];
  const rest = text.slice(address.length);
  if (!/^[\w.$/-]{1,200}\s{0,9}=(?!=)/.test(rest)) return [];
  const names = scheme === undefined ? [] : [scheme];
  const isSingle = rest.indexOf('=') === rest.lastIndexOf('=');
  return Array.from(rest.matchAll(isSingle ? ASSIGNMENT : ASSIGNMENTS), (match) => {
    const [whole, name, between, value] = match as unknown as [string, string, string, string];
    const start = address.length + match.index;
    const from = start + name.length + between.length;
    const quote = /^(["']).*\1$/.test(value) ? 1 : 0;
    const span = { from: from + quote, to: from + value.length - quote };
    return {
      path: [...names, name],
      value: text.slice(span.from, span.to),
      ...span,
      owner: [],
      syntax: 'lines',
      key: { from: start, to: start + name.length },
      whole: { from: start, to: start + whole.length },
    };
  });
}

const ASSIGNMENT = /^([\w.$/-]+)(\s*=>?\s*)(.*\S)/g;
const ASSIGNMENTS =
  /(?<![\w.$/-])([\w.$/-]+)(\s*=>?\s*)("[^"]*"|'[^']*'|[^;&\s,"']*(?:,(?![\w.-]+=)[^;&\s,"']*)*)/g;

/** `spring.config.activate.on-profile`, or `spring.profiles` up to Spring Boot 2.3. */
function profileOf(entries: readonly Entry[]): Owner[] {
  const found = entries.find(({ path }) =>
    /^spring\.(?:config\.activate\.on-?profile|profiles)$/i.test(path.join('.')),
  );
  return found ? [{ kind: 'profile', name: found.value }] : [];
}

/** Of the same length: quotes that are escaped in JSON, in a shell or in XML become plain ones, each beside the text that it is around. */
function unescaped(text: string): string {
  let isOpen = false;
  return text.replaceAll(
    /((?:\\\\)*)\\(["'])|&(?:quot|#34);|\\[nt]/g,
    (written, deeper: string | undefined, quote = '"') => {
      if (written === '\\n') return ' \n';
      if (written === '\\t') return '  ';
      // a quote in a text inside that text
      if (deeper)
        return `${blank(deeper).slice(deeper.length / 2)}${deeper.slice(deeper.length / 2)} ${quote}`;
      isOpen = !isOpen;
      const space = blank(written).slice(1);
      return isOpen ? space + quote : quote + space;
    },
  );
}

/** With the backslashes of its quotes. */
function wholeOf(file: string, { from, to }: TextRange): TextRange {
  const isEscaped = file[from - 1] === '\\' && /["']/.test(file[from] ?? '');
  return {
    from: isEscaped ? from - 1 : from,
    to: file[to - 1] === '\\' && /["']/.test(file[to] ?? '') ? to + 1 : to,
  };
}
