/** A simulated node that runs a protocol, such as SWIM. */

import type { Ms, NodeId, OpinionState } from '../../../base/model/cluster.ts';
import type { Distribution } from '../../../base/stats/distributions.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { HeartbeatSequencer } from '../../../catalogue/patterns/beats.ts';
import type {
  Handlers,
  HeartbeatId,
  NodeNumber,
  PatternNode,
  PatternTimer,
} from '../../../catalogue/patterns/define.ts';
import { PeriodicTimerSchedule } from '../../../catalogue/patterns/schedule.ts';
import type { PatternRecorder } from '../../../trace/pattern-recorder.ts';
import type { RecordingNode } from '../observer-pattern.ts';
import type { UndeclaredBytesEstimator } from '../undeclared-bytes.ts';
import { addRoundedDelay, type QueuedEvent } from './event-queue.ts';
import type { WaitingMessage } from './inbox.ts';
import { InFlightMessage, type LinkCallbacks, type SimulatedLink } from './link.ts';
import { type NodeEnvironment, type NodeTimer, type NodeTimingFaults, SimulatedNode } from './node.ts';
import type { RandomImpairmentSet } from './randomness.ts';

export interface PatternNodeEnvironment extends NodeEnvironment {
  readonly recorder: PatternRecorder;
  /** All nodes, indexed by node number. */
  readonly peers: readonly SimulatedPatternNode[];
  /** Returns the link that a message must pass through, or undefined if only the base latency applies. */
  link(from: NodeNumber, to: NodeNumber): SimulatedLink | undefined;
  /** All random impairments that links may have during the trial, or undefined if there are none. */
  readonly draws: RandomImpairmentSet | undefined;
  /** The distribution of a link's base latency. */
  readonly delay: Distribution;
  /** The distribution of the delay with which timers fire. */
  readonly lag: Distribution;
  /** The size of each message in bytes, excluding its payload. */
  readonly headerBytes: number;
  readonly undeclared: UndeclaredBytesEstimator;
  /**
   * Whether the protocol decides by itself whom to suspect, as SWIM does. If so, received heartbeats are not
   * recorded for detectors.
   */
  readonly decides: boolean;
  /**
   * Called once a message's fate is known. `at` is the time at which the receiver handled the message, or
   * undefined if it was lost.
   */
  message?(message: {
    readonly from: NodeNumber;
    readonly to: NodeNumber;
    readonly kind: string;
    readonly sentAt: Ms;
    readonly at: Ms | undefined;
  }): void;
}

export class SimulatedPatternNode extends SimulatedNode implements RecordingNode {
  /**
   * Whether no fault ever affects this node. Most nodes of a large cluster can then take a fast path for each
   * event.
   */
  readonly isFaultFree: boolean;
  readonly self: NodeNumber;
  readonly interval: Ms;
  #handlers: Handlers = {};
  /** The message that is currently being handled. */
  #currentMessage!: PatternMessage;
  /** The random stream for the protocol itself, and for the delays of its messages and timers. */
  readonly #random: Rng;
  readonly #environment: PatternNodeEnvironment;
  #incarnationState!: IncarnationState;
  readonly size: number;
  readonly #offset: Ms;
  readonly #work: RandomImpairmentSet | undefined;
  readonly #create: (node: PatternNode) => Handlers;
  /** A separate random stream for faults, so that faults do not change any other random numbers. */
  readonly #faultRandom: Rng;
  #beats: HeartbeatSequencer | undefined;
  /** This node's opinion of each peer that it does not trust. Trusted peers have no entry. */
  #distrusted = new Map<NodeNumber, OpinionState>();

  constructor(
    environment: PatternNodeEnvironment,
    { id, offset }: { readonly id: NodeId; readonly offset: Ms },
    self: NodeNumber,
    size: number,
    timing: NodeTimingFaults & { readonly isCalm: boolean },
    random: Rng,
    create: (node: PatternNode) => Handlers,
  ) {
    super(environment, id, timing);
    this.#environment = environment;
    this.#offset = offset;
    this.self = self;
    this.size = size;
    this.interval = environment.interval;
    this.#work = timing.work;
    this.#random = random;
    this.#faultRandom = random.fork('faults');
    this.#create = create;
    this.isFaultFree = timing.isCalm;
  }

  override start(): void {
    super.start();
    this.#distrusted = new Map();
    const schedule = new PeriodicTimerSchedule(this.interval, this.#offset, this.now());
    this.#incarnationState = { incarnation: this.incarnation, schedule, reading: (at) => this.readClock(at) };
    this.#handlers = this.#create(this);
  }

  override kill(): void {
    super.kill();
    this.inbox.clear();
  }

  // The methods below are the `PatternNode` API, which the protocol calls.

  now(): Ms {
    const now = this.queue.now();
    return this.isFaultFree ? now : this.readClock(now);
  }

  random(): number {
    return this.#random.float();
  }

  after(delay: Ms, call: () => void): () => void {
    const timer = new Timer(this, call);
    this.set(timer, delay);
    return () => this.queue.cancel(timer);
  }

  timer(call: () => void): PatternTimer {
    return new Timer(this, call);
  }

  set(timer: Timer, delay: Ms): void {
    if (this.isFaultFree) this.queue.put(addRoundedDelay(this.queue.now() + delay, this.latenessOf()), timer);
    else this.wakeAt(this.now() + delay, timer);
  }

  stop(timer: Timer): void {
    this.queue.cancel(timer);
  }

  every(interval: Ms, call: () => void): void {
    let due = this.#incarnationState.schedule.first(interval, this.now(), () => this.random());
    const timer = new Timer(this, () => {
      due = this.#incarnationState.schedule.next(due, interval, this.now());
      this.wakeAt(due, timer);
      call();
    });
    this.wakeAt(due, timer);
  }

  send(to: NodeNumber, kind: string, payload?: unknown, bytes = 0): void {
    const { recorder, peers, delay, draws, headerBytes, undeclared } = this.#environment;
    const now = this.queue.now();
    const size = headerBytes + bytes;
    recorder.sent(now, kind, size);
    recorder.undeclaredBytes += undeclared.of(kind, payload, bytes);
    const message = new PatternMessage(peers[to]!, this.self, this.#incarnationState, kind, payload, now);
    if (recorder.messages) message.number = recorder.messages.sent(this.self, to, this.incarnation, now);
    const travel = delay.sample(this.#random);
    const link = this.#environment.link(this.self, to);
    if (link === undefined) {
      this.queue.put(addRoundedDelay(now, travel), message);
      return;
    }
    const random = this.#faultRandom;
    const flight = new InFlightPatternMessage(link, message, travel, random.float(), size);
    link.carry(flight, random.float(), draws?.numbersNow(random));
  }

  heard(peer: NodeNumber, explicitBeat?: HeartbeatId): void {
    // A protocol that decides by itself whom to suspect uses no detector, so its heartbeats need not be
    // recorded.
    if (this.#environment.decides) return;
    const { from, sentAt, beat } = this.#currentMessage;
    this.#beats ??= new HeartbeatSequencer();
    const { seq, incarnation } = explicitBeat ?? this.#beats.next(peer, from, beat);
    this.recordHeard(peer, seq, incarnation, sentAt);
  }

  think(peer: NodeNumber, state: OpinionState): void {
    if ((this.#distrusted.get(peer) ?? 'trust') === state) return;
    if (state === 'trust') this.#distrusted.delete(peer);
    else this.#distrusted.set(peer, state);
    this.recordOpinion(peer, state);
  }

  recordOpinion(peer: NodeNumber, state: OpinionState): void {
    this.#environment.recorder.recordOpinion(this.queue.now(), this.self, peer, state);
  }

  recordSent(observer: NodeNumber, peer: NodeNumber, seq: number): Ms {
    const now = this.queue.now();
    this.#environment.recorder.recordSentSign(observer, peer, now, seq);
    return now;
  }

  recordHeard(peer: NodeNumber, seq: number, incarnation: number, sentAt: Ms): void {
    this.#environment.recorder.heard(this.self, peer, this.queue.now(), sentAt, seq, incarnation);
  }

  // The methods below are called by the simulator.

  /** Receives a message, and handles, queues or drops it depending on the node's state. */
  arrived(message: PatternMessage): void {
    if (this.isFaultFree) {
      this.handle(message);
      return;
    }
    // The message is lost, because its connection ended with the receiver's previous incarnation.
    if (!this.alive || message.sentAt < this.since) {
      this.lost(message);
      return;
    }
    const now = this.queue.now();
    const wait = this.#environment.wait();
    const isPaused = this.pauseState.isPaused;
    const work = this.#work === undefined ? 0 : this.#work.delay(this.#work.numbersNow(this.#faultRandom));
    const ready = isPaused || wait === 0 ? now : now + this.#faultRandom.exponential(wait);
    // Usually nothing delays the message, so it skips the inbox.
    if (!isPaused && work === 0 && ready <= now && this.inbox.busyUntil <= now) this.handle(message);
    else this.inbox.take(message, ready, work);
  }

  lost(message: PatternMessage): void {
    this.#environment.message?.({ ...message.route, at: undefined });
  }

  handle(received: PatternMessage): void {
    const { recorder, decides, message } = this.#environment;
    const { messages } = recorder;
    message?.({ ...received.route, at: this.queue.now() });
    const { from, kind, payload } = received;
    messages?.arrived(from, this.self, received.life.incarnation, received.number, this.queue.now());
    if (!decides) this.#currentMessage = received;
    this.#handlers[kind]?.(from, payload as never);
  }

  protected override latenessOf(): Ms {
    const late = this.#environment.lag.sample(this.#random);
    const wait = this.isFaultFree ? 0 : this.#environment.wait();
    return wait === 0 ? late : late + this.#faultRandom.exponential(wait);
  }

  protected override workOn(_: NodeTimer, work: RandomImpairmentSet): Ms {
    return work.delay(work.numbersNow(this.#faultRandom));
  }

  protected override onStandstill(from: Ms, until: Ms): void {
    this.#environment.recorder.recordStall(this.self, { from, until });
  }
}

// A trial creates millions of timers and messages. The classes below therefore have few fields and no base
// class. A base class would cost more time than all their other work.

/** A protocol's timer. It fires only in the incarnation that created it. */
class Timer implements NodeTimer, PatternTimer {
  at: Ms = 0;
  ticket = 0;
  before: QueuedEvent | undefined = undefined;
  after: QueuedEvent | undefined = undefined;
  isWorkDone = false;
  readonly fire: () => void;
  readonly #node: SimulatedPatternNode;
  readonly #incarnation: number;

  constructor(node: SimulatedPatternNode, fire: () => void) {
    this.fire = fire;
    this.#node = node;
    this.#incarnation = node.incarnation;
  }

  set(delay: Ms): void {
    this.#node.set(this, delay);
  }

  stop(): void {
    this.#node.stop(this);
  }

  get settles(): boolean {
    return false;
  }

  happen(): void {
    const { isFaultFree, alive, incarnation } = this.#node;
    if (isFaultFree) this.fire();
    else if (alive && incarnation === this.#incarnation) this.#node.due(this);
  }
}

/** The state of one incarnation of a sender, which receivers may need after the sender has restarted. */
interface IncarnationState {
  readonly incarnation: number;
  readonly schedule: PeriodicTimerSchedule;
  /** Converts true time to the time on the sender's clock. */
  reading(at: Ms): Ms;
}

/**
 * A protocol message. The message is also the event of its own arrival, unless a link carries it in an
 * `InFlightPatternMessage`.
 */
class PatternMessage implements QueuedEvent, WaitingMessage {
  at: Ms = 0;
  ticket = 0;
  before: QueuedEvent | undefined = undefined;
  after: QueuedEvent | undefined = undefined;
  readonly to: SimulatedPatternNode;
  readonly from: NodeNumber;
  readonly life: IncarnationState;
  readonly kind: string;
  readonly payload: unknown;
  readonly sentAt: Ms;
  /** The message's number in the recorder's message log. */
  number = 0;

  constructor(
    to: SimulatedPatternNode,
    from: NodeNumber,
    life: IncarnationState,
    kind: string,
    payload: unknown,
    sentAt: Ms,
  ) {
    this.to = to;
    this.from = from;
    this.life = life;
    this.kind = kind;
    this.payload = payload;
    this.sentAt = sentAt;
  }

  /** The incarnation and sequence number of this message when it counts as a heartbeat of the sender. */
  get beat(): HeartbeatId {
    const { incarnation, schedule, reading } = this.life;
    return { incarnation, seq: schedule.seqAt(reading(this.sentAt)) };
  }

  get settles(): boolean {
    return false;
  }

  happen(): void {
    this.to.arrived(this);
  }

  handle(): void {
    this.to.handle(this);
  }

  drop(): void {
    this.to.lost(this);
  }

  get route() {
    const { from, to, kind, sentAt } = this;
    return { from, to: to.self, kind, sentAt };
  }
}

/** A protocol message in flight on a simulated link. */
export class InFlightPatternMessage extends InFlightMessage {
  readonly letter: PatternMessage;
  readonly bytes: number;

  constructor(link: SimulatedLink, letter: PatternMessage, travel: Ms, chance: number, bytes: number) {
    super(link, letter.number, letter.sentAt, letter.life.incarnation, travel, chance);
    this.letter = letter;
    this.bytes = bytes;
  }

  override copy(): InFlightPatternMessage {
    return new InFlightPatternMessage(this.link, this.letter, this.travel, this.chance, this.bytes);
  }
}

/** Forwards the events of a link, such as arrivals and losses, to the receiving protocol node. */
export class PatternLinkCallbacks implements LinkCallbacks {
  readonly #to: SimulatedPatternNode;
  readonly #opened: (at: Ms) => void;

  constructor(to: SimulatedPatternNode, opened: (at: Ms) => void) {
    this.#to = to;
    this.#opened = opened;
  }

  arrived(flight: InFlightMessage): void {
    this.#to.arrived((flight as InFlightPatternMessage).letter);
  }

  willArrive(): void {
    throw new Error('messages of patterns influence one another, so none is certain to arrive');
  }

  lost(flight: InFlightMessage): void {
    this.#to.lost((flight as InFlightPatternMessage).letter);
  }

  opened(at: Ms): void {
    this.#opened(at);
  }

  listening(): boolean {
    return this.#to.alive;
  }
}
