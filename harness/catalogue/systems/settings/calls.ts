/**
 * Finds settings that a program passes as options of a call, such as `new Worker('mail', send, {
 * lockDuration: 60_000 })`.
 */
import type { System } from '../model/define.ts';
import type { LocatedEntry, ParsedSettingsFile } from './entries.ts';
import type { SettingOwner, TextRange } from './entry.ts';
import { listSettingNamesAsWords } from './match.ts';
import { findSettingMentions } from './mentions.ts';

/**
 * Finds each call that takes the system's settings, such as `new Worker(…)`. Returns an entry for each call,
 * followed by entries for the settings among its options. Returns undefined if the text has no such call.
 */
export function findSettingsInCallOptions(
  system: System,
  text: string,
  read: ParsedSettingsFile,
): LocatedEntry[] | undefined {
  const { call, settings } = system;
  const names = Object.keys(settings).flatMap((name) => listSettingNamesAsWords(system, name));
  const calls = call === undefined ? [] : findCalls(text, call);
  if (calls.length === 0) return undefined;
  const mentions = findSettingMentions(text, names, { ...read, entries: [] });
  return calls.flatMap((callSite): LocatedEntry[] => {
    const owner: readonly SettingOwner[] = [{ kind: 'call', name: callSite.name }];
    const inside = mentions.filter(({ from }) => callSite.from < from && from < callSite.to);
    const place = { from: callSite.from, to: callSite.from };
    const callEntry: LocatedEntry = {
      path: [call!],
      around: [],
      owner,
      syntax: 'json',
      value: '',
      ...place,
      key: place,
      whole: place,
      ...read.originOf(callSite.from),
    };
    // Options are separated by commas, so they are edited like JSON.
    return [
      callEntry,
      ...inside.map(({ loose: _, ...entry }) => ({ ...entry, owner, syntax: 'json' as const })),
    ];
  });
}

const TEXT_OR_BRACKET =
  /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`|\/\/[^\n]*|\/\*[\s\S]*?\*\/|[()]/g;

/**
 * Finds the argument list of each call, and names the call after its first argument.
 * @param call The callee, such as `new Worker`.
 */
function findCalls(text: string, call: string): (TextRange & { readonly name: string })[] {
  const start = new RegExp(
    String.raw`\b${call.replace(' ', String.raw`\s+`)}\s*(?:<[^()]{0,200}>)?\s*\(`,
    'g',
  );
  return Array.from(text.matchAll(start), ({ 0: { length }, index }) => {
    const from = index + length;
    const [, , name = call] = /^\s*(["'`]?)([\w.:-]+)\1/.exec(text.slice(from, from + 200)) ?? [];
    let depth = 1;
    for (const token of text.slice(from).matchAll(TEXT_OR_BRACKET)) {
      if (token[0] === '(') depth++;
      else if (token[0] === ')' && --depth === 0) return { name, from, to: from + token.index };
    }
    return { name, from, to: text.length };
  });
}
