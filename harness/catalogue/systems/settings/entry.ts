/** What any settings file comes down to: values with their names and places. */

/** Characters, from the first one to the one after the last. */
export interface TextRange {
  readonly from: number;
  readonly to: number;
}

/** `from` and `to` are the characters of the value, without quotes. */
export interface Entry extends TextRange {
  /** Names as written, from the outside in. One name can have several parts: `session.timeout.ms`. */
  readonly path: readonly string[];
  /** As written, or what its references lead to. */
  readonly value: string;
  /** The characters of the last name. */
  readonly key: TextRange;
  /** Name and value, with quotes and what is between them. */
  readonly whole: TextRange;
  /** Whom it is for, from the outside in. */
  readonly owner: readonly Owner[];
  readonly syntax: Syntax;
  /** An item of a list, such as `- --lease-duration=15s`. */
  readonly item?: true;
  /** It comes with a whole block that is defined elsewhere. */
  readonly inherited?: true;
  /** It is part of a patch, which sets only this value (`field`), merges it with others (`merge`), or replaces its whole `block`. */
  readonly patch?: 'field' | 'merge' | 'block';
  /** A reference that replaces the value if it is set, such as `${?PAUSE}`. Without any other value, it is all there is. */
  readonly unless?: string;
}

type Syntax = 'yaml' | 'json' | 'braces' | 'lines' | 'words' | 'flags' | 'xml' | 'erlang';

export interface Owner {
  /** Containers, services, masters, peers and calls never share settings. Others do, unless both set the same one. */
  readonly kind: 'container' | 'service' | 'master' | 'peer' | 'call' | 'profile' | 'object';
  readonly name: string;
}

/** No setting is deeper than this, but a damaged file can be. */
const DEEPEST = 100;

export function deeper(path: readonly string[], name: string): readonly string[] {
  return path.length < DEEPEST ? [...path, name] : path;
}

export function moved({ from, to }: TextRange, by: number): TextRange {
  return { from: from + by, to: to + by };
}

/** Without spaces at its ends, and without quotes around all of it. */
export function unquoted(text: string, { from, to }: TextRange): TextRange {
  const written = text.slice(from, to);
  const start = from + written.length - written.trimStart().length;
  const end = Math.max(start, from + written.trimEnd().length);
  const first = text[start];
  const last = text[end - 1];
  const isQuoted = end - start > 1 && first === last && (first === '"' || first === "'");
  const width = end - start > 5 && text.startsWith('"""', start) && text.startsWith('"""', end - 3) ? 3 : 1;
  return isQuoted ? { from: start + width, to: end - width } : { from: start, to: end };
}

/** Of the same length. */
export function blank(text: string): string {
  return ' '.repeat(text.length);
}

/** Whether a name, a value and signs are all that is there. Anything else can be a password. */
export function hasOnlySetting(text: string, { key, whole, from, to, syntax }: Entry): boolean {
  if (key.from < whole.from || key.to > from) return false;
  const [start, between, end] = [
    text.slice(whole.from, key.from),
    text.slice(key.to, from),
    text.slice(to, whole.to),
  ] as [string, string, string];
  // `sentinel down-after-milliseconds mymaster 5000`
  if (syntax === 'words' && /^sentinel\s+$/i.test(start)) return /^\s+\S+\s+$/.test(between);
  return (
    /^(?:\\?["'{\s]*(?:-{1,2}D?)?|\{?\s*["']?(?:name|key)["']?\s*[:=]\s*["']?|<[\w:.-]+\s+(?:name|key)=["']|<[\w:.-]+>\s*<name>\s*)$/.test(
      start,
    ) &&
    /^[\\"'\s:=,>/-]*(?:(?:value|<value|<\/name>\s*<value)[\\"'\s:=,>]*)?$/.test(between) &&
    /^[\\"'/>\s}]*(?:<\/[\w:.-]+>\s*){0,2}$/.test(end)
  );
}

/** Puts a text in the place of these characters. */
export interface Edit extends TextRange {
  readonly by: string;
}

/** Adds a setting. */
export interface AddingEdit extends Edit {
  /** The part of `by` that is the setting itself. */
  readonly text: string;
}

export function edited(text: string, { from, to, by }: Edit): string {
  return text.slice(0, from) + by + text.slice(to);
}
