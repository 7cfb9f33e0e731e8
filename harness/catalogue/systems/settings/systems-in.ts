/** Detects which systems a settings file configures, for when the user does not pass `--system`. */
import { basename } from 'node:path';
import { systems } from '../index.ts';
import type { System } from '../model/define.ts';
import { type ParsedSettingsFile, parseSettingsEntries } from './entries.ts';
import { applyLibraryNamesAndUnits, detectClientLibrary } from './libraries.ts';
import {
  endsWithWords,
  listSettingNamesAsWords,
  parseSettingName,
  type SettingMatch,
  splitKeyIntoWords,
} from './match.ts';
import { collectSettingMatches } from './matches.ts';

interface Claim {
  readonly name: string;
  readonly system: System;
  readonly matches: readonly SettingMatch[];
}

/**
 * Detects the systems that a text configures. Each inner array has one system name, or several if the text is
 * ambiguous.
 */
export function detectSystemsInText(
  text: string,
  path: string,
  read: ParsedSettingsFile = parseSettingsEntries(text),
): string[][] {
  // Punctuation is ignored, so that `socket.io` matches `socket-io`.
  const about = normalizeForSearch(`${basename(path)}\n${text}`);
  const isNamed = (name: string): boolean => about.includes(normalizeForSearch(stripVariantFromName(name)));
  // Entry paths are included, because some parsers generate keys that do not appear in the text.
  const words = new Set(
    [text, ...read.entries.flatMap(({ path: names }) => names)].flatMap(splitKeyIntoWords),
  );
  const allClaims = Object.entries(systems).map(([name, system]): Claim => {
    const isPossible = listAllNamesAsWords(applyLibraryNamesAndUnits(system, text)).some((nameWords) =>
      nameWords.every((word) => words.has(word)),
    );
    const matches = isPossible ? collectSettingMatches(system, text, read).matches : [];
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
      detectClientLibrary(system, text) !== undefined ||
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
    const families = Map.groupBy(named.length > 0 ? named : names, stripVariantFromName);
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
  return Object.keys(system.settings).flatMap((setting) => listSettingNamesAsWords(system, setting));
}

/** Returns a system's name without its variant: the part before the colon. */
export function stripVariantFromName(name: string): string {
  return name.split(':')[0]!;
}

/**
 * Scores how specific a match is: the number of words in the setting's name, without a unit such as `ms`. The
 * score is 0.5 higher if the key ends with exactly that name, including any unit.
 */
function scoreMatch({ name, entry }: SettingMatch): number {
  const isExact = endsWithWords(entry.path.flatMap(splitKeyIntoWords), splitKeyIntoWords(name));
  return parseSettingName(name).words.length + (isExact ? 0.5 : 0);
}

function collectOffsets(matches: readonly SettingMatch[]): ReadonlySet<number> {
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
