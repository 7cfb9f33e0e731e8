/**
 * Finds settings that a program passes as options of a call, such as `new Worker('mail', send, {
 * lockDuration: 60_000 })`.
 */
import type { System } from '../model/define.ts';
import type { Entries, FoundEntry } from './entries.ts';
import type { Owner, TextRange } from './entry.ts';
import { wordsOfNames } from './match.ts';
import { mentionsOf } from './mentions.ts';

/**
 * Returns an entry for each occurrence of `system.call` in the text, followed by the settings among its
 * options. Returns undefined if the text has no such call.
 */
export function settingsOfCalls(system: System, text: string, read: Entries): FoundEntry[] | undefined {
  const { call, settings } = system;
  const names = Object.keys(settings).flatMap((name) => wordsOfNames(system, name));
  const calls = call === undefined ? [] : findCalls(text, call);
  if (calls.length === 0) return undefined;
  const mentions = mentionsOf(text, names, { ...read, entries: [] });
  return calls.flatMap((callSite): FoundEntry[] => {
    const owner: readonly Owner[] = [{ kind: 'call', name: callSite.name }];
    const inside = mentions.filter(({ from }) => callSite.from < from && from < callSite.to);
    const place = { from: callSite.from, to: callSite.from };
    const callEntry: FoundEntry = {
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
