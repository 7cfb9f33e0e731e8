/** Reads YAML files and modules as data, and reports problems with their position in the file. */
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
import { escapeForTerminal, escapeToSingleLine } from './escape.ts';
import { formatKeyPath, type ValidationProblem } from './problems.ts';
import { formatOmittedCount, MAX_LISTED_PROBLEMS } from './text.ts';
import { findAliasError, type YamlError } from './yaml-aliases.ts';

/** The parsed contents of a scenario or config file, with what is needed to point errors at a position. */
export interface ParsedSourceFile {
  /** The file's path, as shown to the user. */
  readonly file: string;
  readonly value: unknown;
  /**
   * Returns the 1-based line and column of a problem. Returns undefined for a module, where only the key path
   * is known.
   */
  locate(problem: ValidationProblem): { line: number; col: number } | undefined;
  readonly lines: readonly string[];
  /** The error code for problems in the file's contents. */
  readonly errorCode: ErrorCode;
  /**
   * Translates a key path in `value` to the key path that the user wrote. The two differ if the file uses a
   * shorthand that was expanded on loading.
   */
  written?(path: ValidationProblem['path']): ValidationProblem['path'];
}

/**
 * Returns whether the path is a YAML or JSON file. `parseYamlSource` reads both, because JSON is valid YAML.
 */
export function isYamlOrJsonPath(path: string): boolean {
  return /\.(ya?ml|json)$/i.test(path);
}

/**
 * Matches no-break spaces around keys and values. Text copied from a web page may contain them, and YAML does
 * not treat them as whitespace.
 */
const NO_BREAK = /(?<=^\s*(?:-\s*)*|(?:^|[\s{,])[\w$-]+:\s*|[{,]\s*)\u00a0/gm;

/** Matches YAML that the user copied from documentation together with its Markdown code fence. */
const FENCED = /^(\s*)```.*(\n[\s\S]*\n)```\s*$/;

/** Parses YAML or JSON text. Throws on syntax errors and duplicate keys, with their position. */
export function parseYamlSource(
  file: string,
  written: string,
  errorCode: ErrorCode = 'invalid-scenario',
): ParsedSourceFile {
  const text = written
    .replace(NO_BREAK, ' ')
    // Classic Mac editors end lines with a lone CR.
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
  const error = findSyntaxError(document, errorCode === 'invalid-config' ? 'projects:' : 'duration: 1m');
  if (error)
    throw new FlatlineError(
      errorCode,
      formatExcerpt(file, lines, counter.linePos(error.offset), error.message),
    );
  const locate = (problem: ValidationProblem) => counter.linePos(findProblemOffset(document, problem));
  // `findAliasError` has applied a more generous limit than the parser's own.
  return { file, value: document.toJS({ maxAliasCount: -1 }), locate, lines, errorCode };
}

/** Wraps the default export of a TypeScript or JavaScript file as a source without line positions. */
export function createModuleSource(
  file: string,
  value: unknown,
  errorCode: ErrorCode = 'invalid-scenario',
): ParsedSourceFile {
  return { file, value, locate: () => undefined, lines: [], errorCode };
}

/** Formats the location of a value: `file:line:column` in YAML, or `file, key` in a module. */
export function formatSourceLocation(source: ParsedSourceFile, full: ValidationProblem['path']): string {
  const path = source.written?.(full) ?? full;
  const place = source.locate({ path, message: '' });
  return place
    ? `${source.file}:${place.line}:${place.col}`
    : [source.file, formatKeyPath(path)].filter(Boolean).join(', ');
}

/**
 * Combines the problems of a file into one error, which lists the first problems in file order and counts the
 * rest.
 */
export function combineProblemsIntoError(
  source: ParsedSourceFile,
  problems: readonly ValidationProblem[],
): FlatlineError {
  const placed = problems.map((original) => {
    const problem = { ...original, path: source.written?.(original.path) ?? original.path };
    const key = formatKeyPath([
      ...problem.path,
      ...(problem.key && problem.path.at(-1) !== problem.key ? [problem.key] : []),
    ]);
    return {
      key,
      message: key ? `${key}: ${problem.message}` : problem.message,
      place: source.locate(problem),
      fix: problem.fix,
    };
  });
  const unique = [...new Map(placed.map((problem) => [problem.message, problem])).values()].sort(
    (a, b) => (a.place?.line ?? 0) - (b.place?.line ?? 0) || (a.place?.col ?? 0) - (b.place?.col ?? 0),
  );
  const shown = unique.slice(0, MAX_LISTED_PROBLEMS).map(({ key, message, place }) => {
    if (place) return formatExcerpt(source.file, source.lines, place, message);
    return `${escapeToSingleLine(source.file)}${key ? ', ' : ': '}${truncateMessage(message)}`;
  });
  const fixes = new Set(unique.slice(0, MAX_LISTED_PROBLEMS).flatMap(({ fix }) => fix ?? []));
  return new FlatlineError(
    source.errorCode,
    [...shown, ...formatOmittedCount(unique.length, 'problem')].join('\n'),
    { fix: fixes.size > 0 ? [...fixes].join('; ') : undefined },
  );
}

/** The maximum number of characters to quote from a line. A generated file may consist of a single line. */
const MAX_EXCERPT_LENGTH = 100;
/** Longer messages are truncated, because a message may quote a value of any length. */
const MAX_MESSAGE_LENGTH = 2000;

function truncateMessage(message: string): string {
  const half = MAX_MESSAGE_LENGTH / 2;
  const short =
    message.length > MAX_MESSAGE_LENGTH ? `${message.slice(0, half)}…${message.slice(-half)}` : message;
  return escapeForTerminal(short.toWellFormed());
}

/** Formats `file:3:7 message`, followed by the source line and a caret under the column. */
function formatExcerpt(
  file: string,
  lines: readonly string[],
  place: { line: number; col: number },
  message: string,
): string {
  const number = String(place.line);
  const line = lines[place.line - 1] ?? '';
  const at = place.col - 1;
  const from = Math.max(0, Math.min(at - MAX_EXCERPT_LENGTH / 2, line.length - MAX_EXCERPT_LENGTH));
  const until = from + MAX_EXCERPT_LENGTH;
  const quoted = (end: number): string =>
    escapeForTerminal(`${from > 0 ? '…' : ''}${line.slice(from, end).toWellFormed()}`);
  return [
    `${escapeToSingleLine(file)}:${place.line}:${place.col} ${truncateMessage(message)}`,
    `  ${number} | ${quoted(until)}${until < line.length ? '…' : ''}`,
    `  ${' '.repeat(number.length)} | ${' '.repeat(quoted(at).length)}^`,
  ].join('\n');
}

/**
 * Returns the character offset at which to report a problem. That is the position of the invalid value or
 * key. If a value is missing, it is the position of the parent's key.
 */
function findProblemOffset(document: Document, { path, key }: ValidationProblem): number {
  let node: Node | null = document.contents;
  /** The offset of the key whose value is `node`. */
  let keyOffset: number | undefined;
  for (const step of path) {
    const pair = findPair(node, step);
    const next: unknown = isSeq(node) ? node.items[Number(step)] : pair?.value;
    // The value is missing, so point to the key of the map that should contain it.
    if (!isNode(next) || !next.range) return keyOffset ?? node?.range?.[0] ?? 0;
    node = next;
    keyOffset = pair?.key.range?.[0];
  }
  return (key === undefined ? undefined : findPair(node, key)?.key.range?.[0]) ?? node?.range?.[0] ?? 0;
}

/**
 * Indexes each YAML map by key. The parser's own lookup is linear, which is too slow for a map with thousands
 * of problems.
 */
const pairsByKey = new WeakMap<YAMLMap, Map<unknown, Pair<Scalar>>>();

function findPair(map: unknown, key: string | number): Pair<Scalar> | undefined {
  if (!isMap(map)) return undefined;
  if (!pairsByKey.has(map)) {
    const pairs = map.items.filter((pair): pair is Pair<Scalar> => isScalar(pair.key));
    pairsByKey.set(map, new Map(pairs.map((pair) => [pair.key.value, pair])));
  }
  return pairsByKey.get(map)!.get(key);
}

/**
 * Clearer messages for common YAML errors, matched against the parser's code and message. The first match
 * wins.
 */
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
 * Returns only the first syntax error, because it usually causes the later errors.
 * @param start an example of a first line, to suggest if the file is empty
 */
function findSyntaxError(document: Document, start: string): YamlError | undefined {
  const [first] = [...document.errors].sort((a, b) => a.pos[0] - b.pos[0]);
  const duplicate = findDuplicateKey(document);
  if (duplicate && !(first && first.pos[0] <= duplicate.offset)) return duplicate;
  if (first) {
    const parserMessage = `${first.code} ${first.message}`;
    const message = MESSAGES.find(([pattern]) => pattern.test(parserMessage))?.[1] ?? first.message;
    return { offset: first.pos[0], message };
  }
  if (document.contents === null) return { offset: 0, message: `the file is empty: start with "${start}"` };
  return findAliasError(document);
}

/** Finds the first duplicate key. The parser's own check takes quadratic time. */
function findDuplicateKey(document: Document): YamlError | undefined {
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
