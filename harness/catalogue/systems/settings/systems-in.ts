/** Detects which systems a settings file configures, for when the user does not pass `--system`. */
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

/**
 * Detects the systems that a text configures. Each inner array has one system name, or several if the text is
 * ambiguous.
 */
export function systemsIn(text: string, path: string, read: Entries = readEntries(text)): string[][] {
  // Punctuation is ignored, so that `socket.io` matches `socket-io`.
  const about = normalizeForSearch(`${basename(path)}\n${text}`);
  const isNamed = (name: string): boolean => about.includes(normalizeForSearch(familyOf(name)));
  // Entry paths are included, because some parsers generate keys that do not appear in the text.
  const words = new Set([text, ...read.entries.flatMap(({ path: names }) => names)].flatMap(wordsOf));
  const allClaims = Object.entries(systems).map(([name, system]): Claim => {
    const isPossible = listAllNamesAsWords(asWrittenIn(system, text)).some((nameWords) =>
      nameWords.every((word) => words.has(word)),
    );
    const matches = isPossible ? matchesOf(system, text, read).matches : [];
    return { name, system, matches: matches.filter(({ isSure }) => isSure) };
  });
  const closest = new Map<number, number>();
  for (const match of allClaims.flatMap(({ matches }) => matches))
    closest.set(match.entry.from, Math.max(closest.get(match.entry.from) ?? 0, scoreMatch(match)));
  const claims = allClaims.flatMap((claim): Claim[] => {
    const matches = claim.matches.filter((match) => scoreMatch(match) === closest.get(match.entry.from));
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
      matches.some((match) => scoreMatch(match) > 3),
  );
  // A one-word match such as `timeout` appears in all kinds of files, so it is not enough.
  const isLikely = ({ matches }: Claim): boolean => matches.some((match) => scoreMatch(match) > 2);
  const best = sure.length > 0 ? sure : whole.filter(isLikely);
  const claimsByOffsets = Map.groupBy(best, ({ system, matches }) =>
    matches.length > 0 ? [...collectOffsets(matches)].join() : String(system.inUse),
  );
  return Array.from(claimsByOffsets.values(), (rivals) => {
    const names = rivals.map(({ name }) => name);
    const named = names.filter(isNamed);
    const families = Map.groupBy(named.length > 0 ? named : names, familyOf);
    // Variants with the same settings differ only in their defaults, so one variant per system is reported.
    return Array.from(
      families.values(),
      (variants) => variants.find((variant) => systems[variant]!.recognized?.test(text)) ?? variants[0]!,
    );
  });
}

function normalizeForSearch(text: string): string {
  return text.toLowerCase().replaceAll(/[^a-z\d\n]/g, '');
}

function listAllNamesAsWords(system: System): readonly (readonly string[])[] {
  return Object.keys(system.settings).flatMap((setting) => wordsOfNames(system, setting));
}

/** Returns a system's name without its variant: the part before the colon. */
export function familyOf(name: string): string {
  return name.split(':')[0]!;
}

/** Scores a match by the number of words in the matched name, plus 0.5 if the unit suffix matches too. */
function scoreMatch({ name, entry }: Match): number {
  const isExact = endsWith(entry.path.flatMap(wordsOf), wordsOf(name));
  return nameOf(name).words.length + (isExact ? 0.5 : 0);
}

function collectOffsets(matches: readonly Match[]): ReadonlySet<number> {
  return new Set(matches.map(({ entry }) => entry.from));
}

function isPartOf(claim: Claim, other: Claim): boolean {
  const claimOffsets = collectOffsets(claim.matches);
  const otherOffsets = collectOffsets(other.matches);
  return (
    claimOffsets.size > 0 &&
    claimOffsets.size < otherOffsets.size &&
    [...claimOffsets].every((place) => otherOffsets.has(place))
  );
}
