/** Which of several values is meant: those of one container, service, profile or master, or of one part of the file. */
import { FlatlineError } from '../../../base/util/errors.ts';
import { shellQuoted } from '../../../base/util/escape.ts';
import { didYouMean } from '../../../base/util/suggest.ts';
import type { System } from '../model/define.ts';
import type { FoundEntry } from './entries.ts';
import type { Owner } from './entry.ts';
import { type Match, startsName } from './match.ts';
import { parseValue, shown } from './value.ts';

/** Settings that belong together. */
interface Group {
  readonly owner: readonly Owner[];
  readonly home: string;
  readonly matches: readonly Match[];
  /** For all profiles that do not set their own. */
  readonly isUsual?: boolean;
}

interface Chosen {
  readonly matches: readonly Match[];
  /** Owners that set nothing, although they could. */
  readonly idle: readonly string[];
  /** Whom the choice is about. */
  readonly owner?: readonly Owner[];
}

/**
 * @param choice a line, or the name of an owner or of a block; by default, there must be nothing to choose from
 * @param replaced other values have taken their place, but they can still be chosen, for what is beside them
 */
export function chosenIn(
  system: System,
  entries: readonly FoundEntry[],
  matches: readonly Match[],
  {
    path,
    choice,
    replaced,
  }: {
    readonly path: string;
    readonly choice: string | undefined;
    readonly replaced: readonly Match[];
  },
): Chosen {
  const found = groupsOf(matches);
  const hasProfiles = found.some((group) => profileOf(group) !== undefined);
  const groups = found.map((group) => ({ ...group, isUsual: hasProfiles && !profileOf(group) }));
  const rivals = rivalsAmong(groups);
  const idle = idleIn(system, entries, groups);
  if (choice === undefined) {
    if (rivals.length > 0) throw severalValues(path, rivals, idle);
    return { matches, idle: idle.map((group) => namesOf(group)[0]!) };
  }
  const all = [...groups, ...idle];
  const named = all.filter((group) => isChosen(group, choice));
  const chosen = named.length > 0 ? named : besideReplaced(groups, replaced, choice);
  if (chosen.length === 0) throw unknownChoice(path, choice, all);
  const left = rivalsAmong(chosen);
  if (left.length > 0) throw severalValues(path, left, []);
  const own = chosen.flatMap((group) => group.matches);
  const [{ home, ...first }] = chosen as [Group];
  // what nobody disputes is for all, and a profile changes only some settings of those without one
  const others = groups
    .filter((group) => !haveOwnPrograms(group, first))
    .filter(
      (group) => !rivals.includes(group) || group.home === home || (profileOf(first) && !profileOf(group)),
    )
    .flatMap((group) => group.matches);
  return {
    matches: [...own, ...others.filter(({ setting }) => !own.some((one) => one.setting === setting))],
    idle: [],
    owner: first.owner,
  };
}

function besideReplaced(groups: readonly Group[], replaced: readonly Match[], choice: string): Group[] {
  return groupsOf(replaced)
    .filter((group) => isChosen(group, choice))
    .flatMap((group) => {
      const beside = groups.filter(({ home }) => home === group.home);
      return beside.length > 0 ? beside : [{ ...group, matches: [] }];
    });
}

function isChosen(group: Group, choice: string): boolean {
  if (/^\d+$/.test(choice))
    return group.matches.some(({ entry }) => !entry.file && entry.line === Number(choice));
  return namesOf(group).some((name) => name.toLowerCase() === choice.toLowerCase());
}

/** The same for all settings of a program, or of a block. */
export function homeOf({ entry: { owner }, before }: Match): string {
  return JSON.stringify([owner, owner.some(isExclusive) ? [] : before.map((name) => name.toLowerCase())]);
}

/** Two values of the same setting are never in the same group, unless they are equal. */
function groupsOf(matches: readonly Match[]): Group[] {
  const homes = Map.groupBy(matches, homeOf);
  return [...homes].flatMap(([home, all]) => {
    const isDisputed = (match: Match): boolean =>
      all.some((other) => other.setting === match.setting && amountOf(other) !== amountOf(match));
    const { owner } = all[0]!.entry;
    const agreed = all.filter((match) => !isDisputed(match));
    const parts = [agreed, ...all.filter(isDisputed).map((match) => [match])];
    return parts.flatMap((part) => (part.length > 0 ? [{ owner, home, matches: part }] : []));
  });
}

function isExclusive({ kind }: Owner): boolean {
  return kind !== 'profile' && kind !== 'object';
}

function profileOf({ owner }: Pick<Group, 'owner'>): string | undefined {
  return owner.find(({ kind }) => kind === 'profile')?.name;
}

/** Equal for `10s` and `10000` ms. */
function amountOf({ entry, bare }: Match): string | number {
  return parseValue(entry.value, bare) ?? entry.value;
}

/** Groups that cannot all be meant, because they disagree. */
function rivalsAmong(groups: readonly Group[]): readonly Group[] {
  const isRival = new Uint8Array(groups.length);
  const known = groups.map((group) => {
    const values = new Map(group.matches.map((match) => [match.setting, amountOf(match)]));
    return { group, values, text: JSON.stringify([...values].sort()) };
  });
  // a manifest can have thousands of containers
  known.forEach((one, i) => {
    for (let j = 0; j < i; j++) {
      if (isRival[i]! + isRival[j]! === 2) continue;
      const other = known[j]!;
      if (one.text === other.text) continue;
      const isDisputed = [...one.values].some(
        ([name, value]) => other.values.has(name) && other.values.get(name) !== value,
      );
      // programs of their own, and a profile beside the settings without one, never share
      if (isDisputed || apartFrom(one.group, other.group)) isRival[i] = isRival[j] = 1;
    }
  });
  return groups.filter((_, i) => isRival[i]);
}

function apartFrom(one: Group, other: Group): boolean {
  const arePrograms = [one, other].every(({ owner }) => owner.some(isExclusive));
  return arePrograms ? haveOwnPrograms(one, other) : profileOf(one) !== profileOf(other);
}

/** They belong to two containers, services, masters or calls. */
function haveOwnPrograms(one: Pick<Group, 'owner'>, other: Pick<Group, 'owner'>): boolean {
  const [first, second] = [one, other].map(({ owner }) => JSON.stringify(owner.filter(isExclusive)));
  return first !== '[]' && second !== '[]' && first !== second;
}

/** Containers that elect a leader and masters that are monitored, but with default values. */
function idleIn(system: System, entries: readonly FoundEntry[], groups: readonly Group[]): Group[] {
  const busy = new Set(groups.flatMap(({ owner }) => owner.map(({ name }) => name)));
  const idle = new Map<string, Group>();
  for (const { owner, path } of entries) {
    const last = owner.at(-1);
    if (!last || busy.has(last.name)) continue;
    if (
      last.kind === 'master' ||
      last.kind === 'call' ||
      (last.kind === 'container' && startsName(system, path.at(-1)!))
    )
      idle.set(last.name, { owner, home: last.name, matches: [] });
  }
  return groups.length > 0 ? [...idle.values()] : [];
}

/** By which it can be chosen, the most specific one first. */
function namesOf({ owner, matches, isUsual }: Group): string[] {
  const blocks = owner.some(isExclusive) ? [] : (matches[0]?.before ?? []);
  // Spring calls it so
  const usual = isUsual ? ['default'] : [];
  return [...owner.map(({ name }) => name).toReversed(), ...usual, ...blocks.toReversed()];
}

/** How to choose each of them: a name that no other one has, or a line. */
function labelsOf(groups: readonly Group[]): string[] {
  const all = groups.flatMap((group) => [...new Set(namesOf(group).map((name) => name.toLowerCase()))]);
  const owners = Map.groupBy(all, (name) => name);
  return groups.map((group) => {
    const name = namesOf(group).find(
      (one) => /^[^:/\\]*[^\d:/\\][^:/\\]*$/.test(one) && owners.get(one.toLowerCase())!.length === 1,
    );
    return name ?? String(group.matches[0]?.entry.line);
  });
}

const MOST_SHOWN = 30;

function severalValues(path: string, rivals: readonly Group[], idle: readonly Group[]): FlatlineError {
  const all = [...rivals, ...idle];
  const files = labelsOf(all).map((label) => shellQuoted(`${path}:${label}`));
  const width = Math.max(...files.map((file) => file.length));
  const lines = all.slice(0, MOST_SHOWN).map(({ matches }, i) => {
    const values = matches.map(
      ({ setting, entry }) => `${setting} ${shown(entry.value) ?? 'without a number'} (line ${entry.line})`,
    );
    return `  ${files[i]!.padEnd(width)}  ${values.join(', ') || 'default values'}`;
  });
  if (all.length > MOST_SHOWN) lines.push(`  and ${all.length - MOST_SHOWN} more`);
  const settings = [...new Set(rivals.flatMap(({ matches }) => matches.map(({ setting }) => setting)))];
  return new FlatlineError(
    'invalid-file',
    [`the settings file has several values for ${settings.join(', ')}`, ...lines].join('\n'),
    { where: path, fix: `choose one, as in --settings ${files[0]}` },
  );
}

function unknownChoice(path: string, choice: string, groups: readonly Group[]): FlatlineError {
  const known = labelsOf(groups);
  const fix = known.length > 0 ? `use ${known.map((label) => `${path}:${label}`).join(', ')}` : `use ${path}`;
  return new FlatlineError(
    'unknown-name',
    `the settings file has no settings for "${choice}"${didYouMean(choice, known)}`,
    { where: path, fix },
  );
}
