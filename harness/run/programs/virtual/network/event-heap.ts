/** The arrivals and kernel timers of a virtual network. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { type EventQueue, QueuedEvent } from '../../../cluster/simulated/event-queue.ts';

export abstract class NetworkEvent {
  at: Ms = 0;
  /** The tie-breaker between simultaneous events. */
  order = 0;
  /** The position in the heap, or -1 while the event is not scheduled. */
  index = -1;

  abstract happen(): void;
}

/**
 * A binary heap that takes one entry of the event queue. A calendar queue needs evenly spread events: when a
 * server pings all its clients at once, their packets and timers share a bucket, and each takes linear time.
 */
export class NetworkEventHeap extends QueuedEvent {
  readonly #queue: EventQueue;
  readonly #events: NetworkEvent[] = [];
  #count = 0;

  constructor(queue: EventQueue) {
    super();
    this.#queue = queue;
  }

  now(): Ms {
    return this.#queue.now();
  }

  /** Schedules an event, or moves it. A time in the past is treated as now. */
  put(at: Ms, event: NetworkEvent): void {
    event.at = Math.max(at, this.now());
    event.order = this.#count++;
    if (event.index < 0) this.#place(event, this.#events.length);
    this.#sift(event);
    this.#scheduleFirst();
  }

  cancel(event: NetworkEvent): void {
    if (event.index < 0) return;
    const last = this.#events.pop()!;
    if (last !== event) {
      this.#place(last, event.index);
      this.#sift(last);
    }
    event.index = -1;
    this.#scheduleFirst();
  }

  happen(): void {
    const first = this.#events[0]!;
    this.cancel(first);
    first.happen();
  }

  #scheduleFirst(): void {
    const first = this.#events[0];
    if (!first) this.#queue.cancel(this);
    else if (this.ticket === 0 || this.at !== first.at) this.#queue.put(first.at, this);
  }

  /** Moves an event up or down until the heap is in order. */
  #sift(event: NetworkEvent): void {
    while (event.index > 0) {
      const parent = this.#events[(event.index - 1) >> 1]!;
      if (!isEarlier(event, parent)) break;
      this.#swap(event, parent);
    }
    for (;;) {
      const left = this.#events[2 * event.index + 1];
      const right = this.#events[2 * event.index + 2];
      const child = left && right && isEarlier(right, left) ? right : left;
      if (!child || !isEarlier(child, event)) return;
      this.#swap(event, child);
    }
  }

  #swap(first: NetworkEvent, second: NetworkEvent): void {
    const { index } = first;
    this.#place(first, second.index);
    this.#place(second, index);
  }

  #place(event: NetworkEvent, index: number): void {
    this.#events[index] = event;
    event.index = index;
  }
}

function isEarlier(event: NetworkEvent, other: NetworkEvent): boolean {
  return event.at < other.at || (event.at === other.at && event.order < other.order);
}
