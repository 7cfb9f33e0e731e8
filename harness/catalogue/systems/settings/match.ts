/** Finds the settings of a system among the values of a file, however their names are written there. */

import { systems } from '../index.ts';
import type { System, SystemSetting } from '../model/define.ts';
import type { FoundEntry } from './entries.ts';
import { type Bare, bareOf } from './value.ts';

export interface Match {
  /** The name of the setting, as the system's file in this repository has it. */
  readonly setting: string;
  readonly entry: FoundEntry;
  /** The name that matched. */
  readonly name: string;
  /** False if a word before the name may make it something else, as in `group.max.session.timeout.ms`. */
  readonly isSure: boolean;
  /** What a number without a unit means. Undefined if nobody can know. */
  readonly bare: Bare | undefined;
  /** Names of the blocks around it, and words before it in its own name, without those that say nothing. */
  readonly before: readonly string[];
}

interface Name {
  readonly written: string;
  /** Without a unit at the end. */
  readonly words: readonly string[];
  readonly unit: Bare | undefined;
}

/** At the end of a name. */
export const UNIT_WORDS: Readonly<Record<string, Bare>> = {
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

/** `a.b-c`, `a.b_c`, `aBC` and `A_B_C` have the same words. */
export function wordsOf(name: string): string[] {
  return (
    name
      .replaceAll(/([a-z\d])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? []
  );
}

export function nameOf(written: string, words: readonly string[] = wordsOf(written)): Name {
  const unit = UNIT_WORDS[words.at(-1) ?? ''];
  // of `timeoutSeconds`, too little would be left
  return { written, words: unit && words.length > 2 ? words.slice(0, -1) : words, unit };
}

export function endsWith(words: readonly string[], end: readonly string[]): boolean {
  return end.length <= words.length && end.every((word, i) => word === words[words.length - end.length + i]);
}

/** The words of all names that a setting has. */
export function wordsOfNames(system: System, setting: string): readonly (readonly string[])[] {
  const { names } = knownTo(system).settings.find((one) => one.setting === setting)!;
  return names.map(({ words }) => words);
}

/** In the order of the file. */
export function matchesIn(system: System, entries: readonly FoundEntry[]): Match[] {
  const known = knownTo(system);
  return entries.flatMap((entry) => {
    const written = writtenIn(entry);
    if (entry.value === '' || !known.lastWords.has(written.words.at(-1)!)) return [];
    return known.settings.flatMap(({ setting, definition, names }): Match[] => {
      const [best] = names
        .filter(({ words }) => endsWith(written.words, words))
        .sort(
          (a, b) =>
            b.words.length - a.words.length ||
            Number(b.unit === written.unit) - Number(a.unit === written.unit),
        );
      const isClaimed = (others: readonly (readonly string[])[]): boolean =>
        others.some((other) => other.length > best!.words.length && endsWith(written.words, other));
      if (!best || isClaimed(known.all.get(best.words.at(-1)!) ?? [])) return [];
      const found = unitOf(entry, written, best, definition, known.prefixes);
      return found ? [{ setting, entry, name: best.written, ...found }] : [];
    });
  });
}

const written = new WeakMap<FoundEntry, Name>();

/** Large files have many names, and many systems look at them. */
function writtenIn(entry: FoundEntry): Name {
  const before = written.get(entry);
  if (before) return before;
  const found = nameOf('', entry.path.flatMap(wordsOf));
  written.set(entry, found);
  return found;
}

/** Settings whose whole block comes from elsewhere, as in `failure-detector = ${base}`, unless they are set below it. */
export function blocksIn(system: System, entries: readonly FoundEntry[]): Match[] {
  return entries
    .filter(({ value }) => /^(?:\$\{(?!\?)[^}]*\}|\{\{.*\}\})$/.test(value))
    .flatMap((entry) => {
      const written = entry.path.flatMap(wordsOf);
      return knownTo(system).settings.flatMap(({ setting, names }): Match[] => {
        const name = names.find(({ words }) =>
          words.some((_, i) => i > 1 && i < words.length && endsWith(written, words.slice(0, i))),
        );
        return name
          ? [{ setting, entry, name: name.written, isSure: true, bare: undefined, before: [] }]
          : [];
      });
    });
}

/** What a number means there, and whether it is this setting at all. */
function unitOf(
  { path, around, syntax }: FoundEntry,
  written: Name,
  { words, unit, written: name }: Name,
  definition: SystemSetting,
  prefixes: ReadonlySet<string>,
): Pick<Match, 'isSure' | 'bare' | 'before'> | undefined {
  const hasCutUnit = written.unit !== undefined && words.at(-1) !== wordsOf(path.at(-1)!).at(-1);
  const { inKey, blocks } = beforeName(path, words.length + (hasCutUnit ? 1 : 0));
  const isOwn = (word: string): boolean => prefixes.has(word);
  // `kafka.consumers.orders.session.timeout.ms` has a name in it, but `kafka.group.max.session.timeout.ms` is a limit
  const isNamed = (word: string): boolean => isOwn(word) && !FILLERS.includes(word);
  const isSure = inKey.every(isOwn) || (inKey.some(isNamed) && !inKey.some((word) => LIMITS.has(word)));
  const outside = [...around, ...blocks, ...inKey];
  const before = outside.filter((one) => !wordsOf(one).every((word) => FILLERS.includes(word)));
  const found = { isSure, before };
  // a single word says nothing in the middle of something else
  // without the label of the block, as in `vrrp_instance VI_1`
  const [block = ''] = blocks.at(-1)?.split(' ') ?? [];
  const isAtTop =
    syntax === 'flags' || blocks.length === 0 || isOwn(wordsOf(block).at(-1) ?? '') || inKey.some(isNamed);
  if (words.length === 1 && !(isSure && isAtTop)) return undefined;
  if (definition.unit === 'number') return { ...found, bare: 'number' };
  if (written.unit || !unit || words.length === wordsOf(name).length)
    return { ...found, bare: written.unit ?? unit ?? bareOf(definition) };
  // the name has lost its unit: `server.servlet.session.timeout` is not about Kafka
  return outside.length === 0 || outside.flatMap(wordsOf).some(isNamed)
    ? { ...found, bare: undefined }
    : undefined;
}

/** What is before a name: words in the key in which it begins, as in `broker.session.timeout.ms`, and the blocks around that. */
function beforeName(
  path: readonly string[],
  length: number,
): { inKey: readonly string[]; blocks: readonly string[] } {
  let rest = length;
  for (let i = path.length - 1; i >= 0; i--) {
    const words = wordsOf(path[i]!);
    if (words.length >= rest) {
      // in `options.probeTimeout`, the name is that of a part, and what is before it is a block
      const parts = path[i]!.split('.');
      const part = wordsOf(parts.at(-1)!);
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

interface Known {
  readonly settings: readonly {
    readonly setting: string;
    readonly definition: SystemSetting;
    readonly names: readonly Name[];
  }[];
  readonly lastWords: ReadonlySet<string>;
  /** Words that may come before a name. */
  readonly prefixes: ReadonlySet<string>;
  /** Names of settings of all systems, by their last word. A longer one claims its values. */
  readonly all: ReadonlyMap<string, readonly (readonly string[])[]>;
}

/** Words that say nothing about whose setting it is. */
export const FILLERS = wordsOf(
  'args cfg conf config default env extra force opts options override overrides properties property set setting settings spring with',
);
const LIMITS = new Set(['least', 'longest', 'max', 'maximum', 'min', 'minimum', 'most', 'shortest']);

const known = new WeakMap<System, Known>();

function knownTo(system: System): Known {
  const before = known.get(system);
  if (before) return before;
  const key = nameOfSystem(system);
  const [family = ''] = key.split(':');
  const settings = Object.entries(system.settings).map(([setting, definition]) => ({
    setting,
    definition,
    names: namesOf(setting, definition).map((name) => nameOf(name)),
  }));
  const all = [system, ...Object.values(systems)]
    .flatMap((other) => Object.entries(other.settings))
    .flatMap(([setting, definition]) => namesOf(setting, definition).map((name) => nameOf(name).words));
  const found: Known = {
    settings,
    lastWords: new Set(settings.flatMap(({ names }) => names.map(({ words }) => words.at(-1)!))),
    prefixes: new Set(
      [...FILLERS, key, ...(system.prefixes ?? []), ...(systems[family]?.prefixes ?? [])].flatMap(wordsOf),
    ),
    all: Map.groupBy(all, (words) => words.at(-1)!),
  };
  known.set(system, found);
  return found;
}

/** As after `--system`. */
export function nameOfSystem(system: System): string {
  return Object.keys(systems).find((name) => systems[name]!.title === system.title) ?? system.title;
}

/** A name with dots is complete. Others count only at their places, if they have any. */
export function namesOf(setting: string, { path, formerly = [] }: SystemSetting): readonly string[] {
  return [...(path.length === 0 || setting.includes('.') ? [setting] : []), ...path, ...formerly];
}

/** Settings with almost the same name, such as `leader_check.timeout` for `follower_check.timeout`. Nobody should think that they were read. */
export function similarIn(system: System, entries: readonly FoundEntry[]): FoundEntry[] {
  const names = knownTo(system).settings.flatMap((one) => one.names.map(({ words }) => words));
  return entries.filter(({ path }) => {
    const written = path.flatMap(wordsOf);
    return names.some((words) => {
      const own = written.slice(-words.length);
      const different = words.flatMap((word, i) => (word === own[i] ? [] : [i]));
      return words.length > 3 && different.length === 1 && different[0] !== words.length - 1;
    });
  });
}

/** Whether this is the beginning of a name of several words: `leader-elect`, but not `leader-elect-lease-duration`. */
export function startsName(system: System, written: string): boolean {
  const words = wordsOf(written);
  return (
    words.length > 1 &&
    knownTo(system).settings.some(({ names }) =>
      names.some(
        (name) => name.words.length > words.length && words.every((word, i) => word === name.words[i]),
      ),
    )
  );
}
