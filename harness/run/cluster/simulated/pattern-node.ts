/** A simulated node that does what a heartbeat pattern says. */
import type { Ms, NodeId, OpinionState } from '../../../base/model.ts';
import type { Distribution } from '../../../base/stats/distributions.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { Beats } from '../../../catalogue/patterns/beats.ts';
import type {
  Beat,
  Handlers,
  NodeNumber,
  PatternNode,
  PatternTimer,
} from '../../../catalogue/patterns/define.ts';
import { Schedule } from '../../../catalogue/patterns/schedule.ts';
import type { PatternRecorder } from '../../../trace/pattern-recorder.ts';
import type { UndeclaredBytes } from '../undeclared-bytes.ts';
import { later, type QueuedEvent } from './event-queue.ts';
import type { WaitingMessage } from './inbox.ts';
import { Flight, type LinkCallbacks, type SimulatedLink } from './link.ts';
import { type NodeEnvironment, type NodeTimer, type NodeTiming, SimulatedNode } from './node.ts';
import type { ActiveImpairments } from './randomness.ts';

export interface PatternEnvironment extends NodeEnvironment {
  readonly recorder: PatternRecorder;
  /** All nodes, by number. */
  readonly peers: readonly SimulatedPeer[];
  /** The link that a message must take; undefined if it only needs the normal delay. */
  link(from: NodeNumber, to: NodeNumber): SimulatedLink | undefined;
  /** The random impairments that links may ever have; undefined if there are none. */
  readonly draws: ActiveImpairments | undefined;
  /** The normal delay of a link. */
  readonly delay: Distribution;
  /** How late timers fire. */
  readonly lag: Distribution;
  /** Of each message, in addition to its payload. */
  readonly headerBytes: number;
  readonly undeclared: UndeclaredBytes;
  /** Whether the pattern has opinions of its own, so that no detector needs to know what nodes hear. */
  readonly decides: boolean;
  /** Called when it is known what became of a message: `at` is when the receiver handled it; undefined if it was lost. */
  message?(message: {
    readonly from: NodeNumber;
    readonly to: NodeNumber;
    readonly kind: string;
    readonly sentAt: Ms;
    readonly at: Ms | undefined;
  }): void;
}

export class SimulatedPeer extends SimulatedNode implements PatternNode {
  /** No fault ever strikes this node. This spares most nodes of a large cluster a closer look at each event. */
  readonly isCalm: boolean;
  readonly self: NodeNumber;
  readonly interval: Ms;
  #handlers: Handlers = {};
  /** The message that it handles. */
  #handled!: Letter;
  /** For the pattern, the delays of its messages and its timers. */
  readonly #random: Rng;
  readonly #environment: PatternEnvironment;
  #life!: Life;
  readonly size: number;
  readonly #offset: Ms;
  readonly #work: ActiveImpairments | undefined;
  readonly #create: (node: PatternNode) => Handlers;
  /** For faults, which must not change the numbers of anything else. */
  readonly #faultRandom: Rng;
  #beats: Beats | undefined;
  /** Only of peers that it does not trust. */
  #distrusted = new Map<NodeNumber, OpinionState>();

  constructor(
    environment: PatternEnvironment,
    { id, offset }: { readonly id: NodeId; readonly offset: Ms },
    self: NodeNumber,
    size: number,
    timing: NodeTiming & { readonly isCalm: boolean },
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
    this.isCalm = timing.isCalm;
  }

  override start(): void {
    super.start();
    this.#distrusted = new Map();
    const schedule = new Schedule(this.interval, this.#offset, this.now());
    this.#life = { incarnation: this.incarnation, schedule, reading: (at) => this.reading(at) };
    this.#handlers = this.#create(this);
  }

  override kill(): void {
    super.kill();
    this.inbox.clear();
  }

  // What the pattern sees.

  now(): Ms {
    const now = this.queue.now();
    return this.isCalm ? now : this.reading(now);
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
    if (this.isCalm) this.queue.put(later(this.queue.now() + delay, this.latenessOf()), timer);
    else this.wakeAt(this.now() + delay, timer);
  }

  stop(timer: Timer): void {
    this.queue.cancel(timer);
  }

  every(interval: Ms, call: () => void): void {
    let due = this.#life.schedule.first(interval, this.now(), () => this.random());
    const timer = new Timer(this, () => {
      due = this.#life.schedule.next(due, interval, this.now());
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
    const letter = new Letter(peers[to]!, this.self, this.#life, kind, payload, now);
    if (recorder.messages) letter.number = recorder.messages.sent(this.self, to, this.incarnation, now);
    const travel = delay.sample(this.#random);
    const link = this.#environment.link(this.self, to);
    if (link === undefined) {
      this.queue.put(later(now, travel), letter);
      return;
    }
    const random = this.#faultRandom;
    const parcel = new Parcel(link, letter, travel, random.float(), size);
    link.carry(parcel, random.float(), draws?.numbersNow(random));
  }

  heard(peer: NodeNumber, given?: Beat): void {
    // nobody reads it
    if (this.#environment.decides) return;
    const { from, sentAt, beat } = this.#handled;
    this.#beats ??= new Beats();
    const { seq, incarnation } = given ?? this.#beats.next(peer, from, beat);
    this.#environment.recorder.heard(this.self, peer, this.queue.now(), sentAt, seq, incarnation);
  }

  think(peer: NodeNumber, state: OpinionState): void {
    if ((this.#distrusted.get(peer) ?? 'trust') === state) return;
    if (state === 'trust') this.#distrusted.delete(peer);
    else this.#distrusted.set(peer, state);
    this.#environment.recorder.thought(this.queue.now(), this.self, peer, state);
  }

  // What the simulation does.

  /** A message reached this node. */
  arrived(letter: Letter): void {
    if (this.isCalm) {
      this.handle(letter);
      return;
    }
    // its connection ended with the life of the receiver
    if (!this.alive || letter.sentAt < this.since) {
      this.lost(letter);
      return;
    }
    const now = this.queue.now();
    const wait = this.#environment.wait();
    const still = this.pauseState.isPaused;
    const work = this.#work === undefined ? 0 : this.#work.delay(this.#work.numbersNow(this.#faultRandom));
    const ready = still || wait === 0 ? now : now + this.#faultRandom.exponential(wait);
    // the usual case
    if (!still && work === 0 && ready <= now && this.inbox.busyUntil <= now) this.handle(letter);
    else this.inbox.take(letter, ready, work);
  }

  lost(letter: Letter): void {
    this.#environment.message?.({ ...letter.route, at: undefined });
  }

  handle(letter: Letter): void {
    const { recorder, decides, message } = this.#environment;
    const { messages } = recorder;
    message?.({ ...letter.route, at: this.queue.now() });
    const { from, kind, payload } = letter;
    messages?.arrived(from, this.self, letter.life.incarnation, letter.number, this.queue.now());
    if (!decides) this.#handled = letter;
    this.#handlers[kind]?.(from, payload as never);
  }

  protected override latenessOf(): Ms {
    const late = this.#environment.lag.sample(this.#random);
    const wait = this.isCalm ? 0 : this.#environment.wait();
    return wait === 0 ? late : late + this.#faultRandom.exponential(wait);
  }

  protected override workOn(_: NodeTimer, work: ActiveImpairments): Ms {
    return work.delay(work.numbersNow(this.#faultRandom));
  }

  protected override stood(from: Ms, until: Ms): void {
    this.#environment.recorder.stood(this.self, { from, until });
  }
}

// There are millions of timers and messages. So they have few fields, and no base class, which would take more time than all they do.

/** A timer ends with the life of its node. */
class Timer implements NodeTimer, PatternTimer {
  at: Ms = 0;
  ticket = 0;
  before: QueuedEvent | undefined = undefined;
  after: QueuedEvent | undefined = undefined;
  isWorkDone = false;
  readonly fire: () => void;
  readonly #node: SimulatedPeer;
  readonly #incarnation: number;

  constructor(node: SimulatedPeer, fire: () => void) {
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
    const { isCalm, alive, incarnation } = this.#node;
    if (isCalm) this.fire();
    else if (alive && incarnation === this.#incarnation) this.#node.due(this);
  }
}

/** What others may need to know of the sender of a message later: one life of a node. */
interface Life {
  readonly incarnation: number;
  readonly schedule: Schedule;
  /** The time on its own clock. */
  reading(at: Ms): Ms;
}

/** A message of a pattern. It is an event at its arrival, unless a link carries it. */
class Letter implements QueuedEvent, WaitingMessage {
  at: Ms = 0;
  ticket = 0;
  before: QueuedEvent | undefined = undefined;
  after: QueuedEvent | undefined = undefined;
  readonly to: SimulatedPeer;
  readonly from: NodeNumber;
  readonly life: Life;
  readonly kind: string;
  readonly payload: unknown;
  readonly sentAt: Ms;
  /** In the log of messages. */
  number = 0;

  constructor(to: SimulatedPeer, from: NodeNumber, life: Life, kind: string, payload: unknown, sentAt: Ms) {
    this.to = to;
    this.from = from;
    this.life = life;
    this.kind = kind;
    this.payload = payload;
    this.sentAt = sentAt;
  }

  /** Which heartbeat of the sender it is. */
  get beat(): Beat {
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

/** A message while a link carries it. */
export class Parcel extends Flight {
  readonly letter: Letter;
  readonly bytes: number;

  constructor(link: SimulatedLink, letter: Letter, travel: Ms, chance: number, bytes: number) {
    super(link, letter.number, letter.sentAt, letter.life.incarnation, travel, chance);
    this.letter = letter;
    this.bytes = bytes;
  }

  override copy(after: Ms): Parcel {
    return new Parcel(this.link, this.letter, this.travel + after, this.chance, this.bytes);
  }
}

/** What happens to messages and connections on a link. */
export class Delivery implements LinkCallbacks {
  readonly #to: SimulatedPeer;
  readonly #opened: (at: Ms) => void;

  constructor(to: SimulatedPeer, opened: (at: Ms) => void) {
    this.#to = to;
    this.#opened = opened;
  }

  arrived(parcel: Flight): void {
    this.#to.arrived((parcel as Parcel).letter);
  }

  willArrive(): void {
    throw new Error('messages of patterns influence one another, so none is certain to arrive');
  }

  lost(parcel: Flight): void {
    this.#to.lost((parcel as Parcel).letter);
  }

  opened(at: Ms): void {
    this.#opened(at);
  }

  listening(): boolean {
    return this.#to.alive;
  }
}
