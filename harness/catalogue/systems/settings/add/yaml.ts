/**
 * Adds a setting to a YAML file. The setting goes into the deepest map that already exists along its key
 * path.
 */
import { isAlias, isMap, isScalar, type Node, type Pair, parseAllDocuments, type YAMLMap } from 'yaml';
import type { AddSettingEdit } from '../entry.ts';
import type { SettingToAddByPath } from './wanted.ts';

interface InsertionPoint {
  /** The keys of the path that do not exist yet. */
  readonly keys: readonly string[];
  readonly map: YAMLMap | undefined;
  /** The deepest existing pair on the path. Undefined if not even the first key exists. */
  readonly parent: Pair | undefined;
  /** How many keys of the path already exist. */
  readonly depth: number;
  /** Offset of the end of the document. */
  readonly end: number;
}

export function addSettingToYaml(
  text: string,
  { paths, value }: SettingToAddByPath,
): AddSettingEdit | undefined {
  const documents = text.trim() === '' ? [undefined] : [...parseAllDocuments(text, { uniqueKeys: false })];
  const [best] = documents
    .flatMap((document) => paths.map((keys) => findInsertionPoint(text, document?.contents, keys)))
    .toSorted((a, b) => b.depth - a.depth);
  if (!best) return undefined;
  const { keys, map, parent, end } = best;
  if (keys.length === 0) return fillEmptyKey(text, parent!, value);
  if (parent && isAlias(parent.value)) {
    // An alias is turned into a merge: `dcs: *usual` becomes `dcs: { <<: *usual, ttl: 40 }`.
    const [from, to] = parent.value.range!;
    const by = `{ <<: ${text.slice(from, to)}, ${formatFlowEntry(keys, value)} }`;
    return { from, to, by, text: by };
  }
  if (map?.flow) return insertIntoFlowMap(text, map, formatFlowEntry(keys, value));
  const [newline = '\n'] = /\r?\n/.exec(text) ?? [];
  const parentAt = getKeyOffset(parent?.key);
  const firstAt = getKeyOffset(map?.items[0]?.key);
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

/** Returns an edit that gives a value to an existing key without one, such as `ttl:`. */
function fillEmptyKey(text: string, { key }: Pair, value: string): AddSettingEdit {
  const [from, to] = (key as Node).range!;
  const by = `${text.slice(from, to)}: ${value}`;
  return { from, to: text.indexOf(':', to) + 1, by, text: by };
}

/** Returns an edit that inserts an entry into a flow map such as `{ ttl: 30 }`. */
function insertIntoFlowMap(text: string, { range, items }: YAMLMap, added: string): AddSettingEdit {
  const start = range![0] + 1;
  const at = start + /^[ \t]*/.exec(text.slice(start))![0].length;
  return { from: at, to: at, by: items.length > 0 ? `${added}, ` : ` ${added} `, text: added };
}

function findInsertionPoint(text: string, contents: unknown, path: readonly string[]): InsertionPoint {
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

function formatFlowEntry(keys: readonly string[], value: string): string {
  return keys.reduceRight(
    (inner, key, i) => `${key}: ${i === keys.length - 1 ? inner : `{ ${inner} }`}`,
    value,
  );
}

function getKeyOffset(key: unknown): number | undefined {
  return isScalar(key) ? key.range?.[0] : undefined;
}

function indentAt(text: string, at: number): string {
  return text.slice(text.lastIndexOf('\n', at - 1) + 1, at).replaceAll('-', ' ');
}

function lineEnd(text: string, at: number): number {
  const end = text.indexOf('\n', at);
  return end < 0 ? text.length : text[end - 1] === '\r' ? end - 1 : end;
}
