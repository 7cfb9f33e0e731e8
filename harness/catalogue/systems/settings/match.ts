/** Matches the entries of a file to a system's settings, regardless of how the keys are spelled. */

import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import { systems } from '../index.ts';
import type { System, SystemSettingDefinition } from '../model/define.ts';
import type { LocatedEntry } from './entries.ts';
import { getImplicitUnit, type ImplicitUnit } from './value.ts';

/** An entry of a file that corresponds to one of a system's settings. */
export interface SettingMatch {
  /** The setting's canonical name, as in the system's definition. */
  readonly setting: string;
  readonly entry: LocatedEntry;
  /** The name or alias of the setting that the entry matched. */
  readonly name: string;
  /**
   * Whether the key certainly means this setting. False if its prefix may change the meaning:
   * `group.max.session.timeout.ms` is not `session.timeout.ms`.
   */
  readonly isSure: boolean;
  /** The unit of a number that is written without one. Undefined if the unit cannot be determined. */
  readonly bare: ImplicitUnit | undefined;
  /**
   * The names that precede the setting's name: the enclosing blocks and the key's prefix. Generic words such
   * as `config` are omitted.
   */
  readonly before: readonly string[];
}

interface ParsedName {
  readonly written: string;
  /** The words of the name, without a trailing unit. */
  readonly words: readonly string[];
  readonly unit: ImplicitUnit | undefined;
}

/** Maps a word at the end of a key, such as `millis`, to the unit that it implies. */
export const UNITS_BY_KEY_SUFFIX: Readonly<Record<string, ImplicitUnit>> = {
  ms: 'ms',
  millis: 'ms',
  milliseconds: 'ms',
  s: 's',
  sec: 's',
  secs: 's',
  seconds: 's',
  mins: 'min',
  minutes: 'min',
};

/**
 * Splits a key into lower-case words. `session.timeout-ms`, `sessionTimeoutMs` and `SESSION_TIMEOUT_MS` give
 * the same words.
 */
export function splitKeyIntoWords(name: string): string[] {
  return (
    name
      .replaceAll(/([a-z\d])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? []
  );
}

/** Splits a key into its words and its trailing unit, if it has one. */
export function parseSettingName(
  written: string,
  words: readonly string[] = splitKeyIntoWords(written),
): ParsedName {
  const unit = UNITS_BY_KEY_SUFFIX[words.at(-1) ?? ''];
  // A two-word name such as `timeoutSeconds` keeps its unit word, because the rest would be too generic.
  return { written, words: unit && words.length > 2 ? words.slice(0, -1) : words, unit };
}

export function endsWithWords(words: readonly string[], end: readonly string[]): boolean {
  return end.length <= words.length && end.every((word, i) => word === words[words.length - end.length + i]);
}

/** Returns the words of each name and alias of a setting. */
export function listSettingNamesAsWords(system: System, setting: string): readonly (readonly string[])[] {
  const { names } = getNameIndex(system).settings.find((indexed) => indexed.setting === setting)!;
  return names.map(({ words }) => words);
}

/** Returns a match for each entry whose key names one of the system's settings, in file order. */
export function matchEntriesToSettings(system: System, entries: readonly LocatedEntry[]): SettingMatch[] {
  const index = getNameIndex(system);
  return entries.flatMap((entry) => {
    const written = parseEntryPath(entry);
    if (entry.value === '' || !index.lastWords.has(written.words.at(-1)!)) return [];
    return index.settings.flatMap(({ setting, definition, names }): SettingMatch[] => {
      const [best] = names
        .filter(({ words }) => endsWithWords(written.words, words))
        .sort(
          (a, b) =>
            b.words.length - a.words.length ||
            Number(b.unit === written.unit) - Number(a.unit === written.unit),
        );
      const isClaimed = (others: readonly (readonly string[])[]): boolean =>
        others.some((other) => other.length > best!.words.length && endsWithWords(written.words, other));
      if (!best || isClaimed(index.all.get(best.words.at(-1)!) ?? [])) return [];
      const found = interpretMatch(entry, written, best, definition, index.prefixes);
      return found ? [{ setting, entry, name: best.written, ...found }] : [];
    });
  });
}

const parsedPaths = new WeakMap<LocatedEntry, ParsedName>();

/** Parses an entry's path. The result is cached, because a large file is matched against many systems. */
function parseEntryPath(entry: LocatedEntry): ParsedName {
  const cached = parsedPaths.get(entry);
  if (cached) return cached;
  const parsed = parseSettingName('', entry.path.flatMap(splitKeyIntoWords));
  parsedPaths.set(entry, parsed);
  return parsed;
}

/**
 * Returns a match for each setting whose enclosing block is an unresolved reference, as in `failure-detector
 * = ${base}`. The caller drops such a match if the file sets the setting explicitly further down.
 */
export function matchUnresolvedBlockReferences(
  system: System,
  entries: readonly LocatedEntry[],
): SettingMatch[] {
  return entries
    .filter(({ value }) => /^(?:\$\{(?!\?)[^}]*\}|\{\{.*\}\})$/.test(value))
    .flatMap((entry) => {
      const written = entry.path.flatMap(splitKeyIntoWords);
      return getNameIndex(system).settings.flatMap(({ setting, names }): SettingMatch[] => {
        const name = names.find(({ words }) =>
          words.some((_, i) => i > 1 && i < words.length && endsWithWords(written, words.slice(0, i))),
        );
        return name
          ? [{ setting, entry, name: name.written, isSure: true, bare: undefined, before: [] }]
          : [];
      });
    });
}

/**
 * Decides whether the entry really is this setting, and which unit a plain number has there. Returns
 * undefined if the entry is something else.
 */
function interpretMatch(
  { path, around, syntax }: LocatedEntry,
  written: ParsedName,
  { words, unit, written: name }: ParsedName,
  definition: SystemSettingDefinition,
  prefixes: ReadonlySet<string>,
): Pick<SettingMatch, 'isSure' | 'bare' | 'before'> | undefined {
  const hasCutUnit = written.unit !== undefined && words.at(-1) !== splitKeyIntoWords(path.at(-1)!).at(-1);
  const { inKey, blocks } = splitNamePrefix(path, words.length + (hasCutUnit ? 1 : 0));
  const isOwn = (word: string): boolean => prefixes.has(word);
  // A prefix that names the system may also contain a user-chosen name, as in
  // `kafka.consumers.orders.session.timeout.ms`. A word such as `max` still makes it another setting.
  const isNamed = (word: string): boolean => isOwn(word) && !FILLER_WORDS.includes(word);
  const isSure = inKey.every(isOwn) || (inKey.some(isNamed) && !inKey.some((word) => LIMIT_WORDS.has(word)));
  const outside = [...around, ...blocks, ...inKey];
  const before = outside.filter(
    (outerName) => !splitKeyIntoWords(outerName).every((word) => FILLER_WORDS.includes(word)),
  );
  const found = { isSure, before };
  // A one-word name is too generic to match inside an unrelated block. A block's label, such as `VI_1` in
  // `vrrp_instance VI_1`, is ignored.
  const [block = ''] = blocks.at(-1)?.split(' ') ?? [];
  const isAtTop =
    syntax === 'flags' ||
    blocks.length === 0 ||
    isOwn(splitKeyIntoWords(block).at(-1) ?? '') ||
    inKey.some(isNamed);
  if (words.length === 1 && !(isSure && isAtTop)) return undefined;
  if (definition.unit === 'number') return { ...found, bare: 'number' };
  if (written.unit || !unit || words.length === splitKeyIntoWords(name).length)
    return { ...found, bare: written.unit ?? unit ?? getImplicitUnit(definition) };
  // A key that lacks the setting's unit suffix must be at the top level or name the system. For example,
  // `server.servlet.session.timeout` is not Kafka's `session.timeout.ms`.
  return outside.length === 0 || outside.flatMap(splitKeyIntoWords).some(isNamed)
    ? { ...found, bare: undefined }
    : undefined;
}

/**
 * Returns what precedes a setting's name in a path: the prefix words in the same key, such as `broker` in
 * `broker.session.timeout.ms`, and the enclosing blocks.
 */
function splitNamePrefix(
  path: readonly string[],
  length: number,
): { inKey: readonly string[]; blocks: readonly string[] } {
  let rest = length;
  for (let i = path.length - 1; i >= 0; i--) {
    const words = splitKeyIntoWords(path[i]!);
    if (words.length >= rest) {
      // If the last dotted part holds the whole name, as in `options.probeTimeout`, the earlier parts count
      // as enclosing blocks.
      const parts = path[i]!.split('.');
      const part = splitKeyIntoWords(parts.at(-1)!);
      const isPart = length > 1 && part.length >= rest;
      return {
        inKey: (isPart ? part : words).slice(0, -rest),
        blocks: [...path.slice(0, i), ...(isPart ? parts.slice(0, -1) : [])],
      };
    }
    rest -= words.length;
  }
  return { inKey: [], blocks: [] };
}

interface NameIndex {
  readonly settings: readonly {
    readonly setting: string;
    readonly definition: SystemSettingDefinition;
    readonly names: readonly ParsedName[];
  }[];
  readonly lastWords: ReadonlySet<string>;
  /** Words that may precede a setting's name without changing its meaning. */
  readonly prefixes: ReadonlySet<string>;
  /** The setting names of all systems, by last word. If several names match a key, the longest wins. */
  readonly all: ReadonlyMap<string, readonly (readonly string[])[]>;
}

/** Words in a key that do not indicate which system or component the setting belongs to. */
export const FILLER_WORDS = splitKeyIntoWords(
  'args cfg conf config default env extra force opts options override overrides properties property set setting settings spring with',
);
const LIMIT_WORDS = new Set(['least', 'longest', 'max', 'maximum', 'min', 'minimum', 'most', 'shortest']);

const nameIndexes = new WeakMap<System, NameIndex>();

function getNameIndex(system: System): NameIndex {
  const cached = nameIndexes.get(system);
  if (cached) return cached;
  const key = getSystemName(system);
  const [family = ''] = key.split(':');
  const settings = Object.entries(system.settings).map(([setting, definition]) => ({
    setting,
    definition,
    names: listSettingNames(setting, definition).map((name) => parseSettingName(name)),
  }));
  const all = [system, ...Object.values(systems)]
    .flatMap((other) => Object.entries(other.settings))
    .flatMap(([setting, definition]) =>
      listSettingNames(setting, definition).map((name) => parseSettingName(name).words),
    );
  const index: NameIndex = {
    settings,
    lastWords: new Set(settings.flatMap(({ names }) => names.map(({ words }) => words.at(-1)!))),
    prefixes: new Set(
      [...FILLER_WORDS, key, ...(system.prefixes ?? []), ...(systems[family]?.prefixes ?? [])].flatMap(
        splitKeyIntoWords,
      ),
    ),
    all: Map.groupBy(all, (words) => words.at(-1)!),
  };
  nameIndexes.set(system, index);
  return index;
}

/** Returns what selects the system in `--system` on a command line: its name, or the path of its file. */
export function formatSystemArgument(system: System): string {
  return system.writtenPath === undefined ? getSystemName(system) : quoteShellArgument(system.writtenPath);
}

/** Returns the name that selects the system in `--system`, or its title if it is not built in. */
export function getSystemName(system: System): string {
  return Object.keys(systems).find((name) => systems[name]!.title === system.title) ?? system.title;
}

/**
 * Returns the names under which a setting can appear in a file: its paths and former names. The setting's own
 * name is included if it has no paths, or if it contains dots and so is fully qualified.
 */
export function listSettingNames(
  setting: string,
  { path, formerly = [] }: SystemSettingDefinition,
): readonly string[] {
  return [...(path.length === 0 || setting.includes('.') ? [setting] : []), ...path, ...formerly];
}

/**
 * Finds entries whose key differs from a setting's name by one word, such as `leader_check.timeout` for
 * `follower_check.timeout`. The user might wrongly assume that these were read.
 */
export function findSimilarlyNamedEntries(system: System, entries: readonly LocatedEntry[]): LocatedEntry[] {
  const names = getNameIndex(system).settings.flatMap((indexed) => indexed.names.map(({ words }) => words));
  return entries.filter(({ path }) => {
    const written = path.flatMap(splitKeyIntoWords);
    return names.some((words) => {
      const lastWords = written.slice(-words.length);
      const different = words.flatMap((word, i) => (word === lastWords[i] ? [] : [i]));
      return words.length > 3 && different.length === 1 && different[0] !== words.length - 1;
    });
  });
}

/**
 * Returns whether a key of several words is only the beginning of a setting's name. For example,
 * `leader-elect` is the beginning of `leader-elect-lease-duration`.
 */
export function isSettingNamePrefix(system: System, written: string): boolean {
  const words = splitKeyIntoWords(written);
  return (
    words.length > 1 &&
    getNameIndex(system).settings.some(({ names }) =>
      names.some(
        (name) => name.words.length > words.length && words.every((word, i) => word === name.words[i]),
      ),
    )
  );
}
