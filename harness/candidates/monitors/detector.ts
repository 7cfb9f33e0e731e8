/**
 * Turns a monitor into a `Detector`. One instance, the *original*, hears every heartbeat, and its timers run up
 * to the next one. So its opinions are exact, however old their cause. A later deadline comes from a scout, and
 * only where somebody reads it.
 */

import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { UpcomingHeartbeats } from '../../base/upcoming-heartbeats.ts';
import { DAY } from '../../base/util/units.ts';
import { countDeferredWork, watchDeferredWork } from '../clock/deferred-work.ts';
import { callAtTrialTime } from '../clock/stand-ins.ts';
import { MonitorInstance, type MonitorSource, type Reaction } from './instance.ts';
import { MAX_HISTORY_HEARTBEATS, Scouts, Snapshot } from './scouts.ts';

/** What a probe has found out about a configuration. */
export interface MonitorTraits {
  /** The heartbeats that a scout needs. */
  readonly leadIn: number;
  readonly restoresTrustByTimer: boolean;
}

export interface MonitorReplayOptions extends MonitorTraits {
  readonly timeOfDay: Ms;
  /**
   * In an audit, the original itself hears silence, and the scouts are calibrated against it. It must then be
   * rebuilt, so the next audit waits until it has heard this many times as many heartbeats.
   */
  readonly auditSpacing: number;
  readonly onReplay?: (() => void) | undefined;
}

export class MonitorDetector implements Detector {
  readonly scouts: Scouts;
  restoresTrustByTimer: boolean;
  readonly #source: MonitorSource;
  readonly #options: MonitorReplayOptions;
  /** After an audit, only its snapshot is left. */
  #original: MonitorInstance | Snapshot | undefined;
  #nextAudit = 0;
  #upcoming: UpcomingHeartbeats | undefined;
  #row = 0;
  /** The deadlines of the announced heartbeats from `#batchStart` to `#batchEnd`. */
  readonly #deadlines: Ms[] = [];
  readonly #trustTimes = new Map<number, Ms>();
  #batchStart = 0;
  #batchEnd = 0;

  constructor(source: MonitorSource, options: MonitorReplayOptions) {
    this.#source = source;
    this.#options = options;
    this.scouts = new Scouts(source, options.leadIn, options.onReplay);
    this.restoresTrustByTimer = options.restoresTrustByTimer;
  }

  announceHeartbeats(upcoming: UpcomingHeartbeats): void {
    this.#upcoming = upcoming;
    this.#row = upcoming.from;
    this.#batchEnd = upcoming.from;
    if (upcoming.stalls) this.scouts.stalls = upcoming.stalls;
  }

  heartbeat(at: Ms, seq: number, sentAt: Ms): Ms {
    if (!this.#upcoming || this.#row === this.#upcoming.to)
      this.announceHeartbeats({ at: [at], seq: [seq], sentAt: [sentAt], from: 0, to: 1 });
    const upcoming = this.#upcoming!;
    const row = this.#row++;
    if (row === this.#batchEnd)
      callWatched(this.#source, at, this.#options.timeOfDay, () => this.#replayBatch(upcoming, row));
    const deadline = this.#deadlines[row - this.#batchStart]!;
    const trustedAt = this.#trustTimes.size > 0 ? this.#trustTimes.get(row) : undefined;
    if (trustedAt === undefined) return deadline;
    if (upcoming.onLateTrust) upcoming.onLateTrust(trustedAt);
    // No deadline says that trust begins later, so any other reader gets the opinion at the next heartbeat.
    else if (!(trustedAt < upcoming.at[row + 1]!)) return at;
    return deadline;
  }

  /** Scouts run last, so that the audit at the end of the batch has already calibrated them. */
  #replayBatch({ at, seq, sentAt, to, horizonOf }: UpcomingHeartbeats, first: number): void {
    const { scouts } = this;
    const end = Math.min(to, first + MAX_HISTORY_HEARTBEATS / 2);
    const original = this.#getOriginal(at[first]!);
    const open = new Map<number, Snapshot>();
    let snapshot = new Snapshot();
    this.#batchStart = first;
    this.#batchEnd = end;
    this.#trustTimes.clear();
    for (let row = first; row < end; row++) {
      original.hear(at[row]!, seq[row]!, sentAt[row]!);
      scouts.record(at[row]!, seq[row]!, sentAt[row]!);
      if (row === end - 1 && scouts.heard >= this.#nextAudit && scouts.heard <= MAX_HISTORY_HEARTBEATS) {
        this.#keep(row, this.#audit(original));
        break;
      }
      const horizon = horizonOf ? horizonOf(row) : Number.POSITIVE_INFINITY;
      const mayReact = this.#mayReactBy(original, horizon);
      if (mayReact) snapshot.take(original, scouts.heard);
      if (row + 1 < to) original.runUntil(at[row + 1]!);
      this.#keep(row, original);
      if (!mayReact || !this.#mayReactBy(original, horizon)) continue;
      open.set(row, snapshot);
      snapshot = new Snapshot();
    }
    for (const [row, state] of open) this.#keep(row, scouts.predict(state));
  }

  #getOriginal(at: Ms): MonitorInstance {
    const kept = this.#original;
    const original =
      kept instanceof Snapshot ? this.scouts.rebuild(kept) : (kept ?? new MonitorInstance(this.#source, at));
    original.stalls = this.scouts.stalls;
    this.#original = original;
    return original;
  }

  /** Whether a timer may still change the deadline, or restore trust, by the horizon. */
  #mayReactBy(original: MonitorInstance, horizon: Ms): boolean {
    const { timers } = original;
    if (!timers.hasTimerDueBy(horizon)) return false;
    return !original.suspects || (original.isOnProbation && this.restoresTrustByTimer);
  }

  #audit(original: MonitorInstance): Reaction {
    const { scouts } = this;
    const snapshot = new Snapshot().take(original, scouts.heard);
    const truth = original.runInSilence();
    scouts.calibrate(snapshot, truth);
    this.#original = snapshot;
    this.#nextAudit = this.#options.auditSpacing * scouts.heard;
    return truth;
  }

  #keep(row: number, { deadline, trustedAt }: Reaction): void {
    this.#deadlines[row - this.#batchStart] = deadline;
    if (trustedAt === undefined) return;
    this.#trustTimes.set(row, trustedAt);
    this.restoresTrustByTimer = true;
  }
}

/** Runs a part of a replay. Deferred work replaces any error, which may be only its consequence. */
function callWatched(source: MonitorSource, at: Ms, timeOfDay: Ms, replay: () => void): void {
  watchDeferredWork();
  const before = countDeferredWork();
  try {
    callAtTrialTime(at, timeOfDay, replay);
  } finally {
    if (countDeferredWork() > before) source.onInexactReplay('deferred work');
  }
}

/** Returns a detector that only runs the monitor, for measuring its cost. Its deadlines are infinite. */
export function createBareMonitor(source: MonitorSource): Detector {
  let instance: MonitorInstance | undefined;
  return {
    heartbeat: (at, seq, sentAt) =>
      callAtTrialTime(at, 0, () => {
        instance ??= new MonitorInstance(source, at);
        instance.hear(at, seq, sentAt);
        return Number.POSITIVE_INFINITY;
      }),
  };
}

/** A sweep that counts its rounds gets this many to forget a peer. A judgement call. */
const MAX_TIMERS_UNTIL_FORGOTTEN = 200;

/** Feeds a new instance some heartbeats, and gives its timers two days of silence to forget the peer. */
export function runUntilForgotten(source: MonitorSource, arrivals: readonly Ms[]): void {
  callAtTrialTime(0, 0, () => {
    const instance = new MonitorInstance(source, arrivals[0]!);
    const { timers } = instance;
    for (const [seq, at] of arrivals.entries()) instance.hear(at, seq, at);
    for (let fired = 0; fired < MAX_TIMERS_UNTIL_FORGOTTEN && timers.size > 0;)
      if (instance.fireNext(Number.POSITIVE_INFINITY)) fired++;
    // A pause lets a day pass with a single round of each sweep.
    for (const until of [timers.now + DAY, timers.now + 2 * DAY]) {
      instance.stalls = [{ from: timers.now, until }];
      instance.runUntil(until);
    }
  });
}
