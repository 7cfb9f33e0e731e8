/** The format-independent model of a settings file: values with their names and positions. */

/** A range of character offsets. `from` is inclusive and `to` is exclusive. */
export interface TextRange {
  readonly from: number;
  readonly to: number;
}

/** One key-value pair of a settings file. `from` and `to` span the value, without quotes. */
export interface SettingsEntry extends TextRange {
  /** The keys that lead to the value, outermost first. A key can contain dots, as in `session.timeout.ms`. */
  readonly path: readonly string[];
  /** The value's text, with references resolved where possible. */
  readonly value: string;
  /** The range of the last key in `path`. */
  readonly key: TextRange;
  /** The range of the whole pair: key, separator, value and quotes. */
  readonly whole: TextRange;
  /** The containers, services, profiles and so on that the entry applies to, outermost first. */
  readonly owner: readonly SettingOwner[];
  readonly syntax: Syntax;
  /** Set if the entry is a list item, such as `- --lease-duration=15s`. */
  readonly item?: true;
  /**
   * Set if the entry comes from a block that is defined elsewhere, through a YAML alias or a HOCON reference.
   */
  readonly inherited?: true;
  /**
   * Set if the entry is part of a patch. The patch sets only this value (`field`), is merged with existing
   * values (`merge`), or replaces the enclosing block (`block`).
   */
  readonly patch?: 'field' | 'merge' | 'block';
  /**
   * An optional HOCON reference, such as `${?PAUSE}`, that overrides the value if the variable is set. If the
   * file gives no other value, `value` holds the same reference.
   */
  readonly unless?: string;
}

type Syntax = 'yaml' | 'json' | 'braces' | 'lines' | 'words' | 'flags' | 'xml' | 'erlang';

/** The part of a file that a setting applies to, such as a container or a Spring profile. */
export interface SettingOwner {
  /**
   * The kind of this part of the file. The settings of one container, service, Sentinel master, router peer
   * or call never apply to another. Settings of different profiles or objects can be combined.
   */
  readonly kind: 'container' | 'service' | 'master' | 'peer' | 'call' | 'profile' | 'object';
  readonly name: string;
}

/**
 * The limit on the number of keys in a setting's path. No real setting is nested this deeply, but a malformed
 * file can be.
 */
const MAX_PATH_DEPTH = 100;

/** Appends a key to a path, unless the path is already at the depth limit. */
export function appendToPath(path: readonly string[], name: string): readonly string[] {
  return path.length < MAX_PATH_DEPTH ? [...path, name] : path;
}

export function shiftRange({ from, to }: TextRange, by: number): TextRange {
  return { from: from + by, to: to + by };
}

/** Narrows a range to exclude surrounding whitespace and enclosing quotes. */
export function trimQuotesFromRange(text: string, { from, to }: TextRange): TextRange {
  const written = text.slice(from, to);
  const start = from + written.length - written.trimStart().length;
  const end = Math.max(start, from + written.trimEnd().length);
  const first = text[start];
  const last = text[end - 1];
  const isQuoted = end - start > 1 && first === last && (first === '"' || first === "'");
  const width = end - start > 5 && text.startsWith('"""', start) && text.startsWith('"""', end - 3) ? 3 : 1;
  return isQuoted ? { from: start + width, to: end - width } : { from: start, to: end };
}

/** Returns as many spaces as the text has characters. */
export function replaceWithSpaces(text: string): string {
  return ' '.repeat(text.length);
}

/**
 * Returns whether the entry's text consists only of its key, its value and punctuation. Anything else could
 * be a password, and must not be printed or copied.
 */
export function hasOnlyKeyAndValue(text: string, { key, whole, from, to, syntax }: SettingsEntry): boolean {
  if (key.from < whole.from || key.to > from) return false;
  const start = text.slice(whole.from, key.from);
  const between = text.slice(key.to, from);
  const end = text.slice(to, whole.to);
  // Sentinel puts the master's name before the value: `sentinel down-after-milliseconds mymaster 5000`.
  if (syntax === 'words' && /^sentinel\s+$/i.test(start)) return /^\s+\S+\s+$/.test(between);
  return (
    /^(?:\\?["'{\s]*(?:-{1,2}D?)?|\{?\s*["']?(?:name|key)["']?\s*[:=]\s*["']?|<[\w:.-]+\s+(?:name|key)=["']|<[\w:.-]+>\s*<name>\s*)$/.test(
      start,
    ) &&
    /^[\\"'\s:=,>/-]*(?:(?:value|<value|<\/name>\s*<value)[\\"'\s:=,>]*)?$/.test(between) &&
    /^[\\"'/>\s}]*(?:<\/[\w:.-]+>\s*){0,2}$/.test(end)
  );
}

/** An edit that replaces a range of characters with the text `by`. */
export interface TextEdit extends TextRange {
  readonly by: string;
}

/** An edit that adds a setting to a file. */
export interface AddSettingEdit extends TextEdit {
  /** The added setting alone, without the separators and line breaks that `by` also inserts. */
  readonly text: string;
}

export function applyTextEdit(text: string, { from, to, by }: TextEdit): string {
  return text.slice(0, from) + by + text.slice(to);
}
