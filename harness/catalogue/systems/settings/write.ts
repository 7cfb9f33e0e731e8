/** Changes exactly the values that were read, or adds a setting beside them. Everything else in the file stays as it is. */
import type { System, Values } from '../model/define.ts';
import { addSetting } from './add/index.ts';
import { homeOf } from './choose.ts';
import { type AddingEdit, type Edit, edited, hasOnlySetting } from './entry.ts';
import { type Found, findSettings, type SettingsSource } from './find.ts';
import type { Match } from './match.ts';
import { isKubectlDescribe } from './syntax/kubectl-describe.ts';
import { parseValue, shown, writeValue } from './value.ts';

export interface ChangedSettings {
  /** The whole file with all changes. */
  readonly text: string;
  /** Only the settings themselves, because passwords can be beside them. */
  readonly replaced: readonly { readonly line: number; readonly before: string; readonly after: string }[];
  /** Settings that the file did not have. */
  readonly missing: readonly Addition[];
  /** What people must change themselves. The text lacks it. */
  readonly notes: readonly string[];
}

interface Addition {
  readonly text: string;
  /** It comes below this line, counted from 1. */
  readonly below: number;
  /** It is a part of this line. */
  readonly within?: true;
}

export function changeSettings(
  system: System,
  text: string,
  changes: Values,
  source: SettingsSource = { path: 'settings' },
): ChangedSettings {
  // only this file is changed, not those that it includes
  const own = { ...source, beside: undefined };
  const found = findSettings(system, text, own);
  const names = Object.keys(changes);
  const usual = (name: string): string => writeValue(system.settings[name]!, changes[name]!);
  if (names.length > 0 && isKubectlDescribe(text)) {
    const change = names.map((name) => `${name} to ${usual(name)}`).join(' and ');
    const notes = [`Set ${change} in the manifest: this file is only the output of kubectl describe.`];
    return { text, replaced: [], missing: [], notes };
  }
  const fixed = names.flatMap((name) => elsewhere(found, name) ?? []);
  const present = names.flatMap((name) =>
    ownPlaces(found, name).map((match) => ({ match, value: changes[name]! })),
  );
  const edits = present.map(({ match, value }): Edit => {
    const { from, to, value: before } = match.entry;
    return { from, to, by: writeValue(system.settings[match.setting]!, value, before, match.bare) };
  });
  const replaced = present.map(({ match }, i) => {
    const { from, to, by } = edits[i]!;
    return {
      line: match.entry.line,
      before: alone(text, match, text.slice(from, to)),
      after: alone(text, match, by),
    };
  });
  const missing = names.filter((name) => !elsewhere(found, name) && ownPlaces(found, name).length === 0);
  // from the end, so that the other places stay valid
  const additions = new Additions(edits.toSorted((a, b) => b.from - a.from).reduce(edited, text), own);
  const failed = missing.filter((name) => !additions.add(system, name, changes[name]!));
  const replacing = source.beside && replacedLater(system, additions.text, changes, source);
  if (replacing) {
    const notes = [
      `Set ${replacing.setting} to ${usual(replacing.setting)} in ${replacing.entry.file}, which takes precedence.`,
    ];
    return { text, replaced: [], missing: [], notes };
  }
  return {
    text: additions.text,
    replaced: replaced.toSorted((a, b) => a.line - b.line),
    missing: additions.list(),
    notes: [
      ...fixed.map(({ setting, entry: { line, value, readOnly } }) => {
        if (readOnly !== undefined)
          return `Line ${line} cannot be changed automatically, because ${readOnly}. Set ${setting} to ${usual(setting)} manually.`;
        const origin = shown(value) ?? 'its value';
        return `Line ${line} cannot be changed automatically. Set ${setting} to ${usual(setting)} where ${origin} is defined.`;
      }),
      ...(failed.length > 0
        ? [byHand(system, Object.fromEntries(failed.map((name) => [name, usual(name)])))]
        : []),
    ],
  };
}

/** For people, where flatline cannot. */
function byHand(
  { call, programs, settings, file }: System,
  values: Readonly<Record<string, string>>,
): string {
  const all = Object.entries(values);
  const change = `Set ${all.map(([name, value]) => `${name} to ${value}`).join(' and ')} manually`;
  if (call !== undefined)
    return `${change}: add ${all.map(([name, value]) => `${name}: ${value}`).join(', ')} to the options of each ${call}() that needs it.`;
  if (programs === undefined || file?.format !== 'flags')
    return `${change}: flatline found no safe place for it in this file.`;
  const flags = all.map(([name, value]) => `--${settings[name]!.path[0] ?? name}=${value}`);
  return `${change}: add ${flags.join(' ')} if your program supports these flags. Many programs refuse to start with them and need the change in their source code.`;
}

/** A value of a file that is included below the changed one. */
function replacedLater(
  system: System,
  text: string,
  changes: Values,
  source: SettingsSource,
): Match | undefined {
  const { places } = findSettings(system, text, source);
  return Object.keys(changes)
    .flatMap((name) => places.get(name) ?? [])
    .find(({ entry }) => entry.file);
}

/** Its value is set somewhere else, or nobody can read it. */
function elsewhere({ places, unclear }: Found, name: string): Match | undefined {
  return (
    unclear.get(name)?.match ??
    places
      .get(name)
      ?.find(
        ({ entry, bare }) =>
          entry.readOnly !== undefined ||
          entry.unless === entry.value ||
          parseValue(entry.value, bare) === undefined,
      )
  );
}

/** None if the value belongs to a block that others use too: then the setting gets a value of its own. */
function ownPlaces(found: Found, name: string): readonly Match[] {
  const places = elsewhere(found, name) ? [] : (found.places.get(name) ?? []);
  const isShared = places.some(
    ({ entry }) =>
      entry.inherited &&
      found.text.entries.some(
        (one) =>
          one.from === entry.from &&
          !/^(?:x-|\.)/.test(one.path[0]!) &&
          !places.some((place) => place.entry === one),
      ),
  );
  return isShared ? [] : places;
}

/** The setting as the file has it, without anything else of its line. */
function alone(text: string, { entry }: Match, value: string): string {
  if (!hasOnlySetting(text, entry)) return `${entry.path.at(-1)}: ${value}`;
  const { whole, from, to } = entry;
  return (text.slice(whole.from, from) + value + text.slice(to, whole.to)).replaceAll(/\s+/g, ' ');
}

/** New settings, added one after another, so that two can share a new block. */
class Additions {
  text: string;
  #source: SettingsSource;
  readonly #added: { from: number; to: number; readonly below: number; readonly within?: true }[] = [];

  constructor(text: string, source: SettingsSource) {
    this.text = text;
    this.#source = source;
  }

  /** Returns false, and changes nothing, if the result would not be read as intended. */
  add(system: System, name: string, value: number): boolean {
    const found = findSettings(system, this.text, this.#source);
    // from the end, so that the other places stay valid
    const edits = addSetting(system, { path: this.#source.path, text: this.text }, found, {
      name,
      value,
    }).toSorted((a, b) => b.from - a.from);
    const text = edits.reduce(edited, this.text);
    const choice = edits.reduce((line, edit) => movedLine(this.text, edit, line), this.#source.choice);
    const source = { ...this.#source, choice };
    if (edits.length === 0 || !hasBecome(system, { text, source }, found, { name, value })) return false;
    for (const edit of edits) this.#remember(edit);
    this.text = text;
    this.#source = source;
    return true;
  }

  list(): Addition[] {
    return this.#added.map(({ from, to, ...place }) => ({ text: this.text.slice(from, to), ...place }));
  }

  #remember({ from, to, by, text }: AddingEdit): void {
    const grown = by.length - (to - from);
    const around = this.#added.find((one) => one.from <= from && to <= one.to);
    if (around) around.to += grown;
    for (const one of this.#added) {
      if (one === around || one.from < to) continue;
      one.from += grown;
      one.to += grown;
    }
    if (around) return;
    const start = from + by.indexOf(text);
    const added = this.#added
      .filter((one) => one.from < from)
      .map((one) => this.text.slice(one.from, one.to));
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

/** A chosen line moves down if something is added above it. */
function movedLine(text: string, { from, by }: Edit, choice: string | undefined): string | undefined {
  if (choice === undefined || !/^\d+$/.test(choice)) return choice;
  const line = text.slice(0, from).split('\n').length;
  return line < Number(choice) ? String(Number(choice) + by.split('\n').length - 1) : choice;
}

/** Whether the file now has this value, for the same programs, and all others as before. */
function hasBecome(
  system: System,
  now: { readonly text: string; readonly source: SettingsSource },
  before: Found,
  { name, value }: { readonly name: string; readonly value: number },
): boolean {
  const valuesIn = ({ places }: Found): Map<string, number | undefined> =>
    new Map([...places].map(([setting, [match]]) => [setting, parseValue(match!.entry.value, match!.bare)]));
  try {
    const found = findSettings(system, now.text, now.source);
    const expected = valuesIn(before).set(name, value);
    const values = valuesIn(found);
    const homes = new Set([...before.places.values()].flat().map(homeOf));
    const isAtHome = (match: Match): boolean => homes.size === 0 || homes.has(homeOf(match));
    return (
      found.places.get(name)!.every(isAtHome) &&
      values.size === expected.size &&
      [...expected].every(([setting, one]) => values.get(setting) === one)
    );
  } catch {
    return false;
  }
}
