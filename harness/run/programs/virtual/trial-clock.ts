/** The clock of a trial in virtual time. Programs may run before its time 0, for example to connect. */
import type { Clock, Ms } from '../../../base/model/cluster.ts';
import { addRoundedDelay, ceilToMicrosecond, type EventQueue } from '../../cluster/simulated/event-queue.ts';

export class VirtualTrialClock implements Clock {
  /** The time of the queue at which this clock shows 0. */
  readonly origin: Ms;
  readonly #queue: EventQueue;

  /** Creates a clock that shows 0 at this moment. */
  constructor(queue: EventQueue) {
    this.#queue = queue;
    this.origin = queue.now();
  }

  /** Returns the time in whole microseconds, like all times in traces. */
  now(): Ms {
    return Math.round(1000 * (this.#queue.now() - this.origin)) / 1000;
  }

  at(time: Ms, call: () => void): () => void {
    return this.#queue.at(addRoundedDelay(this.origin, ceilToMicrosecond(time)), call);
  }
}
