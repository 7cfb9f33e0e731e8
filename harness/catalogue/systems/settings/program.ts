/** Programs that share settings but not their defaults, such as controllers of Kubernetes: whose defaults are in force? */
import { absentFrom, type System, type Values } from '../model/define.ts';
import type { Found } from './find.ts';
import { writeValue } from './value.ts';

interface Defaults {
  readonly values: Values;
  /** Where they come from, if that is not obvious. */
  readonly note?: string;
}

/** @param given values that replace those of the file */
export function defaultsFor(system: System, found: Found, given: Values): Defaults {
  const usual = { values: absentFrom(system) };
  // a variant with other settings is another failure detector of the same program
  const editions = Object.values(system.variants ?? {}).filter(
    ({ programs, settings }) =>
      programs !== undefined && Object.keys(system.settings).every((name) => name in settings),
  );
  const missing = Object.keys(system.settings).filter(
    (name) => !found.places.has(name) && given[name] === undefined,
  );
  if (editions.length === 0 || missing.length === 0) return usual;
  const started = startedIn(found);
  const isStarted = (one: System): boolean => isAmong(one, started);
  const listed = (values: Values): string =>
    missing.map((name) => `${name} ${writeValue(system.settings[name]!, values[name]!)}`).join(', ');
  const edition = editions.find(isStarted);
  if (edition) {
    const values = absentFrom(edition);
    return {
      values,
      note: `Not set in the file, so using the defaults of ${edition.title}: ${listed(values)}.`,
    };
  }
  if (isStarted(system) || (found.places.size === 0 && started.length === 0)) return usual;
  const note = `Not set in the file, so using the defaults of ${system.programs![0]}: ${listed(usual.values)}. If your program has different defaults, pass them with --system.`;
  return { ...usual, note };
}

function isAmong({ programs = [] }: System, started: readonly string[]): boolean {
  return programs.some((program) => started.some((text) => text.includes(program)));
}

/** Whether the flags of a system can be added: other programs may lack them, and refuse to start with one that they do not know. */
export function hasKnownFlags(system: System, text: string, found: Found): boolean {
  if (system.programs === undefined) return false;
  const started = startedIn(found);
  const known = [system, ...Object.values(system.variants ?? {})];
  return known.some((one) => isAmong(one, started.length > 0 ? started : [text]));
}

/** Names of the containers that have the settings, and their images. If none has any: of all containers. */
function startedIn({ places, text }: Found): string[] {
  const having = [...places.values()].flat().map(({ entry }) => entry);
  const owners = (having.length > 0 ? having : text.entries).map(({ owner }) => owner);
  const theirs = new Set(owners.map((owner) => JSON.stringify(owner)));
  const images = text.entries.filter(
    ({ path, owner }) => path.at(-1) === 'image' && theirs.has(JSON.stringify(owner)),
  );
  return [...new Set([...owners.flat().map(({ name }) => name), ...images.map(({ value }) => value)])];
}
