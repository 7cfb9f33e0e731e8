/**
 * Removes the time in which `flatline watch` was not listening, so that it does not count as a peer's
 * silence. While the process is paused, the timeline does not advance. If recording was interrupted (a *gap*
 * in this file), only the longer of the silences before and after the interruption counts. The live view
 * applies these rules to each heartbeat. All code that scores a trace of `flatline watch` applies them
 * through `removeWatchPauses`.
 */

import type { Ms } from '../base/model/cluster.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { roundToMicroseconds } from '../base/util/units.ts';
import {
  findRecordingGaps,
  type MergedWatchTrace,
  mergeWatchTrace,
  toWallClockTime,
} from './one-recording.ts';
import { allocateHeartbeatColumns, SingleEntryCache } from './store.ts';
import { TIME_EPSILON_MS, type TimeSpan } from './timeline.ts';
import {
  type ClockOffset,
  FreshnessFilter,
  type Observation,
  type ReceivedHeartbeats,
  type Trace,
} from './trace.ts';

/**
 * A period in which `flatline watch` was not listening: a pause or an interruption of the recording.
 * Heartbeats that arrive during a pause are buffered and read afterwards. Those that arrive during an
 * interruption are unknown.
 */
export interface ListeningBreak extends TimeSpan {
  /**
   * The heartbeat interval of most senders. Set for an interruption of the recording, and absent for a pause.
   */
  readonly interval?: Ms;
}

/** Returns the periods in which `flatline watch` was paused or not recording, sorted by start time. */
export function listPausesAndGaps(recording: MergedWatchTrace): ListeningBreak[] {
  const { interval } = recording.about;
  const gaps = findRecordingGaps(recording).map((gap) => ({ ...gap, interval }));
  return [...recording.pauses, ...gaps].sort((a, b) => a.from - b.from);
}

/**
 * The fraction of an interval by which a heartbeat may be late and still count as the next in sequence. The
 * value is a judgement call.
 */
const JITTER_FRACTION = 0.05;
/**
 * A heartbeat that is read within this fraction of an interval after a pause counts as buffered during the
 * pause. The value is a judgement call.
 */
export const BUFFER_DRAIN_FRACTION = 0.1;

/**
 * Maps one peer's heartbeats to a timeline that does not advance while the observer is paused. Sequence
 * numbers are adjusted too, so that a pause leaves no hole in them.
 */
export class PauseCompensator {
  readonly #interval: Ms;
  readonly #fresh = new FreshnessFilter();
  /** The total time that has been removed from the timeline so far. */
  #pausedFor: Ms = 0;
  /** The total time that had been removed before the latest pause. */
  #pausedBeforeLatest: Ms = 0;
  /** When the latest pause ended. */
  #resumedAt: Ms = Number.NEGATIVE_INFINITY;
  /** The number of heartbeats that were due during pauses, in the peer's current incarnation. */
  #skipped = 0;
  /** The arrival time of the latest returned heartbeat, with pauses removed. */
  #at: Ms = 0;
  /** The adjusted sequence number of the latest returned heartbeat, or −1 if there is none. */
  #seq = -1;
  /**
   * The first heartbeat of the peer's current incarnation. Together with `#latest`, it gives the peer's mean
   * interval.
   */
  #first = { at: 0, seq: 0 };
  /** The peer's latest heartbeat, with its original time and sequence number. */
  #latest = { at: 0, seq: 0 };
  /** When the first heartbeat arrived since the peer last restarted or recording last resumed. */
  #begunAt: Ms = 0;
  /**
   * Set from an interruption of the recording until the next heartbeat. The timeline stays at
   * `heardUntil` until the silence after the interruption is as long as the silence before it.
   */
  #gap: { readonly heardUntil: Ms; readonly interval: Ms } | undefined;

  constructor(interval: Ms) {
    this.#interval = interval;
  }

  /**
   * Removes a pause or an interruption of the recording from the timeline. Call it before handling any later
   * event.
   */
  skip({ from, until, interval: usual }: ListeningBreak): void {
    if (usual !== undefined && this.#seq >= 0) {
      this.#gap = { heardUntil: this.time(from), interval: usual };
      this.#pausedFor = until - this.#at;
      this.#resumedAt = Number.NEGATIVE_INFINITY;
      return;
    }
    this.#pausedBeforeLatest = this.#pausedFor;
    this.#pausedFor += until - from;
    this.#resumedAt = until;
    if (this.#seq < 0) return;
    const first = this.#first;
    const latest = this.#latest;
    // Err towards a longer interval, because skipping one heartbeat too many would leave a false silence.
    const interval = (latest.at - first.at + this.#interval / 2) / (latest.seq - first.seq);
    this.#skipped += Math.floor((until - from) / interval);
  }

  /**
   * Converts a time on the observer's clock to the timeline without pauses. The time must not precede the
   * latest period that was passed to `skip`.
   */
  time(at: Ms): Ms {
    return Math.max(at - this.#pausedFor, this.#gap?.heardUntil ?? Number.NEGATIVE_INFINITY);
  }

  /** Returns whether a heartbeat that is read at this time was buffered during the latest pause. */
  hasWaited(at: Ms): boolean {
    return at < this.#resumedAt + BUFFER_DRAIN_FRACTION * this.#interval;
  }

  /** The offset to add to the current time on the timeline without pauses to get the observer's time. */
  get behind(): Ms {
    return this.#pausedFor;
  }

  /**
   * Returns a heartbeat with adjusted times and sequence number. Returns undefined if the heartbeat is stale
   * or was due during a pause.
   */
  heartbeat(
    at: Ms,
    seq: number,
    sentAt: Ms,
    incarnation = 0,
  ): { at: Ms; seq: number; sentAt: Ms } | undefined {
    const freshness = this.#fresh.judge(incarnation, seq);
    if (freshness === 'stale') return undefined;
    const hasWaited = this.hasWaited(at);
    if (this.#gap || this.#seq < 0 || freshness === 'restarted') this.#begunAt = at;
    else if (hasWaited && this.#begunAt >= this.#resumedAt) {
      // This peer was first heard right after the pause, so it is unknown how long it had been sending. Keep
      // the first of its buffered heartbeats, and drop the rest.
      this.#skipped = seq - this.#seq;
      this.#jumpTo(at, seq);
      return undefined;
    }
    if (this.#gap) this.#bridge(at, seq, this.#gap.interval);
    if (freshness === 'restarted') {
      this.#skipped = 0;
      this.#seq = -1;
    }
    if (seq - this.#skipped <= this.#seq) {
      if (hasWaited) return undefined;
      // The peer sent fewer heartbeats during the pause than estimated.
      this.#skipped = seq - this.#seq - 1;
    }
    this.#latest = { at, seq };
    if (this.#seq < 0) this.#first = this.#latest;
    this.#seq = seq - this.#skipped;
    const sent =
      sentAt < this.#resumedAt
        ? Math.min(sentAt - this.#pausedBeforeLatest, this.time(this.#resumedAt))
        : this.time(sentAt);
    // Round to whole microseconds, like all times in a trace.
    this.#at = Math.max(this.#at, Math.round(1000 * this.time(at)) / 1000);
    return { at: this.#at, seq: this.#seq, sentAt: roundToMicroseconds(sent) };
  }

  /**
   * Sets the time and sequence number of the first heartbeat after an interruption of the recording. A peer
   * that was never late stays on schedule, so that the interruption does not affect what detectors learn.
   */
  #bridge(at: Ms, seq: number, interval: Ms): void {
    const first = this.#first;
    const latest = this.#latest;
    const usual = (latest.at - first.at) / (latest.seq - first.seq) || interval;
    const silence = Math.max(this.time(at) - this.#at, Math.min(usual, interval));
    const behind = at - (this.#at + silence);
    this.#pausedBeforeLatest += behind - this.#pausedFor;
    this.#pausedFor = behind;
    this.#gap = undefined;
    // Round up how far the sequence number advances. If it advanced too little, a detector that uses sequence
    // numbers would see all later heartbeats as late.
    const steps = Math.max(1, Math.min(Math.ceil(silence / usual - JITTER_FRACTION), seq - latest.seq));
    this.#skipped = seq - this.#seq - steps;
    this.#jumpTo(at, seq);
  }

  /**
   * Makes a heartbeat the latest, without letting the time since the previous heartbeat affect the estimate
   * of the peer's interval.
   */
  #jumpTo(at: Ms, seq: number): void {
    const first = this.#first;
    const latest = this.#latest;
    this.#first = { at: first.at + at - latest.at, seq: first.seq + seq - latest.seq };
    this.#latest = { at, seq };
  }
}

export interface TraceWithoutPauses extends Trace {
  /** The total length of the pauses of `flatline watch` that were removed from the times of this trace. */
  readonly subtractedPauses?: Ms;
}

/**
 * Returns a trace of `flatline watch` as one trial, without the time in which that process was not listening.
 * Other traces are returned unchanged. They were recorded on the node that detects failures, so a pause there
 * affects the real detector too.
 */
export function removeWatchPauses(trace: Trace): TraceWithoutPauses {
  return trace.about.watched ? removePausesAndGaps(mergeWatchTrace(trace)) : trace;
}

/**
 * Removes the periods in which `flatline watch` was paused or not recording from a merged trace. Each
 * observation ends at its last heartbeat, because it is unknown whether the peer was alive afterwards. Only
 * one observation's heartbeats are in memory at a time.
 */
export function removePausesAndGaps(recording: MergedWatchTrace): TraceWithoutPauses {
  const { about, unfinished, parts, damaged, trials } = recording;
  const breaks = listPausesAndGaps(recording);
  const store = new SingleEntryCache();
  const observations = trials[0].observations.map((observation): Observation => {
    const unpaused = store.lazy(() => adjustHeartbeats(breaks, observation, recording));
    let span: TimeSpan | undefined;
    const getSpan = (): TimeSpan =>
      (span ??= { from: unpaused().heard.at[0]!, until: unpaused().heard.at.at(-1)! });
    return {
      link: observation.link,
      life: 0,
      opinions: [],
      stalls: [],
      get from() {
        return getSpan().from;
      },
      get until() {
        return getSpan().until;
      },
      get heard() {
        return unpaused().heard;
      },
      get clock() {
        return unpaused().clock;
      },
      get lost() {
        return observation.lost;
      },
    };
  });
  return {
    about,
    unfinished,
    trials: [{ ...trials[0], observations }],
    ...(parts && { parts }),
    ...(damaged && { damaged }),
    subtractedPauses: sumBy(recording.pauses, ({ from, until }) => until - from),
  };
}

interface AdjustedHeartbeats {
  readonly heard: ReceivedHeartbeats;
  readonly clock: readonly ClockOffset[];
}

function adjustHeartbeats(
  breaks: readonly ListeningBreak[],
  { heard }: Observation,
  recording: MergedWatchTrace,
): AdjustedHeartbeats {
  if (breaks.length === 0) return { heard, clock: [] };
  const { incarnation } = heard;
  const { at, seq, sentAt } = allocateHeartbeatColumns(heard.at.length);
  const lives = incarnation && new Uint32Array(heard.at.length);
  const peer = new PauseCompensator(recording.about.interval);
  const clock: ClockOffset[] = [];
  const setClock = (from: Ms, now: Ms): void => {
    while (clock.length > 0 && clock.at(-1)!.from >= from) clock.pop();
    clock.push({ from, by: roundToMicroseconds(peer.behind + toWallClockTime(recording.clock, now) - now) });
  };
  let count = 0;
  let next = 0;
  let isAfterBreak = false;
  const skipUntil = (time: Ms): void => {
    for (; next < breaks.length && breaks[next]!.until <= time; next++) {
      const from = peer.time(breaks[next]!.from);
      peer.skip(breaks[next]!);
      setClock(from + TIME_EPSILON_MS, breaks[next]!.until);
      isAfterBreak = true;
    }
  };
  for (let row = 0; row < heard.at.length; row++) {
    skipUntil(heard.at[row]!);
    const adjusted = peer.heartbeat(heard.at[row]!, heard.seq[row]!, heard.sentAt[row]!, incarnation?.[row]);
    if (!adjusted) continue;
    if (isAfterBreak) setClock(adjusted.at, heard.at[row]!);
    isAfterBreak = false;
    at[count] = adjusted.at;
    seq[count] = adjusted.seq;
    sentAt[count] = adjusted.sentAt;
    if (lives) lives[count] = incarnation[row]!;
    count++;
  }
  skipUntil(Number.POSITIVE_INFINITY);
  const rows = { at: at.subarray(0, count), seq: seq.subarray(0, count), sentAt: sentAt.subarray(0, count) };
  return { heard: { ...rows, ...(lives && { incarnation: lives.subarray(0, count) }) }, clock };
}
