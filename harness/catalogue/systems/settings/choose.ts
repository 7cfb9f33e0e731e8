/**
 * Selects which values apply when a file sets a setting more than once, for example for several containers,
 * services, profiles or Sentinel masters.
 */

import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { didYouMean } from '../../../base/util/suggest.ts';
import type { System } from '../model/define.ts';
import type { LocatedEntry } from './entries.ts';
import type { SettingOwner } from './entry.ts';
import { isSettingNamePrefix, type SettingMatch } from './match.ts';
import { parseSettingValue, redactValueForDisplay } from './value.ts';

/**
 * Settings from the same part of a file, such as one container, whose values do not contradict each other.
 */
interface Group {
  readonly owner: readonly SettingOwner[];
  /** The ID of the program or block that contains these settings. */
  readonly home: string;
  readonly matches: readonly SettingMatch[];
  /**
   * Whether these settings have no Spring profile in a file that has profiles. Each profile uses them unless
   * it sets its own values.
   */
  readonly isUsual?: boolean;
}

interface Chosen {
  readonly matches: readonly SettingMatch[];
  /**
   * The names of the containers, Sentinel masters or calls in the file that leave all settings at their
   * defaults.
   */
  readonly idle: readonly string[];
  /**
   * The container, profile or other part of the file that the user selected. Absent if the user made no
   * choice.
   */
  readonly owner?: readonly SettingOwner[];
}

/**
 * Selects the settings that apply, given the user's choice, as in `--settings deployment.yaml:web`. Throws if
 * the choice is unknown or leaves conflicting values.
 * @param choice A line number, or the name of a container, profile or block. Required if the file has
 * conflicting values.
 * @param replaced Settings in the file that `--system` overrides. The user can still choose one, to select
 * the settings next to it.
 */
export function selectChosenMatches(
  system: System,
  entries: readonly LocatedEntry[],
  matches: readonly SettingMatch[],
  {
    path,
    choice,
    replaced,
  }: {
    readonly path: string;
    readonly choice: string | undefined;
    readonly replaced: readonly SettingMatch[];
  },
): Chosen {
  const baseGroups = groupMatches(matches);
  const hasProfiles = baseGroups.some((group) => getProfileName(group) !== undefined);
  const groups = baseGroups.map((group) => ({ ...group, isUsual: hasProfiles && !getProfileName(group) }));
  const rivals = findConflictingGroups(groups);
  const idle = findOwnersWithDefaults(system, entries, groups);
  if (choice === undefined) {
    if (rivals.length > 0) throw conflictingValuesError(path, rivals, idle);
    return { matches, idle: idle.map((group) => listSelectorNames(group)[0]!) };
  }
  const selectable = [...groups, ...idle];
  const named = selectable.filter((group) => isChosen(group, choice));
  const chosen = named.length > 0 ? named : findGroupsBesideReplaced(groups, replaced, choice);
  if (chosen.length === 0) throw unknownChoiceError(path, choice, selectable);
  const remainingRivals = findConflictingGroups(chosen);
  if (remainingRivals.length > 0) throw conflictingValuesError(path, remainingRivals, []);
  const chosenMatches = chosen.flatMap((group) => group.matches);
  const [{ home, ...first }] = chosen as [Group];
  // Settings without a conflict apply to every choice. A Spring profile also inherits the settings that have
  // no profile.
  const others = groups
    .filter((group) => !areSeparatePrograms(group, first))
    .filter(
      (group) =>
        !rivals.includes(group) || group.home === home || (getProfileName(first) && !getProfileName(group)),
    )
    .flatMap((group) => group.matches);
  return {
    matches: [
      ...chosenMatches,
      ...others.filter(({ setting }) => !chosenMatches.some((match) => match.setting === setting)),
    ],
    idle: [],
    owner: first.owner,
  };
}

function findGroupsBesideReplaced(
  groups: readonly Group[],
  replaced: readonly SettingMatch[],
  choice: string,
): Group[] {
  return groupMatches(replaced)
    .filter((group) => isChosen(group, choice))
    .flatMap((group) => {
      const beside = groups.filter(({ home }) => home === group.home);
      return beside.length > 0 ? beside : [{ ...group, matches: [] }];
    });
}

function isChosen(group: Group, choice: string): boolean {
  if (/^\d+$/.test(choice))
    return group.matches.some(({ entry }) => !entry.file && entry.line === Number(choice));
  return listSelectorNames(group).some((name) => name.toLowerCase() === choice.toLowerCase());
}

/** Returns an ID that is the same for all settings in the same container, service or block of a file. */
export function getMatchScopeId({ entry: { owner }, before }: SettingMatch): string {
  return JSON.stringify([owner, owner.some(isExclusive) ? [] : before.map((name) => name.toLowerCase())]);
}

/**
 * Groups the settings of a file by the container or block that they are in. If a setting has conflicting
 * values there, each value gets a separate group.
 */
function groupMatches(matches: readonly SettingMatch[]): Group[] {
  const homes = Map.groupBy(matches, getMatchScopeId);
  return [...homes].flatMap(([home, scopeMatches]) => {
    const isDisputed = (match: SettingMatch): boolean =>
      scopeMatches.some(
        (other) => other.setting === match.setting && toComparableValue(other) !== toComparableValue(match),
      );
    const { owner } = scopeMatches[0]!.entry;
    const agreed = scopeMatches.filter((match) => !isDisputed(match));
    const parts = [agreed, ...scopeMatches.filter(isDisputed).map((match) => [match])];
    return parts.flatMap((part) => (part.length > 0 ? [{ owner, home, matches: part }] : []));
  });
}

function isExclusive({ kind }: SettingOwner): boolean {
  return kind !== 'profile' && kind !== 'object';
}

function getProfileName({ owner }: Pick<Group, 'owner'>): string | undefined {
  return owner.find(({ kind }) => kind === 'profile')?.name;
}

/**
 * Returns a value for comparison, so that `10s` equals `10000` ms. Text that cannot be parsed is returned as
 * is.
 */
function toComparableValue({ entry, bare }: SettingMatch): string | number {
  return parseSettingValue(entry.value, bare) ?? entry.value;
}

/** Returns the groups that conflict with another group, so that the user must choose between them. */
function findConflictingGroups(groups: readonly Group[]): readonly Group[] {
  const isRival = new Uint8Array(groups.length);
  const summaries = groups.map((group) => {
    const values = new Map(group.matches.map((match) => [match.setting, toComparableValue(match)]));
    return { group, values, text: JSON.stringify([...values].sort()) };
  });
  // A manifest can have thousands of containers, so this quadratic loop skips pairs as early as it can.
  summaries.forEach((current, i) => {
    for (let j = 0; j < i; j++) {
      if (isRival[i]! + isRival[j]! === 2) continue;
      const other = summaries[j]!;
      if (current.text === other.text) continue;
      const isDisputed = [...current.values].some(
        ([name, value]) => other.values.has(name) && other.values.get(name) !== value,
      );
      // Settings of different containers or profiles require a choice even if they set different keys.
      if (isDisputed || areSeparateScopes(current.group, other.group)) isRival[i] = isRival[j] = 1;
    }
  });
  return groups.filter((_, i) => isRival[i]);
}

function areSeparateScopes(group: Group, other: Group): boolean {
  const arePrograms = [group, other].every(({ owner }) => owner.some(isExclusive));
  return arePrograms ? areSeparatePrograms(group, other) : getProfileName(group) !== getProfileName(other);
}

/** Returns whether the groups belong to different containers, services, masters or calls. */
function areSeparatePrograms(group: Pick<Group, 'owner'>, other: Pick<Group, 'owner'>): boolean {
  const first = JSON.stringify(group.owner.filter(isExclusive));
  const second = JSON.stringify(other.owner.filter(isExclusive));
  return first !== '[]' && second !== '[]' && first !== second;
}

/**
 * Finds the parts of a file that use the system but leave all its settings at their defaults: containers with
 * leader election, Sentinel masters, and calls such as `new Worker()`.
 */
function findOwnersWithDefaults(
  system: System,
  entries: readonly LocatedEntry[],
  groups: readonly Group[],
): Group[] {
  const busy = new Set(groups.flatMap(({ owner }) => owner.map(({ name }) => name)));
  const idle = new Map<string, Group>();
  for (const { owner, path } of entries) {
    const last = owner.at(-1);
    if (!last || busy.has(last.name)) continue;
    if (
      last.kind === 'master' ||
      last.kind === 'call' ||
      (last.kind === 'container' && isSettingNamePrefix(system, path.at(-1)!))
    )
      idle.set(last.name, { owner, home: last.name, matches: [] });
  }
  return groups.length > 0 ? [...idle.values()] : [];
}

/** Returns the names by which the user can select the group, most specific first. */
function listSelectorNames({ owner, matches, isUsual }: Group): string[] {
  const blocks = owner.some(isExclusive) ? [] : (matches[0]?.before ?? []);
  // Spring uses the name "default" for settings without a profile.
  const usual = isUsual ? ['default'] : [];
  return [...owner.map(({ name }) => name).toReversed(), ...usual, ...blocks.toReversed()];
}

/** Returns the label that selects each group: a unique name if the group has one, or else a line number. */
function buildChoiceLabels(groups: readonly Group[]): string[] {
  const names = groups.flatMap((group) => [
    ...new Set(listSelectorNames(group).map((name) => name.toLowerCase())),
  ]);
  const owners = Map.groupBy(names, (name) => name);
  return groups.map((group) => {
    const name = listSelectorNames(group).find(
      (groupName) =>
        /^[^:/\\]*[^\d:/\\][^:/\\]*$/.test(groupName) && owners.get(groupName.toLowerCase())!.length === 1,
    );
    return name ?? String(group.matches[0]?.entry.line);
  });
}

const MAX_LISTED_CHOICES = 30;

function conflictingValuesError(
  path: string,
  rivals: readonly Group[],
  idle: readonly Group[],
): FlatlineError {
  const groups = [...rivals, ...idle];
  const files = buildChoiceLabels(groups).map((label) => quoteShellArgument(`${path}:${label}`));
  const width = Math.max(...files.map((file) => file.length));
  const lines = groups.slice(0, MAX_LISTED_CHOICES).map(({ matches }, i) => {
    const values = matches.map(
      ({ setting, entry }) =>
        `${setting} ${redactValueForDisplay(entry.value) ?? 'without a number'} (line ${entry.line})`,
    );
    return `  ${files[i]!.padEnd(width)}  ${values.join(', ') || 'default values'}`;
  });
  if (groups.length > MAX_LISTED_CHOICES) lines.push(`  and ${groups.length - MAX_LISTED_CHOICES} more`);
  const settings = [...new Set(rivals.flatMap(({ matches }) => matches.map(({ setting }) => setting)))];
  return new FlatlineError(
    'invalid-file',
    [`the settings file has several values for ${settings.join(', ')}`, ...lines].join('\n'),
    { where: path, fix: `choose one, as in --settings ${files[0]}` },
  );
}

function unknownChoiceError(path: string, choice: string, groups: readonly Group[]): FlatlineError {
  const labels = buildChoiceLabels(groups);
  const fix =
    labels.length > 0 ? `use ${labels.map((label) => `${path}:${label}`).join(', ')}` : `use ${path}`;
  return new FlatlineError(
    'unknown-name',
    `the settings file has no settings for "${choice}"${didYouMean(choice, labels)}`,
    { where: path, fix },
  );
}
