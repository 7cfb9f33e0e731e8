/** A simulated node that sends heartbeats to its observers, and records what it hears. */
import type { Ms, NodeId } from '../../../base/model.ts';
import type { TrialRecorder } from '../../../trace/trial-recorder.ts';
import { type Heartbeat, Push, type PushContext } from '../push.ts';
import { QueuedEvent } from './event-queue.ts';
import type { HeartbeatSender } from './heartbeat-sender.ts';
import { Copy, type Flight, type Incoming } from './link.ts';
import { type NodeEnvironment, type NodeTimer, type NodeTiming, SimulatedNode } from './node.ts';
import type { ActiveImpairments, SlotNumberSource, SlotRandom } from './randomness.ts';

/** Random numbers for its timers, by slot of its schedule. */
interface TimerRandomness {
  /** How late they fire; undefined if they are on time. */
  readonly late: SlotRandom | undefined;
  /** How long they wait for the processor, as a multiple of the mean; undefined if no fault keeps the host busy. */
  readonly wait: SlotRandom | undefined;
  /** How long the node works on them; undefined if it is never slow. */
  readonly work: SlotNumberSource | undefined;
}

/** Follows an observer while the trial runs. Tests use it. */
export interface Witness {
  heard(from: NodeId, message: Heartbeat, at: Ms): void;
  /** The node did not run in that time. */
  froze(from: Ms, until: Ms): void;
  /** The node runs again, and overdue timers fire. */
  awake(): void;
  /** The node crashed. */
  gone(): void;
}

interface PushEnvironment extends NodeEnvironment {
  readonly recorder: TrialRecorder;
  readonly witness?: ((node: SimulatedPushNode) => Witness) | undefined;
}

export class SimulatedPushNode extends SimulatedNode {
  /** To its observers. */
  readonly outgoing: HeartbeatSender[] = [];
  /** Links from the nodes that it observes. */
  readonly incoming: Incoming[] = [];
  readonly #environment: PushEnvironment;
  readonly #offset: Ms;
  readonly #work: ActiveImpairments | undefined;
  readonly #random: TimerRandomness;
  readonly #wake: Wake;
  #machine!: Push;
  #witness: Witness | undefined;

  constructor(
    environment: PushEnvironment,
    id: NodeId,
    offset: Ms,
    timing: NodeTiming,
    random: TimerRandomness,
  ) {
    super(environment, id, timing);
    this.#environment = environment;
    this.#offset = offset;
    this.#work = timing.work;
    this.#random = random;
    this.#wake = new Wake(this, () => this.#machine.woken(this.reading(this.queue.now())));
  }

  override start(): void {
    this.#catchUp();
    super.start();
    const { recorder, witness } = this.#environment;
    for (const one of this.incoming) one.observation = recorder.startObservation(one.link, this.since);
    this.#witness = witness?.(this);
    this.#machine = new Push(this.#context());
    this.#machine.start(this.reading(this.since));
  }

  override kill(): void {
    this.end();
    this.queue.cancel(this.#wake);
    this.#witness?.gone();
    super.kill();
    for (const { link } of this.outgoing) link.senderStopped();
    for (const { carrier } of this.incoming) carrier.observerStopped();
  }

  /** Completes the recording of this incarnation. Nobody saw the messages that it has not handled. */
  end(): void {
    this.#catchUp();
    this.inbox.clear();
    if (!this.alive) return;
    const now = this.queue.now();
    for (const { observation } of this.incoming)
      this.#environment.recorder.ended(observation, now, this.froze);
  }

  /** Handles everything that was sent and received before now. */
  #catchUp(): void {
    this.queue.catchUp();
    for (const { carrier } of this.incoming) carrier.catchUp();
  }

  /** A heartbeat reached this node. */
  arrived(from: Incoming, flight: Flight): void {
    if (!this.alive || flight.sentAt < this.since) {
      this.#unseen(from, flight);
      return;
    }
    const now = flight.at;
    const work = flight.work === undefined ? 0 : this.#work!.delay(flight.work);
    const still = this.pauseState.isPaused;
    const ready = still || flight.wait === 0 ? now : now + flight.wait * this.#environment.wait();
    // the usual case
    if (!still && work === 0 && ready <= now && this.inbox.busyUntil <= now) this.#heard(from, flight, now);
    else {
      const handle = (): void => this.#heard(from, flight, this.queue.now());
      this.inbox.take({ handle, drop: () => this.#unseen(from, flight) }, ready, work);
    }
  }

  /** Nothing can change that it hears the heartbeat then. */
  hears({ observation }: Incoming, seq: number, sentAt: Ms, at: Ms, incarnation: number): void {
    this.#environment.recorder.heard(observation, seq, sentAt, at, incarnation);
  }

  lost({ link, observation }: Incoming, flight: Flight): void {
    if (flight instanceof Copy) return;
    const { recorder } = this.#environment;
    const { seq, sentAt } = flight;
    if (!this.alive || sentAt < this.since) recorder.unseen(link, seq, sentAt);
    else recorder.lost(observation, seq, sentAt);
  }

  protected override latenessOf({ slot }: Wake): Ms {
    const { late, wait } = this.#random;
    const mean = wait === undefined ? 0 : this.#environment.wait();
    return (late === undefined ? 0 : late.at(slot)) + (mean === 0 ? 0 : mean * wait!.at(slot));
  }

  protected override workOn({ slot }: Wake, work: ActiveImpairments): Ms | undefined {
    return this.outgoing.length > 0 ? work.delay(this.#random.work!.at(slot)) : undefined;
  }

  protected override stood(since: Ms, until: Ms): void {
    this.#witness?.froze(since, until);
  }

  override catchUp(after: Ms): void {
    if (this.alive && !this.pauseState.isPaused) this.#witness?.awake();
    super.catchUp(after);
  }

  #unseen({ link }: Incoming, flight: Flight): void {
    if (!(flight instanceof Copy)) this.#environment.recorder.unseen(link, flight.seq, flight.sentAt);
  }

  #heard({ link, observation }: Incoming, { seq, sentAt, incarnation }: Flight, at: Ms): void {
    // the recording has true time; clocks are known from the plan
    this.#environment.recorder.heard(observation, seq, sentAt, at, incarnation);
    this.#witness?.heard(link.from, { kind: 'heartbeat', seq, sentAt, incarnation }, at);
  }

  #context(): PushContext {
    const { interval } = this.#environment;
    return {
      interval,
      offset: this.#offset,
      wake: (at) => {
        this.#wake.slot = Math.round((at - this.#offset) / interval);
        this.wakeAt(at, this.#wake);
      },
      send: (seq, slot) => {
        for (const link of this.outgoing) link.send(seq, this.incarnation, slot);
      },
    };
  }
}

/** The timer of a node. */
class Wake extends QueuedEvent implements NodeTimer {
  /** That it is set for. */
  slot = 0;
  isWorkDone = false;
  readonly fire: () => void;
  readonly #node: SimulatedPushNode;

  constructor(node: SimulatedPushNode, fire: () => void) {
    super();
    this.#node = node;
    this.fire = fire;
  }

  happen(): void {
    this.#node.due(this);
  }
}
