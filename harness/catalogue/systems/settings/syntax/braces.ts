/**
 * Parses formats with brace-delimited blocks: HOCON, HCL, JSON with comments, and the files of NATS, Corosync
 * and keepalived.
 */
import { appendToPath, type SettingOwner, type SettingsEntry, type TextRange } from '../entry.ts';
import { type CommandLineWord, isFlag, parseFlagEntries } from './flags.ts';

/** A block with its key path. `from` is the offset of the opening bracket. */
interface BraceBlock {
  readonly path: readonly string[];
  readonly from: number;
}

interface OpenBlock extends BraceBlock {
  readonly end: '}' | ']' | '';
  /** The number of entries that were found before the block opened. */
  readonly first: number;
  /** The scalar items, if the block is a list. */
  readonly items: CommandLineWord[];
  readonly isItem: boolean;
}

export function parseBraceBlocks(text: string): {
  readonly entries: SettingsEntry[];
  readonly blocks: readonly BraceBlock[];
} {
  const entries: SettingsEntry[] = [];
  const blocks: BraceBlock[] = [];
  const open: OpenBlock[] = [{ path: [], end: '', first: 0, from: 0, items: [], isItem: false }];
  let at = 0;
  const eat = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = at;
    const [match] = pattern.exec(text) ?? [];
    if (match !== undefined) at += match.length;
    return match;
  };
  /** Reads the value at the cursor: records a scalar, or opens a block or list. */
  const readValue = (path: readonly string[], key: TextRange | undefined, start: number): void => {
    const from = at;
    if (key && key.to > key.from) eat(TEMPLATE);
    while (eat(QUOTED) ?? eat(HEREDOC) ?? eat(REFERENCE) ?? eat(PLAIN));
    const written = text.slice(from, at).trimEnd();
    if (written !== '') {
      const value = findContentRange(written, from);
      const whole = { from: start, to: from + written.length };
      if (open.at(-1)!.end === ']' && !key)
        open.at(-1)!.items.push({ ...value, text: text.slice(value.from, value.to), whole });
      else entries.push(createEntry(text, path, value, key ?? value, whole));
    }
    const [bracket] = text.slice(at, at + 1);
    if (bracket !== '{' && bracket !== '[') return;
    const isItem = open.at(-1)!.end === ']';
    if (bracket === '{') blocks.push({ path, from: at });
    open.push({
      path,
      end: bracket === '{' ? '}' : ']',
      first: entries.length,
      from: at++,
      items: [],
      isItem,
    });
  };
  for (eat(SPACE); at < text.length; eat(SPACE)) {
    const start = at;
    const block = open.at(-1)!;
    const char = text[at]!;
    if (char === '}' || char === ']') {
      at++;
      if (open.length === 1) continue;
      open.pop();
      closeBlock(text, entries, block, at);
      // HOCON concatenates values: in `a { … } ${b}` and `a { … } { … }`, the second part also belongs to
      // `a`.
      if (block.end === '}' && !block.isItem && eat(MORE) !== undefined)
        readValue(block.path, undefined, start);
    } else if (block.end === ']') readValue(block.path, undefined, start);
    else if (eat(INCLUDE) === undefined) {
      const name = (eat(NAME) ?? '').trimEnd();
      const assigned = eat(ASSIGN) ?? '';
      const isPair = /[=:{]/.test(assigned) || /^[{$]/.test(text.slice(at, at + 1));
      // Without a separator, the last word is the value, as in `advert_int 1`.
      const [, keyText = name, value] = isPair ? [] : (/^(.*\S)\s+(\S+)$/.exec(name) ?? []);
      const key = findKeyRange(keyText, start);
      const path = keyText === '' ? block.path : appendToPath(block.path, keyText.replaceAll(/["']/g, ''));
      if (value === undefined) readValue(path, key, start);
      else {
        const to = start + name.length;
        entries.push(createEntry(text, path, { from: to - value.length, to }, key, { from: start, to }));
      }
    }
    // Skip a character that cannot be parsed, so that the loop always advances.
    if (at === start) at++;
  }
  return { entries, blocks };
}

const SPACE = /(?:[\s,;]+|#[^\n]*|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y;
const INCLUDE = /include\s+(?:\w+\()*"[^"\n]*"[^\n]*/y;
const NAME = /(?:"(?:[^"\\\n]|\\.)*"|[^\s"{}[\]=:,;#+$]+|\+(?!=)|[ \t]+(?=["\w]))+/y;
const ASSIGN = /[ \t]*(?:\+?=>?|:)\s*|\s*(?=\{)|[ \t]*/y;
const QUOTED = /"""[\s\S]*?"""+|"(?:[^"\\\n]|\\.)*"/y;
const HEREDOC = /<<[-~]?(\w+)\r?\n[\s\S]*?\n[ \t]*\1\b/y;
const REFERENCE = /\$\{[^}\n]{0,500}\}/y;
/** Matches a placeholder such as `{{ priority }}`, but not nested blocks such as `{{ a = 1 }}`. */
const TEMPLATE = /\{\{[^{}=:\n]{1,200}\}\}/y;
/** Matches unquoted text, or a string that lacks its closing quote. */
const PLAIN = /(?:(?!\/\/|\$\{)[^\n\r,;#{}[\]"])+|"[^\n]*/y;
const MORE = /[ \t]*(?=\{|\$\{)/y;

/** Returns the range of a value without its quotes or heredoc markers. */
function findContentRange(written: string, from: number): TextRange {
  const [, quote, inner] = /^("""|"|')([\s\S]*)\1$/.exec(written) ?? [];
  if (quote) return { from: from + quote.length, to: from + quote.length + inner!.length };
  const [heredoc, mark] = /^<<[-~]?(\w+)\r?\n/.exec(written) ?? [];
  return { from: from + (heredoc?.length ?? 0), to: from + written.length - (mark?.length ?? 0) };
}

function findKeyRange(name: string, from: number): TextRange {
  const quote = /^(["'])[^"']*\1$/.test(name) ? 1 : 0;
  return { from: from + quote, to: from + name.length - quote };
}

function createEntry(
  text: string,
  path: readonly string[],
  { from, to }: TextRange,
  key: TextRange,
  whole: TextRange,
): SettingsEntry {
  const value = text.slice(from, to);
  return { path, value, from, to, key: { from: key.from, to: key.to }, whole, owner: [], syntax: 'braces' };
}

function closeBlock(text: string, entries: SettingsEntry[], block: OpenBlock, to: number): void {
  const { path, first, items, from } = block;
  if (items.some((item) => isFlag(item.text)))
    entries.push(
      ...parseFlagEntries(items).map((flag) =>
        flag.path.length > 0 ? { ...flag, path: [...path, ...flag.path] } : flag,
      ),
    );
  else for (const { whole, ...item } of items) entries.push(createEntry(text, path, item, item, whole));
  if (block.end !== '}') return;
  const children = entries.slice(first).filter((entry) => entry.path.length === path.length + 1);
  const part = (name: string): SettingsEntry | undefined =>
    children.find((entry) => entry.path.at(-1) === name);
  const name = part('name');
  const value = part('value');
  // A block with a name and a value is one setting, as in `env { name = "LEASE_DURATION", value = "10" }`.
  if (name && value && children.length <= 3)
    entries.push(createEntry(text, [...path, name.value], value, name, { from, to }));
  // The entries of a named list item are labelled with that name, so that the user can choose the item. The
  // same applies to Terraform's repeated `container` blocks.
  else if (name && (block.isItem || /^container/i.test(path.at(-1) ?? ''))) {
    const kind = /containers?(definitions)?$/i.test(path.at(-1) ?? '') ? 'container' : 'object';
    const owner: SettingOwner = { kind, name: name.value };
    for (let i = first; i < entries.length; i++)
      entries[i] = { ...entries[i]!, owner: [owner, ...entries[i]!.owner] };
  }
}
