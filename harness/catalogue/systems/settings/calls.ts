/** In programs, settings are options of a call, such as `new Worker('mail', send, { lockDuration: 60_000 })`. */
import type { System } from '../model/define.ts';
import type { Entries, FoundEntry } from './entries.ts';
import type { Owner, TextRange } from './entry.ts';
import { wordsOfNames } from './match.ts';
import { mentionsOf } from './mentions.ts';

/** Each call with its own settings, or undefined if this is no such program. */
export function settingsOfCalls(system: System, text: string, read: Entries): FoundEntry[] | undefined {
  const { call, settings } = system;
  const names = Object.keys(settings).flatMap((name) => wordsOfNames(system, name));
  const calls = call === undefined ? [] : callsIn(text, call);
  if (calls.length === 0) return undefined;
  const mentions = mentionsOf(text, names, { ...read, entries: [] });
  return calls.flatMap((one): FoundEntry[] => {
    const owner: readonly Owner[] = [{ kind: 'call', name: one.name }];
    const inside = mentions.filter(({ from }) => one.from < from && from < one.to);
    const place = { from: one.from, to: one.from };
    const itself: FoundEntry = {
      path: [call!],
      around: [],
      owner,
      syntax: 'json',
      value: '',
      ...place,
      key: place,
      whole: place,
      ...read.originOf(one.from),
    };
    // a comma is between them, as in JSON
    return [
      itself,
      ...inside.map(({ loose: _, ...entry }) => ({ ...entry, owner, syntax: 'json' as const })),
    ];
  });
}

const TEXT_OR_BRACKET =
  /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`|\/\/[^\n]*|\/\*[\s\S]*?\*\/|[()]/g;

/** @param call such as `new Worker` */
function callsIn(text: string, call: string): (TextRange & { readonly name: string })[] {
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
