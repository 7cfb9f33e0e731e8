/** A simulated link that a test drives step by step, without random numbers. */

import type { Ms } from '../../base/model/cluster.ts';
import type { LinkImpairment } from '../../base/model/fault.ts';
import { EventQueue } from '../../run/cluster/simulated/event-queue.ts';
import { InFlightMessage, type LinkCallbacks, type SimulatedLink } from '../../run/cluster/simulated/link.ts';

interface HeartbeatOptions {
  /** The delay of the link itself (default: 1 ms). */
  readonly travel?: Ms;
  readonly jitterChance?: number;
  readonly lossChance?: number;
}

const MAX_EVENTS = 1000;

/**
 * Wraps a simulated link for step-by-step tests. Each step first advances virtual time to `at`. Heartbeats
 * are identified by their send time.
 */
export class ScriptedLink {
  readonly link: SimulatedLink;
  readonly lost: Ms[] = [];
  readonly opened: Ms[] = [];
  isListening = true;
  readonly #arrivals: [sentAt: Ms, arrivedAt: Ms][] = [];
  readonly #queue = new EventQueue(10, 16);

  constructor(create: (queue: EventQueue, callbacks: LinkCallbacks) => SimulatedLink) {
    this.link = create(this.#queue, {
      arrived: ({ sentAt }) => this.#arrivals.push([sentAt, this.#queue.now()]),
      willArrive: (_seq, sentAt, at) => this.#arrivals.push([sentAt, at]),
      lost: ({ sentAt }) => this.lost.push(sentAt),
      opened: (at) => this.opened.push(at),
      listening: () => this.isListening,
    });
  }

  advanceTo(at: Ms): this {
    this.#queue.at(at, () => undefined);
    this.#queue.run(MAX_EVENTS);
    return this;
  }

  set(at: Ms, impairment: LinkImpairment): this {
    this.advanceTo(at).link.set(impairment);
    return this;
  }

  send(at: Ms, { travel = 1, jitterChance = 0.5, lossChance = 0.5 }: HeartbeatOptions = {}): this {
    this.advanceTo(at).link.carry(
      new InFlightMessage(this.link, at, at, 0, travel, jitterChance),
      lossChance,
    );
    return this;
  }

  stopSender(at: Ms): this {
    this.advanceTo(at).link.senderStopped();
    return this;
  }

  stopObserver(at: Ms): this {
    this.advanceTo(at).link.observerStopped();
    return this;
  }

  held(): Ms[] {
    return this.link.held().map(({ sentAt }) => sentAt);
  }

  /** Runs all pending events. Returns `sent→arrived` for each heartbeat, in the order of arrival. */
  drain(): string[] {
    this.#queue.run(MAX_EVENTS);
    return this.#arrivals.map(([sentAt, arrivedAt]) => `${sentAt}→${arrivedAt}`);
  }
}
