/** Blocks in braces: HOCON, HCL, JSON with comments, and files of NATS, Corosync or keepalived. */
import { deeper, type Entry, type Owner, type TextRange } from '../entry.ts';
import { isFlag, readFlags, type Word } from './flags.ts';

/** From its bracket on. */
interface BraceBlock {
  readonly path: readonly string[];
  readonly from: number;
}

interface OpenBlock extends BraceBlock {
  readonly end: '}' | ']' | '';
  /** The number of values that were found before it. */
  readonly first: number;
  /** Texts in a list. */
  readonly items: Word[];
  readonly isItem: boolean;
}

export function readBraces(text: string): {
  readonly entries: Entry[];
  readonly blocks: readonly BraceBlock[];
} {
  const found: Entry[] = [];
  const blocks: BraceBlock[] = [];
  const open: OpenBlock[] = [{ path: [], end: '', first: 0, from: 0, items: [], isItem: false }];
  let at = 0;
  const eat = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = at;
    const [match] = pattern.exec(text) ?? [];
    if (match !== undefined) at += match.length;
    return match;
  };
  /** Opens a block, or lists a value. */
  const readValue = (path: readonly string[], key: TextRange | undefined, start: number): void => {
    const from = at;
    while (eat(QUOTED) ?? eat(HEREDOC) ?? eat(REFERENCE) ?? eat(PLAIN));
    const written = text.slice(from, at).trimEnd();
    if (written !== '') {
      const value = insideOf(written, from);
      const whole = { from: start, to: from + written.length };
      if (open.at(-1)!.end === ']' && !key)
        open.at(-1)!.items.push({ ...value, text: text.slice(value.from, value.to), whole });
      else found.push(entryOf(text, path, value, key ?? value, whole));
    }
    const [bracket] = text.slice(at, at + 1);
    if (bracket !== '{' && bracket !== '[') return;
    const isItem = open.at(-1)!.end === ']';
    if (bracket === '{') blocks.push({ path, from: at });
    open.push({ path, end: bracket === '{' ? '}' : ']', first: found.length, from: at++, items: [], isItem });
  };
  for (eat(SPACE); at < text.length; eat(SPACE)) {
    const start = at;
    const block = open.at(-1)!;
    const char = text[at]!;
    if (char === '}' || char === ']') {
      at++;
      if (open.length === 1) continue;
      open.pop();
      close(text, found, block, at);
      // `a { … } ${b}` and `a { … } { … }` go on with `a`
      if (block.end === '}' && !block.isItem && eat(MORE) !== undefined)
        readValue(block.path, undefined, start);
    } else if (block.end === ']') readValue(block.path, undefined, start);
    else if (eat(INCLUDE) === undefined) {
      const name = (eat(NAME) ?? '').trimEnd();
      const assigned = eat(ASSIGN) ?? '';
      const isPair = /[=:{]/.test(assigned) || /^[{$]/.test(text.slice(at, at + 1));
      // `advert_int 1`
      const [, own = name, value] = isPair ? [] : (/^(.*\S)\s+(\S+)$/.exec(name) ?? []);
      const key = keyOf(own, start);
      const path = own === '' ? block.path : deeper(block.path, own.replaceAll(/["']/g, ''));
      if (value === undefined) readValue(path, key, start);
      else {
        const to = start + name.length;
        found.push(entryOf(text, path, { from: to - value.length, to }, key, { from: start, to }));
      }
    }
    // something that is no setting
    if (at === start) at++;
  }
  return { entries: found, blocks };
}

const SPACE = /(?:[\s,;\uFEFF]+|#[^\n]*|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y;
const INCLUDE = /include\s+(?:\w+\()*"[^"\n]*"[^\n]*/y;
const NAME = /(?:"(?:[^"\\\n]|\\.)*"|[^\s"{}[\]=:,;#+$]+|\+(?!=)|[ \t]+(?=["\w]))+/y;
const ASSIGN = /[ \t]*(?:\+?=>?|:)\s*|\s*(?=\{)|[ \t]*/y;
const QUOTED = /"""[\s\S]*?"""+|"(?:[^"\\\n]|\\.)*"/y;
const HEREDOC = /<<[-~]?(\w+)\r?\n[\s\S]*?\n[ \t]*\1\b/y;
const REFERENCE = /\$\{[^}\n]{0,500}\}/y;
/** Also a text without its closing quote. */
const PLAIN = /(?:(?!\/\/|\$\{)[^\n\r,;#{}[\]"])+|"[^\n]*/y;
const MORE = /[ \t]*(?=\{|\$\{)/y;

/** Without quotes, or without the marks of a text of several lines. */
function insideOf(written: string, from: number): TextRange {
  const [, quote, inner] = /^("""|"|')([\s\S]*)\1$/.exec(written) ?? [];
  if (quote) return { from: from + quote.length, to: from + quote.length + inner!.length };
  const [heredoc, mark] = /^<<[-~]?(\w+)\r?\n/.exec(written) ?? [];
  return { from: from + (heredoc?.length ?? 0), to: from + written.length - (mark?.length ?? 0) };
}

function keyOf(name: string, from: number): TextRange {
  const quote = /^(["'])[^"']*\1$/.test(name) ? 1 : 0;
  return { from: from + quote, to: from + name.length - quote };
}

function entryOf(
  text: string,
  path: readonly string[],
  { from, to }: TextRange,
  key: TextRange,
  whole: TextRange,
): Entry {
  const value = text.slice(from, to);
  return { path, value, from, to, key: { from: key.from, to: key.to }, whole, owner: [], syntax: 'braces' };
}

function close(text: string, found: Entry[], block: OpenBlock, to: number): void {
  const { path, first, items, from } = block;
  if (items.some((item) => isFlag(item.text)))
    found.push(
      ...readFlags(items).map((one) =>
        one.path.length > 0 ? { ...one, path: [...path, ...one.path] } : one,
      ),
    );
  else for (const { whole, ...item } of items) found.push(entryOf(text, path, item, item, whole));
  if (block.end !== '}') return;
  const own = found.slice(first).filter((one) => one.path.length === path.length + 1);
  const part = (name: string): Entry | undefined => own.find((one) => one.path.at(-1) === name);
  const name = part('name');
  const value = part('value');
  // `env { name = "LEASE_DURATION", value = "10" }`
  if (name && value && own.length <= 3)
    found.push(entryOf(text, [...path, name.value], value, name, { from, to }));
  // Terraform repeats the block `container`
  else if (name && (block.isItem || /^container/i.test(path.at(-1) ?? ''))) {
    const kind = /containers?(definitions)?$/i.test(path.at(-1) ?? '') ? 'container' : 'object';
    const owner: Owner = { kind, name: name.value };
    for (let i = first; i < found.length; i++)
      found[i] = { ...found[i]!, owner: [owner, ...found[i]!.owner] };
  }
}
