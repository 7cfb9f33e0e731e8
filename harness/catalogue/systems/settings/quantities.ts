/**
 * Scans text of any format for numbers, and records the key before each number and the blocks around it. The
 * scan uses only tokens, brackets and indentation.
 */
import { splitKeyIntoWords } from './match.ts';

export interface NumberWithKeyContext {
  /** Offset of the number in the text. */
  readonly at: number;
  readonly written: string;
  /** The numeric value, or undefined if the token is a reference such as `${TIMEOUT}`. */
  readonly amount: number | undefined;
  /**
   * The names before the number that may be its key, nearest first. In `down-after-milliseconds mymaster
   * 5000`, these are `mymaster` and `down-after-milliseconds`.
   */
  readonly keys: readonly Key[];
  /** The names of the enclosing blocks and the names earlier on the number's line, nearest last. */
  readonly context: readonly string[];
  /** Offset of the line or brace that opens the number's block. Undefined at the top level. */
  readonly block: number | undefined;
}

interface Key {
  readonly name: string;
  readonly at: number;
}

interface Block {
  readonly at: number;
  readonly indent: number;
  readonly names: readonly string[];
}

/** A line, or a pair of brackets within a line. */
interface Scope {
  readonly block: number | undefined;
  readonly names: string[];
}

const REFERENCE = String.raw`\$\{[A-Za-z_][\w.]*\}?|\$\(?[A-Za-z_]\w*\)?|\{\{|<%=|\b(?:var|local)\.\w+`;
const UNIT = '(?:[nuµm]?s|[mhdlLfHMS]|secs?|seconds?|mins?|minutes?|millis)';
const NUMBER = String.raw`(?:PT)?\d[\d_]*(?:\.\d+)?(?:${UNIT}\d*){0,3}(?![\w:/-]|\.\d)`;
const TOKEN = new RegExp(
  String.raw`(?<reference>${REFERENCE})|(?<number>${NUMBER})|(?<name>\w[\w.-]*)|(?<open>[{[(])|(?<close>[}\])])`,
  'g',
);
const SECTION = /^\s*\[{1,2}[\w. "'-]+\]{1,2}\s*$/;

/**
 * Words that can stand between a key and its number without being a key, as in `"value": 15` or
 * `Duration.ofSeconds(30)`.
 */
const CONNECTIVES = new Set(
  splitKeyIntoWords(
    `value default name key type number integer int long string str new of from to is duration time span unit timedelta
    ms millis milliseconds millisecond second seconds minute minutes property`,
  ),
);

const MAX_KEYS = 2;
const MAX_NAMES_PER_BLOCK = 12;
const MAX_DEPTH = 30;
const MAX_NAME_LENGTH = 200;
/**
 * How many lines a value may be below its key, as from `<name>` to `<value>` or from a Terraform variable to
 * its default.
 */
const MAX_LINES_TO_VALUE = 3;

/**
 * Yields each number or variable reference that follows a key.
 * @param text The text to scan, with comments already removed.
 */
export function* scanNumbersWithKeys(text: string): Generator<NumberWithKeyContext> {
  const blocks: Block[] = [];
  let pending: readonly Key[] = [];
  let linesSinceKey = 0;
  for (const { 0: line, index: start } of text.matchAll(/[^\r\n]+/g)) {
    // A line with only brackets neither opens nor closes a block.
    if (!/\w/.test(line)) continue;
    const indent = SECTION.test(line) ? -1 : line.search(/[^\s-]/);
    while (blocks.length > 0 && blocks.at(-1)!.indent >= indent) blocks.pop();
    const carried = ++linesSinceKey <= MAX_LINES_TO_VALUE ? pending : [];
    const scanned = yield* scanLine(line, start, blocks, carried);
    if (scanned.pending !== carried) linesSinceKey = 0;
    pending = scanned.pending;
    // A line such as `"value": {` has no name, so its block takes the name from the previous line.
    const names = scanned.names.length > 0 ? scanned.names : carried.map(({ name }) => name).toReversed();
    if (blocks.length < MAX_DEPTH) blocks.push({ at: start, indent, names });
  }
}

/**
 * Yields the numbers on one line.
 * @param carried Keys from earlier lines that have no number yet.
 * @returns The names on the line, and the keys that still have no number.
 */
function* scanLine(
  line: string,
  start: number,
  blocks: readonly Block[],
  carried: readonly Key[],
): Generator<NumberWithKeyContext, { names: readonly string[]; pending: readonly Key[] }> {
  const outermost: Scope = { block: blocks.at(-1)?.at, names: [] };
  const scopes = [outermost];
  let pending = carried;
  for (const token of line.matchAll(TOKEN)) {
    const { reference, number, name, open, close } = token.groups!;
    const at = start + token.index;
    const scope = scopes.at(-1)!;
    if (open && scopes.length < MAX_DEPTH) scopes.push({ block: open === '{' ? at : scope.block, names: [] });
    else if (close && scopes.length > 1) {
      scopes.pop();
      // A single name in square brackets, as in `[liveness]` or `probes["liveness"]`, is context for what
      // follows.
      if (close === ']' && scope.names.length === 1) appendName(scopes.at(-1)!.names, scope.names[0]!);
    } else if (name && isName(name)) {
      const sameLine = pending === carried ? [] : pending;
      pending = [{ name, at }, ...sameLine].slice(0, MAX_KEYS);
      appendName(scope.names, name);
    } else if ((reference || number) && pending.length > 0) {
      const keys = pending;
      const amount = number ? Number.parseFloat(number.replaceAll(/^PT|_/g, '')) : undefined;
      const context = [...blocks, ...scopes].flatMap(({ names }) => names);
      yield { at, written: token[0], amount, keys, context, block: scope.block };
      pending = [];
    }
  }
  return { names: scopes.flatMap(({ names }) => names).slice(-MAX_NAMES_PER_BLOCK), pending };
}

function isName(token: string): boolean {
  if (token.length > MAX_NAME_LENGTH || !/[a-z]/i.test(token)) return false;
  return !splitKeyIntoWords(token).every((word) => CONNECTIVES.has(word));
}

/**
 * Appends a name to a list of limited length. A full list drops its second name, so that it keeps the line's
 * first name and the most recent names.
 */
function appendName(names: string[], name: string): void {
  names.push(name);
  if (names.length > MAX_NAMES_PER_BLOCK) names.splice(1, 1);
}
