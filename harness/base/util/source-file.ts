/** Reads YAML files and modules as data, and shows problems at their place in the file. */
import {
  type Document,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseDocument,
  type Scalar,
  visit,
  type YAMLMap,
} from 'yaml';
import { type ErrorCode, FlatlineError } from './errors.ts';
import { oneLine, printable } from './escape.ts';
import { type Problem, pathName } from './problems.ts';
import { MOST_PROBLEMS, moreThanShown } from './text.ts';

export interface Source {
  /** Its path, as shown to the user. */
  readonly file: string;
  readonly value: unknown;
  /** 1-based. Undefined in a module: only the path inside its value is known. */
  locate(problem: Problem): { line: number; col: number } | undefined;
  readonly lines: readonly string[];
  /** The code of errors about its content. */
  readonly errorCode: ErrorCode;
  /** Finds the place of a value in a file that is a short form of what it means. */
  written?(path: Problem['path']): Problem['path'];
}

/** Whether a file is read by `yamlSource`: JSON is YAML. */
export function isYaml(path: string): boolean {
  return /\.(ya?ml|json)$/i.test(path);
}

/** Between keys and values, text copied from a web page may have no-break spaces, which YAML takes for letters. */
const NO_BREAK = /(?<=^\s*(?:-\s*)*|(?:^|[\s{,])[\w$-]+:\s*|[{,]\s*)\u00a0/gm;

/** An example that was copied with the marks that Markdown has around it. */
const FENCED = /^(\s*)```.*(\n[\s\S]*\n)```\s*$/;

/** Throws syntax errors and duplicate keys with their place. */
export function yamlSource(file: string, written: string, errorCode: ErrorCode = 'invalid-scenario'): Source {
  const text = written
    .replace(NO_BREAK, ' ')
    // old editors of Macs
    .replace(/\r(?!\n)/g, '\n')
    .replace(FENCED, '$1$2');
  const counter = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: counter,
    prettyErrors: false,
    merge: true,
    uniqueKeys: false,
  });
  const lines = text.split(/\r?\n/);
  const error = syntaxError(document, errorCode === 'invalid-config' ? 'projects:' : 'duration: 1m');
  if (error)
    throw new FlatlineError(errorCode, excerpt(file, lines, counter.linePos(error.offset), error.message));
  const locate = (problem: Problem) => counter.linePos(offsetOf(document, problem));
  return { file, value: document.toJS(), locate, lines, errorCode };
}

/** @param value the default export of a TypeScript or JavaScript file */
export function moduleSource(
  file: string,
  value: unknown,
  errorCode: ErrorCode = 'invalid-scenario',
): Source {
  return { file, value, locate: () => undefined, lines: [], errorCode };
}

/** `file:line:column`; `file, key` in a module. */
export function placeOf(source: Source, full: Problem['path']): string {
  const path = source.written?.(full) ?? full;
  const place = source.locate({ path, message: '' });
  return place
    ? `${source.file}:${place.line}:${place.col}`
    : [source.file, pathName(path)].filter(Boolean).join(', ');
}

/** Combines the problems of a file into one error: the first ones in the order of the file, and how many more there are. */
export function problemsError(source: Source, problems: readonly Problem[]): FlatlineError {
  const placed = problems.map((one) => {
    const problem = { ...one, path: source.written?.(one.path) ?? one.path };
    const key = pathName([
      ...problem.path,
      ...(problem.key && problem.path.at(-1) !== problem.key ? [problem.key] : []),
    ]);
    return {
      key,
      message: key ? `${key}: ${problem.message}` : problem.message,
      place: source.locate(problem),
    };
  });
  const all = [...new Map(placed.map((one) => [one.message, one])).values()].sort(
    (a, b) => (a.place?.line ?? 0) - (b.place?.line ?? 0) || (a.place?.col ?? 0) - (b.place?.col ?? 0),
  );
  const shown = all.slice(0, MOST_PROBLEMS).map(({ key, message, place }) => {
    if (place) return excerpt(source.file, source.lines, place, message);
    return `${oneLine(source.file)}${key ? ', ' : ': '}${shortened(message)}`;
  });
  return new FlatlineError(source.errorCode, [...shown, ...moreThanShown(all.length, 'problem')].join('\n'));
}

/** Characters of a line. Programs write a whole file in one. */
const MOST_QUOTED = 100;
/** A message may quote a value of any length. */
const LONGEST_MESSAGE = 2000;

function shortened(message: string): string {
  const half = LONGEST_MESSAGE / 2;
  const short =
    message.length > LONGEST_MESSAGE ? `${message.slice(0, half)}…${message.slice(-half)}` : message;
  return printable(short.toWellFormed());
}

/** `file:3:7 message`, then the line around that place, with a mark below the column. */
function excerpt(
  file: string,
  lines: readonly string[],
  place: { line: number; col: number },
  message: string,
): string {
  const number = String(place.line);
  const line = lines[place.line - 1] ?? '';
  const at = place.col - 1;
  const from = Math.max(0, Math.min(at - MOST_QUOTED / 2, line.length - MOST_QUOTED));
  const until = from + MOST_QUOTED;
  const quoted = (end: number): string =>
    printable(`${from > 0 ? '…' : ''}${line.slice(from, end).toWellFormed()}`);
  return [
    `${oneLine(file)}:${place.line}:${place.col} ${shortened(message)}`,
    `  ${number} | ${quoted(until)}${until < line.length ? '…' : ''}`,
    `  ${' '.repeat(number.length)} | ${' '.repeat(quoted(at).length)}^`,
  ].join('\n');
}

/** The offset of the value that has the problem, of its key, or of the parent key if the value is missing. */
function offsetOf(document: Document, { path, key }: Problem): number {
  let node: Node | null = document.contents;
  /** Of the key that has `node` as its value. */
  let ownKey: number | undefined;
  for (const step of path) {
    const pair = pairOf(node, step);
    const next: unknown = isSeq(node) ? node.items[Number(step)] : pair?.value;
    // the value is missing: point to the key of the map that should have it
    if (!isNode(next) || !next.range) return ownKey ?? node?.range?.[0] ?? 0;
    node = next;
    ownKey = pair?.key.range?.[0];
  }
  return (key === undefined ? undefined : pairOf(node, key)?.key.range?.[0]) ?? node?.range?.[0] ?? 0;
}

/** The parser searches a map from its start for each key, which is too slow for a map with thousands of problems. */
const pairsByKey = new WeakMap<YAMLMap, Map<unknown, Pair<Scalar>>>();

function pairOf(map: unknown, key: string | number): Pair<Scalar> | undefined {
  if (!isMap(map)) return undefined;
  if (!pairsByKey.has(map)) {
    const pairs = map.items.filter((pair): pair is Pair<Scalar> => isScalar(pair.key));
    pairsByKey.set(map, new Map(pairs.map((pair) => [pair.key.value, pair])));
  }
  return pairsByKey.get(map)!.get(key);
}

interface YamlError {
  readonly offset: number;
  readonly message: string;
}

/** Clearer messages for common errors, by the code and message of the parser. The first match counts. */
const MESSAGES: readonly (readonly [parserMessage: RegExp, message: string])[] = [
  [
    /^BLOCK_AS_IMPLICIT_KEY/,
    'found a key inside a value: move the key to its own line, or put text that contains ": " in quotes',
  ],
  [/^MULTILINE_IMPLICIT_KEY/, 'expected ": " after the key, on the same line'],
  [/^TAB_AS_INDENT/, 'indented with a tab: use spaces'],
  [/^MULTIPLE_DOCS/, 'found a second YAML document: move it to a separate file'],
  [/ Flow (map|sequence) in block/, 'a { or [ above this line is not closed'],
  [/ at node end$/, 'unexpected text after a value: put the whole value in quotes'],
  [
    / Not a YAML token| Block scalar header includes extra/,
    'YAML needs quotes around a value that starts with > or |, as in "> 99%"',
  ],
  [/^BAD_INDENT/, 'wrong indentation: align this line with the lines around it'],
  [/ Sequence item without - /, 'wrong indentation: align this line with the lines around it'],
];

/**
 * Only the first error, because it causes most of the others.
 * @param start what such a file can begin with
 */
function syntaxError(document: Document, start: string): YamlError | undefined {
  const [first] = [...document.errors].sort((a, b) => a.pos[0] - b.pos[0]);
  const duplicate = duplicateKey(document);
  if (duplicate && !(first && first.pos[0] <= duplicate.offset)) return duplicate;
  if (first) {
    const parserMessage = `${first.code} ${first.message}`;
    const message = MESSAGES.find(([pattern]) => pattern.test(parserMessage))?.[1] ?? first.message;
    return { offset: first.pos[0], message };
  }
  if (document.contents === null) return { offset: 0, message: `the file is empty: start with "${start}"` };
  return unknownAlias(document);
}

/** The first one. The parser would compare each key with all before it. */
function duplicateKey(document: Document): YamlError | undefined {
  let offset = Number.POSITIVE_INFINITY;
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value)) offset = Math.min(offset, key.range?.[0] ?? 0);
        seen.add(key.value);
      }
    },
  });
  return Number.isFinite(offset) ? { offset, message: 'duplicate key' } : undefined;
}

/** The parser accepts `*name` without an `&name` before it, but it has no value. */
function unknownAlias(document: Document): YamlError | undefined {
  let found: YamlError | undefined;
  visit(document, {
    Alias(_, alias) {
      if (alias.resolve(document)) return undefined;
      const message = `unknown alias *${alias.source}: there is no &${alias.source} before it`;
      found = { offset: alias.range?.[0] ?? 0, message };
      return visit.BREAK;
    },
  });
  return found;
}
