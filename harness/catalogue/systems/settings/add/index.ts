/**
 * Adds a setting to a file in the file's own syntax: next to a similar setting, or else at the path where the
 * system expects it.
 */
import type { CustomSettingsFormat, System } from '../../model/define.ts';
import { getMatchScopeId } from '../choose.ts';
import type { AddSettingEdit, SettingsEntry } from '../entry.ts';
import type { LocatedSettings } from '../find.ts';
import { type SettingMatch, splitKeyIntoWords } from '../match.ts';
import { isProgramKnownToAcceptFlags } from '../program.ts';
import { detectSyntax } from '../syntax/index.ts';
import { formatSettingValue } from '../value.ts';
import { addBesideSimilarSetting, haveSameNamingStyle } from './beside.ts';
import { addSettingToBraceBlock } from './braces.ts';
import { isNativeSettingsFile, isWrittenInFormat } from './language.ts';
import { addSettingAsFlag, addSettingAsLine } from './lines.ts';
import type { SettingToAdd, SettingToAddByPath } from './wanted.ts';
import { addSettingToYaml } from './yaml.ts';

/**
 * Returns the edits that add a setting to a file. If several containers or blocks repeat the system's
 * settings, each gets an edit. Returns no edits if there is no safe place.
 */
export function buildAddSettingEdits(
  system: System,
  { path, text }: { readonly path: string; readonly text: string },
  found: LocatedSettings,
  wanted: SettingToAdd,
): AddSettingEdit[] {
  const { settings } = system;
  const isAlike = ({ setting }: SettingMatch): number =>
    Number(settings[setting]!.unit === settings[wanted.name]!.unit);
  const places = [...found.places.values()].flat();
  // Settings are never added to source code, because flatline does not parse the surrounding code.
  if (places.some(({ entry }) => entry.loose)) return [];
  // Settings are never added to a Kubernetes patch. A JSON patch would need another operation, and a patch in
  // a script would need shell quoting.
  if (places.some(({ entry }) => entry.patch !== undefined)) return [];
  const isSpring = isSpringConfig(found.text.entries);
  const similar = places
    .filter(({ entry }) => !entry.inherited && (!isSpring || /\.properties\./.test(entry.path.join('.'))))
    .toSorted((a, b) => isAlike(b) - isAlike(a));
  const repeated = [...found.places.values()].map((places) => new Set(places.map(getMatchScopeId)));
  const [homes] = repeated.toSorted((a, b) => b.size - a.size);
  const first = (): AddSettingEdit[] =>
    [addAtDefaultPath(system, { path, text }, found, wanted) ?? []].flat();
  if (!homes || similar.length === 0) return first();
  const edits = Array.from(homes.size > 1 ? homes : [undefined], (home) => {
    const similarInScope = similar.filter((match) => home === undefined || getMatchScopeId(match) === home);
    return (
      findFirstResult(similarInScope, (match) => addBesideSimilarSetting(system, text, match, wanted)) ??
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
  { entry, name }: SettingMatch,
  wanted: SettingToAdd,
): AddSettingEdit | undefined {
  const { path, around, syntax } = entry;
  const isOfFile = [path.at(-1)!, name].every((key) => haveSameNamingStyle(key, wanted.name));
  if (syntax !== 'yaml' || around.length > 0 || !isOfFile) return undefined;
  const { length } = splitKeyIntoWords(name);
  const inside = path.findLastIndex((_, i) => path.slice(i).flatMap(splitKeyIntoWords).length >= length);
  if (inside <= 0) return undefined;
  const value = formatSettingValue(system.settings[wanted.name]!, wanted.value);
  return addSettingToYaml(text, { paths: [[...path.slice(0, inside), wanted.name]], value, format: 'yaml' });
}

/** Adds the setting at the path where the system expects it, for files without a similar setting. */
function addAtDefaultPath(
  system: System,
  { path, text }: { readonly path: string; readonly text: string },
  found: LocatedSettings,
  { name, value }: SettingToAdd,
): AddSettingEdit | undefined {
  const { settings, file, spring } = system;
  const {
    owner,
    text: { entries },
  } = found;
  const setting = settings[name]!;
  const written = formatSettingValue(setting, value);
  if (typeof file?.format === 'object')
    return addWithCustomFormat(file.format, text, setting.path[0] ?? name, written);
  const ownerEntries = owner
    ? entries.filter((entry) => JSON.stringify(entry.owner) === JSON.stringify(owner))
    : entries;
  if (isSpringConfig(entries)) {
    const format = detectSyntax(text) === 'yaml' ? 'yaml' : 'properties';
    // The file must already use the system's Spring namespace, such as `spring.kafka`.
    const part = spring?.split('.').slice(0, 2).join('.');
    if (!spring || !entries.some(({ path: names }) => names.join('.').startsWith(`${part}.`)))
      return undefined;
    return addByPath(text, { paths: [[...spring.split('.'), name]], value: written, format });
  }
  const paths = (setting.path.length > 0 ? setting.path : [name]).map(splitPath);
  const master = owner?.find(({ kind }) => kind === 'master')?.name;
  // In a JSON patch, a `value` field holds a single flag, so a second flag cannot be added there.
  const flags = ownerEntries.filter(
    ({ syntax, path: names }) => syntax === 'flags' && names.at(-2) !== 'value',
  );
  if (flags.length > 0 && isProgramKnownToAcceptFlags(system, text, found))
    return addSettingAsFlag(text, flags, { paths, value: written });
  if (!file || !isNativeSettingsFile(file, path, text)) return undefined;
  return addByPath(text, { paths, value: written, format: file.format, master });
}

/**
 * Returns whether the entries are Spring Boot configuration. Spring Boot ignores settings outside its own
 * namespace.
 */
function isSpringConfig(entries: readonly SettingsEntry[]): boolean {
  return entries.some(({ path }) => path.join('.').startsWith('spring.'));
}

/** Adds a setting with a custom system's own file format. */
function addWithCustomFormat(
  format: CustomSettingsFormat,
  text: string,
  path: string,
  value: string,
): AddSettingEdit {
  const { text: line, below, replaces } = format.add(text, path, value);
  const lines = text.split('\n');
  const end = lines.slice(0, below).join('\n').length;
  const from = replaces ? end - (lines[below - 1] ?? '').length : end;
  const by = below === 0 ? line + (text === '' ? '' : '\n') : `\n${line}`;
  return { from, to: end, by: replaces ? line : by, text: line };
}

function addByPath(text: string, first: SettingToAddByPath): AddSettingEdit | undefined {
  const { format } = first;
  if (!isWrittenInFormat(format, text, first.paths[0]![0]!)) return undefined;
  const kind = text.trim() === '' ? format : detectSyntax(text);
  if (kind === 'yaml') return addSettingToYaml(text, first);
  return format === 'properties' || format === 'words'
    ? addSettingAsLine(text, first)
    : addSettingToBraceBlock(text, first);
}

/** Splits a dotted path into keys. `a."b.c"` has the keys `a` and `b.c`. */
function splitPath(path: string): string[] {
  return Array.from(path.matchAll(/"([^"]*)"|[^."]+/g), ([plain, quoted]) => quoted ?? plain);
}
