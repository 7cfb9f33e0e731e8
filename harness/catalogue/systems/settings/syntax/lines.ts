/** A setting per line: properties, INI, TOML, environment files, units, scripts, `redis.conf`. */
import { blank, type Entry, type Owner, type TextRange, unquoted } from '../entry.ts';
import { hasFlag, isFlag, readFlags, wordsIn } from './flags.ts';
import { readManagement } from './management.ts';

export function readLines(text: string): Entry[] {
  const found: Entry[] = [];
  let section: string[] = [];
  let peer: { readonly indent: number; readonly owner: Owner } | undefined;
  // a backslash at its end continues a line
  const joined = text.replaceAll(/\\\r?\n/g, blank);
  for (const { 0: line, index } of joined.matchAll(/[^\r\n]+/g)) {
    if (COMMENT.test(line)) continue;
    const [, header] = /^\s*\[+([^[\]]+)\]+\s*(?:[#;].*)?$/.exec(line) ?? [];
    if (header) section = [header.replaceAll(/["']/g, '').trim()];
    else {
      const indent = line.search(/\S/);
      if (peer && indent <= peer.indent) peer = undefined;
      const owner = peer ? [peer.owner] : [];
      found.push(
        ...readLine(line).map((one) => placed({ ...one, owner: [...owner, ...one.owner] }, index, section)),
      );
      const [, name] = PEER.exec(line) ?? [];
      if (name !== undefined) peer ??= { indent, owner: { kind: 'peer', name } };
    }
  }
  return found;
}

/** Of routers. What is for it is indented more. */
const PEER = /^\s*(?:peer|profile)\s+([^\s=:{]\S*)(?:\s+(?:interface|vrf|local-address|multihop)\b.*)?\s*$/;

const COMMENT = /^\s*(?:[#;!%]|\/\/|--(?!\w)|REM\s)/;

/** Words that come before the name in scripts, in Dockerfiles and in SQL. */
const BEFORE =
  /^\s*(?:(?:export|setx?|env|arg|declare|global|persist|session|cluster\s+setting|alter\s+system)\s+|\$env:)*/i;

function readLine(line: string): Entry[] {
  const managed = readManagement(line);
  if (managed.length > 0) return managed;
  const timers = TIMERS.exec(line);
  if (timers) return timersOf(line, timers);
  const start = BEFORE.exec(line)![0].length;
  const rest = line.slice(start);
  const pair = PAIR.exec(rest);
  if (pair && !isFlag(rest.slice(pair[1]!.length))) {
    const [all, before = '', name = ''] = pair;
    const key = { from: start + before.length, to: start + before.length + name.length };
    const end = start + all.length + withoutEnd(rest.slice(all.length)).length;
    return [entry([name], line, { from: start + all.length, to: end }, key, { from: start, to: end })];
  }
  const call = CALL.exec(line);
  if (call) {
    const [all, before = '', name = '', between = '', value = ''] = call;
    const from = call.index + before.length;
    const at = from + name.length + between.length;
    const whole = { from: call.index, to: call.index + all.length };
    return [
      entry([name], line, { from: at, to: at + value.length }, { from, to: from + name.length }, whole),
    ];
  }
  if (hasFlag(line)) return readFlags(wordsIn(line));
  const words = wordsIn(withoutComment(line));
  const first = words[0];
  const last = words.at(-1);
  if (!first || !last || words.length < 2) return [];
  const names = words.slice(0, -1).map((word) => word.text);
  const key = { from: first.from, to: words.at(-2)!.to };
  const whole = { from: first.whole.from, to: last.whole.to };
  // `sentinel down-after-milliseconds mymaster 5000`
  if (/^sentinel$/i.test(first.text) && words.length > 3) {
    const owner: Owner[] = [{ kind: 'master', name: names[2]! }];
    return [{ ...entry(names.toSpliced(2, 1), line, last, words[1]!, whole), owner, syntax: 'words' }];
  }
  return [{ ...entry(names, line, last, key, whole), syntax: 'words' }];
}

const PAIR = /^(["']?)([\w.$/@*[\]{}+-]+)["']?[ \t]*(?:\+?=>?|:)[ \t]*/;
/** `props.put("session.timeout.ms", 20000)`, also with a constant such as `SESSION_TIMEOUT_MS_CONFIG`. */
const CALL =
  /(\(\s{0,9}["']?)([\w.-]{2,100}?)((?:_CONFIG)?["']?\s{0,9},\s{0,9})("[^"]*"|'[^']*'|[^\s()"',]+)\)/;

/** `timers bgp 60 180` and `neighbor A timers 60 180` of routers: the keepalive and the hold time. */
const TIMERS = /^\s*(?:neighbor\s+(?<peer>\S+)\s+)?(timers(?:\s+bgp)?)\s+(\S+)\s+(\S+)\s*$/;

function timersOf(line: string, { 2: command, 3: first, 4: second, groups }: RegExpExecArray): Entry[] {
  const owner: Owner[] = groups?.['peer'] === undefined ? [] : [{ kind: 'object', name: groups['peer'] }];
  const start = line.indexOf(command!);
  const key = { from: start, to: start + command!.length };
  const at = line.indexOf(first!, key.to);
  const last = line.indexOf(second!, at + first!.length);
  const span = (from: number, text: string): TextRange => ({ from, to: from + text.length });
  const whole = { from: start, to: last + second!.length };
  return [
    { ...entry(['timers', 'keepalive'], line, span(at, first!), key, whole), owner },
    { ...entry(['timers', 'holdtime'], line, span(last, second!), key, whole), owner },
  ];
}

function entry(
  path: readonly string[],
  line: string,
  value: TextRange,
  key: TextRange,
  whole: TextRange,
): Entry {
  const span = unquoted(line, value);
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

function placed(one: Entry, by: number, section: readonly string[]): Entry {
  const move = ({ from, to }: TextRange): TextRange => ({ from: from + by, to: to + by });
  const path = one.path.length > 0 ? [...section, ...one.path] : [];
  return { ...one, ...move(one), key: move(one.key), whole: move(one.whole), path };
}

/** Code and SQL end a value with a comma or a semicolon. */
function withoutEnd(text: string): string {
  const value = withoutComment(text);
  const end = /[,;]$/.exec(value) ? value.slice(0, -1).trimEnd() : value;
  // not those of a text that goes on, such as `a=1;b=2;`
  return /^(?:"[^"]*"|'[^']*'|[^\s;=,]*)$/.test(end) || /^[{[]/.test(end) ? end : value;
}

/** A comment needs a space before it, and is none inside quotes. */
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
