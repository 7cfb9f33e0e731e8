/**
 * Tells apart settings in different code blocks. A program can set the same setting in two functions or on
 * two objects, and then neither value overrides the other.
 */

import { partitionPoint } from '../../../base/stats/arrays.ts';
import type { LocatedEntry } from './entries.ts';
import type { SettingMatch } from './match.ts';

interface Block {
  readonly from: number;
  /** Offset of the closing bracket, or -1 if the block is never closed. */
  to: number;
  readonly outer: Block | undefined;
}

/** Returns an ID that is equal for entries that are in the same code block and apply to the same object. */
export type CodeBlockIdLookup = (entry: LocatedEntry) => string;

/**
 * Returns a function that gives the ID of the code block around an entry, or '' if the entry is not in source
 * code. Entries that were parsed as HOCON count as source code if their path contains a parenthesis, because
 * a program can be mistaken for HOCON.
 */
export function createCodeBlockIdLookup(text: string): CodeBlockIdLookup {
  let blocks: readonly Block[] | undefined;
  return ({ syntax, around, path, key }) => {
    const isOfProgram = syntax === 'lines' || (syntax === 'braces' && path.some((name) => /[()]/.test(name)));
    if (!isOfProgram || around.length > 0) return '';
    blocks ??= findBracketPairs(text);
    const block = findEnclosingBlock(blocks, key.from);
    const inside = block && text.slice(block.from + 1, Math.min(block.to, block.from + 500));
    if (!inside || !KEY_VALUE_ARGUMENTS.test(inside)) return String(block?.from ?? '');
    const before = text.slice(Math.max(0, block.from - 200), block.from);
    const [, object = ''] = /([\w$]+)\.\w+\s*$/.exec(before) ?? [];
    return `${findEnclosingBlock(blocks, block.from)?.from ?? ''} ${object}`;
  };
}

/**
 * Matches a key and a value as call arguments, as in `a.put("session.timeout.ms", 60000)`. The parentheses of
 * such a call do not count as a separate code block.
 */
const KEY_VALUE_ARGUMENTS = /^\s*["']?[\w.$-]+(?:\(\))?["']?\s*,[^,]*$/;

const TEXT_OR_BRACKET =
  /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|\/\/[^\n]*|\/\*[\s\S]*?\*\/|(?<!\S)#\s[^\n]*|[()[\]{}]/g;
const CLOSING_BRACKETS: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

/** Finds all bracket pairs outside strings and comments, ordered by their opening bracket. */
function findBracketPairs(text: string): readonly Block[] {
  const blocks: Block[] = [];
  const open: { readonly end: string; readonly block: Block }[] = [];
  for (const { 0: token, index } of text.matchAll(TEXT_OR_BRACKET)) {
    const end = CLOSING_BRACKETS[token];
    if (end) {
      const block = { from: index, to: -1, outer: open.at(-1)?.block };
      blocks.push(block);
      open.push({ end, block });
      continue;
    }
    const last = open.findLastIndex((opened) => opened.end === token);
    if (last === -1) continue;
    open[last]!.block.to = index;
    open.length = last;
  }
  return blocks;
}

function findEnclosingBlock(blocks: readonly Block[], at: number): Block | undefined {
  const startedBefore = partitionPoint(blocks.length, (index) => blocks[index]!.from < at);
  let block = blocks[startedBefore - 1];
  while (block && block.to < at) block = block.outer;
  return block;
}

/**
 * If a program sets the same setting in more than one code block, labels each match with its block. The user
 * can then choose which block to evaluate.
 */
export function groupMatchesByCodeBlock(
  matches: readonly SettingMatch[],
  blockOf: CodeBlockIdLookup,
): readonly SettingMatch[] {
  const settings = Map.groupBy(matches, ({ setting }) => setting);
  const isRepeated = [...settings.values()].some(
    (occurrences) =>
      occurrences.length > 1 && new Set(occurrences.map(({ entry }) => blockOf(entry))).size > 1,
  );
  if (!isRepeated) return matches;
  const inOrder = matches.toSorted((a, b) => a.entry.from - b.entry.from);
  const numbers = new Map(
    [...new Set(inOrder.map(({ entry }) => blockOf(entry)))].map((blockId, i) => [blockId, i]),
  );
  return matches.map((match) => {
    const block = blockOf(match.entry);
    if (block === '') return match;
    // The block is named by a number. Numeric names are never offered as choices, so the user selects the
    // block by line number.
    const owner = { kind: 'object', name: String(numbers.get(block)) } as const;
    return { ...match, entry: { ...match.entry, owner: [...match.entry.owner, owner] } };
  });
}
