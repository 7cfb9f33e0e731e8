/** All values of a system in a text, before anybody has chosen among them. */
import type { System } from '../model/define.ts';
import { type BlockOf, blocksIn, inOwnBlocks } from './blocks.ts';
import { settingsOfCalls } from './calls.ts';
import type { Entries, FoundEntry } from './entries.ts';
import { unquoted } from './entry.ts';
import { asWrittenIn, libraryIn } from './libraries.ts';
import { type Match, matchesIn, wordsOf, wordsOfNames } from './match.ts';
import { endOfValue, hasPlainName, mentionsOf } from './mentions.ts';
import { parseValue } from './value.ts';
import { shorthandsIn, withVariables } from './variables.ts';

interface Matches {
  /** With the names and units that its settings have in this text. */
  readonly system: System;
  /** What they were found among. */
  readonly entries: Entries;
  readonly matches: readonly Match[];
}

export function matchesOf(usual: System, text: string, read: Entries): Matches {
  const system = asWrittenIn(usual, text);
  const options = settingsOfCalls(system, text, read);
  if (!options)
    return { system, entries: read, matches: effective(system, text, ownMatches(system, text, read)) };
  const entries = { entries: options, originOf: read.originOf };
  return { system, entries, matches: withVariables(text, matchesIn(system, options), [], read.originOf) };
}

/** Without general values that a specific one replaces, and with a doubt on those that the client library ignores. */
function effective(system: System, text: string, matches: readonly Match[]): Match[] {
  const { ignores = {} } = libraryIn(system, text) ?? {};
  const isFallback = ({ setting, name }: Match): boolean => system.settings[setting]!.fallback?.name === name;
  const specific = new Set(matches.filter((match) => !isFallback(match)).map(({ setting }) => setting));
  return matches.flatMap((match): Match[] => {
    const { setting, entry } = match;
    const { notIn = [] } = system.settings[setting]!.fallback ?? {};
    const isReplaced =
      specific.has(setting) || entry.path.flatMap(wordsOf).some((word) => notIn.includes(word));
    if (isFallback(match) && isReplaced) return [];
    const reason = ignores[setting];
    if (reason === undefined) return [match];
    return [{ ...match, entry: { ...entry, doubt: `has no effect here: ${reason}` } }];
  });
}

function ownMatches(system: System, text: string, entries: Entries): Match[] {
  const blockOf = blocksIn(text);
  const read = withoutOuter(inForce(matchesIn(system, entries.entries), blockOf))
    .filter(({ entry }) => hasPlainName(entry))
    .map((match) => tidied(text, match));
  const missing = Object.keys(system.settings).filter(
    (name) => !read.some(({ setting }) => setting === name),
  );
  const unread = missing.flatMap((name) => wordsOfNames(system, name));
  const isClient = libraryIn(system, text) !== undefined;
  const format = system.file?.format;
  // what looks like HOCON can be `const options = { heartbeat: 50 }`
  const isOwn = ({ syntax }: FoundEntry): boolean =>
    syntax !== 'braces' || format === 'hocon' || format === 'hcl';
  const known = isClient ? [] : entries.entries.filter(isOwn);
  const mentions = mentionsOf(text, unread, { ...entries, entries: known });
  const mentioned = matchesIn(system, mentions).flatMap((match): Match[] => {
    // a single word says enough only beside the library that has it
    const isEnough = isClient || wordsOf(match.name).length > 1;
    return isEnough ? [match] : isOption(text, match) ? [{ ...match, isSure: false }] : [];
  });
  const others = missing.flatMap((name) => {
    const all = mentioned.filter(({ setting }) => setting === name);
    return all.some(isReadable) ? all.filter(isReadable) : all.slice(0, 1);
  });
  const named = namedInCode(system, text, entries).filter(({ name }) => isClient || wordsOf(name).length > 1);
  return [...inOwnBlocks(withVariables(text, [...read, ...others], named, entries.originOf), blockOf)];
}

/** Every place that names a setting, whatever its value is. */
function namedInCode(system: System, text: string, entries: Entries): Match[] {
  const names = Object.keys(system.settings).flatMap((name) => wordsOfNames(system, name));
  // elsewhere, `&` ends a value, as in a URL
  const withoutPointers = text.replaceAll(/(?<=[:=(,][ \t]{0,40})&(?=\w)/g, ' ');
  const mentions = mentionsOf(withoutPointers, names, { ...entries, entries: [] });
  const known = new Set(mentions.map(({ key }) => key.to));
  const shorthands = libraryIn(system, text) ? shorthandsIn(text, entries.originOf) : [];
  return matchesIn(system, [...mentions, ...shorthands.filter(({ key }) => !known.has(key.to))]);
}

function isReadable({ entry, bare }: Match): boolean {
  return parseValue(entry.value, bare) !== undefined;
}

/** Whether it has a number in a list of a program, as in `{ host: 'a', heartbeat: 50 }`. */
function isOption(text: string, match: Match): boolean {
  const { key, value } = match.entry;
  const before = text.slice(Math.max(0, key.from - 200), key.from);
  return /[[({,]\s*["']?$/.test(before) && /\d/.test(value) && isReadable(match);
}

/** `PERIOD=--node-monitor-period=5s` has the setting twice: only the inner one has the value. */
function withoutOuter(matches: readonly Match[]): Match[] {
  const outer = new Set<Match>();
  for (const same of Map.groupBy(matches, ({ setting }) => setting).values()) {
    const sorted = same.toSorted((a, b) => a.entry.from - b.entry.from || b.entry.to - a.entry.to);
    sorted.forEach((match, i) => {
      const next = sorted[i + 1]?.entry;
      if (next && next.to <= match.entry.to) outer.add(match);
    });
  }
  return matches.filter((match) => !outer.has(match));
}

/** Without what closes the block around the value, as in `{ "timeout": 10 }, // s`. */
function tidied(text: string, match: Match): Match {
  const { entry, bare } = match;
  if (parseValue(entry.value, bare) !== undefined || text.slice(entry.from, entry.to) !== entry.value)
    return match;
  const from = entry.from + /^(?:=>\s*)?/.exec(entry.value)![0].length;
  const span = unquoted(text, { from, to: Math.min(entry.to, endOfValue(text, from)) });
  const value = text.slice(span.from, span.to);
  if (parseValue(value, bare) === undefined) return match;
  return { ...match, entry: { ...entry, ...span, value, whole: { ...entry.whole, to: span.to } } };
}

/** Of several definitions of the same thing, the last one counts. */
function inForce(matches: readonly Match[], blockOf: BlockOf): Match[] {
  const last = new Map<string, Match>();
  const repeated = Map.groupBy(matches, ({ setting }) => setting);
  for (const match of matches) {
    const { owner, around, path, unless, value } = match.entry;
    const block = repeated.get(match.setting)!.length > 1 ? blockOf(match.entry) : '';
    const id = JSON.stringify([match.setting, owner, around, path.join('.').toLowerCase(), block]);
    const before = last.get(id);
    // `a = ${?B}` changes nothing if B is not set
    const isOptional = unless !== undefined && unless === value;
    last.delete(id);
    last.set(id, before && isOptional ? { ...before, entry: { ...before.entry, unless } } : match);
  }
  return withoutCopies([...last.values()]);
}

/** An anchor of YAML gives one value several names. What only holds the anchor is no place of its own. */
function withoutCopies(matches: readonly Match[]): Match[] {
  const copied = new Set(matches.filter(({ entry }) => entry.inherited).map(({ entry }) => entry.from));
  return matches.filter(
    ({ entry }) =>
      entry.inherited || !copied.has(entry.from) || entry.owner.some(({ kind }) => kind !== 'object'),
  );
}
