/** The timers of one instance of a monitor, which fire in the trial's time. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { TimerCallback, VirtualTimers } from '../clock/stand-ins.ts';

/** Node.js replaces a longer delay with 1 ms. */
const MAX_DELAY_MS: Ms = 2 ** 31 - 1;
/** More pending timers for one peer are a leak. A judgement call. */
const MAX_PENDING_TIMERS = 10_000;

/** Has the public methods of a `Timeout` of Node.js. */
export class VirtualTimer {
  readonly id: number;
  readonly callback: TimerCallback;
  readonly args: readonly unknown[];
  readonly delay: Ms;
  readonly repeats: boolean;
  due: Ms = 0;
  state: 'pending' | 'fired' | 'cleared' = 'fired';
  /** Whether it runs independently of heartbeats, because the constructor or a timer has set it. */
  isSweep = false;
  readonly #queue: TimerQueue;
  #hasRef = true;

  constructor(
    queue: TimerQueue,
    callback: TimerCallback,
    args: readonly unknown[],
    delay: Ms,
    repeats: boolean,
  ) {
    this.#queue = queue;
    this.id = ++queue.lastId;
    this.callback = callback;
    this.args = args;
    this.delay = delay >= 1 && delay <= MAX_DELAY_MS ? Math.trunc(delay) : 1;
    this.repeats = repeats;
  }

  refresh(): this {
    if (this.state === 'cleared') return this;
    this.isSweep = !this.#queue.isInHeartbeat;
    this.#queue.schedule(this, this.#queue.now + this.delay);
    return this;
  }

  close(): this {
    this.#queue.remove(this);
    this.state = 'cleared';
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    return this.id;
  }
}

/** A sorted array, because a monitor has few timers. */
export class TimerQueue implements VirtualTimers {
  /** In the order in which they will fire. */
  readonly pending: VirtualTimer[] = [];
  now: Ms;
  isInHeartbeat = false;
  lastId = 0;

  constructor(now: Ms) {
    this.now = now;
  }

  get nextDue(): Ms {
    return this.pending.length > 0 ? this.pending[0]!.due : Number.POSITIVE_INFINITY;
  }

  set(callback: TimerCallback, args: readonly unknown[], delay: Ms, repeats: boolean): VirtualTimer {
    return new VirtualTimer(this, callback, args, delay, repeats).refresh();
  }

  clear(handle: unknown): void {
    if (handle instanceof VirtualTimer) handle.close();
    else this.pending.find(({ id }) => id === Number(handle))?.close();
  }

  schedule(timer: VirtualTimer, due: Ms): void {
    const { pending } = this;
    this.remove(timer);
    timer.due = due;
    timer.state = 'pending';
    let index = pending.length;
    for (; index > 0 && pending[index - 1]!.due > due; index--) pending[index] = pending[index - 1]!;
    pending[index] = timer;
    if (pending.length > MAX_PENDING_TIMERS)
      throw new RangeError(`the monitor leaks timers: over ${MAX_PENDING_TIMERS} are pending for one peer`);
  }

  remove(timer: VirtualTimer): void {
    if (timer.state !== 'pending') return;
    timer.state = 'fired';
    const { pending } = this;
    // For so few elements, a loop is far faster than `splice`.
    for (let index = pending.indexOf(timer) + 1; index < pending.length; index++)
      pending[index - 1] = pending[index]!;
    pending.pop();
  }
}
