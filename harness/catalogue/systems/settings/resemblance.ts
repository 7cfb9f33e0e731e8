/** Which settings of a system a name resembles: by its words, in any spelling, order or nesting. */

import { systems } from '../index.ts';
import type { System } from '../model/define.ts';
import { FILLERS, nameOfSystem, namesOf, UNIT_WORDS, wordsOf } from './match.ts';
import { familyOf } from './systems-in.ts';

/** A name in a file. */
export interface NameInContext {
  readonly key: string;
  /** The names around it, the nearest last. */
  readonly context: readonly string[];
  /** A setting was read from its block. */
  readonly isInReadBlock: boolean;
}

interface SettingName {
  readonly setting: string;
  readonly words: ReadonlySet<string>;
  /** The words of the block that has the setting: `livenessProbe`, `failure-detector`. */
  readonly ownerWords: ReadonlySet<string>;
}

const SYNONYMS = new Map(
  Object.entries({
    interval: 'period frequency freq every',
    timeout: 'timeouts tmo expiry expiration',
    threshold: 'retries attempts tries',
    failure: 'failures fail fails failed',
    heartbeat: 'heartbeats hb',
    election: 'elect',
  }).flatMap(([word, others]) => wordsOf(others).map((other) => [other, word] as const)),
);

const TIMING_WORDS = new Set(
  wordsOf('timeout interval threshold session lease heartbeat keepalive ttl deadline ping election'),
);
/** At the end of a name: `SESSION_SECRET`, `heartbeat_port`. */
const NOT_TIMES = new Set(wordsOf('secret password pass token key id port size bytes enabled'));
/** Alone, these are in files of any kind. */
const COMMON_WORDS = new Set(
  wordsOf(
    `timeout interval threshold time ttl token priority max min limit size version duration retry wait check start
    cluster server node group task manager scheduler workers leader client consumer network storage store failure`,
  ),
);
const NEUTRAL_WORDS = new Set([
  ...FILLERS,
  ...Object.keys(UNIT_WORDS),
  ...wordsOf('value in of the num count number second millisecond msec d x'),
]);
/** Probes have other timers besides those that detect a failure. */
const OTHER_PURPOSES = new Set(wordsOf('success healthy initial startup termination'));

export class Resemblance {
  readonly #names: readonly SettingName[];
  readonly #systemWords: ReadonlySet<string>;
  readonly #vocabulary: ReadonlySet<string>;
  /** Names of settings of the system's other failure detectors. */
  readonly #variantNames: readonly (readonly string[])[];
  readonly #compoundPart: RegExp;
  readonly #wordsByName = new Map<string, readonly string[]>();

  constructor(system: System) {
    const family = familyOf(nameOfSystem(system));
    const prefixes = [...(system.prefixes ?? []), ...(systems[family]?.prefixes ?? [])];
    const written = Object.entries(system.settings).flatMap(([setting, definition]) =>
      namesOf(setting, definition).map((name) => ({ setting, name })),
    );
    this.#systemWords = new Set([...wordsOf(family), ...prefixes.filter((word) => isAlias(word, family))]);
    this.#names = written.map(({ setting, name }) => ({
      setting,
      words: this.#withoutSystem(significantWords(name)),
      ownerWords: this.#withoutSystem(significantWords(ownerOf(name))),
    }));
    this.#vocabulary = new Set([
      ...this.#systemWords,
      ...prefixes.flatMap(significantWords),
      ...this.#names.flatMap(({ words }) => [...words]),
    ]);
    const ownNames = new Set(written.map(({ name }) => significantWords(name).join()));
    this.#variantNames = Object.entries(systems)
      .filter(([name]) => familyOf(name) === family)
      .flatMap(([, variant]) => Object.entries(variant.settings))
      .flatMap(([setting, definition]) => namesOf(setting, definition).map(significantWords))
      .filter((words) => words.length > 1 && !ownNames.has(words.join()));
    const parts = [...this.#vocabulary, ...TIMING_WORDS, ...SYNONYMS.keys(), ...Object.keys(UNIT_WORDS)];
    this.#compoundPart = new RegExp(parts.toSorted((a, b) => b.length - a.length).join('|'), 'g');
  }

  hasTimingWord(key: string): boolean {
    const words = this.#wordsOf(key);
    return words.some((word) => TIMING_WORDS.has(word)) && !NOT_TIMES.has(words.at(-1)!);
  }

  /** The settings that belong in a block of this name, such as `livenessProbe`. */
  settingsOwnedBy(block: string): string[] {
    const words = [...this.#withoutSystem(this.#wordsOf(block))];
    const owned = this.#names.filter(
      ({ ownerWords }) => ownerWords.size === words.length && words.every((word) => ownerWords.has(word)),
    );
    return words.length === 0 ? [] : [...new Set(owned.map(({ setting }) => setting))];
  }

  /** The settings that it resembles most. */
  settingsLike(name: NameInContext): string[] {
    const keyWords = this.#wordsOf(name.key);
    const possible = this.#names.filter(({ words }) => keyWords.some((word) => words.has(word)));
    if (possible.length === 0 || this.#belongsToVariant(name)) return [];
    const scores = possible.map((candidate) => this.#score(name, candidate));
    const best = Math.max(...scores);
    if (best === 0) return [];
    return [...new Set(possible.filter((_, i) => scores[i] === best).map(({ setting }) => setting))];
  }

  /** The share of the setting's words that are there, or 0 if the name is that of something else. */
  #score({ key, context, isInReadBlock }: NameInContext, { words, ownerWords }: SettingName): number {
    const keyWords = this.#wordsOf(key);
    const shared = new Set(keyWords.filter((word) => words.has(word)));
    const foreign = this.#foreignWords(key);
    const ownBlocks = context.filter((name) => this.#foreignWords(name).length === 0);
    const fromBlocks = ownBlocks.flatMap((name) => this.#wordsOf(name)).filter((word) => words.has(word));
    const covered = new Set([...shared, ...fromBlocks]);
    const share = covered.size / words.size;
    const namesSystem = [key, ...context].some((name) =>
      this.#wordsOf(name).some((word) => this.#systemWords.has(word)),
    );
    const isDistinctive = (word: string): boolean => !COMMON_WORDS.has(word);

    // Spring has a namespace for each system: `spring.session.timeout` is that of web sessions
    if (/^spring[._]/i.test(key) && !namesSystem) return 0;
    if (shared.size === words.size) {
      if (words.size > 2) return share;
      // the more a short name says, the more words of others may be around it
      const isSpecific = [...words].some(isDistinctive);
      if (!isSpecific && !namesSystem) return isInReadBlock && foreign.length === 0 ? share : 0;
      return foreign.length <= (words.size === 2 && namesSystem ? 2 : 1) ? share : 0;
    }

    const hasOwnerWord = (name: string): boolean => this.#wordsOf(name).some((word) => ownerWords.has(word));
    const nearestOwner = context.findLast(hasOwnerWord);
    // `readinessProbe` beside `livenessProbe`
    if (nearestOwner !== undefined && !ownBlocks.includes(nearestOwner) && share < 1) return 0;
    const isInOwner = [...covered].some((word) => ownerWords.has(word) && isDistinctive(word));
    const hasOwnWord = [...shared].some((word) => !ownerWords.has(word));
    if (!hasOwnWord) return 0;
    if (foreign.length > 0) {
      const isOwnerComplete = isInOwner && [...ownerWords].every((word) => covered.has(word));
      const isOtherTimer = foreign.length > 1 || OTHER_PURPOSES.has(foreign[0]!);
      return isOwnerComplete && !isOtherTimer && this.hasTimingWord(key) ? share : 0;
    }
    if (isInOwner || covered.size > 2) return share;
    if (shared.size === 2) return [...shared].some(isDistinctive) || namesSystem ? share : 0;
    // a single word of the name
    if (!this.hasTimingWord(key)) return namesSystem && share === 1 ? share : 0;
    const isSpecific = covered.size > 1 || [...shared].some(isDistinctive);
    return (isInReadBlock && ownerWords.size === 0) || (namesSystem && isSpecific) ? share : 0;
  }

  /** `gossip_wan.probe_interval` resembles `gossip_lan.probe_interval`, but flatline knows that it is another setting. */
  #belongsToVariant({ key, context }: NameInContext): boolean {
    const path = [...context, key].flatMap((name) => this.#wordsOf(name));
    return this.#variantNames.some((words) => words.every((word, i) => word === path.at(i - words.length)));
  }

  /** Words that no setting has. What is before the system's name only says whose configuration it is. */
  #foreignWords(name: string): string[] {
    const words = this.#wordsOf(name);
    const start = words.findLastIndex((word) => this.#systemWords.has(word)) + 1;
    return words.slice(start).filter((word) => !this.#vocabulary.has(word));
  }

  #withoutSystem(words: readonly string[]): Set<string> {
    return new Set(words.filter((word) => !this.#systemWords.has(word)));
  }

  /** Also splits names without separators, such as `sessiontimeoutms`. */
  #wordsOf(name: string): readonly string[] {
    const known = this.#wordsByName.get(name);
    if (known) return known;
    const words = significantWords(name).flatMap((word) => {
      const parts = word.match(this.#compoundPart) ?? [];
      return parts.length > 1 && parts.join('') === word ? parts.flatMap(significantWords) : [word];
    });
    this.#wordsByName.set(name, words);
    return words;
  }
}

function significantWords(name: string): string[] {
  const joined = wordsOf(name)
    .join(' ')
    .replaceAll(/\b(?:heart beat|keep alive|time out)\b/g, (pair) => pair.replace(' ', ''));
  return wordsOf(joined)
    .map((word) => SYNONYMS.get(word) ?? word)
    .filter((word) => !NEUTRAL_WORDS.has(word));
}

/** In `session.timeout.ms`, dots separate words and not blocks. */
function ownerOf(name: string): string {
  const owner = name.split('.').at(-2) ?? '';
  return wordsOf(owner).length > 1 ? owner : '';
}

/** `zk` for ZooKeeper, but not `consumer` for Kafka. */
function isAlias(prefix: string, family: string): boolean {
  return prefix[0] === family[0] && prefix.length < family.length;
}
