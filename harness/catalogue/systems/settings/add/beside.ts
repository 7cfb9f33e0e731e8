/** Adds a setting next to a similar setting, with the same syntax and naming style. */
import type { System } from '../../model/define.ts';
import { type AddSettingEdit, hasOnlyKeyAndValue, type SettingsEntry, type TextRange } from '../entry.ts';
import { listSettingNames, type SettingMatch, splitKeyIntoWords } from '../match.ts';
import { formatSettingValue, getImplicitUnit, type ImplicitUnit } from '../value.ts';
import type { SettingToAdd } from './wanted.ts';

/**
 * Returns an edit that copies the entry of a similar setting with a new name and value, or undefined if that
 * is not safe.
 */
export function addBesideSimilarSetting(
  system: System,
  text: string,
  match: SettingMatch,
  wanted: SettingToAdd,
): AddSettingEdit | undefined {
  const { key, syntax, from, to } = match.entry;
  const whole = extendToFlag(text, match.entry);
  const setting = system.settings[wanted.name]!;
  // Each setting lists its aliases in the same order, for example the file key before the flag. The new
  // setting uses the alias at the same index as the existing one.
  const names = listSettingNames(wanted.name, setting);
  const aliasIndex = listSettingNames(match.setting, system.settings[match.setting]!).indexOf(match.name);
  const oldName = match.name.replaceAll('"', '');
  const newName = (names[aliasIndex] ?? names[0]!).replaceAll('"', '');
  const name = haveSameNamingStyle(oldName, newName)
    ? spellNameLike(text.slice(key.from, key.to), oldName, newName)
    : undefined;
  if (!name || !hasOnlyKeyAndValue(text, match.entry)) return undefined;
  // In a JSON patch, a `value` field holds a single flag, so a second flag cannot be added there.
  if (syntax === 'flags' && match.entry.path.at(-2) === 'value') return undefined;
  const value = formatValueLike(system, match, { ...wanted, spelled: name });
  const isQuoted = /["']/.test(text[from - 1] ?? '');
  const isPlainText = !isQuoted && !/^[\d.]+$/.test(text.slice(from, to));
  const hasTexts =
    syntax === 'json' ||
    system.file?.format === 'hcl' ||
    (syntax === 'lines' && !isPlainText && isToml(text));
  const isNumber = /^[\d.]+$/.test(value);
  const needsQuotes = hasTexts && !isQuoted && !isNumber;
  // HCL rejects a quoted number, so the quotes of a copied duration are removed.
  const width = system.file?.format === 'hcl' && isQuoted && isNumber && setting.unit === 'number' ? 1 : 0;
  const quote = text.startsWith('\\"', key.from - 2) ? '\\"' : '"';
  const spans = [
    { from: from - width, to: to + width, by: needsQuotes ? quote + value + quote : value },
    { from: key.from, to: key.to, by: name },
  ].sort((a, b) => b.from - a.from);
  const copy = spans.reduce(
    (result, span) => result.slice(0, span.from - whole.from) + span.by + result.slice(span.to - whole.from),
    text.slice(whole.from, whole.to),
  );
  return insertBesideEntry(text, { ...match.entry, whole }, copy);
}

/** Returns the entry's range, extended to include the flag that it is the argument of, as in `--conf a=1`. */
function extendToFlag(text: string, { whole: { from, to } }: SettingsEntry): TextRange {
  if (/^["']?-/.test(text.slice(from, to))) return { from, to };
  const before = text.slice(text.lastIndexOf('\n', from - 1) + 1, from);
  const [, flag = '', quote = ''] =
    /(?:^|\s)(--?[a-zA-Z][\w-]*(?:[ \t]+|=)(["']?)(?:\w+:)?)$/.exec(before) ?? [];
  return { from: from - flag.length, to: to + (text.startsWith(quote, to) ? quote.length : 0) };
}

/**
 * Returns whether two keys could belong to the same file, judging by naming style.
 * `leaderLeaseDurationSeconds` and `retry_timeout` could not.
 */
export function haveSameNamingStyle(key: string, otherKey: string): boolean {
  const first = /[a-z][A-Z]/.test(key);
  const second = /[a-z][A-Z]/.test(otherKey);
  const parted = [key, otherKey].filter((name) => /[._-]/.test(name));
  return first === second || parted.length !== 1;
}

/** Returns whether the text looks like TOML, in which strings need quotes. */
export function isToml(text: string): boolean {
  return /^[ \t]*\[[\w.-]+\]/m.test(text) && /^[ \t]*[\w.-]+[ \t]*=[ \t]*"/m.test(text);
}

/**
 * Returns an edit that inserts text next to an entry: on a new line if the entry has a line to itself, or
 * else on the same line.
 */
export function insertBesideEntry(
  text: string,
  { whole, item, syntax }: SettingsEntry,
  added: string,
): AddSettingEdit {
  const start = text.lastIndexOf('\n', whole.from - 1) + 1;
  const before = text.slice(start, whole.from);
  const [after = ''] = /^[^\n]*/.exec(text.slice(whole.to))!;
  if (!/^[\s-]*$/.test(before) || !/^\s*[,\\]?\s*(?:(?:#|\/\/|;).*)?$/.test(after)) {
    // The entry shares its line, so the text goes in front of it, with the separator that the line already
    // uses.
    const isList = /^\s*[,}\]]/.test(after) || /[,{[]\s*$/.test(before);
    const between = /^\s*;/.test(after) || /;\s*$/.test(before) ? ';' : isList ? ', ' : ' ';
    return { from: whole.from, to: whole.from, by: added + between, text: added };
  }
  const indent = item ? before : before.replaceAll('-', ' ');
  const [mark = ''] = /^(?:\s*[,\\]|;)/.exec(after) ?? [];
  const above = text.slice(0, start).trimEnd().at(-1) ?? '';
  const [end = ''] = /\r?$/.exec(after)!;
  // The last item of a list has no trailing separator, so the new item goes above it.
  if (mark === '' && (syntax === 'json' || above === ',' || above === '\\')) {
    const separator = above === '\\' ? ' \\' : ',';
    return { from: whole.from, to: whole.from, by: `${added}${separator}${end}\n${indent}`, text: added };
  }
  const at = whole.to + after.length - end.length;
  return { from: at, to: at, by: `${end}\n${indent}${added}${mark}`, text: `${indent}${added}` };
}

/** Formats the new value in the unit that its key names, or else in the notation of the similar setting. */
function formatValueLike(
  system: System,
  { setting, entry, bare }: SettingMatch,
  wanted: SettingToAdd & { readonly spelled: string },
): string {
  const definition = system.settings[wanted.name]!;
  if (definition.unit === 'number') return String(wanted.value);
  const last = splitKeyIntoWords(wanted.spelled).at(-1)!;
  const unit: ImplicitUnit | undefined = /^(?:ms|millis|milliseconds)$/.test(last)
    ? 'ms'
    : /^(?:secs?|seconds)$/.test(last)
      ? 's'
      : undefined;
  if (unit) return formatSettingValue(definition, wanted.value, '0', unit);
  const isTime = system.settings[setting]!.unit !== 'number';
  if (!isTime) return formatSettingValue(definition, wanted.value);
  // In a value such as `ttl: 30`, the unit is implicit and comes from the system's definition.
  const isBare = /^[\d._]+$/.test(entry.value);
  return formatSettingValue(
    definition,
    wanted.value,
    entry.value,
    isBare ? (definition.unit === 'duration' ? bare : getImplicitUnit(definition)) : bare,
  );
}

/**
 * Spells a new setting's name the way that the file spells a similar setting.
 * @param written The similar key in the file, such as `LEASE_DURATION`, or `heartbeat-interval` inside a
 * block.
 * @param known The setting name that the key matched.
 * @param wanted The new setting's name, in the same style as `known`.
 */
function spellNameLike(written: string, known: string, wanted: string): string | undefined {
  if (written.endsWith(known)) return written.slice(0, -known.length) + wanted;
  if (known.endsWith(written)) {
    const outside = known.slice(0, -written.length);
    return wanted.startsWith(outside) ? wanted.slice(outside.length) : undefined;
  }
  // In a key such as AIRFLOW__SCHEDULER__HEARTBEAT_SEC, only the last part is replaced.
  const [, outer, last] = /^(.*__+)([^_].*)$/.exec(written) ?? [];
  if (outer !== undefined && last !== undefined) {
    const name = wanted.split('.').at(-1)!;
    const added = spellNameLike(last, known.split('.').at(-1)!, name);
    return known.split('.').length === wanted.split('.').length && added ? outer + added : undefined;
  }
  const knownWords = splitKeyIntoWords(known);
  const writtenWords = splitKeyIntoWords(written);
  const added = splitKeyIntoWords(wanted);
  // If the file's key omits leading words because enclosing blocks supply them, the new setting's name must
  // start with the same words.
  const outside = Math.max(0, knownWords.length - writtenWords.length);
  if (knownWords.slice(0, outside).join() !== added.slice(0, outside).join()) return undefined;
  // If the key differs from the known name, as when it omits the unit, the new key's spelling cannot be
  // inferred.
  if (knownWords.slice(outside).join() !== writtenWords.slice(outside - knownWords.length).join())
    return undefined;
  const words = [
    ...writtenWords.slice(0, Math.max(0, writtenWords.length - knownWords.length)),
    ...added.slice(outside),
  ];
  if (/^[A-Z\d_]+$/.test(written)) return words.join('_').toUpperCase();
  const [separator] = /[._-]/.exec(written) ?? [];
  if (separator) return words.join(separator);
  return words.map((word, i) => (i > 0 ? word[0]!.toUpperCase() + word.slice(1) : word)).join('');
}
