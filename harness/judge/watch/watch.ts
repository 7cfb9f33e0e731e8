/** Watches all peers while their heartbeats are recorded. Each has a time of its own, without that in which nobody listened. */
import type { Ms, NodeId } from '../../base/model.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { DAY } from '../../base/util/units.ts';
import type { RecordedHeartbeat } from '../../trace/record/recorder.ts';
import { type Break, UnpausedPeer } from '../../trace/without-pauses.ts';
import { SenderPace } from './pace.ts';
import { PeerWatch, type WatchEvent } from './peer.ts';
import type { WatchedSettings } from './settings.ts';

/** What the screen, pipes, metrics and the log of events have in common. */
export interface WatchListener {
  event(event: WatchEvent): void;
  gap?(peer: NodeId, gap: Ms): void;
  paused?(from: Ms, length: Ms): void;
  /** Nobody expects heartbeats from this peer any more. */
  forgot?(peer: PeerWatch): void;
}

export interface WatchSetup {
  readonly settings: WatchedSettings;
  readonly interval: Ms;
  /** Whether senders may have other intervals than this one. */
  readonly anyInterval?: boolean | undefined;
  /** Time 0, in ms since 1970. */
  readonly startedAt: number;
  /** A peer that is silent for so long was removed on purpose. Until then, it stays suspected (default: a day). */
  readonly forget?: Ms | undefined;
}

interface Sender {
  readonly pace: SenderPace;
  incarnation: number;
  readonly unpaused: UnpausedPeer;
  /** What was counted while it had another interval. */
  before?: PeerWatch | undefined;
}

export class Watch {
  readonly peers = new Map<NodeId, PeerWatch>();
  readonly settings: WatchedSettings;
  readonly interval: Ms;
  readonly #anyInterval: boolean;
  readonly #forget: Ms;
  readonly #listeners: readonly WatchListener[];
  readonly #senders = new Map<NodeId, Sender>();
  /** The first heartbeats of a new peer may have waited in it. */
  #latestBreak: Break | undefined;
  #startedAt: number;
  /** From when on it counts, in ms since 1970. */
  since: number;
  /** It has told all that happened until then. */
  judgedUntil: Ms = 0;
  /** Whether events are of an earlier watch. */
  #isRecalling = false;

  constructor(setup: WatchSetup, listeners: readonly WatchListener[]) {
    const { settings, interval, anyInterval = false, startedAt, forget = DAY } = setup;
    this.settings = settings;
    this.interval = interval;
    this.#anyInterval = anyInterval;
    this.#forget = forget;
    this.#startedAt = startedAt;
    this.since = startedAt;
    this.#listeners = listeners;
  }

  heartbeat({ peer: name, at, seq, sentAt, incarnation, numbered }: RecordedHeartbeat): void {
    this.judgedUntil = Math.max(this.judgedUntil, at);
    const sender = this.#senderNamed(name);
    const { pace, unpaused } = sender;
    const own = unpaused.heartbeat(at, seq, sentAt, incarnation);
    if (!own) return;
    if (incarnation !== sender.incarnation) pace.restart();
    sender.incarnation = incarnation;
    // detectors that have learnt another interval start again
    if (!unpaused.hasWaited(at) && pace.learn(seq, sentAt)) {
      sender.before = this.peers.get(name);
      this.peers.delete(name);
      if (pace.isTooSlow)
        this.note(
          at,
          `sends a heartbeat every ${formatDuration(pace.interval)}, but your system sends one every ${formatDuration(this.interval)}, so its gaps will look too long`,
          name,
        );
    }
    const slot = pace.slotOf(own.seq);
    if (slot === undefined) return;
    const peer = this.peers.get(name) ?? this.#addPeer(name, sender);
    peer.numbered = numbered;
    peer.heartbeat(own.at, slot, own.sentAt, incarnation);
  }

  /** How often most senders send; undefined until it is known. */
  get sentEvery(): Ms | undefined {
    const known = [...this.#senders.values()].filter(({ pace }) => pace.isKnown);
    const groups = [...Map.groupBy(known, ({ pace }) => pace.interval)];
    return groups.sort(([, a], [, b]) => b.length - a.length)[0]?.[0];
  }

  /** Call it before anything else that happens after the pause: a silence that this process slept through says nothing. */
  paused(from: Ms, until: Ms): void {
    this.skip({ from, until });
    if (!this.#isRecalling) for (const listener of this.#listeners) listener.paused?.(from, until - from);
  }

  /** Nobody listened, so this is no silence. */
  skip(time: Break): void {
    for (const name of this.#senders.keys()) this.skipFor(name, time);
    this.#latestBreak = time;
    this.judgedUntil = Math.max(this.judgedUntil, time.until);
  }

  skipFor(name: NodeId, time: Break): void {
    this.expirePeer(name, time.from);
    this.#senderNamed(name).unpaused.skip(time);
  }

  expire(now: Ms): void {
    this.judgedUntil = Math.max(this.judgedUntil, now);
    for (const peer of this.peers.values()) {
      this.expirePeer(peer.name, now);
      if (this.silenceOf(peer, now) >= this.#forget) this.forget(peer.name, now);
    }
  }

  expirePeer(name: NodeId, now: Ms): void {
    const peer = this.peers.get(name);
    peer?.expire(this.timeOf(peer, now));
  }

  /**
   * Nobody expects heartbeats from this peer any more.
   * @param isNews whether anybody wants to know
   */
  forget(name: NodeId, now: Ms, isNews = true): void {
    const peer = this.peers.get(name);
    const silence = peer ? this.silenceOf(peer, now) : 0;
    this.peers.delete(name);
    this.#senders.delete(name);
    if (!peer) return;
    if (isNews) this.tell({ what: 'gone', peer: name, at: this.dateOf(now), silence, left: 0, missing: 0 });
    if (!this.#isRecalling) for (const listener of this.#listeners) listener.forgot?.(peer);
  }

  /** A peer that was there before this watch. @param date of its last heartbeat, in ms since 1970 */
  lastHeard(name: NodeId, date: number): void {
    if (this.peers.has(name) || date < this.dateOf(this.judgedUntil) - this.#forget) return;
    const sender = this.#senderNamed(name);
    this.#addPeer(name, sender).lastHeard(date - this.#startedAt - sender.unpaused.behind);
  }

  /** Runs without telling anybody: it is about heartbeats of an earlier watch. */
  recall<T>(work: () => T): T {
    this.#isRecalling = true;
    const result = work();
    this.#isRecalling = false;
    return result;
  }

  tell(event: WatchEvent): void {
    if (!this.#isRecalling) for (const listener of this.#listeners) listener.event(event);
  }

  /** @param peer that it is about (default: flatline itself) */
  note(at: Ms, text: string, peer: NodeId = 'flatline'): void {
    this.tell({ what: 'note', peer, at: this.dateOf(at), silence: 0, left: 0, missing: 0, text });
  }

  /** In ms since 1970. */
  dateOf(at: Ms): number {
    return this.#startedAt + at;
  }

  /** The clock of this machine was set. @param date in ms since 1970 */
  dateIs(now: Ms, date: number): void {
    // the clock of a process stands still while its machine is suspended, so this is all that shows of it
    const ahead = date - this.dateOf(now);
    if (ahead > 0) for (const listener of this.#listeners) listener.paused?.(now, ahead);
    this.#startedAt = date - now;
  }

  /** On the clock of this peer. */
  timeOf({ name }: PeerWatch, now: Ms): Ms {
    return this.#senders.get(name)!.unpaused.time(now);
  }

  /** Whoever is dead is so also while flatline does not run. */
  silenceOf(peer: PeerWatch, now: Ms): Ms {
    return peer.isSuspected ? this.dateOf(now) - peer.lastDate : this.timeOf(peer, now) - peer.lastAt;
  }

  #senderNamed(name: NodeId): Sender {
    const known = this.#senders.get(name);
    if (known) return known;
    const pace = new SenderPace(this.interval, this.#anyInterval ? undefined : this.interval);
    const sender = { pace, incarnation: 0, unpaused: new UnpausedPeer(this.interval) };
    if (this.#latestBreak) sender.unpaused.skip(this.#latestBreak);
    this.#senders.set(name, sender);
    return sender;
  }

  #addPeer(name: NodeId, { pace, before, unpaused }: Sender): PeerWatch {
    const own = this.#anyInterval || pace.isTooSlow ? pace.interval : undefined;
    const peer = new PeerWatch(name, this.settings.all, own ?? this.interval, {
      dateOf: (time) => this.dateOf(time + unpaused.behind),
      tell: (event) => this.tell(event),
      gap: (gap) => {
        if (!this.#isRecalling) for (const listener of this.#listeners) listener.gap?.(name, gap);
      },
    });
    if (before) peer.addCountsOf(before);
    this.peers.set(name, peer);
    return peer;
  }
}
