/**
 * Adds a setting to a file in the file's own syntax: next to a similar setting, or else at the path where the
 * system expects it.
 */
import type { SettingsFormat, System } from '../../model/define.ts';
import { homeOf } from '../choose.ts';
import type { AddingEdit, Entry } from '../entry.ts';
import type { Found } from '../find.ts';
import { type Match, wordsOf } from '../match.ts';
import { hasKnownFlags } from '../program.ts';
import { kindOf } from '../syntax/index.ts';
import { writeValue } from '../value.ts';
import { addBeside, haveSameStyle } from './beside.ts';
import { addToBraces } from './braces.ts';
import { isOwnFile, isWrittenIn } from './language.ts';
import { addToFlags, addToLines } from './lines.ts';
import type { First, WantedSetting } from './wanted.ts';
import { addToYaml } from './yaml.ts';

/**
 * Returns the edits that add a setting: one for each program that repeats the settings, or none if there is
 * no safe place.
 */
export function addSetting(
  system: System,
  { path, text }: { readonly path: string; readonly text: string },
  found: Found,
  wanted: WantedSetting,
): AddingEdit[] {
  const { settings } = system;
  const isAlike = ({ setting }: Match): number =>
    Number(settings[setting]!.unit === settings[wanted.name]!.unit);
  const places = [...found.places.values()].flat();
  // Source code is never extended, because flatline does not parse the code around the setting.
  if (places.some(({ entry }) => entry.loose)) return [];
  // Patches are never extended: a second value would need its own operation, and a script its own quoting.
  if (places.some(({ entry }) => entry.patch !== undefined)) return [];
  const isSpring = isSpringConfig(found.text.entries);
  const similar = places
    .filter(({ entry }) => !entry.inherited && (!isSpring || /\.properties\./.test(entry.path.join('.'))))
    .toSorted((a, b) => isAlike(b) - isAlike(a));
  const repeated = [...found.places.values()].map((places) => new Set(places.map(homeOf)));
  const [homes] = repeated.toSorted((a, b) => b.size - a.size);
  const first = (): AddingEdit[] => [addAtDefaultPath(system, { path, text }, found, wanted) ?? []].flat();
  if (!homes || similar.length === 0) return first();
  const edits = Array.from(homes.size > 1 ? homes : [undefined], (home) => {
    const similarInScope = similar.filter((match) => home === undefined || homeOf(match) === home);
    return (
      findFirstResult(similarInScope, (match) => addBeside(system, text, match, wanted)) ??
      findFirstResult(similarInScope, (match) => addToSameYamlBlock(system, text, match, wanted))
    );
  });
  if (edits.every((edit) => edit !== undefined)) return edits;
  return homes.size > 1 ? [] : first();
}

function findFirstResult<T, R>(items: readonly T[], attempt: (item: T) => R | undefined): R | undefined {
  for (const item of items) {
    const result = attempt(item);
    if (result !== undefined) return result;
  }
  return undefined;
}

/**
 * Adds the setting under its canonical name in the YAML block that holds a similar nested setting, such as
 * `session: { timeout: { ms: 10000 } }`.
 */
function addToSameYamlBlock(
  system: System,
  text: string,
  { entry, name }: Match,
  wanted: WantedSetting,
): AddingEdit | undefined {
  const { path, around, syntax } = entry;
  const isOfFile = [path.at(-1)!, name].every((key) => haveSameStyle(key, wanted.name));
  if (syntax !== 'yaml' || around.length > 0 || !isOfFile) return undefined;
  const { length } = wordsOf(name);
  const inside = path.findLastIndex((_, i) => path.slice(i).flatMap(wordsOf).length >= length);
  if (inside <= 0) return undefined;
  const value = writeValue(system.settings[wanted.name]!, wanted.value);
  return addToYaml(text, { paths: [[...path.slice(0, inside), wanted.name]], value, format: 'yaml' });
}

/** Adds the setting at the path where the system expects it, for files without a similar setting. */
function addAtDefaultPath(
  system: System,
  { path, text }: { readonly path: string; readonly text: string },
  found: Found,
  { name, value }: WantedSetting,
): AddingEdit | undefined {
  const { settings, file, spring } = system;
  const {
    owner,
    text: { entries },
  } = found;
  const setting = settings[name]!;
  const written = writeValue(setting, value);
  if (typeof file?.format === 'object')
    return addWithCustomFormat(file.format, text, setting.path[0] ?? name, written);
  const ownerEntries = owner
    ? entries.filter((entry) => JSON.stringify(entry.owner) === JSON.stringify(owner))
    : entries;
  if (isSpringConfig(entries)) {
    const format = kindOf(text) === 'yaml' ? 'yaml' : 'properties';
    // The file must already use the system's Spring namespace, such as `spring.kafka`.
    const part = spring?.split('.').slice(0, 2).join('.');
    if (!spring || !entries.some(({ path: names }) => names.join('.').startsWith(`${part}.`)))
      return undefined;
    return addByPath(text, { paths: [[...spring.split('.'), name]], value: written, format });
  }
  const paths = (setting.path.length > 0 ? setting.path : [name]).map(splitPath);
  const master = owner?.find(({ kind }) => kind === 'master')?.name;
  // A `value` field that holds a single flag, as in a patch, cannot take a second flag.
  const flags = ownerEntries.filter(
    ({ syntax, path: names }) => syntax === 'flags' && names.at(-2) !== 'value',
  );
  if (flags.length > 0 && hasKnownFlags(system, text, found))
    return addToFlags(text, flags, { paths, value: written });
  if (!file || !isOwnFile(file, path, text)) return undefined;
  return addByPath(text, { paths, value: written, format: file.format, master });
}

/**
 * Returns whether the entries are Spring Boot configuration. Spring Boot ignores settings outside its own
 * namespace.
 */
function isSpringConfig(entries: readonly Entry[]): boolean {
  return entries.some(({ path }) => path.join('.').startsWith('spring.'));
}

/** Adds a setting with a custom system's own file format. */
function addWithCustomFormat(format: SettingsFormat, text: string, path: string, value: string): AddingEdit {
  const { text: line, below, replaces } = format.add(text, path, value);
  const lines = text.split('\n');
  const end = lines.slice(0, below).join('\n').length;
  const from = replaces ? end - (lines[below - 1] ?? '').length : end;
  const by = below === 0 ? line + (text === '' ? '' : '\n') : `\n${line}`;
  return { from, to: end, by: replaces ? line : by, text: line };
}

function addByPath(text: string, first: First): AddingEdit | undefined {
  const { format } = first;
  if (!isWrittenIn(format, text, first.paths[0]![0]!)) return undefined;
  const kind = text.trim() === '' ? format : kindOf(text);
  if (kind === 'yaml') return addToYaml(text, first);
  return format === 'properties' || format === 'words' ? addToLines(text, first) : addToBraces(text, first);
}

/** Splits a dotted path into keys. `a."b.c"` has the keys `a` and `b.c`. */
function splitPath(path: string): string[] {
  return Array.from(path.matchAll(/"([^"]*)"|[^."]+/g), ([plain, quoted]) => quoted ?? plain);
}
