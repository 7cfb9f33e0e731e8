/** Queues the messages that a simulated node cannot handle yet, because it is slow or paused. */
import type { Ms } from '../../../base/model/cluster.ts';
import { ceilToMicrosecond, QueuedEvent, type VirtualTimeScheduler } from './event-queue.ts';

/** A message that a node cannot handle yet. */
export interface WaitingMessage {
  handle(): void;
  /** Called instead of `handle` if the node dies, or the trial ends, before the message is handled. */
  drop(): void;
}

/** The messages that a node has received but not yet handled. They are handled one at a time, in order. */
export class NodeInbox {
  readonly #queue: VirtualTimeScheduler;
  readonly #isPaused: () => boolean;
  #waiting: PendingMessage[] = [];
  /** The node handles no message before this time. */
  busyUntil: Ms = 0;

  constructor(queue: VirtualTimeScheduler, isPaused: () => boolean) {
    this.#queue = queue;
    this.#isPaused = isPaused;
  }

  /**
   * Queues a message.
   * @param ready The earliest time at which the node can start on the message.
   * @param work The time needed to process the message.
   */
  take(message: WaitingMessage, ready: Ms, work: Ms): void {
    const pending = new PendingMessage(this, message, ready, work);
    this.#waiting.push(pending);
    if (!this.#isPaused()) this.#queue.put(this.schedule(ready, work), pending);
  }

  /**
   * Reserves processing time on the node, after any work that is already reserved.
   * @returns The time at which the work will be finished.
   */
  schedule(ready: Ms, work: Ms): Ms {
    this.busyUntil = ceilToMicrosecond(Math.max(ready, this.busyUntil) + work);
    return this.busyUntil;
  }

  /** Reschedules all waiting messages after a pause, starting at `from`. Interrupted work starts over. */
  resume(from: Ms): void {
    this.busyUntil = from;
    for (const pending of this.#waiting) this.#queue.put(this.schedule(pending.ready, pending.work), pending);
  }

  finished(pending: PendingMessage): void {
    if (this.#isPaused()) return;
    // Messages are handled in order, so the finished message is the first in the list.
    this.#waiting.shift();
    pending.message.handle();
  }

  clear(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.busyUntil = 0;
    for (const pending of waiting) {
      this.#queue.cancel(pending);
      pending.message.drop();
    }
  }
}

class PendingMessage extends QueuedEvent {
  readonly message: WaitingMessage;
  readonly ready: Ms;
  readonly work: Ms;
  readonly #inbox: NodeInbox;

  constructor(inbox: NodeInbox, message: WaitingMessage, ready: Ms, work: Ms) {
    super();
    this.#inbox = inbox;
    this.message = message;
    this.ready = ready;
    this.work = work;
  }

  happen(): void {
    this.#inbox.finished(this);
  }
}
