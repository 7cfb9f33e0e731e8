/** Adds a setting to a file with brace-delimited blocks: HOCON, HCL or JSON. */
import type { AddSettingEdit } from '../entry.ts';
import { parseBraceBlocks } from '../syntax/braces.ts';
import type { SettingToAddByPath } from './wanted.ts';

/** Returns an edit that adds a setting to the deepest existing block on its path. */
export function addSettingToBraceBlock(
  text: string,
  { paths: [keys = []], value, format }: SettingToAddByPath,
): AddSettingEdit {
  const isJson = /^\s*\{\s*["}]/.test(text);
  const written = (isJson || format === 'hcl') && !/^[\d.]+$/.test(value) ? `"${value}"` : value;
  const { entries, blocks } = parseBraceBlocks(text);
  const [block] = blocks
    .map(({ path, from }) => ({ from, depth: sharedDepth(path, keys), isRoot: path.length === 0 }))
    .filter(({ depth, isRoot }) => depth > 0 || isRoot)
    .toSorted((a, b) => b.depth - a.depth || b.from - a.from);
  // `a = ${b}` becomes `a = ${b} { c = 1 }`, unless a suitable block comes later in the file.
  const reference = entries.findLast(
    (entry) => entry.value.startsWith('${') && sharedDepth(entry.path, keys) > 0,
  );
  if (reference && reference.from > (block?.from ?? -1)) {
    const rest = keys.slice(sharedDepth(reference.path, keys));
    const added = `{ ${rest.join('.')} = ${written} }`;
    return { from: reference.whole.to, to: reference.whole.to, by: ` ${added}`, text: added };
  }
  const rest = keys.slice(block?.depth ?? 0);
  if (block) return insertIntoBlock(text, block.from, formatEntry(rest, written, isJson), isJson ? ',' : '');
  const added =
    format === 'hcl' && rest.length > 1
      ? `${rest[0]} {\n  ${rest.slice(1).join('.')} = ${written}\n}`
      : formatEntry(rest, written, false);
  const end = text.trimEnd().length;
  return { from: end, to: end, by: (end > 0 ? '\n' : '') + added, text: added };
}

/**
 * Returns how many leading keys of the setting's path the block already provides. The block may be nested in
 * unrelated blocks.
 */
function sharedDepth(path: readonly string[], keys: readonly string[]): number {
  const blockKeys = path.flatMap((name) => name.split('.'));
  for (let depth = Math.min(blockKeys.length, keys.length - 1); depth > 0; depth--)
    if (blockKeys.slice(-depth).join('.') === keys.slice(0, depth).join('.')) return depth;
  return 0;
}

function formatEntry(keys: readonly string[], value: string, isJson: boolean): string {
  if (!isJson) return `${keys.join('.')} = ${value}`;
  return keys.reduceRight(
    (inner, key, i) => `"${key}": ${i === keys.length - 1 ? inner : `{ ${inner} }`}`,
    value,
  );
}

/**
 * Returns an edit that inserts an entry at the start of a block: on a new line, unless the block's content
 * starts on the line of its brace.
 */
function insertIntoBlock(text: string, brace: number, entry: string, comma: string): AddSettingEdit {
  const isEmpty = /^\s*\}/.test(text.slice(brace + 1));
  const start = text.lastIndexOf('\n', brace) + 1;
  const [line = '', next = ''] = text.slice(start).split(/\r?\n/, 2);
  const after = line.slice(brace + 1 - start);
  if (!/^\s*(?:$|#|\/\/)/.test(after)) {
    const at = brace + 1 + (isEmpty ? 0 : after.length - after.trimStart().length);
    return { from: at, to: at, by: isEmpty ? ` ${entry} ` : `${entry}, `, text: entry };
  }
  const [braceIndent = ''] = /^\s*/.exec(line)!;
  const [inner = ''] = /^\s*(?=[^\s}])/.exec(next) ?? [];
  const indent = inner.length > braceIndent.length ? inner : `${braceIndent}  `;
  const [newline = '\n'] = /\r?\n/.exec(text) ?? [];
  const added = `${indent}${entry}`;
  return {
    from: start + line.length,
    to: start + line.length,
    by: `${newline}${added}${isEmpty ? '' : comma}`,
    text: added,
  };
}
