/** The data structures of `timers.ts`, in which no step takes longer with more timers of one delay. */
import type { Ms } from '../../base/model/cluster.ts';

interface ListedTimer<Timer> {
  readonly due: Ms;
  list: object | undefined;
  previous: Timer | undefined;
  next: Timer | undefined;
}

/** The pending timers of one delay, as a doubly linked list in the order in which they are due. */
export class TimerList<Timer extends ListedTimer<Timer>> {
  readonly delay: Ms;
  head: Timer | undefined = undefined;
  expiry: Ms = 0;
  /** The ticket breaks a tie of expiries: the list that got its expiry first has the lower one. */
  ticket = 0;
  /** The index in the heap, or -1. */
  position = -1;
  #tail: Timer | undefined = undefined;

  constructor(delay: Ms) {
    this.delay = delay;
  }

  get isQueued(): boolean {
    return this.position >= 0;
  }

  insert(timer: Timer): void {
    let previous = this.#tail;
    while (previous && previous.due > timer.due) previous = previous.previous;
    const next = previous ? previous.next : this.head;
    timer.list = this;
    timer.previous = previous;
    timer.next = next;
    if (previous) previous.next = timer;
    else this.head = timer;
    if (next) next.previous = timer;
    else this.#tail = timer;
  }

  remove(timer: Timer): void {
    const { previous, next } = timer;
    if (previous) previous.next = next;
    else this.head = next;
    if (next) next.previous = previous;
    else this.#tail = previous;
    timer.list = undefined;
    timer.previous = undefined;
    timer.next = undefined;
  }
}

/** A binary heap of lists, by expiry. */
export class TimerListHeap<Timer extends ListedTimer<Timer>> {
  readonly lists: TimerList<Timer>[] = [];
  #lastTicket = 0;

  get first(): TimerList<Timer> | undefined {
    return this.lists.length > 0 ? this.lists[0] : undefined;
  }

  /** Adds a list, or moves it if it is in the heap. */
  put(list: TimerList<Timer>, expiry: Ms): void {
    list.expiry = expiry;
    list.ticket = ++this.#lastTicket;
    if (!list.isQueued) list.position = this.lists.push(list) - 1;
    this.#sift(list);
  }

  remove(list: TimerList<Timer>): void {
    const last = this.lists.pop()!;
    if (last !== list) {
      last.position = list.position;
      this.#sift(last);
    }
    list.position = -1;
  }

  #sift(list: TimerList<Timer>): void {
    const { lists } = this;
    let { position } = list;
    while (position > 0 && isBefore(list, lists[(position - 1) >> 1]!))
      position = this.#moveTo(position, (position - 1) >> 1);
    for (let child = 2 * position + 1; child < lists.length; child = 2 * position + 1) {
      if (child + 1 < lists.length && isBefore(lists[child + 1]!, lists[child]!)) child++;
      if (!isBefore(lists[child]!, list)) break;
      position = this.#moveTo(position, child);
    }
    lists[position] = list;
    list.position = position;
  }

  /** Fills a free position with the list at `from`, and returns `from`, which is then free. */
  #moveTo(free: number, from: number): number {
    const moved = this.lists[from]!;
    this.lists[free] = moved;
    moved.position = free;
    return from;
  }
}

interface Expiring {
  readonly expiry: Ms;
  readonly ticket: number;
}

function isBefore(a: Expiring, b: Expiring): boolean {
  return a.expiry < b.expiry || (a.expiry === b.expiry && a.ticket < b.ticket);
}
