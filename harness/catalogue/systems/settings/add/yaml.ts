/** Adds a key to a file in YAML, into the deepest map that is already there. */
import { isAlias, isMap, isScalar, type Node, type Pair, parseAllDocuments, type YAMLMap } from 'yaml';
import type { AddingEdit } from '../entry.ts';
import type { First } from './wanted.ts';

interface Place {
  /** Those that are missing. */
  readonly keys: readonly string[];
  readonly map: YAMLMap | undefined;
  /** The key of this map. */
  readonly parent: Pair | undefined;
  /** How many keys are there. */
  readonly depth: number;
  /** Where the document ends. */
  readonly end: number;
}

export function addToYaml(text: string, { paths, value }: First): AddingEdit | undefined {
  const documents = text.trim() === '' ? [undefined] : [...parseAllDocuments(text, { uniqueKeys: false })];
  const [best] = documents
    .flatMap((document) => paths.map((keys) => placeFor(text, document?.contents, keys)))
    .toSorted((a, b) => b.depth - a.depth);
  if (!best) return undefined;
  const { keys, map, parent, end } = best;
  if (keys.length === 0) return withValue(text, parent!, value);
  if (parent && isAlias(parent.value)) {
    // `dcs: *usual` becomes `dcs: { <<: *usual, ttl: 40 }`
    const [from, to] = parent.value.range!;
    const by = `{ <<: ${text.slice(from, to)}, ${entryOf(keys, value)} }`;
    return { from, to, by, text: by };
  }
  if (map?.flow) return inFlow(text, map, entryOf(keys, value));
  const [newline = '\n'] = /\r?\n/.exec(text) ?? [];
  const parentAt = startOf(parent?.key);
  const firstAt = startOf(map?.items[0]?.key);
  const indent =
    firstAt === undefined
      ? parentAt === undefined
        ? ''
        : `${indentAt(text, parentAt)}  `
      : indentAt(text, firstAt);
  const lines = keys.map(
    (key, i) => `${indent}${'  '.repeat(i)}${/^[\w.-]+$/.test(key) ? key : `"${key}"`}:`,
  );
  const added = `${lines.join(newline)} ${value}`;
  const at = parentAt === undefined ? end : lineEnd(text, parentAt);
  return { from: at, to: at, by: (at > 0 ? newline : '') + added, text: added };
}

/** For a key without a value, such as `ttl:`. */
function withValue(text: string, { key }: Pair, value: string): AddingEdit {
  const [from, to] = (key as Node).range!;
  const by = `${text.slice(from, to)}: ${value}`;
  return { from, to: text.indexOf(':', to) + 1, by, text: by };
}

/** For maps such as `{ ttl: 30 }`. */
function inFlow(text: string, { range, items }: YAMLMap, added: string): AddingEdit {
  const start = range![0] + 1;
  const at = start + /^[ \t]*/.exec(text.slice(start))![0].length;
  return { from: at, to: at, by: items.length > 0 ? `${added}, ` : ` ${added} `, text: added };
}

function placeFor(text: string, contents: unknown, path: readonly string[]): Place {
  const end = text.slice(0, (contents as Node | undefined)?.range?.[1]).trimEnd().length;
  let map = isMap(contents) ? contents : undefined;
  let parent: Pair | undefined;
  let depth = 0;
  while (map && depth < path.length) {
    const pair = map.items.findLast(({ key }) => isScalar(key) && String(key.value) === path[depth]);
    if (!pair) break;
    parent = pair;
    depth++;
    map = isMap(pair.value) ? pair.value : undefined;
  }
  return { keys: path.slice(depth), map, parent, depth, end };
}

function entryOf(keys: readonly string[], value: string): string {
  return keys.reduceRight(
    (inner, key, i) => `${key}: ${i === keys.length - 1 ? inner : `{ ${inner} }`}`,
    value,
  );
}

function startOf(key: unknown): number | undefined {
  return isScalar(key) ? key.range?.[0] : undefined;
}

function indentAt(text: string, at: number): string {
  return text.slice(text.lastIndexOf('\n', at - 1) + 1, at).replaceAll('-', ' ');
}

function lineEnd(text: string, at: number): number {
  const end = text.indexOf('\n', at);
  return end < 0 ? text.length : text[end - 1] === '\r' ? end - 1 : end;
}
