/** What the heartbeats of one peer mean for the setting used today, and what they would have meant for others. Uses no clock. */
import type { Ms, NodeId } from '../../base/model.ts';
import { MINUTE } from '../../base/util/units.ts';
import { FreshnessFilter } from '../../trace/trace.ts';
import { Monitor } from '../candidates/monitor.ts';
import type { WatchedSetting } from './settings.ts';

/** Until then, detectors still learn: only a silence that is too long for all settings is reported, and none that has ended. */
const LEARNING = 10;
const LONG_SILENCE = 3;
/** For quantiles. */
const KEPT_GAPS = 1000;
const MINUTES = 60;

export type What =
  | 'near miss'
  | 'suspected'
  | 'false positive'
  | 'restarted'
  /** The suspicion of a sender without numbers has ended, so nobody knows whether it had restarted. */
  | 'came back'
  /** Nobody expects heartbeats any more: its source has ended, or another one holds the lease. */
  | 'gone'
  /** What the log of the system itself says. */
  | 'suspected by the system'
  | 'trusted by the system'
  | 'late for the system'
  /** Only flatline itself. */
  | 'paused'
  | 'note';

export interface WatchEvent {
  readonly what: What;
  readonly peer: NodeId;
  /** In ms since 1970. */
  readonly at: number;
  /** Time without a heartbeat. */
  readonly silence: Ms;
  /** Until the deadline when the heartbeat came; negative if it came too late. */
  readonly left: Ms;
  /** Heartbeats missing in the silence, by their numbers. */
  readonly missing: number;
  /** What a `note` says. */
  readonly text?: string;
}

interface PeerListener {
  /** In ms since 1970. */
  dateOf(time: Ms): number;
  tell(event: WatchEvent): void;
  /** Between two heartbeats of one process. */
  gap(length: Ms): void;
}

export interface Minute {
  readonly start: Ms;
  /** The largest part of the allowed silence that was used; from 1 on, the peer is suspected. */
  used: number;
  left: Ms;
}

export class PeerWatch {
  readonly name: NodeId;
  heard = 0;
  lastAt: Ms = 0;
  /** The same in ms since 1970. Pauses of flatline are part of it. */
  lastDate = Number.NaN;
  /** False positives, by setting. */
  readonly falsePositives: number[];
  nearMisses = 0;
  missing = 0;
  /** The silence that came closest to the deadline, or went furthest beyond. */
  closest: { readonly left: Ms; readonly at: number } | undefined;
  /** Whether the sender numbers its heartbeats. */
  numbered = false;
  readonly minutes: Minute[] = [];
  /** Time between its heartbeats. */
  readonly interval: Ms;
  readonly #monitors: readonly Monitor[];
  readonly today: number;
  readonly #listener: PeerListener;
  readonly #fresh = new FreshnessFilter();
  readonly #gaps = new Float64Array(KEPT_GAPS);
  #lastSeq: number | undefined;
  #isSuspected = false;
  /** The heartbeat that is being handled. */
  #coming: { readonly restarted: boolean; readonly left: Ms; readonly missing: number } | undefined;

  constructor(name: NodeId, settings: readonly WatchedSetting[], interval: Ms, listener: PeerListener) {
    this.name = name;
    this.interval = interval;
    this.#listener = listener;
    this.today = settings.findIndex(({ isToday }) => isToday);
    this.falsePositives = settings.map(() => 0);
    this.#monitors = settings.map(
      ({ create }, i) =>
        new Monitor(
          () => create(interval),
          (at, opinion) => this.#changed(i, at, opinion === 'suspect'),
        ),
    );
  }

  get deadline(): Ms {
    return this.#monitors[this.today]!.deadline;
  }

  get isSuspected(): boolean {
    return this.#isSuspected;
  }

  /** Of the same peer, with other detectors. */
  addCountsOf({ falsePositives, nearMisses, missing, closest }: PeerWatch): void {
    falsePositives.forEach((count, i) => {
      this.falsePositives[i]! += count;
    });
    this.nearMisses = nearMisses;
    this.missing = missing;
    this.closest = closest;
  }

  forgetCounts(): void {
    this.falsePositives.fill(0);
    this.nearMisses = 0;
    this.missing = 0;
    this.closest = undefined;
  }

  /** All that is known of it is when its last heartbeat came. */
  lastHeard(at: Ms): void {
    for (const monitor of this.#monitors) monitor.heartbeat(at, 0, at);
    [this.heard, this.lastAt, this.lastDate] = [1, at, this.#listener.dateOf(at)];
  }

  /** An earlier watch has said so, perhaps after heartbeats that it could not save. */
  wasSuspected(): void {
    if (this.heard > LEARNING) this.#monitors[this.today]!.expire(this.deadline);
    else this.#isSuspected = true;
  }

  /** The silence that each setting allows now. */
  get allowed(): readonly Ms[] {
    return this.#monitors.map(({ deadline }) => deadline - this.lastAt);
  }

  heartbeat(at: Ms, seq: number, sentAt: Ms, incarnation: number): void {
    const freshness = this.#fresh.judge(incarnation, seq);
    if (freshness === 'stale') {
      if (this.#fresh.isOvertaken) for (const monitor of this.#monitors) monitor.overtaken(at, seq, sentAt);
      return;
    }
    const restarted = freshness === 'restarted';
    const missing = this.#lastSeq === undefined || restarted ? 0 : seq - this.#lastSeq - 1;
    const left = this.deadline - at;
    this.#coming = { restarted, left, missing };
    if (this.heard > LEARNING && !restarted) this.#compare(at, left, missing);
    for (const monitor of this.#monitors) {
      monitor.expire(at);
      if (restarted) monitor.restart();
      monitor.heartbeat(at, seq, sentAt);
    }
    if (this.#isSuspected && this.heard <= LEARNING) this.#ended(at);
    this.#coming = undefined;
    if (this.heard > 0 && !restarted) {
      this.#gaps[(this.heard - 1) % KEPT_GAPS] = at - this.lastAt;
      this.#listener.gap(at - this.lastAt);
    }
    this.missing += missing;
    this.heard++;
    this.lastAt = at;
    this.lastDate = this.#listener.dateOf(at);
    this.#lastSeq = seq;
  }

  expire(now: Ms): void {
    if (this.heard === 0) return;
    for (const monitor of this.#monitors) monitor.expire(now);
    // how dead a dead peer is says nothing about close calls
    if (this.heard > LEARNING) this.#use(now, Math.max(0, this.deadline - now));
    else if (!this.#isSuspected && this.#isLongSilent(now)) this.#suspect(now);
  }

  #isLongSilent(now: Ms): boolean {
    return (
      now - this.lastAt >= LONG_SILENCE * this.interval &&
      this.#monitors.every(({ deadline }) => now >= deadline)
    );
  }

  /** The median gap, the 99th percentile and the longest, of the last thousand. */
  gaps(): readonly [Ms, Ms, Ms] {
    const sorted = this.#gaps.slice(0, Math.min(this.heard - 1, KEPT_GAPS)).sort();
    const at = (share: number): Ms => sorted[Math.floor(share * (sorted.length - 1))] ?? Number.NaN;
    return [at(0.5), at(0.99), at(1)];
  }

  #compare(at: Ms, left: Ms, missing: number): void {
    this.#use(at, left);
    if (!this.closest || left < this.closest.left) this.closest = { left, at: this.#listener.dateOf(at) };
    const silence = at - this.lastAt;
    // half of the time from when the heartbeat was due to the deadline
    if (left <= 0 || left > (silence + left - this.interval) / 2) return;
    this.nearMisses++;
    this.#tell('near miss', at, { silence, left, missing });
  }

  #use(now: Ms, left: Ms): void {
    const silence = now - this.lastAt;
    const start = now - (now % MINUTE);
    let minute = this.minutes.at(-1);
    if (minute?.start !== start) {
      minute = { start, used: 0, left: Number.POSITIVE_INFINITY };
      if (this.minutes.push(minute) > MINUTES) this.minutes.shift();
    }
    minute.used = Math.max(minute.used, silence / (silence + left));
    minute.left = Math.min(minute.left, left);
  }

  #changed(setting: number, at: Ms, suspects: boolean): void {
    if (this.heard <= LEARNING) return;
    // without numbers, most of them are: a restart rarely takes so long
    if (!suspects && !this.#coming!.restarted) this.falsePositives[setting]!++;
    if (setting !== this.today) return;
    if (suspects) this.#suspect(at);
    else this.#ended(at, this.numbered);
  }

  #suspect(at: Ms): void {
    this.#isSuspected = true;
    this.#tell('suspected', at, { silence: at - this.lastAt, left: 0, missing: 0 });
  }

  /** A suspicion has ended. @param isSure whether a restart would have shown */
  #ended(at: Ms, isSure = false): void {
    this.#isSuspected = false;
    const { restarted, left, missing } = this.#coming!;
    const what = restarted ? 'restarted' : isSure ? 'false positive' : 'came back';
    this.#tell(what, at, { silence: at - this.lastAt, left: Math.min(0, left), missing });
  }

  #tell(what: What, time: Ms, details: Pick<WatchEvent, 'silence' | 'left' | 'missing'>): void {
    this.#listener.tell({ what, peer: this.name, at: this.#listener.dateOf(time), ...details });
  }
}
