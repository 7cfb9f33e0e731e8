/** Reads the heartbeat settings of a system from any file that has them. */
import { accountForLeftovers } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { systems } from '../index.ts';
import type { Library, System, Values } from '../model/define.ts';
import { tunable } from '../model/suggested-values.ts';
import { problemOf, readValue } from './check.ts';
import { type Found, findSettings, howToAdd, type SettingsSource } from './find.ts';
import type { LineOrigin } from './include.ts';
import { leftoversIn } from './leftovers.ts';
import { asImplementedIn, libraryIn } from './libraries.ts';
import { matchesIn, nameOfSystem, similarIn } from './match.ts';
import { misreadIn } from './misread.ts';
import { otherThan } from './other-files.ts';
import { rejectPartialPatch } from './partial-patch.ts';
import { defaultsFor } from './program.ts';
import { familyOf, systemsIn } from './systems-in.ts';
import { writeValue } from './value.ts';

interface FoundSettings {
  /** Defaults for all that the file does not set. */
  readonly values: Values;
  /** The names of those that it sets. */
  readonly set: readonly string[];
  /** Where each of them was read. */
  readonly lines: Readonly<Record<string, readonly number[]>>;
  /** What may matter and was not read. */
  readonly notes: readonly string[];
}

const USE_DEFAULTS = 'add --use-defaults if the defaults apply';

export function readSettings(system: System, text: string, source: SettingsSource): FoundSettings {
  const { path, choice, given = {} } = source;
  const found = findSettings(system, text, source);
  const { places } = found;
  const doubts = accountForUnclear(found, source);
  rejectMissingFiles(system, found, source);
  const library = libraryIn(system, text);
  const isOwn = library?.defaults !== undefined || system.recognized?.test(text);
  const isEmpty = places.size === 0 && choice === undefined && Object.keys(given).length === 0;
  if (isEmpty && !isOwn && !source.useDefaults) rejectWithoutSettings(system, text, found, source);
  const ignored = accountForRest(system, found, source);
  const read = [...places].flatMap(([name, [match]]) => {
    const { entry, bare } = match!;
    if (given[name] !== undefined || entry.unless === entry.value) return [];
    const misread = misreadIn(system, match!);
    if (misread)
      throw new FlatlineError('invalid-file', misread.why, { where: whereOf(path, entry), fix: misread.fix });
    // without a number, it may be the name of a constant
    const fix = /\d/.test(entry.value) ? undefined : howToAdd(system, name);
    const place = { code: 'invalid-file', where: whereOf(path, entry), fix } as const;
    return [[name, readValue(system, name, entry.value, place, bare)] as const];
  });
  rejectPartialPatch(system, found, source);
  const implemented = asImplementedIn(system, text, given);
  const defaults = defaultsFor(implemented, found, given);
  const values = { ...defaults.values, ...library?.defaults, ...Object.fromEntries(read), ...given };
  const lines = Object.fromEntries(
    read.map(([name]) => {
      const own = places.get(name)!.filter(({ entry }) => !entry.file);
      return [name, [...new Set(own.map(({ entry }) => entry.line))]];
    }),
  );
  rejectRefused(implemented, { values, given }, lines, path);
  const set = Object.keys(system.settings).filter((name) => name in lines);
  const whereSet = set.flatMap((name) => lines[name]!.map((line) => `${path}:${line}`)).join(', ') || path;
  const warning = system.warning?.(values);
  const notes = [
    ...(warning === undefined ? [] : [`${warning}.`]),
    ...(library ? notesOnLibrary(system, library, { values, set, given }, whereSet) : []),
    ...(defaults.note === undefined ? [] : [defaults.note]),
    ...notesOn(found, source),
    ...doubts,
    ...(ignored === undefined ? [] : [`${ignored[0]!.toUpperCase()}${ignored.slice(1)}.`]),
  ];
  return { values, set, lines, notes };
}

/** Throws for a value that nobody can know. A flag accepts a name that may be that of something else: then this returns a warning. */
function accountForUnclear({ places, unclear }: Found, source: SettingsSource): string[] {
  const { path, given = {}, ignoreUnread, useDefaults } = source;
  const isEmpty = places.size === 0;
  const open = [...unclear].filter(([name]) => given[name] === undefined);
  return open.map(([name, { match, why, fix }]) => {
    const where = whereOf(path, match.entry);
    if (places.has(name)) throw new FlatlineError('invalid-file', why, { where, fix });
    if (isEmpty ? useDefaults : ignoreUnread) return `Ignored ${where}: ${why}.`;
    const accept = isEmpty ? USE_DEFAULTS : 'add --ignore-unread';
    throw new FlatlineError('invalid-file', why, { where, fix: `${fix}, or ${accept}` });
  });
}

/** Throws if what was not read could change the answer. Returns the warning about other leftovers. */
function accountForRest(system: System, found: Found, source: SettingsSource): string | undefined {
  const lines = leftoversIn(system, found, source);
  const setting = lines.find(({ isDecisive }) => isDecisive)?.setting;
  if (setting === undefined) return accountForLeftovers({ description: 'other timing values', lines }, false);
  const leftovers = {
    description: `lines that resemble settings of ${system.title}`,
    lines,
    settle: `pass the effective values, as in --system ${nameOfSystem(system)}:${setting}=…`,
  };
  if (found.places.size > 0) return accountForLeftovers(leftovers, source.ignoreUnread ?? false);
  return accountForLeftovers({ ...leftovers, accept: USE_DEFAULTS }, source.useDefaults ?? false);
}

/** Throws if other values may be in force than those in the file. */
function notesOnLibrary(
  system: System,
  library: Library,
  {
    values,
    set,
    given,
  }: { readonly values: Values; readonly set: readonly string[]; readonly given: Values },
  where: string,
): string[] {
  const doubt = Object.keys(given).length === 0 ? library.doubt?.(values, set) : undefined;
  if (doubt !== undefined) {
    const fix = howToAdd(system, set[0] ?? Object.keys(system.settings)[0]!);
    throw new FlatlineError('invalid-file', doubt, { where, fix });
  }
  const own = Object.keys(library.defaults ?? {}).filter((name) => !set.includes(name) && !(name in given));
  const usual = own.map((name) => `${name} ${writeValue(system.settings[name]!, values[name]!)}`);
  const note = set.length + own.length > 0 ? library.note?.(values) : undefined;
  return [
    ...(usual.length > 0
      ? [`Not set in the file, so using the defaults of the client library: ${usual.join(', ')}.`]
      : []),
    ...(note === undefined ? [] : [`${note}.`]),
  ];
}

function whereOf(path: string, { file, line }: LineOrigin): string {
  return `${file ?? path}:${line}`;
}

/** What should be judged may be set in a file that is not there. */
function rejectMissingFiles(
  system: System,
  { places, missing: [file] }: Found,
  { path, given = {} }: SettingsSource,
): void {
  const open = tunable(system).find((name) => !places.has(name) && given[name] === undefined);
  if (file === undefined || open === undefined) return;
  throw new FlatlineError('invalid-file', `the included file ${file} is missing and may set ${open}`, {
    where: path,
    fix: `put ${file} next to this file, or ${howToAdd(system, open)}`,
  });
}

/** Names the values that the system does not accept together, and where each of them is from. */
function rejectRefused(
  system: System,
  { values, given }: { readonly values: Values; readonly given: Values },
  lines: FoundSettings['lines'],
  path: string,
): void {
  const problem = problemOf(system, values);
  if (problem === undefined) return;
  const named = Object.keys(system.settings).filter((name) => problem.includes(name));
  const blamed = named.some((name) => name in lines) ? named : Object.keys(lines);
  const list = blamed.map((name) => {
    const origin = lines[name]
      ? `line ${lines[name].join(', ')}`
      : given[name] === undefined
        ? 'default'
        : 'given';
    return `${name} ${writeValue(system.settings[name]!, values[name]!)} (${origin})`;
  });
  const where = [...new Set(blamed.flatMap((name) => lines[name] ?? []))].sort((a, b) => a - b);
  // the default that stands for a missing one may be the problem
  const assumed = blamed.find((name) => !(name in lines) && given[name] === undefined);
  throw new FlatlineError(
    'invalid-file',
    [
      `${system.title} cannot run with these settings: ${problem}`,
      ...(list.length > 0 ? [`  ${list.join(', ')}`] : []),
    ].join('\n'),
    {
      where: where.map((line) => `${path}:${line}`).join(', ') || path,
      fix:
        assumed &&
        `if ${assumed} is not at its default, pass the effective value: --system ${nameOfSystem(system)}:${assumed}=…`,
    },
  );
}

/** A file without any of the settings is usual. One that is damaged, or has those of another system, is not. */
function rejectWithoutSettings(
  system: System,
  text: string,
  { text: { entries, faultyLine } }: Found,
  { path }: SettingsSource,
): void {
  const fix = USE_DEFAULTS;
  if (faultyLine !== undefined)
    throw new FlatlineError(
      'invalid-file',
      'the settings file has a syntax error here, and no settings before it',
      {
        where: `${path}:${faultyLine}`,
        fix: `correct this line, or ${fix}`,
      },
    );
  const [unread] = matchesIn(system, entries);
  if (unread)
    throw new FlatlineError('invalid-file', `flatline cannot read the value of ${unread.setting} here`, {
      where: whereOf(path, unread.entry),
      fix: `${howToAdd(system, unread.setting)}, or ${fix}`,
    });
  const family = familyOf(nameOfSystem(system));
  // a manifest is about many systems, so only another detector of the same one counts
  const isManifest = entries.some(({ owner }) => owner.some(({ kind }) => kind === 'container'));
  // the file of RabbitMQ is the place for a setting of Erlang
  const isPlaceFor = (name: string): boolean =>
    Object.keys(systems).some(
      (one) =>
        familyOf(one) === familyOf(name) &&
        Object.keys(systems[one]!.settings).some((setting) => setting in system.settings),
    );
  const other = system.inUse?.test(text)
    ? undefined
    : systemsIn(text, path)
        .flat()
        .find((name) =>
          familyOf(name) === family ? systems[name] !== system : !isManifest && !isPlaceFor(name),
        );
  if (other)
    throw new FlatlineError(
      'invalid-file',
      `this file has no settings for ${system.title}, but may have some for ${systems[other]!.title}`,
      { where: path, fix: `use --system ${other}, or another file` },
    );
  const [similar] = similarIn(system, entries);
  if (similar)
    throw new FlatlineError(
      'invalid-file',
      `${similar.path.at(-1)} is not a known setting of ${system.title}`,
      {
        where: whereOf(path, similar),
        fix,
      },
    );
  const wrong = otherThan(system, { path, text, entries });
  if (wrong)
    throw new FlatlineError('invalid-file', wrong.why, {
      where: path,
      fix: wrong.fix ?? `use another file, or ${fix}`,
    });
}

function notesOn({ places, unclear, idle, text, missing }: Found, { path }: SettingsSource): string[] {
  const optional = [...places].flatMap(([name, [match]]) => {
    const { unless, value, line } = match!.entry;
    if (unless === undefined) return [];
    return unless === value
      ? `Line ${line} takes ${name} from ${unless}. If that variable is unset, the default applies.`
      : `If ${unless} is set, it overrides ${name}, and this result does not apply.`;
  });
  const included = [...places].flatMap(([name, [match]]) =>
    match!.entry.file ? [{ name, ...match!.entry }] : [],
  );
  return [
    ...included.map(
      ({ name, file, line }) => `${name} comes from ${file}:${line}, which this file includes.`,
    ),
    ...missing.map((file) => `The included file ${file} is missing.`),
    ...(text.faultyLine === undefined
      ? []
      : [`Line ${text.faultyLine} has a syntax error, so later settings may not have been read.`]),
    ...(unclear.size > 0 ? [] : optional),
    ...idle.map(
      (name) =>
        `${name} sets none of these settings. To evaluate its defaults, use --settings ${path}:${name}`,
    ),
  ];
}
