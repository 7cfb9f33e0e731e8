/** Adds a setting: as in the entry of a similar one, or else where the system looks for it, in the language of the file. */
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

/** Several edits if the settings are repeated for several programs. None if no place is safe. */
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
  // nobody knows how a program goes on
  if (places.some(({ entry }) => entry.loose)) return [];
  // a second value needs an operation of its own, and a script its quoting
  if (places.some(({ entry }) => entry.patch !== undefined)) return [];
  const isSpring = isOfSpring(found.text.entries);
  const similar = places
    .filter(({ entry }) => !entry.inherited && (!isSpring || /\.properties\./.test(entry.path.join('.'))))
    .toSorted((a, b) => isAlike(b) - isAlike(a));
  const repeated = [...found.places.values()].map((places) => new Set(places.map(homeOf)));
  const [homes] = repeated.toSorted((a, b) => b.size - a.size);
  const first = (): AddingEdit[] => [addFirst(system, { path, text }, found, wanted) ?? []].flat();
  if (!homes || similar.length === 0) return first();
  const edits = Array.from(homes.size > 1 ? homes : [undefined], (home) => {
    const own = similar.filter((match) => home === undefined || homeOf(match) === home);
    return (
      firstOf(own, (match) => addBeside(system, text, match, wanted)) ??
      firstOf(own, (match) => addNear(system, text, match, wanted))
    );
  });
  if (edits.every((edit) => edit !== undefined)) return edits;
  return homes.size > 1 ? [] : first();
}

function firstOf<T, R>(all: readonly T[], attempt: (one: T) => R | undefined): R | undefined {
  for (const one of all) {
    const result = attempt(one);
    if (result !== undefined) return result;
  }
  return undefined;
}

/** Under its own name in the block of a similar one, which is nested, as in `session: { timeout: { ms: 10000 } }`. */
function addNear(
  system: System,
  text: string,
  { entry, name }: Match,
  wanted: WantedSetting,
): AddingEdit | undefined {
  const { path, around, syntax } = entry;
  const isOfFile = [path.at(-1)!, name].every((one) => haveSameStyle(one, wanted.name));
  if (syntax !== 'yaml' || around.length > 0 || !isOfFile) return undefined;
  const { length } = wordsOf(name);
  const inside = path.findLastIndex((_, i) => path.slice(i).flatMap(wordsOf).length >= length);
  if (inside <= 0) return undefined;
  const value = writeValue(system.settings[wanted.name]!, wanted.value);
  return addToYaml(text, { paths: [[...path.slice(0, inside), wanted.name]], value, format: 'yaml' });
}

/** Where the system looks for it. */
function addFirst(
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
  if (typeof file?.format === 'object') return addedBy(file.format, text, setting.path[0] ?? name, written);
  const own = owner
    ? entries.filter((entry) => JSON.stringify(entry.owner) === JSON.stringify(owner))
    : entries;
  if (isOfSpring(entries)) {
    const format = kindOf(text) === 'yaml' ? 'yaml' : 'properties';
    // as in `spring.kafka`
    const part = spring?.split('.').slice(0, 2).join('.');
    if (!spring || !entries.some(({ path: names }) => names.join('.').startsWith(`${part}.`)))
      return undefined;
    return addByPath(text, { paths: [[...spring.split('.'), name]], value: written, format });
  }
  const paths = (setting.path.length > 0 ? setting.path : [name]).map(keysOf);
  const master = owner?.find(({ kind }) => kind === 'master')?.name;
  // a value that is a single flag, as in a patch, cannot have two
  const flags = own.filter(({ syntax, path: names }) => syntax === 'flags' && names.at(-2) !== 'value');
  if (flags.length > 0 && hasKnownFlags(system, text, found))
    return addToFlags(text, flags, { paths, value: written });
  if (!file || !isOwnFile(file, path, text)) return undefined;
  return addByPath(text, { paths, value: written, format: file.format, master });
}

/** Spring Boot ignores settings at other places than its own. */
function isOfSpring(entries: readonly Entry[]): boolean {
  return entries.some(({ path }) => path.join('.').startsWith('spring.'));
}

/** A system of your own can bring code that knows its file. */
function addedBy(format: SettingsFormat, text: string, path: string, value: string): AddingEdit {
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

/** `a."b.c"` has the keys a and b.c. */
function keysOf(path: string): string[] {
  return Array.from(path.matchAll(/"([^"]*)"|[^."]+/g), ([plain, quoted]) => quoted ?? plain);
}
