/**
 * Edits a settings file: replaces the values that were read and adds missing settings next to them. The rest
 * of the file is preserved.
 */
import type { SettingValues, System } from '../model/define.ts';
import { buildAddSettingEdits } from './add/index.ts';
import { getMatchScopeId } from './choose.ts';
import { type AddSettingEdit, applyTextEdit, hasOnlyKeyAndValue, type TextEdit } from './entry.ts';
import { type LocatedSettings, locateSettings, type SettingsFileReadOptions } from './find.ts';
import type { SettingMatch } from './match.ts';
import { isKubectlDescribe } from './syntax/kubectl-describe.ts';
import { formatSettingValue, parseSettingValue, redactValueForDisplay } from './value.ts';

export interface EditedSettingsFile {
  /** The whole file with all changes applied. */
  readonly text: string;
  /**
   * The replaced settings, before and after. The rest of each line is omitted because it could contain a
   * password.
   */
  readonly replaced: readonly { readonly line: number; readonly before: string; readonly after: string }[];
  /** The settings that were added because the file did not have them. */
  readonly missing: readonly Addition[];
  /** Instructions for the changes that the user must make by hand, which `text` does not include. */
  readonly notes: readonly string[];
}

interface Addition {
  readonly text: string;
  /** The 1-based number of the line below which the setting is added. */
  readonly below: number;
  /** Set if the setting is inserted into that line instead of below it. */
  readonly within?: true;
}

/**
 * Applies new values to the text of a settings file, and reports what changed and what could not be changed.
 */
export function applySettingChanges(
  system: System,
  text: string,
  changes: SettingValues,
  source: SettingsFileReadOptions = { path: 'settings' },
): EditedSettingsFile {
  // Included files are never changed, so they are not read here.
  const sourceWithoutIncludes = { ...source, beside: undefined };
  const found = locateSettings(system, text, sourceWithoutIncludes);
  const names = Object.keys(changes);
  const formatNewValue = (name: string): string => formatSettingValue(system.settings[name]!, changes[name]!);
  if (names.length > 0 && isKubectlDescribe(text)) {
    const change = names.map((name) => `${name} to ${formatNewValue(name)}`).join(' and ');
    const notes = [`Set ${change} in the manifest: this file is only the output of kubectl describe.`];
    return { text, replaced: [], missing: [], notes };
  }
  const uneditable = names.flatMap((name) => findUneditableMatch(found, name) ?? []);
  const present = names.flatMap((name) =>
    findEditableMatches(found, name).map((match) => ({ match, value: changes[name]! })),
  );
  const edits = present.map(({ match, value }): TextEdit => {
    const { from, to, value: before } = match.entry;
    return { from, to, by: formatSettingValue(system.settings[match.setting]!, value, before, match.bare) };
  });
  const replaced = present.map(({ match }, i) => {
    const { from, to, by } = edits[i]!;
    return {
      line: match.entry.line,
      before: formatSettingOnly(text, match, text.slice(from, to)),
      after: formatSettingOnly(text, match, by),
    };
  });
  const missing = names.filter(
    (name) => !findUneditableMatch(found, name) && findEditableMatches(found, name).length === 0,
  );
  // Applying edits from the end keeps the earlier offsets valid.
  const additions = new Additions(
    edits.toSorted((a, b) => b.from - a.from).reduce(applyTextEdit, text),
    sourceWithoutIncludes,
  );
  const failed = missing.filter((name) => !additions.add(system, name, changes[name]!));
  const replacing = source.beside && findOverrideInIncludedFile(system, additions.text, changes, source);
  if (replacing) {
    const notes = [
      `Set ${replacing.setting} to ${formatNewValue(replacing.setting)} in ${replacing.entry.file}, which takes precedence.`,
    ];
    return { text, replaced: [], missing: [], notes };
  }
  return {
    text: additions.text,
    replaced: replaced.toSorted((a, b) => a.line - b.line),
    missing: additions.list(),
    notes: [
      ...uneditable.map(({ setting, entry: { line, value, readOnly } }) => {
        if (readOnly !== undefined)
          return `Line ${line} cannot be changed automatically, because ${readOnly}. Set ${setting} to ${formatNewValue(setting)} manually.`;
        const origin = redactValueForDisplay(value) ?? 'its value';
        return `Line ${line} cannot be changed automatically. Set ${setting} to ${formatNewValue(setting)} where ${origin} is defined.`;
      }),
      ...(failed.length > 0
        ? [
            formatManualInstructions(
              system,
              Object.fromEntries(failed.map((name) => [name, formatNewValue(name)])),
            ),
          ]
        : []),
    ],
  };
}

/** Returns instructions for adding the settings that flatline could not add itself. */
function formatManualInstructions(
  { call, programs, settings, file }: System,
  values: Readonly<Record<string, string>>,
): string {
  const settingValues = Object.entries(values);
  const change = `Set ${settingValues.map(([name, value]) => `${name} to ${value}`).join(' and ')} manually`;
  if (call !== undefined)
    return `${change}: add ${settingValues.map(([name, value]) => `${name}: ${value}`).join(', ')} to the options of each ${call}() that needs it.`;
  if (programs === undefined || file?.format !== 'flags')
    return `${change}: flatline found no safe place for it in this file.`;
  const flags = settingValues.map(([name, value]) => `--${settings[name]!.path[0] ?? name}=${value}`);
  return `${change}: add ${flags.join(' ')} if your program supports these flags. Many programs refuse to start with them and need the change in their source code.`;
}

/** Finds a changed setting that an included file still overrides. */
function findOverrideInIncludedFile(
  system: System,
  text: string,
  changes: SettingValues,
  source: SettingsFileReadOptions,
): SettingMatch | undefined {
  const { places } = locateSettings(system, text, source);
  return Object.keys(changes)
    .flatMap((name) => places.get(name) ?? [])
    .find(({ entry }) => entry.file);
}

/**
 * Returns the setting's match if its value cannot be edited in place, because it is defined elsewhere or
 * cannot be parsed.
 */
function findUneditableMatch({ places, unclear }: LocatedSettings, name: string): SettingMatch | undefined {
  return (
    unclear.get(name)?.match ??
    places
      .get(name)
      ?.find(
        ({ entry, bare }) =>
          entry.readOnly !== undefined ||
          entry.unless === entry.value ||
          parseSettingValue(entry.value, bare) === undefined,
      )
  );
}

/**
 * Returns the places where a setting's value can be replaced. Returns none if the value is in a shared block,
 * such as a YAML anchor that is also used elsewhere. The caller then adds an override instead.
 */
function findEditableMatches(found: LocatedSettings, name: string): readonly SettingMatch[] {
  const places = findUneditableMatch(found, name) ? [] : (found.places.get(name) ?? []);
  const isShared = places.some(
    ({ entry }) =>
      entry.inherited &&
      found.text.entries.some(
        (other) =>
          other.from === entry.from &&
          !/^(?:x-|\.)/.test(other.path[0]!) &&
          !places.some((place) => place.entry === other),
      ),
  );
  return isShared ? [] : places;
}

/** Formats a setting as it appears in the file, with the given value and without the rest of its line. */
function formatSettingOnly(text: string, { entry }: SettingMatch, value: string): string {
  if (!hasOnlyKeyAndValue(text, entry)) return `${entry.path.at(-1)}: ${value}`;
  const { whole, from, to } = entry;
  return (text.slice(whole.from, from) + value + text.slice(to, whole.to)).replaceAll(/\s+/g, ' ');
}

/**
 * Adds settings to a text one at a time, so that a later setting can go into a block that an earlier one
 * created.
 */
class Additions {
  text: string;
  #source: SettingsFileReadOptions;
  readonly #added: { from: number; to: number; readonly below: number; readonly within?: true }[] = [];

  constructor(text: string, source: SettingsFileReadOptions) {
    this.text = text;
    this.#source = source;
  }

  /** Adds a setting. Returns false and changes nothing if the edited file would not read back as intended. */
  add(system: System, name: string, value: number): boolean {
    const found = locateSettings(system, this.text, this.#source);
    // Applying edits from the end keeps the earlier offsets valid.
    const edits = buildAddSettingEdits(system, { path: this.#source.path, text: this.text }, found, {
      name,
      value,
    }).toSorted((a, b) => b.from - a.from);
    const text = edits.reduce(applyTextEdit, this.text);
    const choice = edits.reduce((line, edit) => shiftChosenLine(this.text, edit, line), this.#source.choice);
    const source = { ...this.#source, choice };
    if (edits.length === 0 || !readsBackAsIntended(system, { text, source }, found, { name, value }))
      return false;
    for (const edit of edits) this.#remember(edit);
    this.text = text;
    this.#source = source;
    return true;
  }

  list(): Addition[] {
    return this.#added.map(({ from, to, ...place }) => ({ text: this.text.slice(from, to), ...place }));
  }

  #remember({ from, to, by, text }: AddSettingEdit): void {
    const grown = by.length - (to - from);
    const around = this.#added.find((addition) => addition.from <= from && to <= addition.to);
    if (around) around.to += grown;
    for (const addition of this.#added) {
      if (addition === around || addition.from < to) continue;
      addition.from += grown;
      addition.to += grown;
    }
    if (around) return;
    const start = from + by.indexOf(text);
    const added = this.#added
      .filter((addition) => addition.from < from)
      .map((addition) => this.text.slice(addition.from, addition.to));
    const before = this.text.slice(0, from).split('\n').length - added.join('').split('\n').length + 1;
    const [line = ''] = this.text.slice(this.text.lastIndexOf('\n', from - 1) + 1).split(/\r?\n/, 1);
    const isWithin = !by.includes('\n') && line.trim() !== '';
    this.#added.push({
      from: start,
      to: start + text.length,
      below: before,
      ...(isWithin && { within: true }),
    });
  }
}

/**
 * If the user chose a setting by line number, as in `--settings app.yaml:12`, returns its line number after
 * the edit.
 */
function shiftChosenLine(
  text: string,
  { from, by }: TextEdit,
  choice: string | undefined,
): string | undefined {
  if (choice === undefined || !/^\d+$/.test(choice)) return choice;
  const line = text.slice(0, from).split('\n').length;
  return line < Number(choice) ? String(Number(choice) + by.split('\n').length - 1) : choice;
}

/**
 * Returns whether reading the edited file gives the new value and leaves all other values unchanged. The new
 * setting must also be in the same container or block as the existing settings.
 */
function readsBackAsIntended(
  system: System,
  now: { readonly text: string; readonly source: SettingsFileReadOptions },
  before: LocatedSettings,
  { name, value }: { readonly name: string; readonly value: number },
): boolean {
  const valuesIn = ({ places }: LocatedSettings): Map<string, number | undefined> =>
    new Map(
      [...places].map(([setting, [match]]) => [setting, parseSettingValue(match!.entry.value, match!.bare)]),
    );
  try {
    const found = locateSettings(system, now.text, now.source);
    const expected = valuesIn(before).set(name, value);
    const values = valuesIn(found);
    const homes = new Set([...before.places.values()].flat().map(getMatchScopeId));
    const isAtHome = (match: SettingMatch): boolean => homes.size === 0 || homes.has(getMatchScopeId(match));
    return (
      found.places.get(name)!.every(isAtHome) &&
      values.size === expected.size &&
      [...expected].every(([setting, expectedValue]) => values.get(setting) === expectedValue)
    );
  } catch {
    return false;
  }
}
