/**
 * Looks for settings that the parsers may have missed, in a file of any format. The sign is a number that was
 * not read, next to a word such as "timeout" or "heartbeat".
 */
import type { UnparsedLine } from '../../../base/unread.ts';
import type { System } from '../model/define.ts';
import { blankOutComments } from './comments.ts';
import type { TextRange } from './entry.ts';
import type { LocatedSettings, SettingsFileReadOptions } from './find.ts';
import { applyLibraryNamesAndUnits } from './libraries.ts';
import { type NumberWithKeyContext, scanNumbersWithKeys } from './quantities.ts';
import { FuzzySettingMatcher } from './resemblance.ts';
import { findTemplateInserts } from './template-inserts.ts';

/** A line that looks like a timing setting but was not read. */
export interface UnreadSettingLine extends UnparsedLine {
  /** The setting that the line resembles most, if any. */
  readonly setting: string | undefined;
}

/**
 * Finds the lines that look like timing settings but were not read, with one result per line. Lines with
 * numbers come first, in file order. Template lines that insert whole blocks, as in a Helm chart, come last.
 */
export function findUnreadSettingLines(
  system: System,
  found: LocatedSettings,
  source: SettingsFileReadOptions,
): UnreadSettingLine[] {
  const { wholeText, places, used } = found;
  const { path, given = {} } = source;
  const resemblance = new FuzzySettingMatcher(applyLibraryNamesAndUnits(system, wholeText));
  const uncommented = blankOutComments(wholeText);
  const quantities = [...scanNumbersWithKeys(uncommented)];
  const isUsed = createRangeLookup(wholeText, used);
  const inForce = [...places.values()].flat();
  const isInForce = createRangeLookup(
    wholeText,
    inForce.map(({ entry }) => entry),
  );
  const read = quantities.filter(({ at }) => isInForce(at));
  const readBlocks = new Set(read.map(({ block }) => block));
  const readAmounts = new Set(read.map(({ amount }) => amount));

  const couldChangeAnswer = (
    settings: readonly string[],
    { amount, block }: NumberWithKeyContext,
  ): boolean => {
    if (settings.length === 0 || settings.some((setting) => setting in given)) return false;
    if (settings.some((setting) => !places.has(setting))) return true;
    // If a setting was read from this block, a different number in the same block may override it.
    return readBlocks.has(block) && amount !== undefined && !readAmounts.has(amount);
  };

  const byLine = new Map<string, UnreadSettingLine>();
  for (const quantity of quantities) {
    const { at, amount, keys, context, block } = quantity;
    if (isUsed(at) || keys.some((key) => isUsed(key.at))) continue;
    const isInReadBlock = block !== undefined && readBlocks.has(block);
    const resembled = keys.map(({ name: key }) => {
      const around = context.slice(0, context.includes(key) ? context.lastIndexOf(key) : undefined);
      return { key, settings: resemblance.settingsLike({ key, context: around, isInReadBlock }) };
    });
    const named =
      resembled.find(({ settings }) => settings.length > 0) ??
      resembled.find(({ key }) => resemblance.hasTimingWord(key));
    if (!named) continue;
    const { key, settings } = named;
    const isDecisive = couldChangeAnswer(settings, quantity);
    const isRepetition = settings.length > 0 && readAmounts.has(amount);
    if (!isDecisive && (amount === undefined || isRepetition || !resemblance.hasTimingWord(key))) continue;
    const { file = path, line } = found.text.originOf(at);
    const place = `${file}:${line}`;
    if (byLine.has(place) && (byLine.get(place)!.isDecisive || !isDecisive)) continue;
    const setting = settings.find((name) => !places.has(name)) ?? settings[0];
    // Only the key and the number are reported, because the rest of the line could contain a password.
    byLine.set(place, { file, line, text: `${key}=${quantity.written}`, isDecisive, setting });
  }
  for (const { at, written, block } of findTemplateInserts(uncommented)) {
    const setting = resemblance.settingsOwnedBy(block).find((name) => !places.has(name) && !(name in given));
    if (setting === undefined) continue;
    const { file = path, line } = found.text.originOf(at);
    byLine.set(`${file}:${line}`, { file, line, text: `${block}: ${written}`, isDecisive: true, setting });
  }
  return [...byLine.values()];
}

/** Returns a function that tests whether an offset is in one of the ranges. */
function createRangeLookup(text: string, ranges: readonly TextRange[]): (at: number) => boolean {
  const isCovered = new Uint8Array(text.length);
  for (const { from, to } of ranges) isCovered.fill(1, from, to);
  return (at) => isCovered[at] === 1;
}
