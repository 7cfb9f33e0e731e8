/**
 * Finds the event to explain: the last gap that a configuration handled badly, or the event closest to a
 * given time.
 */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { Incident } from '../../base/result/incident.ts';
import type { PersistentSuspicions } from '../../base/result/row.ts';
import { lowerBound, median } from '../../base/stats/arrays.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { CountedFalsePositive } from '../scoring/trial/counted-false-positives.ts';
import {
  findHeartbeatIndexBeforeSuspicion,
  type ReplayedDeadlinesAndSuspicions,
  replayPeerIncarnation,
} from '../scoring/trial/incident.ts';
import type { ReplayablePeerHistory } from '../scoring/trial/stories.ts';
import type { WatchedConfiguration } from '../tuning/neighbours.ts';
import { EVENT_TIME_TOLERANCE_MS } from './gaps.ts';
import { findPersistentSuspicionsInLife, mergePersistenceCounts } from './persistent.ts';
import type { ScorablePeerHistory } from './run-stories.ts';

/** The criteria that select the event to explain. */
export interface EventCriteria {
  readonly peer?: NodeId | undefined;
  /**
   * The time that the user asked about, on the scale of `ReplayablePeerHistory.time`. The event in or closest
   * to this span is selected. By default, a peer that is still silent is selected, or else the last false
   * positive or slow detection.
   */
  readonly at?: TimeSpan | undefined;
  /**
   * Limits the search to this span. Events at other times are found when another part of the trace is
   * searched.
   */
  readonly within?: TimeSpan | undefined;
}

export interface EventToExplain {
  readonly kind: Incident['kind'];
  readonly story: ReplayablePeerHistory;
  readonly judged: ReplayedDeadlinesAndSuspicions;
  /** The index of the last heartbeat before the silence. */
  readonly row: number;
  /**
   * When the peer was suspected. If a late heartbeat narrowly avoided a suspicion (a `close call`), when that
   * heartbeat arrived.
   */
  readonly from: Ms;
  /** The false positive as scoring counted it. Only set for a false positive in a run. */
  readonly counted?: CountedFalsePositive;
  /** The time between the silence and the requested time, or 0 if they overlap. */
  readonly away: Ms;
}

/** The results of replaying one configuration, summed over all peers. */
export interface ConfigurationReplayTotals {
  readonly falsePositives: number;
  /**
   * How many of the false positives are known only from the event log of `flatline watch`, because their
   * heartbeats were not recorded.
   */
  readonly unrecorded?: number;
  /** The median timeout over the heartbeats after which the peer was trusted, or 0 if there are none. */
  readonly allowed: Ms;
  /** The persistent suspicions of the configuration. Absent if there are none. */
  readonly persistent?: PersistentSuspicions;
}

/**
 * A detection is slow if it takes more than this multiple of the median timeout. The value is a judgement
 * call: a lower value reports more crashes as slow detections.
 */
export const SLOW_DETECTION_FACTOR = 1.5;
/** Roughly how many heartbeats per incarnation are sampled to estimate the median timeout. */
const TIMEOUT_SAMPLES_PER_LIFE = 200;
/**
 * The fraction of its median timeout above which a detector counts as having finished its warm-up. The value
 * is just below 1, so that nearly equal timeouts count as equal.
 */
const EQUAL_TIMEOUT_RATIO = 0.99;

/**
 * Replays one configuration on the heartbeats of one peer after another. It sums up the results, and keeps
 * the event that best matches the user's request.
 */
export class EventSearch {
  readonly #setting: WatchedConfiguration;
  readonly #wanted: EventCriteria | undefined;
  readonly #interval: Ms | undefined;
  readonly #timeouts: Ms[] = [];
  readonly #persistent: PersistentSuspicions[] = [];
  #falsePositives = 0;
  /**
   * For each peer, the false positives that `flatline watch` logged but did not record completely, and the
   * false positives that the replay found.
   */
  readonly #loggedByPeer = new Map<NodeId, LoggedAndReplayed>();
  found: EventToExplain | undefined;
  /** The number of missed crashes. Stays 0 unless the heartbeats come from a run. */
  missedCrashes = 0;
  /** The gap that came closest to causing a suspicion. `used` is the gap as a fraction of its timeout. */
  closest: (EventToExplain & { readonly used: number }) | undefined;

  /**
   * @param wanted the event to look for; if omitted, the search only counts
   * @param interval the heartbeat interval; if omitted, persistent suspicions are only found in a run
   */
  constructor(setting: WatchedConfiguration, wanted?: EventCriteria, interval?: Ms) {
    this.#interval = interval;
    this.#setting = setting;
    this.#wanted = wanted;
  }

  get tried(): ConfigurationReplayTotals {
    const allowed = median(this.#timeouts) ?? 0;
    const unrecorded = [...this.#loggedByPeer.values()]
      .flatMap(findOnlyLogged)
      .filter(
        ({ from, until, byToday }) => (byToday && this.#setting.isToday) || until - from > allowed,
      ).length;
    const persistent = mergePersistenceCounts(this.#persistent);
    return {
      falsePositives: this.#falsePositives + unrecorded,
      ...(unrecorded > 0 && { unrecorded }),
      allowed,
      ...(persistent && { persistent }),
    };
  }

  add(story: ScorablePeerHistory): void {
    const { at, isImplied } = story;
    const judged = isImplied
      ? { deadlines: at.map(() => Number.POSITIVE_INFINITY), suspicions: [] }
      : replayPeerIncarnation(story, story.adapt(this.#setting.create(undefined, story)));
    const timeouts: Ms[] = [];
    const step = Math.max(1, Math.floor(at.length / TIMEOUT_SAMPLES_PER_LIFE));
    for (let row = at.length - 1; row >= 0; row -= step) {
      const allowed = judged.deadlines[row]! - at[row]!;
      // A peer that is already suspected has no timeout, so it says nothing about detection time.
      if (allowed > 0) timeouts.push(allowed);
    }
    for (const timeout of timeouts) this.#timeouts.push(timeout);
    const score = story.scoreOf?.(this.#setting);
    const counted = score?.falsePositives ?? [];
    // A trace that does not come from a run has no ground truth, so use the replayed suspicions.
    const replayedFalsePositives = score
      ? []
      : judged.suspicions.filter(
          ({ from }) => story.isScored(from) && from >= at[0]! && from < Math.max(story.until, at.at(-1)!),
        );
    this.#falsePositives += counted.length + replayedFalsePositives.length;
    this.missedCrashes += score?.missedCrashes ?? 0;
    const persistent =
      score?.persistent ??
      (this.#interval === undefined ? [] : findPersistentSuspicionsInLife(story, judged, this.#interval));
    for (const suspicion of persistent) this.#persistent.push(suspicion);
    if (story.told) {
      const peerEntry = this.#loggedByPeer.get(story.link.from) ?? { told: story.told, found: [] };
      for (const { from, until } of replayedFalsePositives)
        peerEntry.found.push({ from: story.time(from), until: story.time(until) });
      this.#loggedByPeer.set(story.link.from, peerEntry);
    }
    const { peer, at: time } = this.#wanted ?? {};
    if (!this.#wanted || (peer !== undefined && peer !== story.link.from)) return;
    const isNamed = peer !== undefined || time !== undefined;
    const medianTimeout = median(timeouts) ?? 0;
    const rowAt = (instant: Ms): number => {
      let next = lowerBound(at, instant);
      while (at[next] === instant) next++;
      return next - 1;
    };
    // A suspicion during the warm-up is explained only on request, and only if the detector already had its
    // usual timeout.
    const early = judged.suspicions.filter(({ from }) => {
      const row = rowAt(from);
      return (
        isNamed &&
        story.isEarly?.(from) &&
        judged.deadlines[row]! - at[row]! > EQUAL_TIMEOUT_RATIO * medianTimeout
      );
    });
    for (const { from } of [...early, ...replayedFalsePositives])
      this.#keepIfBetter({ kind: 'false positive', story, judged, row: rowAt(from), from });
    for (const falsePositive of counted) {
      const row = Math.max(0, findHeartbeatIndexBeforeSuspicion(story, judged, falsePositive.at));
      this.#keepIfBetter({
        kind: 'false positive',
        story,
        judged,
        row,
        from: falsePositive.at,
        counted: falsePositive,
      });
    }
    const last = at.length - 1;
    const from = judged.deadlines[last]!;
    const { what, until = Number.POSITIVE_INFINITY } = story.after ?? {};
    if (story.ending && Number.isFinite(from) && story.time(from) < (story.forgotten ?? until)) {
      const isSlow = from - at[last]! > SLOW_DETECTION_FACTOR * medianTimeout;
      // A normal detection is not a problem, but the user may still ask about it.
      if (isSlow || isNamed || what === 'silent now')
        this.#keepIfBetter({ kind: isSlow ? 'slow detection' : 'detection', story, judged, row: last, from });
    }
    if (!this.found || time) this.#trackClosestCall(story, judged);
  }

  #keepIfBetter(event: Omit<EventToExplain, 'away'>): void {
    if (!this.#isWithin(event.story, event.from)) return;
    const found = { ...event, away: this.#distanceTo(event) };
    const bestRank = this.found && this.#rank(this.found);
    const rank = this.#rank(found);
    const first = bestRank ? rank.findIndex((value, i) => value !== bestRank[i]) : 0;
    if (!bestRank || (first >= 0 && rank[first]! > bestRank[first]!)) this.found = found;
  }

  #isWithin(story: ReplayablePeerHistory, at: Ms): boolean {
    const { within } = this.#wanted!;
    // A peer that is still silent always qualifies, whichever configuration applied when its silence began.
    const isNow = story.after?.what === 'silent now' && at > story.at.at(-1)!;
    return !within || isNow || (story.time(at) >= within.from && story.time(at) < within.until);
  }

  /** Returns the sort key of an event. Keys are compared lexicographically, and the higher key wins. */
  #rank({ kind, story, from, away }: EventToExplain): readonly number[] {
    const time = story.time(from);
    if (!this.#wanted?.at) return [story.after?.what === 'silent now' ? 1 : 0, time];
    // An alert names a whole second, and the peer's next gap can begin within that second. A suspicion that
    // began in the requested span is therefore preferred.
    const isThen = time >= this.#wanted.at.from - EVENT_TIME_TOLERANCE_MS && time < this.#wanted.at.until;
    return [-away, kind === 'detection' ? 0 : 1, isThen ? 1 : 0, time];
  }

  /**
   * Returns the distance from an event to the requested time. A false positive of a run matches at any
   * instant of the suspicion, even if heartbeats arrive during it.
   */
  #distanceTo({ story, row, from, counted }: Omit<EventToExplain, 'away'>): Ms {
    const { at: wanted } = this.#wanted!;
    if (!counted || !wanted) return this.#distanceToSilence(story, row, from);
    const start = story.isImplied ? from : Math.min(from, story.at[row]!);
    return Math.max(0, wanted.from - story.time(counted.until), story.time(start) - wanted.until);
  }

  /**
   * Returns the distance from a silence to the requested time, or 0 if they overlap. If the user named the
   * peer, the silence after a crash lasts until the peer is heard again.
   */
  #distanceToSilence(story: ReplayablePeerHistory, row: number, from: Ms): Ms {
    const { peer, at: wanted } = this.#wanted!;
    if (!wanted) return 0;
    const next = story.at[row + 1];
    const noticed = story.time(from);
    const isLong = peer !== undefined || story.after?.what === 'silent now';
    const end = next === undefined ? (isLong && story.after?.until) || noticed : story.time(next);
    return Math.max(0, wanted.from - end, story.time(story.at[row]!) - wanted.until);
  }

  #trackClosestCall(story: ReplayablePeerHistory, judged: ReplayedDeadlinesAndSuspicions): void {
    const { at } = story;
    const { deadlines } = judged;
    const isWanted = (row: number): boolean =>
      !this.#wanted!.at || this.#distanceToSilence(story, row, at[row]!) === 0;
    let maxUsed = this.closest?.used ?? 0;
    let row = -1;
    for (let i = 0; i + 1 < at.length; i++) {
      const used = (at[i + 1]! - at[i]!) / (deadlines[i]! - at[i]!);
      if (used <= maxUsed || used > 1 || !story.isScored(at[i]!) || !isWanted(i)) continue;
      if (!this.#isWithin(story, at[i + 1]!)) continue;
      maxUsed = used;
      row = i;
    }
    if (row < 0) return;
    this.closest = { kind: 'close call', story, judged, row, from: at[row + 1]!, away: 0, used: maxUsed };
  }
}

interface LoggedAndReplayed {
  readonly told: NonNullable<ReplayablePeerHistory['told']>;
  /** The false positives that the replay of the trace found. */
  readonly found: TimeSpan[];
}

/**
 * Returns the false positives that `flatline watch` logged but the replay did not find. The two need not end
 * at the same time: if a suspicion ended while nothing was recorded, the replay continues it until the next
 * recorded heartbeat.
 */
function findOnlyLogged({ told, found }: LoggedAndReplayed): LoggedAndReplayed['told'] {
  const unmatched = new Set(found);
  const take = (isSame: (span: TimeSpan) => boolean): boolean =>
    unmatched.delete([...unmatched].find(isSame)!);
  return told
    .filter(({ until }) => !take((span) => Math.abs(span.until - until) <= EVENT_TIME_TOLERANCE_MS))
    .filter(({ until }) => !take((span) => span.from < until && span.until > until));
}
