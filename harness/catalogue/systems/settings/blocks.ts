/** A program can set the same thing in two functions, or for two objects. None of them replaces the other. */

import { partitionPoint } from '../../../base/stats/arrays.ts';
import type { FoundEntry } from './entries.ts';
import type { Match } from './match.ts';

interface Block {
  readonly from: number;
  /** -1 if it is never closed. */
  to: number;
  readonly outer: Block | undefined;
}

/** The same text for what is in the same block, and for the same object. */
export type BlockOf = (entry: FoundEntry) => string;

/** Other readers know their blocks themselves, but a program can look like HOCON, with half a function as a name. */
export function blocksIn(text: string): BlockOf {
  let blocks: readonly Block[] | undefined;
  return ({ syntax, around, path, key }) => {
    const isOfProgram = syntax === 'lines' || (syntax === 'braces' && path.some((name) => /[()]/.test(name)));
    if (!isOfProgram || around.length > 0) return '';
    blocks ??= bracketsIn(text);
    const block = blockAround(blocks, key.from);
    const inside = block && text.slice(block.from + 1, Math.min(block.to, block.from + 500));
    if (!inside || !PAIR.test(inside)) return String(block?.from ?? '');
    const before = text.slice(Math.max(0, block.from - 200), block.from);
    const [, object = ''] = /([\w$]+)\.\w+\s*$/.exec(before) ?? [];
    return `${blockAround(blocks, block.from)?.from ?? ''} ${object}`;
  };
}

/** In `a.put("session.timeout.ms", 60000)`, the brackets are no block. */
const PAIR = /^\s*["']?[\w.$-]+(?:\(\))?["']?\s*,[^,]*$/;

const TEXT_OR_BRACKET =
  /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|\/\/[^\n]*|\/\*[\s\S]*?\*\/|(?<!\S)#\s[^\n]*|[()[\]{}]/g;
const ENDS: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

/** In their order. */
function bracketsIn(text: string): readonly Block[] {
  const all: Block[] = [];
  const open: { readonly end: string; readonly block: Block }[] = [];
  for (const { 0: token, index } of text.matchAll(TEXT_OR_BRACKET)) {
    const end = ENDS[token];
    if (end) {
      const block = { from: index, to: -1, outer: open.at(-1)?.block };
      all.push(block);
      open.push({ end, block });
      continue;
    }
    const last = open.findLastIndex((one) => one.end === token);
    if (last === -1) continue;
    open[last]!.block.to = index;
    open.length = last;
  }
  return all;
}

function blockAround(blocks: readonly Block[], at: number): Block | undefined {
  const startedBefore = partitionPoint(blocks.length, (index) => blocks[index]!.from < at);
  let block = blocks[startedBefore - 1];
  while (block && block.to < at) block = block.outer;
  return block;
}

/** Settings of a block belong together if another one sets the same. */
export function inOwnBlocks(matches: readonly Match[], blockOf: BlockOf): readonly Match[] {
  const settings = Map.groupBy(matches, ({ setting }) => setting);
  const isRepeated = [...settings.values()].some(
    (same) => same.length > 1 && new Set(same.map(({ entry }) => blockOf(entry))).size > 1,
  );
  if (!isRepeated) return matches;
  const inOrder = matches.toSorted((a, b) => a.entry.from - b.entry.from);
  const numbers = new Map([...new Set(inOrder.map(({ entry }) => blockOf(entry)))].map((one, i) => [one, i]));
  return matches.map((match) => {
    const block = blockOf(match.entry);
    if (block === '') return match;
    // a number is no name, so people choose it by its line
    const owner = { kind: 'object', name: String(numbers.get(block)) } as const;
    return { ...match, entry: { ...match.entry, owner: [...match.entry.owner, owner] } };
  });
}
