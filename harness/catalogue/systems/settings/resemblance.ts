/**
 * Finds the settings that an unrecognized key resembles by comparing their words, regardless of spelling,
 * word order or nesting.
 */

import { systems } from '../index.ts';
import type { System } from '../model/define.ts';
import {
  FILLER_WORDS,
  getSystemName,
  listSettingNames,
  splitKeyIntoWords,
  UNITS_BY_KEY_SUFFIX,
} from './match.ts';
import { stripVariantFromName } from './systems-in.ts';

/** A key in a file, with its surroundings. */
export interface KeyInContext {
  readonly key: string;
  /** The names of the enclosing blocks and preceding keys, nearest last. */
  readonly context: readonly string[];
  /** Whether a setting was already read from the key's block. */
  readonly isInReadBlock: boolean;
}

interface SettingName {
  readonly setting: string;
  readonly words: ReadonlySet<string>;
  /** The words of the block that contains the setting, such as `livenessProbe` or `failure-detector`. */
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
  }).flatMap(([word, others]) => splitKeyIntoWords(others).map((other) => [other, word] as const)),
);

const TIMING_WORDS = new Set(
  splitKeyIntoWords(
    'timeout interval threshold session lease heartbeat keepalive ttl deadline ping election',
  ),
);
/** Final words which show that a key is not a time, as in `SESSION_SECRET` or `heartbeat_port`. */
const NON_TIME_SUFFIXES = new Set(
  splitKeyIntoWords('secret password pass token key id port size bytes enabled'),
);
/** Words that appear in all kinds of files, and so do not identify a setting by themselves. */
const COMMON_WORDS = new Set(
  splitKeyIntoWords(
    `timeout interval threshold time ttl token priority max min limit size version duration retry wait check start
    cluster server node group task manager scheduler workers leader client consumer network storage store failure`,
  ),
);
const NEUTRAL_WORDS = new Set([
  ...FILLER_WORDS,
  ...Object.keys(UNITS_BY_KEY_SUFFIX),
  ...splitKeyIntoWords('value in of the num count number second millisecond msec d x'),
]);
/**
 * Words in the names of probe settings that are not about failure detection, as in `successThreshold` or
 * `initialDelaySeconds`.
 */
const OTHER_PURPOSES = new Set(splitKeyIntoWords('success healthy initial startup termination'));

/** Finds the settings of a system that an unrecognized key resembles. */
export class FuzzySettingMatcher {
  readonly #names: readonly SettingName[];
  readonly #systemWords: ReadonlySet<string>;
  readonly #vocabulary: ReadonlySet<string>;
  /** The setting names that only the system's other variants have, split into words. */
  readonly #variantNames: readonly (readonly string[])[];
  readonly #compoundPart: RegExp;
  readonly #wordsByName = new Map<string, readonly string[]>();

  constructor(system: System) {
    const family = stripVariantFromName(getSystemName(system));
    const prefixes = [...(system.prefixes ?? []), ...(systems[family]?.prefixes ?? [])];
    const written = Object.entries(system.settings).flatMap(([setting, definition]) =>
      listSettingNames(setting, definition).map((name) => ({ setting, name })),
    );
    this.#systemWords = new Set([
      ...splitKeyIntoWords(family),
      ...prefixes.filter((word) => isAlias(word, family)),
    ]);
    this.#names = written.map(({ setting, name }) => ({
      setting,
      words: this.#withoutSystem(significantWords(name)),
      ownerWords: this.#withoutSystem(significantWords(getParentBlockName(name))),
    }));
    this.#vocabulary = new Set([
      ...this.#systemWords,
      ...prefixes.flatMap(significantWords),
      ...this.#names.flatMap(({ words }) => [...words]),
    ]);
    const ownNames = new Set(written.map(({ name }) => significantWords(name).join()));
    this.#variantNames = Object.entries(systems)
      .filter(([name]) => stripVariantFromName(name) === family)
      .flatMap(([, variant]) => Object.entries(variant.settings))
      .flatMap(([setting, definition]) => listSettingNames(setting, definition).map(significantWords))
      .filter((words) => words.length > 1 && !ownNames.has(words.join()));
    const parts = [
      ...this.#vocabulary,
      ...TIMING_WORDS,
      ...SYNONYMS.keys(),
      ...Object.keys(UNITS_BY_KEY_SUFFIX),
    ];
    this.#compoundPart = new RegExp(parts.toSorted((a, b) => b.length - a.length).join('|'), 'g');
  }

  hasTimingWord(key: string): boolean {
    const words = this.#wordsOf(key);
    return words.some((word) => TIMING_WORDS.has(word)) && !NON_TIME_SUFFIXES.has(words.at(-1)!);
  }

  /** Returns the settings that belong in a block with this name, such as `livenessProbe`. */
  settingsOwnedBy(block: string): string[] {
    const words = [...this.#withoutSystem(this.#wordsOf(block))];
    const owned = this.#names.filter(
      ({ ownerWords }) => ownerWords.size === words.length && words.every((word) => ownerWords.has(word)),
    );
    return words.length === 0 ? [] : [...new Set(owned.map(({ setting }) => setting))];
  }

  /** Returns the settings that the key resembles most, or an empty array if it resembles none. */
  settingsLike(name: KeyInContext): string[] {
    const keyWords = this.#wordsOf(name.key);
    const possible = this.#names.filter(({ words }) => keyWords.some((word) => words.has(word)));
    if (possible.length === 0 || this.#belongsToVariant(name)) return [];
    const scores = possible.map((candidate) => this.#score(name, candidate));
    const best = Math.max(...scores);
    if (best === 0) return [];
    return [...new Set(possible.filter((_, i) => scores[i] === best).map(({ setting }) => setting))];
  }

  /**
   * Returns the fraction of the setting's words that the key and its context contain, or 0 if the key means
   * something else.
   */
  #score({ key, context, isInReadBlock }: KeyInContext, { words, ownerWords }: SettingName): number {
    const keyWords = this.#wordsOf(key);
    const shared = new Set(keyWords.filter((word) => words.has(word)));
    const foreign = this.#foreignWords(key);
    const ownBlocks = context.filter((name) => this.#foreignWords(name).length === 0);
    const fromBlocks = ownBlocks.flatMap((name) => this.#wordsOf(name)).filter((word) => words.has(word));
    const covered = new Set([...shared, ...fromBlocks]);
    const fraction = covered.size / words.size;
    const namesSystem = [key, ...context].some((name) =>
      this.#wordsOf(name).some((word) => this.#systemWords.has(word)),
    );
    const isDistinctive = (word: string): boolean => !COMMON_WORDS.has(word);

    // Spring has a namespace for each system: `spring.session.timeout` is about web sessions.
    if (/^spring[._]/i.test(key) && !namesSystem) return 0;
    if (shared.size === words.size) {
      if (words.size > 2) return fraction;
      // The key contains the whole setting name, but that name has only one or two words. The more specific
      // they are, the more unrelated words the key may also contain.
      const isSpecific = [...words].some(isDistinctive);
      if (!isSpecific && !namesSystem) return isInReadBlock && foreign.length === 0 ? fraction : 0;
      return foreign.length <= (words.size === 2 && namesSystem ? 2 : 1) ? fraction : 0;
    }

    const hasOwnerWord = (name: string): boolean => this.#wordsOf(name).some((word) => ownerWords.has(word));
    const nearestOwner = context.findLast(hasOwnerWord);
    // A sibling block such as `readinessProbe` shares a word with `livenessProbe`, but has different
    // settings.
    if (nearestOwner !== undefined && !ownBlocks.includes(nearestOwner) && fraction < 1) return 0;
    const isInOwner = [...covered].some((word) => ownerWords.has(word) && isDistinctive(word));
    const hasOwnWord = [...shared].some((word) => !ownerWords.has(word));
    if (!hasOwnWord) return 0;
    if (foreign.length > 0) {
      const isOwnerComplete = isInOwner && [...ownerWords].every((word) => covered.has(word));
      const isOtherTimer = foreign.length > 1 || OTHER_PURPOSES.has(foreign[0]!);
      return isOwnerComplete && !isOtherTimer && this.hasTimingWord(key) ? fraction : 0;
    }
    if (isInOwner || covered.size > 2) return fraction;
    if (shared.size === 2) return [...shared].some(isDistinctive) || namesSystem ? fraction : 0;
    // From here on, the key shares only one word with the setting's name.
    if (!this.hasTimingWord(key)) return namesSystem && fraction === 1 ? fraction : 0;
    const isSpecific = covered.size > 1 || [...shared].some(isDistinctive);
    return (isInReadBlock && ownerWords.size === 0) || (namesSystem && isSpecific) ? fraction : 0;
  }

  /**
   * Returns whether the key is a known setting of another variant. For example, `gossip_wan.probe_interval`
   * resembles `gossip_lan.probe_interval` but is a different setting.
   */
  #belongsToVariant({ key, context }: KeyInContext): boolean {
    const path = [...context, key].flatMap((name) => this.#wordsOf(name));
    return this.#variantNames.some((words) => words.every((word, i) => word === path.at(i - words.length)));
  }

  /**
   * Returns the words of a name that appear in none of the system's settings. Words before the system's name
   * are ignored, such as `orders` in `orders.kafka.timeout`, because they only name the application.
   */
  #foreignWords(name: string): string[] {
    const words = this.#wordsOf(name);
    const start = words.findLastIndex((word) => this.#systemWords.has(word)) + 1;
    return words.slice(start).filter((word) => !this.#vocabulary.has(word));
  }

  #withoutSystem(words: readonly string[]): Set<string> {
    return new Set(words.filter((word) => !this.#systemWords.has(word)));
  }

  /**
   * Returns the significant words of a name. Names without separators, such as `sessiontimeoutms`, are split
   * too.
   */
  #wordsOf(name: string): readonly string[] {
    const cached = this.#wordsByName.get(name);
    if (cached) return cached;
    const words = significantWords(name).flatMap((word) => {
      const parts = word.match(this.#compoundPart) ?? [];
      return parts.length > 1 && parts.join('') === word ? parts.flatMap(significantWords) : [word];
    });
    this.#wordsByName.set(name, words);
    return words;
  }
}

function significantWords(name: string): string[] {
  const joined = splitKeyIntoWords(name)
    .join(' ')
    .replaceAll(/\b(?:heart beat|keep alive|time out)\b/g, (pair) => pair.replace(' ', ''));
  return splitKeyIntoWords(joined)
    .map((word) => SYNONYMS.get(word) ?? word)
    .filter((word) => !NEUTRAL_WORDS.has(word));
}

/**
 * Returns the name of the block that directly contains a setting, such as `livenessProbe` for
 * `livenessProbe.timeoutSeconds`. Returns '' if that name is a single word, because in `session.timeout.ms`
 * the dots only separate words.
 */
function getParentBlockName(name: string): string {
  const owner = name.split('.').at(-2) ?? '';
  return splitKeyIntoWords(owner).length > 1 ? owner : '';
}

/**
 * Returns whether a prefix abbreviates the system's name, as `zk` does for ZooKeeper. `consumer` for Kafka
 * does not.
 */
function isAlias(prefix: string, family: string): boolean {
  return prefix[0] === family[0] && prefix.length < family.length;
}
