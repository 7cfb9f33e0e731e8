/**
 * Simulates heartbeats that are replies to pings. The trace gets one row for each round trip: `sentAt` is when
 * the observer sent the ping, and `at` is when it handled the reply.
 */

import type { Link, Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { MessageLog } from '../../../../trace/message-log.ts';
import { PingDelayRecorder } from '../../../../trace/ping-delays.ts';
import { mergeSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { TrialRecorder } from '../../../../trace/trial-recorder.ts';
import { createHeartbeatScheduler, type HeartbeatScheduler } from '../../push.ts';
import { MICROSECOND, QueuedEvent, type VirtualTimeScheduler } from '../event-queue.ts';
import type { SlotRandomness } from '../heartbeat-sender.ts';
import { InFlightMessage, type SimulatedLink } from '../link.ts';
import { type NodeEnvironment, type NodeTimer, type NodeTimingFaults, SimulatedNode } from '../node.ts';
import { drawTimerLateness, type TimerRandomness } from '../push-node.ts';
import type { RandomImpairmentSet } from '../randomness.ts';

/** A ping, which its reply repeats. */
interface Ping {
  readonly seq: number;
  /** The position in the observer's schedule, which selects the random numbers of both directions. */
  readonly slot: number;
  readonly sentAt: Ms;
}

/** A ping or a reply. Its `seq` is its number in the message log. */
export class RoundTripMessage extends InFlightMessage {
  readonly pinger: Pinger;
  readonly leg: Leg;
  readonly ping: Ping;
  isDuplicate = false;

  constructor(pinger: Pinger, leg: Leg, ping: Ping, number: number, sentAt: Ms, incarnation: number) {
    const { travel, jitter, wait, work } = leg.random;
    super(leg.carrier, number, sentAt, incarnation, travel.at(ping.slot), jitter?.at(ping.slot) ?? 0);
    this.pinger = pinger;
    this.leg = leg;
    this.ping = ping;
    this.wait = wait?.at(ping.slot) ?? 0;
    this.work = work?.at(ping.slot);
  }

  override copy(): InFlightMessage {
    const { pinger, leg, ping, seq, sentAt, incarnation } = this;
    const copy = new RoundTripMessage(pinger, leg, ping, seq, sentAt, incarnation);
    copy.isDuplicate = true;
    return copy;
  }
}

/** The message log of a trial, and the indexes of a link's nodes. */
interface LoggedLink {
  readonly log: MessageLog;
  readonly from: number;
  readonly to: number;
}

/** One direction of a round trip. */
export class Leg {
  readonly carrier: SimulatedLink;
  readonly random: SlotRandomness;
  readonly #logged: LoggedLink | undefined;

  constructor(carrier: SimulatedLink, random: SlotRandomness, logged: LoggedLink | undefined) {
    this.carrier = carrier;
    this.random = random;
    this.#logged = logged;
  }

  /** Works like `SimulatedLink.arrivalOf`, for the message of a slot. */
  predictArrival(sentAt: Ms, slot: number): Ms {
    const { travel, jitter, loss, draws } = this.random;
    const drawn = draws === undefined ? 0 : this.carrier.predictDrawnDelay(draws.at(slot));
    return this.carrier.arrivalOf(
      travel.at(slot) + drawn,
      jitter?.at(slot) ?? 0,
      loss?.at(slot) ?? 0,
      sentAt,
    );
  }

  carry(message: RoundTripMessage): void {
    const { slot } = message.ping;
    this.carrier.carry(message, this.random.loss?.at(slot) ?? 0, this.random.draws?.at(slot));
  }

  /** Returns the message's number in the log, or 0 if the trial has no log. */
  logSent(incarnation: number, at: Ms): number {
    const logged = this.#logged;
    return logged ? logged.log.sent(logged.from, logged.to, incarnation, at) : 0;
  }

  logArrived(incarnation: number, number: number, at: Ms): void {
    const logged = this.#logged;
    logged?.log.arrived(logged.from, logged.to, incarnation, number, at);
  }
}

interface PingerOptions {
  /** The link of the replies, under which the trace stores the round trips. */
  readonly link: Link;
  readonly observer: SimulatedRoundTripNode;
  readonly peer: SimulatedRoundTripNode;
  readonly out: Leg;
  readonly back: Leg;
  readonly queue: VirtualTimeScheduler;
  readonly recorder: TrialRecorder;
  readonly timers: TimerRandomness;
  readonly interval: Ms;
  /** The peer's offset, because the plan spreads the peer's crashes over the interval that starts there. */
  readonly offset: Ms;
}

/** The timer with which one observer pings one peer. It never waits for a reply, so no detector affects it. */
export class Pinger extends QueuedEvent implements NodeTimer {
  readonly timers: TimerRandomness;
  isWorkDone = false;
  /** The slot of the next ping. */
  slot = 0;
  /** The pings that were sent while the peer was up. Traffic is measured per second of that time. */
  pings = 0;
  replies = 0;
  readonly #options: PingerOptions;
  #scheduler!: HeartbeatScheduler;
  #observation = -1;
  #delays!: PingDelayRecorder;
  /** Sequence numbers continue across the restarts of both nodes. */
  #nextSeq = 0;
  /** The latest arrival of a ping that its link predicted, but that is answered by an event. */
  #lastQueuedArrival: Ms = Number.NEGATIVE_INFINITY;

  constructor(options: PingerOptions) {
    super();
    this.#options = options;
    this.timers = options.timers;
  }

  start(): void {
    const { link, observer, queue, recorder, interval, offset } = this.#options;
    const firstSeq = this.#nextSeq;
    this.#observation = recorder.startObservation(link, observer.since);
    this.#delays = new PingDelayRecorder(firstSeq);
    this.#scheduler = createHeartbeatScheduler(
      {
        interval,
        offset,
        wake: (at, slot) => {
          this.slot = slot;
          observer.wakeAt(at, this, queue);
        },
        send: (seq, slot) => this.#ping(firstSeq + seq, slot),
      },
      this.timers.intervals,
    );
    this.#scheduler.start(observer.readClock(observer.since));
  }

  /** @param stalls the pauses that the observer has detected in its own process */
  stop(now: Ms, stalls: readonly TimeSpan[]): void {
    this.#options.queue.cancel(this);
    this.#options.recorder.ended(this.#observation, now, stalls, this.#delays.finish());
  }

  happen(): void {
    this.#options.observer.due(this);
  }

  fire(): void {
    const { observer, queue } = this.#options;
    this.#scheduler.woken(observer.readClock(queue.now()));
  }

  /** Called when the receiver of a ping or a reply handles it. A peer answers each ping once. */
  handle({ leg, ping, seq, incarnation, isDuplicate }: RoundTripMessage): void {
    const { observer, peer, back, queue, recorder } = this.#options;
    const now = queue.now();
    leg.logArrived(incarnation, seq, now);
    if (leg === back) {
      if (ping.sentAt >= observer.since)
        recorder.heard(this.#observation, ping.seq, ping.sentAt, now, incarnation);
    } else if (!isDuplicate) {
      this.replies++;
      if (ping.sentAt >= observer.since) this.#delays.add(ping.seq, now - ping.sentAt);
      const number = back.logSent(peer.incarnation, now);
      back.carry(new RoundTripMessage(this, back, ping, number, now, peer.incarnation));
    }
  }

  /** A ping to a peer that is down leaves no row, just as a peer that is down sends no heartbeat. */
  lost({ leg, ping, isDuplicate }: RoundTripMessage): void {
    const { observer, peer, out, recorder } = this.#options;
    if (isDuplicate || (leg === out && !peer.alive)) return;
    if (observer.alive && ping.sentAt >= observer.since)
      recorder.lost(this.#observation, ping.seq, ping.sentAt);
  }

  #ping(seq: number, slot: number): void {
    const { observer, peer, out, queue } = this.#options;
    const sentAt = queue.now();
    this.#nextSeq = seq + 1;
    if (peer.alive) this.pings++;
    const number = out.logSent(observer.incarnation, sentAt);
    const arrival =
      sentAt <= queue.certainUntil ? out.predictArrival(sentAt, slot) : Number.POSITIVE_INFINITY;
    const isCertain = arrival <= queue.certainUntil;
    if (isCertain && this.#tryReplyAhead(seq, slot, sentAt, arrival)) {
      out.logArrived(observer.incarnation, number, arrival);
      return;
    }
    const message = new RoundTripMessage(
      this,
      out,
      { seq, slot, sentAt },
      number,
      sentAt,
      observer.incarnation,
    );
    if (isCertain) {
      this.#lastQueuedArrival = Math.max(this.#lastQueuedArrival, arrival);
      queue.put(arrival, message);
    } else out.carry(message);
  }

  /** Records a round trip without events, if its reply is certain and cannot overtake an earlier one. */
  #tryReplyAhead(seq: number, slot: number, sentAt: Ms, answeredAt: Ms): boolean {
    const { peer, back, queue, recorder } = this.#options;
    if (sentAt <= this.#lastQueuedArrival || !peer.isIdle(sentAt)) return false;
    const at = back.predictArrival(answeredAt, slot);
    if (at > queue.certainUntil) return false;
    this.replies++;
    this.#delays.add(seq, answeredAt - sentAt);
    back.logArrived(peer.incarnation, back.logSent(peer.incarnation, answeredAt), at);
    recorder.heard(this.#observation, seq, sentAt, at, peer.incarnation);
    return true;
  }
}

/** A node that pings the peers that it monitors, and replies to pings as soon as it runs. */
export class SimulatedRoundTripNode extends SimulatedNode {
  readonly pingers: Pinger[] = [];
  readonly outgoing: SimulatedLink[] = [];
  readonly incoming: SimulatedLink[] = [];
  readonly #environment: NodeEnvironment;
  readonly #timing: NodeTimingFaults;

  constructor(environment: NodeEnvironment, id: NodeId, timing: NodeTimingFaults) {
    super(environment, id, timing);
    this.#environment = environment;
    this.#timing = timing;
  }

  override start(): void {
    this.#runOverdueEvents();
    super.start();
    for (const pinger of this.pingers) pinger.start();
  }

  override kill(): void {
    this.end();
    super.kill();
    for (const carrier of this.outgoing) carrier.senderStopped();
    for (const carrier of this.incoming) carrier.observerStopped();
  }

  /** Completes the recording of this incarnation. */
  end(): void {
    this.#runOverdueEvents();
    this.inbox.clear();
    if (!this.alive) return;
    const now = this.queue.now();
    // To a pinger, a step of its clock looks like a pause: its timer fires once for all the pings that it skips.
    const steps = (this.#timing.clock?.listForwardSteps() ?? [])
      .filter((at) => this.since < at && at <= now)
      .map((at) => ({ from: at - MICROSECOND, until: at }));
    const stalls = steps.length === 0 ? this.froze : mergeSpans([...this.froze, ...steps]);
    for (const pinger of this.pingers) pinger.stop(now, stalls);
  }

  /** Returns whether the node is running, and has handled all its messages before `time`. */
  isIdle(time: Ms): boolean {
    return !this.pauseState.isPaused && this.inbox.busyUntil < time;
  }

  receive(message: RoundTripMessage): void {
    if (!this.alive || message.sentAt < this.since) return;
    const { at, pinger } = message;
    const work = message.work === undefined ? 0 : this.#timing.work!.delay(message.work);
    const { isPaused } = this.pauseState;
    const ready = isPaused || message.wait === 0 ? at : at + message.wait * this.#environment.wait();
    if (!isPaused && work === 0 && ready <= at && this.inbox.busyUntil <= at) pinger.handle(message);
    else this.inbox.take({ handle: () => pinger.handle(message), drop: () => undefined }, ready, work);
  }

  protected override latenessOf({ slot, timers }: Pinger): Ms {
    return drawTimerLateness(timers, slot, this.#environment);
  }

  protected override workOn({ slot, timers }: Pinger, work: RandomImpairmentSet): Ms {
    return work.delay(timers.work!.at(slot));
  }

  protected override onStandstill(): void {
    // Detectors learn of the pause from the trace.
  }

  #runOverdueEvents(): void {
    for (const carrier of this.incoming) carrier.catchUp();
  }
}
