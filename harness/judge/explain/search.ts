/** Finds the silence to explain: the last one that a setting handled badly, or the one closest to a given time. */
import type { Ms, NodeId } from '../../base/model.ts';
import type { Incident, PersistentSuspicions } from '../../base/result.ts';
import { lowerBound, median } from '../../base/stats/arrays.ts';
import type { Span } from '../../trace/timeline.ts';
import type { CountedFalsePositive } from '../scoring/counted-false-positives.ts';
import { type JudgedLife, judgeLife, rowBefore } from '../scoring/incident.ts';
import type { PeerStory } from '../scoring/stories.ts';
import type { WatchedSetting } from '../watch/settings.ts';
import { SAME_TIME } from './gaps.ts';
import { persistentInLife, totalPersistent } from './persistent.ts';
import type { ExplainedStory } from './run-stories.ts';

/** Which event people ask about. */
export interface EventChoice {
  readonly peer?: NodeId | undefined;
  /** The event in this time, or else the closest one, as `PeerStory.time` (default: who is silent now, or else the last false positive or slow detection). */
  readonly at?: Span | undefined;
  /** Events at other times are left to another chapter. */
  readonly within?: Span | undefined;
}

export interface FoundEvent {
  readonly kind: Incident['kind'];
  readonly story: PeerStory;
  readonly judged: JudgedLife;
  /** The last heartbeat before the silence. */
  readonly row: number;
  /** When the peer was suspected; of a close call, when the heartbeat came. */
  readonly from: Ms;
  /** Set for the false positives of a run. */
  readonly counted?: CountedFalsePositive;
  /** Time between the silence and the instant that people ask about; zero within it. */
  readonly away: Ms;
}

/** What a setting made of all peers. */
export interface Tried {
  readonly falsePositives: number;
  /** So many of them are known only from what a watch has told, because their heartbeats were not recorded. */
  readonly unrecorded?: number;
  /** The silence that it usually allows while it trusts a peer; 0 if it never does. */
  readonly allowed: Ms;
  /** Absent without any. */
  readonly persistent?: PersistentSuspicions;
}

/** A crash is noticed late if that took so many times the usual silence. */
export const SLOW = 1.5;
/** So many heartbeats of a life tell which silence a setting usually allows. */
const SAMPLES = 200;
/** Deadlines that differ by less are equal. */
const ALMOST = 0.99;

/** Adds up what a setting does, life by life, and remembers the event that is wanted. */
export class Search {
  readonly #setting: WatchedSetting;
  readonly #wanted: EventChoice | undefined;
  readonly #interval: Ms | undefined;
  readonly #allowed: Ms[] = [];
  readonly #persistent: PersistentSuspicions[] = [];
  #falsePositives = 0;
  /** By peer of which a watch has told more than it has recorded. */
  readonly #told = new Map<NodeId, ToldAndFound>();
  found: FoundEvent | undefined;
  /** Only known in a run. */
  missedCrashes = 0;
  /** The silence that used most of what was allowed. */
  closest: (FoundEvent & { readonly used: number }) | undefined;

  /**
   * @param wanted only counts without it
   * @param interval of the heartbeats; without it, persistent suspicions are only found in a run
   */
  constructor(setting: WatchedSetting, wanted?: EventChoice, interval?: Ms) {
    this.#interval = interval;
    this.#setting = setting;
    this.#wanted = wanted;
  }

  get tried(): Tried {
    const allowed = median(this.#allowed) ?? 0;
    const unrecorded = [...this.#told.values()]
      .flatMap(onlyTold)
      .filter(
        ({ from, until, byToday }) => (byToday && this.#setting.isToday) || until - from > allowed,
      ).length;
    const persistent = totalPersistent(this.#persistent);
    return {
      falsePositives: this.#falsePositives + unrecorded,
      ...(unrecorded > 0 && { unrecorded }),
      allowed,
      ...(persistent && { persistent }),
    };
  }

  add(story: ExplainedStory): void {
    const { at, isImplied } = story;
    const judged = isImplied
      ? { deadlines: at.map(() => Number.POSITIVE_INFINITY), suspicions: [] }
      : judgeLife(story, story.adapt(this.#setting.create(undefined, story.phase)));
    const own: Ms[] = [];
    const step = Math.max(1, Math.floor(at.length / SAMPLES));
    for (let row = at.length - 1; row >= 0; row -= step) {
      const allowed = judged.deadlines[row]! - at[row]!;
      // a peer that is already suspected says nothing about detection time
      if (allowed > 0) own.push(allowed);
    }
    for (const one of own) this.#allowed.push(one);
    const score = story.scoreOf?.(this.#setting);
    const counted = score?.falsePositives ?? [];
    // a recording from elsewhere has no truth to score with
    const wrong = score
      ? []
      : judged.suspicions.filter(
          ({ from }) => story.isScored(from) && from >= at[0]! && from < Math.max(story.until, at.at(-1)!),
        );
    this.#falsePositives += counted.length + wrong.length;
    this.missedCrashes += score?.missedCrashes ?? 0;
    const persistent =
      score?.persistent ??
      (this.#interval === undefined ? [] : persistentInLife(story, judged, this.#interval));
    for (const suspicion of persistent) this.#persistent.push(suspicion);
    if (story.told) {
      const own = this.#told.get(story.link.from) ?? { told: story.told, found: [] };
      for (const { from, until } of wrong)
        own.found.push({ from: story.time(from), until: story.time(until) });
      this.#told.set(story.link.from, own);
    }
    const { peer, at: time } = this.#wanted ?? {};
    if (!this.#wanted || (peer !== undefined && peer !== story.link.from)) return;
    const isNamed = peer !== undefined || time !== undefined;
    const usual = median(own) ?? 0;
    const rowAt = (instant: Ms): number => {
      let next = lowerBound(at, instant);
      while (at[next] === instant) next++;
      return next - 1;
    };
    // a detector that has just begun may be too strict, which is no event
    const early = judged.suspicions.filter(({ from }) => {
      const row = rowAt(from);
      return isNamed && story.isEarly?.(from) && judged.deadlines[row]! - at[row]! > ALMOST * usual;
    });
    for (const { from } of [...early, ...wrong])
      this.#compare({ kind: 'false positive', story, judged, row: rowAt(from), from });
    for (const one of counted) {
      const row = Math.max(0, rowBefore(story, judged, one.at));
      this.#compare({ kind: 'false positive', story, judged, row, from: one.at, counted: one });
    }
    const last = at.length - 1;
    const from = judged.deadlines[last]!;
    const { what, until = Number.POSITIVE_INFINITY } = story.after ?? {};
    if (story.ending && Number.isFinite(from) && story.time(from) < (story.forgotten ?? until)) {
      const isSlow = from - at[last]! > SLOW * usual;
      // a crash that was noticed as usual is no trouble, but somebody may ask about it
      if (isSlow || isNamed || what === 'silent now')
        this.#compare({ kind: isSlow ? 'slow detection' : 'detection', story, judged, row: last, from });
    }
    if (!this.found || time) this.#approach(story, judged);
  }

  #compare(event: Omit<FoundEvent, 'away'>): void {
    if (!this.#isWithin(event.story, event.from)) return;
    const found = { ...event, away: this.#distanceTo(event) };
    const best = this.found && this.#rank(this.found);
    const own = this.#rank(found);
    const first = best ? own.findIndex((one, i) => one !== best[i]) : 0;
    if (!best || (first >= 0 && own[first]! > best[first]!)) this.found = found;
  }

  #isWithin(story: PeerStory, at: Ms): boolean {
    const { within } = this.#wanted!;
    // it is silent now, whatever the setting was when that began
    const isNow = story.after?.what === 'silent now' && at > story.at.at(-1)!;
    return !within || isNow || (story.time(at) >= within.from && story.time(at) < within.until);
  }

  /** The first number that differs decides. */
  #rank({ kind, story, from, away }: FoundEvent): readonly number[] {
    const time = story.time(from);
    if (!this.#wanted?.at) return [story.after?.what === 'silent now' ? 1 : 0, time];
    // the next silence can begin in the second that an alarm names
    const isThen = time >= this.#wanted.at.from - SAME_TIME && time < this.#wanted.at.until;
    return [-away, kind === 'detection' ? 0 : 1, isThen ? 1 : 0, time];
  }

  /** Any instant of a false positive of a run is as good, also if heartbeats arrive meanwhile. */
  #distanceTo({ story, row, from, counted }: Omit<FoundEvent, 'away'>): Ms {
    const { at: wanted } = this.#wanted!;
    if (!counted || !wanted) return this.#away(story, row, from);
    const start = story.isImplied ? from : Math.min(from, story.at[row]!);
    return Math.max(0, wanted.from - story.time(counted.until), story.time(start) - wanted.until);
  }

  /** Any instant of a silence is as good. Of a crash, it lasts until the peer is heard again, if people ask about this peer. */
  #away(story: PeerStory, row: number, from: Ms): Ms {
    const { peer, at: wanted } = this.#wanted!;
    if (!wanted) return 0;
    const next = story.at[row + 1];
    const noticed = story.time(from);
    const isLong = peer !== undefined || story.after?.what === 'silent now';
    const end = next === undefined ? (isLong && story.after?.until) || noticed : story.time(next);
    return Math.max(0, wanted.from - end, story.time(story.at[row]!) - wanted.until);
  }

  #approach(story: PeerStory, judged: JudgedLife): void {
    const { at } = story;
    const { deadlines } = judged;
    const isWanted = (row: number): boolean => !this.#wanted!.at || this.#away(story, row, at[row]!) === 0;
    let most = this.closest?.used ?? 0;
    let row = -1;
    for (let i = 0; i + 1 < at.length; i++) {
      const used = (at[i + 1]! - at[i]!) / (deadlines[i]! - at[i]!);
      if (used <= most || used > 1 || !story.isScored(at[i]!) || !isWanted(i)) continue;
      if (!this.#isWithin(story, at[i + 1]!)) continue;
      most = used;
      row = i;
    }
    if (row < 0) return;
    this.closest = { kind: 'close call', story, judged, row, from: at[row + 1]!, away: 0, used: most };
  }
}

interface ToldAndFound {
  readonly told: NonNullable<PeerStory['told']>;
  /** False positives that the recording shows. */
  readonly found: Span[];
}

/** A suspicion that ended in a gap goes on in the recording until the first heartbeat after it. */
function onlyTold({ told, found }: ToldAndFound): ToldAndFound['told'] {
  const left = new Set(found);
  const take = (isSame: (one: Span) => boolean): boolean => left.delete([...left].find(isSame)!);
  return told
    .filter(({ until }) => !take((one) => Math.abs(one.until - until) <= SAME_TIME))
    .filter(({ until }) => !take((one) => one.from < until && one.until > until));
}
