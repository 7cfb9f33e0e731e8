/** A live node that runs a protocol, such as SWIM, with real timers and TCP connections. */

import { deserialize, serialize } from 'node:v8';
import type { Ms, OpinionState } from '../../../base/model/cluster.ts';
import { readBusyTime } from '../../../base/platform/busy-time.ts';
import { Rng } from '../../../base/stats/random.ts';
import { HeartbeatSequencer } from '../../../catalogue/patterns/beats.ts';
import type {
  Handlers,
  HeartbeatId,
  NodeNumber,
  Pattern,
  PatternTimer,
} from '../../../catalogue/patterns/define.ts';
import { PeriodicTimerSchedule } from '../../../catalogue/patterns/schedule.ts';
import { JOURNAL_OPINION_STATES, JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import { LagProbe, type LiveClock } from '../../../trace/live-clock.ts';
import type { RecordingNode } from '../observer-pattern.ts';
import type { Heartbeat } from '../push.ts';
import { UndeclaredBytesEstimator } from '../undeclared-bytes.ts';
import { encodeFrame, type MessageFrame } from './frames.ts';
import type { PatternNodeConfig } from './messages.ts';
import { createFrameSender, type FrameSender } from './transport.ts';

export class LivePatternNode implements RecordingNode {
  readonly self: NodeNumber;
  readonly size: number;
  readonly interval: Ms;
  readonly incarnation: number;
  readonly #config: PatternNodeConfig;
  readonly #clock: LiveClock;
  readonly #pattern: Pattern;
  readonly #journal: JournalWriter;
  readonly #random: Rng;
  readonly #lag: LagProbe;
  readonly #undeclared: UndeclaredBytesEstimator;
  readonly #senders = new Map<NodeNumber, FrameSender>();
  /** Maps each message kind that this node has sent to its numeric ID in the journal. */
  readonly #kindIds = new Map<string, number>();
  /** The number of messages sent to each node, indexed by node number. */
  readonly #sentCounts: number[];
  /** This node's opinion of each peer that it does not trust. Trusted peers have no entry. */
  readonly #distrusted = new Map<NodeNumber, OpinionState>();
  /** The protocol's message handlers. Empty before `start`, so earlier messages are dropped. */
  #handlers: Handlers = {};
  /** The message that is currently being handled, and its arrival time. */
  #currentMessage!: { readonly from: NodeNumber; readonly message: Heartbeat; readonly at: Ms };
  readonly #beats = new HeartbeatSequencer();
  #schedule!: PeriodicTimerSchedule;

  constructor(config: PatternNodeConfig, clock: LiveClock, pattern: Pattern) {
    const { self, nodes, interval, incarnation, random, journal, audience, transport } = config;
    this.#config = config;
    this.#clock = clock;
    this.#pattern = pattern;
    this.self = nodes.indexOf(self);
    this.size = nodes.length;
    this.#sentCounts = nodes.map(() => 0);
    this.interval = interval;
    this.incarnation = incarnation;
    this.#journal = new JournalWriter(journal);
    this.#undeclared = new UndeclaredBytesEstimator(config.frameBytes);
    this.#random = new Rng(...random);
    const readSubjectTime = config.role?.peers.length ? readBusyTime : undefined;
    this.#lag = new LagProbe(clock, this.#journal, interval, () => undefined, readSubjectTime);
    for (const { to, port } of audience) {
      const peer = nodes.indexOf(to);
      const opened = (): void => this.#journal.write({ kind: RECORD_KIND.opened, peer, at: this.now() });
      this.#senders.set(peer, createFrameSender(port, transport, opened));
    }
  }

  start(): void {
    const { params } = this.#config.pattern;
    const since = this.now();
    this.#schedule = new PeriodicTimerSchedule(this.interval, this.#config.offset, since);
    this.#journal.write({ kind: RECORD_KIND.began, flag: 1, at: since });
    for (let peer = 0; peer < this.size; peer++)
      if (peer !== this.self && this.#pattern.watches(this.self, peer, this.size, params))
        this.#journal.write({ kind: RECORD_KIND.watches, peer, at: since });
    this.#lag.start();
    this.#lag.recordUsage();
    this.#handlers = this.#pattern.create(params, this);
  }

  received({ from, message, body }: MessageFrame, at: Ms): void {
    this.#lag.checkStall(at);
    const { kind, payload, number: seq } = deserialize(body) as FrameBody;
    const { incarnation } = message;
    this.#journal.write({ kind: RECORD_KIND.arrived, peer: from, seq, incarnation, at });
    this.#currentMessage = { from, message, at };
    this.#handlers[kind]?.(from, payload as never);
  }

  now(): Ms {
    return this.#clock.now();
  }

  random(): number {
    return this.#random.float();
  }

  after(delay: Ms, call: () => void): () => void {
    return this.#at(this.now() + delay, call);
  }

  timer(call: () => void): PatternTimer {
    let stop = (): void => undefined;
    const set = (delay: Ms): void => {
      stop();
      stop = this.after(delay, call);
    };
    return { set, stop: () => stop() };
  }

  every(interval: Ms, call: () => void): void {
    let due = this.#schedule.first(interval, this.now(), () => this.random());
    const tick = (): void => {
      due = this.#schedule.next(due, interval, this.now());
      this.#at(due, tick);
      call();
    };
    this.#at(due, tick);
  }

  send(to: NodeNumber, kind: string, payload?: unknown, bytes = 0): void {
    const { incarnation } = this;
    const sentAt = this.now();
    const seq = this.#schedule.seqAt(sentAt);
    const message = { kind: 'heartbeat', seq, sentAt, incarnation } as const;
    const number = this.#sentCounts[to]!++;
    const body = serialize({ kind, payload, number } satisfies FrameBody);
    // As in a simulation, count the size that the protocol declares. The actual frame can be larger.
    const size = this.#config.frameBytes + bytes;
    const frame = encodeFrame({ from: this.self, message, body }, size);
    const flag = this.#getKindId(kind);
    const other = this.#undeclared.of(kind, payload, bytes);
    this.#journal.write({
      kind: RECORD_KIND.sent,
      flag,
      peer: to,
      seq: number,
      incarnation,
      size,
      at: sentAt,
      other,
    });
    if (to === this.self) this.after(0, () => this.received({ from: to, message, body }, this.now()));
    else this.#senders.get(to)!.send(frame);
  }

  heard(peer: NodeNumber, beat?: HeartbeatId): void {
    const { from, message } = this.#currentMessage;
    const { seq, incarnation } = beat ?? this.#beats.next(peer, from, message);
    this.recordHeard(peer, seq, incarnation, message.sentAt);
  }

  think(peer: NodeNumber, state: OpinionState): void {
    if ((this.#distrusted.get(peer) ?? 'trust') === state) return;
    if (state === 'trust') this.#distrusted.delete(peer);
    else this.#distrusted.set(peer, state);
    this.recordOpinion(peer, state);
  }

  recordOpinion(peer: NodeNumber, state: OpinionState): void {
    this.#journal.write({
      kind: RECORD_KIND.thinks,
      flag: JOURNAL_OPINION_STATES.indexOf(state),
      peer,
      at: this.now(),
    });
  }

  recordSent(observer: NodeNumber, peer: NodeNumber, seq: number): Ms {
    const at = this.now();
    this.#journal.write({ kind: RECORD_KIND.signSent, peer, size: observer, seq, at });
    return at;
  }

  recordHeard(peer: NodeNumber, seq: number, incarnation: number, sentAt: Ms): void {
    const { at } = this.#currentMessage;
    this.#journal.write({ kind: RECORD_KIND.heard, peer, seq, incarnation, at, other: sentAt });
  }

  #at(due: Ms, call: () => void): () => void {
    return this.#clock.at(due, () => {
      this.#lag.checkStall(this.now());
      this.#lag.checkLag(due);
      call();
    });
  }

  #getKindId(kind: string): number {
    const existingId = this.#kindIds.get(kind);
    if (existingId !== undefined) return existingId;
    const number = this.#kindIds.size;
    this.#kindIds.set(kind, number);
    this.#journal.name(number, kind, this.now());
    return number;
  }
}

/** The content of a frame's body. */
interface FrameBody {
  readonly kind: string;
  readonly payload: unknown;
  /** The message's sequence number, counted separately for each receiver. */
  readonly number: number;
}
