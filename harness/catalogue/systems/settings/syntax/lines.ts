/**
 * Parses formats with one setting per line: properties, INI, TOML, environment files, systemd units, scripts
 * and `redis.conf`.
 */
import {
  replaceWithSpaces,
  type SettingOwner,
  type SettingsEntry,
  type TextRange,
  trimQuotesFromRange,
} from '../entry.ts';
import { hasFlag, isFlag, parseFlagEntries, splitCommandLine } from './flags.ts';
import { parseWildFlyCommands } from './management.ts';

export function parseLineBasedSettings(text: string): SettingsEntry[] {
  const entries: SettingsEntry[] = [];
  let section: string[] = [];
  let peer: { readonly indent: number; readonly owner: SettingOwner } | undefined;
  // A trailing backslash continues a line.
  const joined = text.replaceAll(/\\\r?\n/g, replaceWithSpaces);
  for (const { 0: line, index } of joined.matchAll(/[^\r\n]+/g)) {
    if (COMMENT.test(line)) continue;
    const [, header] = /^\s*\[+([^[\]]+)\]+\s*(?:[#;].*)?$/.exec(line) ?? [];
    if (header) section = [header.replaceAll(/["']/g, '').trim()];
    else {
      const indent = line.search(/\S/);
      if (peer && indent <= peer.indent) peer = undefined;
      const owner = peer ? [peer.owner] : [];
      entries.push(
        ...readLine(line).map((lineEntry) =>
          shiftIntoSection({ ...lineEntry, owner: [...owner, ...lineEntry.owner] }, index, section),
        ),
      );
      const [, name] = PEER.exec(line) ?? [];
      if (name !== undefined) peer ??= { indent, owner: { kind: 'peer', name } };
    }
  }
  return entries;
}

/**
 * Matches a `peer` or `profile` heading in a router configuration. The lines that belong to it are indented
 * further.
 */
const PEER = /^\s*(?:peer|profile)\s+([^\s=:{]\S*)(?:\s+(?:interface|vrf|local-address|multihop)\b.*)?\s*$/;

const COMMENT = /^\s*(?:[#;!%]|\/\/|--(?!\w)|REM\s)/;

/** Matches the keywords that can precede a key in scripts, Dockerfiles and SQL, such as `export`. */
const KEY_PREFIX =
  /^\s*(?:(?:export|setx?|env|arg|declare|global|persist|session|cluster\s+setting|alter\s+system)\s+|\$env:)*/i;

function readLine(line: string): SettingsEntry[] {
  const managed = parseWildFlyCommands(line);
  if (managed.length > 0) return managed;
  const timers = TIMERS.exec(line);
  if (timers) return parseTimers(line, timers);
  const start = KEY_PREFIX.exec(line)![0].length;
  const rest = line.slice(start);
  const pair = PAIR.exec(rest);
  if (pair && !isFlag(rest.slice(pair[1]!.length))) {
    const [all, before = '', name = ''] = pair;
    const key = { from: start + before.length, to: start + before.length + name.length };
    const end = start + all.length + stripTerminator(rest.slice(all.length)).length;
    return [createEntry([name], line, { from: start + all.length, to: end }, key, { from: start, to: end })];
  }
  const call = CALL.exec(line);
  if (call) {
    const [all, before = '', name = '', between = '', value = ''] = call;
    const from = call.index + before.length;
    const at = from + name.length + between.length;
    const whole = { from: call.index, to: call.index + all.length };
    return [
      createEntry([name], line, { from: at, to: at + value.length }, { from, to: from + name.length }, whole),
    ];
  }
  if (hasFlag(line)) return parseFlagEntries(splitCommandLine(line));
  const words = splitCommandLine(withoutComment(line));
  const first = words[0];
  const last = words.at(-1);
  if (!first || !last || words.length < 2) return [];
  const names = words.slice(0, -1).map((word) => word.text);
  const key = { from: first.from, to: words.at(-2)!.to };
  const whole = { from: first.whole.from, to: last.whole.to };
  // Sentinel puts the master's name before the value: `sentinel down-after-milliseconds mymaster 5000`.
  if (/^sentinel$/i.test(first.text) && words.length > 3) {
    const owner: SettingOwner[] = [{ kind: 'master', name: names[2]! }];
    return [{ ...createEntry(names.toSpliced(2, 1), line, last, words[1]!, whole), owner, syntax: 'words' }];
  }
  return [{ ...createEntry(names, line, last, key, whole), syntax: 'words' }];
}

const PAIR = /^(["']?)([\w.$/@*[\]{}+-]+)["']?[ \t]*(?:\+?=>?|:)[ \t]*/;
/**
 * Matches a call such as `props.put("session.timeout.ms", 20000)`. The key can also be a constant such as
 * `SESSION_TIMEOUT_MS_CONFIG`.
 */
const CALL =
  /(\(\s{0,9}["']?)([\w.-]{2,100}?)((?:_CONFIG)?["']?\s{0,9},\s{0,9})("[^"]*"|'[^']*'|[^\s()"',]+)\)/;

/**
 * Matches a router's `timers bgp 60 180` or `neighbor A timers 60 180`. The numbers are the keepalive
 * interval and the hold time.
 */
const TIMERS = /^\s*(?:neighbor\s+(?<peer>\S+)\s+)?(timers(?:\s+bgp)?)\s+(\S+)\s+(\S+)\s*$/;

function parseTimers(
  line: string,
  { 2: command, 3: first, 4: second, groups }: RegExpExecArray,
): SettingsEntry[] {
  const owner: SettingOwner[] =
    groups?.['peer'] === undefined ? [] : [{ kind: 'object', name: groups['peer'] }];
  const start = line.indexOf(command!);
  const key = { from: start, to: start + command!.length };
  const at = line.indexOf(first!, key.to);
  const last = line.indexOf(second!, at + first!.length);
  const span = (from: number, text: string): TextRange => ({ from, to: from + text.length });
  const whole = { from: start, to: last + second!.length };
  return [
    { ...createEntry(['timers', 'keepalive'], line, span(at, first!), key, whole), owner },
    { ...createEntry(['timers', 'holdtime'], line, span(last, second!), key, whole), owner },
  ];
}

function createEntry(
  path: readonly string[],
  line: string,
  value: TextRange,
  key: TextRange,
  whole: TextRange,
): SettingsEntry {
  const span = trimQuotesFromRange(line, value);
  const { from, to } = key;
  return {
    path,
    value: line.slice(span.from, span.to),
    ...span,
    key: { from, to },
    whole,
    owner: [],
    syntax: 'lines',
  };
}

function shiftIntoSection(lineEntry: SettingsEntry, by: number, section: readonly string[]): SettingsEntry {
  const move = ({ from, to }: TextRange): TextRange => ({ from: from + by, to: to + by });
  const path = lineEntry.path.length > 0 ? [...section, ...lineEntry.path] : [];
  return { ...lineEntry, ...move(lineEntry), key: move(lineEntry.key), whole: move(lineEntry.whole), path };
}

/** Removes a trailing comment, and the comma or semicolon that ends a value in source code or SQL. */
function stripTerminator(text: string): string {
  const value = withoutComment(text);
  const end = /[,;]$/.exec(value) ? value.slice(0, -1).trimEnd() : value;
  // A value that is itself a list of assignments, such as `a=1;b=2;`, keeps its last separator.
  return /^(?:"[^"]*"|'[^']*'|[^\s;=,]*)$/.test(end) || /^[{[]/.test(end) ? end : value;
}

/** Removes a trailing comment. A comment marker counts only after whitespace and outside quotes. */
function withoutComment(text: string): string {
  let quote = '';
  for (let at = 0; at < text.length; at++) {
    const char = text[at]!;
    if (quote) quote = char === quote ? '' : quote;
    else if (char === '"' || char === "'") quote = text.includes(char, at + 1) ? char : '';
    else if (/[ \t]/.test(text[at - 1] ?? '') && /^(?:#|;|\/\/)/.test(text.slice(at, at + 2)))
      return text.slice(0, at).trimEnd();
  }
  return text.trimEnd();
}
