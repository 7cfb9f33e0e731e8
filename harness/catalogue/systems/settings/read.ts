/** Reads a system's failure detection settings from a file of any format. */
import { rejectOrWarnUnparsedLines } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { systems } from '../index.ts';
import type { SettingValues, System, SystemClientLibrary } from '../model/define.ts';
import { listTunableSettings } from '../model/suggested-values.ts';
import { findSettingsProblem, parseAndValidateValue } from './check.ts';
import {
  formatPassValueHint,
  type LocatedSettings,
  locateSettings,
  type SettingsFileReadOptions,
} from './find.ts';
import type { LineOrigin } from './include.ts';
import { findUnreadSettingLines } from './leftovers.ts';
import { applyLibraryDefaults, detectClientLibrary } from './libraries.ts';
import {
  findSimilarlyNamedEntries,
  formatSystemArgument,
  getSystemName,
  matchEntriesToSettings,
} from './match.ts';
import { detectUnitMistake } from './misread.ts';
import { explainUnrelatedFile } from './other-files.ts';
import { rejectPartialPatch } from './partial-patch.ts';
import { selectProgramDefaults } from './program.ts';
import { detectSystemsInText, stripVariantFromName } from './systems-in.ts';
import { formatSettingValue } from './value.ts';

interface EffectiveSettings {
  /** The effective value of every setting. Settings that the file omits have their defaults. */
  readonly values: SettingValues;
  /** The names of the settings that the file sets. */
  readonly set: readonly string[];
  /** The line numbers from which each setting was read, by setting name. */
  readonly lines: Readonly<Record<string, readonly number[]>>;
  /** Warnings for the user, for example about lines that may matter but were not read. */
  readonly notes: readonly string[];
}

const USE_DEFAULTS = 'add --use-defaults if the defaults apply';

/**
 * Reads a system's effective settings from a file's text. Throws if a value is invalid or cannot be
 * determined.
 */
export function readSystemSettings(
  system: System,
  text: string,
  source: SettingsFileReadOptions,
): EffectiveSettings {
  const { path, choice, given = {} } = source;
  const found = locateSettings(system, text, source);
  const { places } = found;
  const doubts = checkUnclearSettings(found, source);
  rejectMissingFiles(system, found, source);
  const library = detectClientLibrary(system, text);
  const isOwn = library?.defaults !== undefined || system.recognized?.test(text);
  const isEmpty = places.size === 0 && choice === undefined && Object.keys(given).length === 0;
  if (isEmpty && !isOwn && !source.useDefaults) rejectWithoutSettings(system, text, found, source);
  const ignored = checkUnreadLines(system, found, source);
  const read = [...places].flatMap(([name, [match]]) => {
    const { entry, bare } = match!;
    if (given[name] !== undefined || entry.unless === entry.value) return [];
    const misread = detectUnitMistake(system, match!);
    if (misread)
      throw new FlatlineError('invalid-file', misread.why, {
        where: formatLocation(path, entry),
        fix: misread.fix,
      });
    // A value without digits may be the name of a constant, so the fix is to pass the value with `--system`.
    const fix = /\d/.test(entry.value) ? undefined : formatPassValueHint(system, name);
    const place = { code: 'invalid-file', where: formatLocation(path, entry), fix } as const;
    return [[name, parseAndValidateValue(system, name, entry.value, place, bare)] as const];
  });
  rejectPartialPatch(system, found, source);
  const implemented = applyLibraryDefaults(system, text, given);
  const defaults = selectProgramDefaults(implemented, found, given);
  const values = { ...defaults.values, ...library?.defaults, ...Object.fromEntries(read), ...given };
  const lines = Object.fromEntries(
    read.map(([name]) => {
      const inThisFile = places.get(name)!.filter(({ entry }) => !entry.file);
      return [name, [...new Set(inThisFile.map(({ entry }) => entry.line))]];
    }),
  );
  rejectInvalidCombination(implemented, { values, given }, lines, path);
  const set = Object.keys(system.settings).filter((name) => name in lines);
  const whereSet = set.flatMap((name) => lines[name]!.map((line) => `${path}:${line}`)).join(', ') || path;
  const warning = system.warning?.(values);
  const notes = [
    ...(warning === undefined ? [] : [`${warning}.`]),
    ...(library ? buildLibraryNotes(system, library, { values, set, given }, whereSet) : []),
    ...(defaults.note === undefined ? [] : [defaults.note]),
    ...buildFileNotes(found, source),
    ...doubts,
    ...(ignored === undefined ? [] : [`${ignored[0]!.toUpperCase()}${ignored.slice(1)}.`]),
  ];
  return { values, set, lines, notes };
}

/**
 * Throws if a setting's value cannot be determined, and otherwise returns warnings. If it is only uncertain
 * whether a key means the setting, `--ignore-unread` or `--use-defaults` turns the error into a warning.
 */
function checkUnclearSettings(
  { places, unclear }: LocatedSettings,
  source: SettingsFileReadOptions,
): string[] {
  const { path, given = {}, ignoreUnread, useDefaults } = source;
  const isEmpty = places.size === 0;
  const unresolved = [...unclear].filter(([name]) => given[name] === undefined);
  return unresolved.map(([name, { match, why, fix }]) => {
    const where = formatLocation(path, match.entry);
    if (places.has(name)) throw new FlatlineError('invalid-file', why, { where, fix });
    if (isEmpty ? useDefaults : ignoreUnread) return `Ignored ${where}: ${why}.`;
    const accept = isEmpty ? USE_DEFAULTS : 'add --ignore-unread';
    throw new FlatlineError('invalid-file', why, { where, fix: `${fix}, or ${accept}` });
  });
}

/**
 * Throws if a line that was not read could change the result. Otherwise returns a warning about the unread
 * lines, if any.
 */
function checkUnreadLines(
  system: System,
  found: LocatedSettings,
  source: SettingsFileReadOptions,
): string | undefined {
  const lines = findUnreadSettingLines(system, found, source);
  const setting = lines.find(({ isDecisive }) => isDecisive)?.setting;
  if (setting === undefined)
    return rejectOrWarnUnparsedLines({ description: 'other timing values', lines }, false);
  const leftovers = {
    description: `lines that resemble settings of ${system.title}`,
    lines,
    settle: `pass the effective values, as in --system ${formatSystemArgument(system)}:${setting}=…`,
  };
  if (found.places.size > 0) return rejectOrWarnUnparsedLines(leftovers, source.ignoreUnread ?? false);
  return rejectOrWarnUnparsedLines({ ...leftovers, accept: USE_DEFAULTS }, source.useDefaults ?? false);
}

/**
 * Returns notes about the client library's defaults and behaviour. Throws if the library may use different
 * values from those in the file.
 */
function buildLibraryNotes(
  system: System,
  library: SystemClientLibrary,
  {
    values,
    set,
    given,
  }: { readonly values: SettingValues; readonly set: readonly string[]; readonly given: SettingValues },
  where: string,
): string[] {
  const doubt = Object.keys(given).length === 0 ? library.doubt?.(values, set) : undefined;
  if (doubt !== undefined) {
    const fix = formatPassValueHint(system, set[0] ?? Object.keys(system.settings)[0]!);
    throw new FlatlineError('invalid-file', doubt, { where, fix });
  }
  const defaultedNames = Object.keys(library.defaults ?? {}).filter(
    (name) => !set.includes(name) && !(name in given),
  );
  const defaultTexts = defaultedNames.map(
    (name) => `${name} ${formatSettingValue(system.settings[name]!, values[name]!)}`,
  );
  const note = set.length + defaultedNames.length > 0 ? library.note?.(values) : undefined;
  return [
    ...(defaultTexts.length > 0
      ? [`Not set in the file, so using the defaults of the client library: ${defaultTexts.join(', ')}.`]
      : []),
    ...(note === undefined ? [] : [`${note}.`]),
  ];
}

function formatLocation(path: string, { file, line }: LineOrigin): string {
  return `${file ?? path}:${line}`;
}

/** Throws if an included file is missing and could set a tunable setting that has no value yet. */
function rejectMissingFiles(
  system: System,
  { places, missing: [file] }: LocatedSettings,
  { path, given = {} }: SettingsFileReadOptions,
): void {
  const unsetSetting = listTunableSettings(system).find(
    (name) => !places.has(name) && given[name] === undefined,
  );
  if (file === undefined || unsetSetting === undefined) return;
  throw new FlatlineError(
    'invalid-file',
    `the included file ${file} is missing and may set ${unsetSetting}`,
    {
      where: path,
      fix: `put ${file} next to this file, or ${formatPassValueHint(system, unsetSetting)}`,
    },
  );
}

/**
 * Throws if the system rejects the combination of values. The error lists each relevant value and its source.
 */
function rejectInvalidCombination(
  system: System,
  { values, given }: { readonly values: SettingValues; readonly given: SettingValues },
  lines: EffectiveSettings['lines'],
  path: string,
): void {
  const problem = findSettingsProblem(system, values);
  if (problem === undefined) return;
  const named = Object.keys(system.settings).filter((name) => problem.includes(name));
  const blamed = named.some((name) => name in lines) ? named : Object.keys(lines);
  const list = blamed.map((name) => {
    const origin = lines[name]
      ? `line ${lines[name].join(', ')}`
      : given[name] === undefined
        ? 'default'
        : 'given';
    return `${name} ${formatSettingValue(system.settings[name]!, values[name]!)} (${origin})`;
  });
  const where = [...new Set(blamed.flatMap((name) => lines[name] ?? []))].sort((a, b) => a - b);
  // The cause may be a default that flatline assumed for a setting that is not in the file.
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
        `if ${assumed} is not at its default, pass the effective value: --system ${formatSystemArgument(system)}:${assumed}=…`,
    },
  );
}

/**
 * Throws if a file without any of the system's settings looks like a mistake, for example because it is
 * malformed or configures another system. A file that simply relies on the defaults is accepted.
 */
function rejectWithoutSettings(
  system: System,
  text: string,
  { text: { entries, faultyLine } }: LocatedSettings,
  { path }: SettingsFileReadOptions,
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
  const [unread] = matchEntriesToSettings(system, entries);
  if (unread)
    throw new FlatlineError('invalid-file', `flatline cannot read the value of ${unread.setting} here`, {
      where: formatLocation(path, unread.entry),
      fix: `${formatPassValueHint(system, unread.setting)}, or ${fix}`,
    });
  const family = stripVariantFromName(getSystemName(system));
  // A manifest can cover many systems, so only another variant of the same system counts as a mismatch.
  const isManifest = entries.some(({ owner }) => owner.some(({ kind }) => kind === 'container'));
  // Settings of a related system are no sign of a wrong file. For example, Erlang's settings belong in
  // RabbitMQ's file.
  const isPlaceFor = (name: string): boolean =>
    Object.keys(systems).some(
      (systemName) =>
        stripVariantFromName(systemName) === stripVariantFromName(name) &&
        Object.keys(systems[systemName]!.settings).some((setting) => setting in system.settings),
    );
  const other = system.inUse?.test(text)
    ? undefined
    : detectSystemsInText(text, path)
        .flat()
        .find((name) =>
          stripVariantFromName(name) === family ? systems[name] !== system : !isManifest && !isPlaceFor(name),
        );
  if (other)
    throw new FlatlineError(
      'invalid-file',
      `this file has no settings for ${system.title}, but may have some for ${systems[other]!.title}`,
      { where: path, fix: `use --system ${other}, or another file` },
    );
  const [similar] = findSimilarlyNamedEntries(system, entries);
  if (similar)
    throw new FlatlineError(
      'invalid-file',
      `${similar.path.at(-1)} is not a known setting of ${system.title}`,
      {
        where: formatLocation(path, similar),
        fix,
      },
    );
  const unrelated = explainUnrelatedFile(system, { path, text, entries });
  if (unrelated)
    throw new FlatlineError('invalid-file', unrelated.why, {
      where: path,
      fix: unrelated.fix ?? `use another file, or ${fix}`,
    });
}

function buildFileNotes(
  { places, unclear, idle, text, missing }: LocatedSettings,
  { path }: SettingsFileReadOptions,
): string[] {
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
