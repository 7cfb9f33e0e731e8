/** The systems that a settings file is about, for people who have not named one. */
import { basename } from 'node:path';
import { systems } from '../index.ts';
import type { System } from '../model/define.ts';
import { type Entries, readEntries } from './entries.ts';
import { asWrittenIn, libraryIn } from './libraries.ts';
import { endsWith, type Match, nameOf, wordsOf, wordsOfNames } from './match.ts';
import { matchesOf } from './matches.ts';

interface Claim {
  readonly name: string;
  readonly system: System;
  readonly matches: readonly Match[];
}

/** Each has the name of one system, or of several if only people can tell which one is meant. */
export function systemsIn(text: string, path: string, read: Entries = readEntries(text)): string[][] {
  // `socket.io` is `socket-io`
  const about = plain(`${basename(path)}\n${text}`);
  const isNamed = (name: string): boolean => about.includes(plain(familyOf(name)));
  // some readers give names of their own
  const words = new Set([text, ...read.entries.flatMap(({ path: names }) => names)].flatMap(wordsOf));
  const all = Object.entries(systems).map(([name, system]): Claim => {
    const isPossible = namesIn(asWrittenIn(system, text)).some((one) => one.every((word) => words.has(word)));
    const matches = isPossible ? matchesOf(system, text, read).matches : [];
    return { name, system, matches: matches.filter(({ isSure }) => isSure) };
  });
  const closest = new Map<number, number>();
  for (const match of all.flatMap(({ matches }) => matches))
    closest.set(match.entry.from, Math.max(closest.get(match.entry.from) ?? 0, closenessOf(match)));
  const claims = all.flatMap((claim): Claim[] => {
    const matches = claim.matches.filter((match) => closenessOf(match) === closest.get(match.entry.from));
    return matches.length > 0 || claim.system.inUse?.test(text) ? [{ ...claim, matches }] : [];
  });
  const whole = claims.filter(
    (claim) =>
      !claims.some((other) => isPartOf(claim, other) && (isNamed(other.name) || !isNamed(claim.name))),
  );
  const sure = whole.filter(
    ({ name, system, matches }) =>
      isNamed(name) ||
      system.inUse?.test(text) ||
      libraryIn(system, text) !== undefined ||
      matches.some((match) => closenessOf(match) > 3),
  );
  // a single word, such as `timeout`, is in files of any kind
  const isLikely = ({ matches }: Claim): boolean => matches.some((match) => closenessOf(match) > 2);
  const best = sure.length > 0 ? sure : whole.filter(isLikely);
  const same = Map.groupBy(best, ({ system, matches }) =>
    matches.length > 0 ? [...placesOf(matches)].join() : String(system.inUse),
  );
  return Array.from(same.values(), (rivals) => {
    const names = rivals.map(({ name }) => name);
    const named = names.filter(isNamed);
    const families = Map.groupBy(named.length > 0 ? named : names, familyOf);
    // variants with the same settings differ in their defaults
    return Array.from(
      families.values(),
      (variants) => variants.find((one) => systems[one]!.recognized?.test(text)) ?? variants[0]!,
    );
  });
}

function plain(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z\d\n]/g, '');
}

function namesIn(system: System): readonly (readonly string[])[] {
  return Object.keys(system.settings).flatMap((setting) => wordsOfNames(system, setting));
}

export function familyOf(name: string): string {
  return name.split(':')[0]!;
}

/** Words that a name shares with the written one, and half a word more if its unit is the same. */
function closenessOf({ name, entry }: Match): number {
  const isExact = endsWith(entry.path.flatMap(wordsOf), wordsOf(name));
  return nameOf(name).words.length + (isExact ? 0.5 : 0);
}

function placesOf(matches: readonly Match[]): ReadonlySet<number> {
  return new Set(matches.map(({ entry }) => entry.from));
}

function isPartOf(claim: Claim, other: Claim): boolean {
  const own = placesOf(claim.matches);
  const all = placesOf(other.matches);
  return own.size > 0 && own.size < all.size && [...own].every((place) => all.has(place));
}
