/** Adds a setting beside a similar one, in the same language and spelling. */
import type { System } from '../../model/define.ts';
import { type AddingEdit, type Entry, hasOnlySetting, type TextRange } from '../entry.ts';
import { type Match, namesOf, wordsOf } from '../match.ts';
import { type Bare, bareOf, writeValue } from '../value.ts';
import type { WantedSetting } from './wanted.ts';

/** A copy of the entry of a similar setting, with another name and value. */
export function addBeside(
  system: System,
  text: string,
  match: Match,
  wanted: WantedSetting,
): AddingEdit | undefined {
  const { key, syntax, from, to } = match.entry;
  const whole = withFlag(text, match.entry);
  const setting = system.settings[wanted.name]!;
  // systems have their names in the same order: in the file of their own, in flags, and so on
  const names = namesOf(wanted.name, setting);
  const known = namesOf(match.setting, system.settings[match.setting]!).indexOf(match.name);
  const [old, own] = [match.name, names[known] ?? names[0]!].map((one) => one.replaceAll('"', '')) as [
    string,
    string,
  ];
  const name = haveSameStyle(old, own) ? spelledLike(text.slice(key.from, key.to), old, own) : undefined;
  if (!name || !hasOnlySetting(text, match.entry)) return undefined;
  // a value that is a single flag, as in a patch, cannot have two
  if (syntax === 'flags' && match.entry.path.at(-2) === 'value') return undefined;
  const value = valueLike(system, match, { ...wanted, spelled: name });
  const isQuoted = /["']/.test(text[from - 1] ?? '');
  const isPlainText = !isQuoted && !/^[\d.]+$/.test(text.slice(from, to));
  const hasTexts =
    syntax === 'json' ||
    system.file?.format === 'hcl' ||
    (syntax === 'lines' && !isPlainText && isToml(text));
  const isNumber = /^[\d.]+$/.test(value);
  const needsQuotes = hasTexts && !isQuoted && !isNumber;
  // HCL refuses a number in the quotes of a duration
  const width = system.file?.format === 'hcl' && isQuoted && isNumber && setting.unit === 'number' ? 1 : 0;
  const quote = text.startsWith('\\"', key.from - 2) ? '\\"' : '"';
  const spans = [
    { from: from - width, to: to + width, by: needsQuotes ? quote + value + quote : value },
    { from: key.from, to: key.to, by: name },
  ].sort((a, b) => b.from - a.from);
  const copy = spans.reduce(
    (all, span) => all.slice(0, span.from - whole.from) + span.by + all.slice(span.to - whole.from),
    text.slice(whole.from, whole.to),
  );
  return insertBeside(text, { ...match.entry, whole }, copy);
}

/** With the flag that it is the value of, as in `--conf a=1`. */
function withFlag(text: string, { whole: { from, to } }: Entry): TextRange {
  if (/^["']?-/.test(text.slice(from, to))) return { from, to };
  const before = text.slice(text.lastIndexOf('\n', from - 1) + 1, from);
  const [, flag = '', quote = ''] =
    /(?:^|\s)(--?[a-zA-Z][\w-]*(?:[ \t]+|=)(["']?)(?:\w+:)?)$/.exec(before) ?? [];
  return { from: from - flag.length, to: to + (text.startsWith(quote, to) ? quote.length : 0) };
}

/** `leaderLeaseDurationSeconds` and `retry_timeout` are names of different files. */
export function haveSameStyle(one: string, other: string): boolean {
  const [first, second] = [one, other].map((name) => /[a-z][A-Z]/.test(name));
  const parted = [one, other].filter((name) => /[._-]/.test(name));
  return first === second || parted.length !== 1;
}

/** There, texts need quotes. */
export function isToml(text: string): boolean {
  return /^[ \t]*\[[\w.-]+\]/m.test(text) && /^[ \t]*[\w.-]+[ \t]*=[ \t]*"/m.test(text);
}

/** In a line of its own, if the similar one has one. */
export function insertBeside(text: string, { whole, item, syntax }: Entry, added: string): AddingEdit {
  const start = text.lastIndexOf('\n', whole.from - 1) + 1;
  const before = text.slice(start, whole.from);
  const [after = ''] = /^[^\n]*/.exec(text.slice(whole.to))!;
  if (!/^[\s-]*$/.test(before) || !/^\s*[,\\]?\s*(?:(?:#|\/\/|;).*)?$/.test(after)) {
    // in front of it, with what separates others in this line
    const isList = /^\s*[,}\]]/.test(after) || /[,{[]\s*$/.test(before);
    const between = /^\s*;/.test(after) || /;\s*$/.test(before) ? ';' : isList ? ', ' : ' ';
    return { from: whole.from, to: whole.from, by: added + between, text: added };
  }
  const indent = item ? before : before.replaceAll('-', ' ');
  const [mark = ''] = /^(?:\s*[,\\]|;)/.exec(after) ?? [];
  const above = text.slice(0, start).trimEnd().at(-1) ?? '';
  const [end = ''] = /\r?$/.exec(after)!;
  // the last one of a list has no mark, so the new one goes above it
  if (mark === '' && (syntax === 'json' || above === ',' || above === '\\')) {
    const own = above === '\\' ? ' \\' : ',';
    return { from: whole.from, to: whole.from, by: `${added}${own}${end}\n${indent}`, text: added };
  }
  const at = whole.to + after.length - end.length;
  return { from: at, to: at, by: `${end}\n${indent}${added}${mark}`, text: `${indent}${added}` };
}

/** With the unit of its name, or else in the notation of the similar one. */
function valueLike(
  system: System,
  { setting, entry, bare }: Match,
  wanted: WantedSetting & { readonly spelled: string },
): string {
  const own = system.settings[wanted.name]!;
  if (own.unit === 'number') return String(wanted.value);
  const last = wordsOf(wanted.spelled).at(-1)!;
  const unit: Bare | undefined = /^(?:ms|millis|milliseconds)$/.test(last)
    ? 'ms'
    : /^(?:secs?|seconds)$/.test(last)
      ? 's'
      : undefined;
  if (unit) return writeValue(own, wanted.value, '0', unit);
  const isTime = system.settings[setting]!.unit !== 'number';
  if (!isTime) return writeValue(own, wanted.value);
  // `ttl: 30`, where only the system knows the unit
  const isBare = /^[\d._]+$/.test(entry.value);
  return writeValue(
    own,
    wanted.value,
    entry.value,
    isBare ? (own.unit === 'duration' ? bare : bareOf(own)) : bare,
  );
}

/**
 * The new name in the spelling of the similar one.
 * @param written such as `LEASE_DURATION`, or `heartbeat-interval` inside of a block
 * @param known the name that it matched
 * @param wanted the new one, in the spelling of the known one
 */
function spelledLike(written: string, known: string, wanted: string): string | undefined {
  if (written.endsWith(known)) return written.slice(0, -known.length) + wanted;
  if (known.endsWith(written)) {
    const outside = known.slice(0, -written.length);
    return wanted.startsWith(outside) ? wanted.slice(outside.length) : undefined;
  }
  // AIRFLOW__SCHEDULER__HEARTBEAT_SEC: only the last part has another name
  const [, outer, last] = /^(.*__+)([^_].*)$/.exec(written) ?? [];
  if (outer !== undefined && last !== undefined) {
    const [, name] = [known, wanted].map((one) => one.split('.').at(-1)!) as [string, string];
    const added = spelledLike(last, known.split('.').at(-1)!, name);
    return known.split('.').length === wanted.split('.').length && added ? outer + added : undefined;
  }
  const [old, own, added] = [known, written, wanted].map(wordsOf) as [string[], string[], string[]];
  // blocks around it have the first words
  const outside = Math.max(0, old.length - own.length);
  if (old.slice(0, outside).join() !== added.slice(0, outside).join()) return undefined;
  // without its unit, nobody knows how the other one is called there
  if (old.slice(outside).join() !== own.slice(outside - old.length).join()) return undefined;
  const words = [...own.slice(0, Math.max(0, own.length - old.length)), ...added.slice(outside)];
  if (/^[A-Z\d_]+$/.test(written)) return words.join('_').toUpperCase();
  const [separator] = /[._-]/.exec(written) ?? [];
  if (separator) return words.join(separator);
  return words.map((word, i) => (i > 0 ? word[0]!.toUpperCase() + word.slice(1) : word)).join('');
}
