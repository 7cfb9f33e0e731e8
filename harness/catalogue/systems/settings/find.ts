/** The settings of a system that are in force in a file. */
import type { Reading } from '../../../base/unread.ts';
import type { System, Values } from '../model/define.ts';
import { chosenIn } from './choose.ts';
import { type Entries, type FoundEntry, readEntries } from './entries.ts';
import type { Owner, TextRange } from './entry.ts';
import { fromEnvironment } from './environment.ts';
import { type ReadBeside, withIncluded } from './include.ts';
import { blocksIn, type Match, matchesIn, nameOfSystem } from './match.ts';
import { matchesOf } from './matches.ts';
import { bareOf, parseValue, shown } from './value.ts';

export interface SettingsSource extends Reading {
  /** For messages. */
  readonly path: string;
  /** Which of several values is meant: a line, or the name of a container, a service, a profile, a master or a block. */
  readonly choice?: string | undefined;
  /** Values that replace those of the file. */
  readonly given?: Values | undefined;
  /** Reads the files that it includes. */
  readonly beside?: ReadBeside | undefined;
}

export interface Found {
  /** By setting. Several places have equal values. */
  readonly places: ReadonlyMap<string, readonly Match[]>;
  /** Settings that could be in force, but nobody can say with which value. */
  readonly unclear: ReadonlyMap<string, Unclear>;
  /** Owners that set nothing, although they could. */
  readonly idle: readonly string[];
  /** Whom a choice is about. */
  readonly owner?: readonly Owner[] | undefined;
  readonly text: Entries;
  /** With the files that it includes. */
  readonly wholeText: string;
  /** The names and values that the reader understood, also those that are replaced or were not chosen. */
  readonly used: readonly TextRange[];
  /** Files that it includes and that are not there. */
  readonly missing: readonly string[];
}

interface Unclear {
  readonly match: Match;
  readonly why: string;
  readonly fix: string;
}

export function findSettings(
  usual: System,
  written: string,
  { path, choice, given = {}, beside = () => undefined }: SettingsSource,
): Found {
  const { text, origins, missing } = withIncluded(written, beside);
  const { system, entries, matches: read } = matchesOf(usual, text, readEntries(text, origins));
  const own = ownFormat(system, text) ?? read;
  const elsewhere = blocksIn(system, entries.entries).filter(
    (block) => !own.some(({ setting, entry }) => setting === block.setting && entry.from > block.entry.from),
  );
  const all = [
    ...own.filter(({ setting }) => !elsewhere.some((block) => block.setting === setting)),
    ...elsewhere,
  ];
  const isMeant = ({ isSure, entry }: Match): boolean =>
    isSure || (!entry.file && String(entry.line) === choice);
  const sure = all.filter(isMeant);
  const doubtful = all.filter((match) => !sure.some(({ setting }) => setting === match.setting));
  const isGiven = ({ setting }: Match): boolean => given[setting] !== undefined;
  const chosen = chosenIn(
    system,
    entries.entries,
    sure.filter((match) => !isGiven(match)),
    { path, choice, replaced: sure.filter(isGiven) },
  );
  const matches = [...chosen.matches, ...sure.filter(isGiven)];
  const places = Map.groupBy(matches, ({ setting }) => setting);
  const unclear = new Map<string, Unclear>();
  for (const match of [...matches, ...doubtful]) {
    const why = whyUnclear(system, match, isMeant(match));
    if (!why || unclear.has(match.setting)) continue;
    const { instead } = fromEnvironment(match.entry.value) ?? {};
    const otherwise = instead === undefined ? undefined : parseValue(instead, match.bare);
    const add = howToAdd(system, match.setting, otherwise);
    const fix = isMeant(match)
      ? add
      : `if this is the right setting, select it with --settings ${path}:${match.entry.line}. Otherwise, ${add}`;
    unclear.set(match.setting, { match, why, fix });
  }
  const used = [
    ...all,
    ...matchesIn(system, entries.entries).filter(({ setting }) => places.has(setting)),
  ].flatMap(({ entry }) => [entry.key, entry]);
  const { idle, owner } = chosen;
  return { places, unclear, idle, owner, text: entries, wholeText: text, used, missing };
}

function whyUnclear(
  system: System,
  { entry, setting, name, bare }: Match,
  isMeant: boolean,
): string | undefined {
  const { value, path, unless } = entry;
  if (!isMeant)
    return path.at(-1) === name
      ? `${name} may belong to something other than ${system.title}`
      : `${path.at(-1)} may not be the same setting as ${name}`;
  if (entry.doubt !== undefined) return `${setting} ${entry.doubt}`;
  if (unless === value) return undefined;
  const meaning = system.settings[setting]!.off?.[value.trim().toLowerCase()];
  if (meaning !== undefined) return `${setting} is ${value.trim()}: ${meaning}`;
  const outside = fromEnvironment(value);
  if (outside) {
    const { variable, instead } = outside;
    const origin = shown(value) ?? `${variable} in the environment`;
    const otherwise = instead ? `: ${instead} applies only if ${variable} is unset` : '';
    return `${setting} comes from ${origin}${otherwise}`;
  }
  if (/\$[\w({]|\{\{|\{%/.test(value))
    return shown(value) === undefined
      ? `the value of ${setting} is substituted from outside this file`
      : `${setting} comes from ${shown(value)}, which is not defined in this file`;
  if (bare === undefined && /^[\d.]+$/.test(value.trim()))
    return `${setting} is ${value.trim()}, which could be seconds or milliseconds`;
  return undefined;
}

/** For a value that is not in the file. */
export function howToAdd(
  system: System,
  name: string,
  usual: number = system.settings[name]!.default,
): string {
  const { unit } = system.settings[name]!;
  const example = unit === 'number' ? String(usual) : `${usual / 1000}s`;
  return `pass the effective value, as in --system ${nameOfSystem(system)}:${name}=${example}`;
}

/** A system of your own can bring code that finds its values. */
function ownFormat({ file, settings }: System, text: string): Match[] | undefined {
  if (!file || typeof file.format === 'string') return undefined;
  const { format } = file;
  return Object.entries(settings).flatMap(([setting, definition]): Match[] => {
    const [found] = [...definition.path, setting].flatMap((path) => format.find(text, path) ?? []);
    if (!found) return [];
    const span = { from: found.from, to: found.to };
    const entry: FoundEntry = {
      path: [setting],
      around: [],
      owner: [],
      syntax: 'lines',
      value: found.value,
      ...span,
      key: span,
      whole: span,
      line: text.slice(0, found.from).split('\n').length,
    };
    return [{ setting, entry, name: setting, isSure: true, bare: bareOf(definition) ?? 'ms', before: [] }];
  });
}
