/**
 * The timers of a page or a Worker. Each is one timer of Node.js, so it works live and in virtual time, and
 * the event log and the rules on leaks see it like any other.
 */
import { performance } from 'node:perf_hooks';
import { nextTick } from 'node:process';
import nodeTimers from 'node:timers';
import { runInThisContext } from 'node:vm';
import { WAKE_UP_PERIOD_MS } from '../../../../base/effects.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import { type GatedTimer, rescheduleTimer, TIMER_GATE } from '../../../../base/programs/timer-gate.ts';
import type { PageActivity, TimerChain } from './activity.ts';
import type { PageContext } from './context.ts';
import type { GlobalScope } from './scope.ts';
import type { PageState } from './state.ts';
import { isDeepTimer, TimerThrottling } from './throttling.ts';

/** A timer at this depth or more waits at least `MIN_NESTED_DELAY_MS`, as the HTML standard says. */
const MIN_CLAMPED_DEPTH = 7;
const MIN_NESTED_DELAY_MS: Ms = 4;
const MAX_DELAY_MS: Ms = 2 ** 31 - 1;
/** The time between the frames of a screen with 60 Hz, in whole milliseconds. */
const FRAME_PERIOD_MS: Ms = 16;
/** Node.js counts whole milliseconds, so a timer can fire this much before its time. */
const TIMER_RESOLUTION_MS: Ms = 1;

type TimerKind = 'timeout' | 'interval' | 'frame';

interface PageTimer {
  readonly id: number;
  readonly kind: TimerKind;
  readonly run: () => void;
  readonly chain: TimerChain;
  readonly handle: NodeJS.Timeout & GatedTimer;
  delay: Ms;
  due: Ms;
  depth: number;
}

type SetTimer = (handler: unknown, delay?: unknown, ...values: unknown[]) => number;
type ClearTimer = (id?: unknown) => void;

interface TimerFunctions {
  readonly setTimeout: SetTimer;
  readonly setInterval: SetTimer;
  readonly clearTimeout: ClearTimer;
  readonly clearInterval: ClearTimer;
  readonly requestAnimationFrame: (callback: (time: Ms) => void) => number;
  readonly cancelAnimationFrame: ClearTimer;
}

/** @param owner The timers of a `worker` freeze with the page, but are never throttled. */
export function installTimers(context: PageContext, owner: 'page' | 'worker'): void {
  const { scope } = context;
  for (const [name, call] of Object.entries(new PageTimers(context, owner).functions)) {
    scope.define(name, function (this: unknown, ...values: unknown[]): unknown {
      scope.checkReceiver(this);
      return call(...values);
    });
  }
}

class PageTimers {
  readonly #state: PageState;
  readonly #scope: GlobalScope;
  readonly #activity: PageActivity;
  readonly #throttling = new TimerThrottling();
  readonly #pending = new Map<unknown, PageTimer>();
  /** The timers that are overdue, in the order in which they became due. Each queue runs in that order. */
  readonly #overdue = {
    shallow: new Set<PageTimer>(),
    deep: new Set<PageTimer>(),
    frames: new Set<PageTimer>(),
  };
  #lastId = 0;
  /** The depth of the timer whose callback or promises are running, or 0. */
  #depth = 0;

  /** The global functions. */
  readonly functions: TimerFunctions = {
    setTimeout: (handler, delay, ...values) =>
      this.#add('timeout', bindHandler(this.#scope, handler, values), delay),
    setInterval: (handler, delay, ...values) =>
      this.#add('interval', bindHandler(this.#scope, handler, values), delay),
    clearTimeout: (id) => this.#clear(id),
    clearInterval: (id) => this.#clear(id),
    requestAnimationFrame: (callback) =>
      this.#add('frame', () => this.#scope.call(callback, [performance.now()]), FRAME_PERIOD_MS),
    cancelAnimationFrame: (id) => this.#clear(id),
  };

  constructor({ state, scope, activity }: PageContext, owner: 'page' | 'worker') {
    this.#state = state;
    this.#scope = scope;
    this.#activity = activity;
    const stopListening = state.onChange((condition, holds) => {
      if (condition === 'hidden' && owner === 'page') {
        const now = readClock();
        if (holds) this.#throttling.hide(now, now + state.wakeUp);
        else this.#throttling.show();
      }
      if (condition !== 'offline' && !holds) this.#retryOverdue();
    });
    scope.onEnd(() => {
      stopListening();
      for (const id of this.#pending.keys()) this.#clear(id);
    });
  }

  get #areAllHeld(): boolean {
    return this.#state.is('frozen') || this.#state.is('reading');
  }

  #add(kind: TimerKind, run: () => void, wanted: unknown): number {
    if (this.#scope.hasEnded) return ++this.#lastId;
    const depth = kind === 'frame' ? 0 : this.#depth + 1;
    // Browsers convert the delay to 32 bits, so one that is too long mostly becomes 0.
    const converted = Math.max(0, Number(wanted) | 0);
    const delay = clampDelay(converted, depth);
    // Node.js fires such a timer at once too, and the event log learns of the overflow.
    const hasOverflowed = converted === 0 && Number(wanted) > MAX_DELAY_MS;
    const setTimer = kind === 'interval' ? nodeTimers.setInterval : nodeTimers.setTimeout;
    const handle = setTimer(() => this.#fire(timer), hasOverflowed ? Number(wanted) : delay);
    const timer: PageTimer = {
      id: ++this.#lastId,
      kind,
      run,
      chain: this.#activity.addTimer(delay),
      handle,
      delay,
      due: readClock() + delay,
      depth,
    };
    timer.handle[TIMER_GATE] = () => this.#postponeIfEarly(timer);
    this.#pending.set(timer.id, timer);
    return timer.id;
  }

  #clear(id: unknown): void {
    // Code that runs beside the page may have set its timer before the page replaced the globals.
    if (typeof id === 'object' && id !== null) nodeTimers.clearTimeout(id as NodeJS.Timeout);
    const timer = this.#pending.get(Number(id));
    if (!timer) return;
    this.#pending.delete(timer.id);
    this.#getQueue(timer).delete(timer);
    nodeTimers.clearTimeout(timer.handle);
  }

  #fire(timer: PageTimer): void {
    if (this.#postponeIfEarly(timer)) return;
    const now = readClock();
    this.#getQueue(timer).delete(timer);
    this.#throttling.recordRun(timer, Math.max(now, this.#findRunTime(timer)));
    this.#depth = timer.depth;
    if (timer.kind === 'interval') repeatInterval(timer, now);
    else this.#pending.delete(timer.id);
    // A tick that a promise queues runs once no promise is left, so `await` keeps the depth.
    void Promise.resolve().then(() => nextTick(() => (this.#depth = 0)));
    this.#activity.beginCallback(timer.chain);
    timer.run();
    if (this.#pending.has(timer.id)) this.#activity.recordRepeat(timer.chain);
  }

  #postponeIfEarly(timer: PageTimer): boolean {
    const { shallow, deep } = this.#overdue;
    const isRestricted = this.#state.is('hidden') || this.#areAllHeld;
    if (!isRestricted && shallow.size + deep.size === 0) return false;
    const now = readClock();
    const mayRun = (other: PageTimer): boolean => this.#findRunTime(other) <= now + TIMER_RESOLUTION_MS;
    const mustYield = [shallow, deep].some(([first]) => first && first.due < timer.due && mayRun(first));
    const isEarly = isRestricted && !mayRun(timer);
    if (!isEarly && !mustYield) return false;
    this.#getQueue(timer).add(timer);
    // A timer without a run time asks again now and then, so that it stays pending.
    rescheduleTimer(timer.handle, Math.min(this.#findRunTime(timer) - now, WAKE_UP_PERIOD_MS));
    return true;
  }

  #findRunTime(timer: PageTimer): Ms {
    if (this.#areAllHeld) return Infinity;
    if (timer.kind === 'frame') return this.#state.is('hidden') ? Infinity : timer.due;
    return this.#throttling.findRunTime(timer);
  }

  #retryOverdue(): void {
    const overdue = Object.values(this.#overdue).flatMap((queue) => [...queue]);
    for (const { handle } of overdue.sort((a, b) => a.due - b.due)) rescheduleTimer(handle, 0);
  }

  #getQueue(timer: PageTimer): Set<PageTimer> {
    if (timer.kind === 'frame') return this.#overdue.frames;
    return isDeepTimer(timer) ? this.#overdue.deep : this.#overdue.shallow;
  }
}

function readClock(): Ms {
  return Math.floor(performance.now());
}

function clampDelay(delay: Ms, depth: number): Ms {
  return depth >= MIN_CLAMPED_DEPTH ? Math.max(delay, MIN_NESTED_DELAY_MS) : delay;
}

/** A late interval skips the repeats that it has missed, and keeps its phase. */
function repeatInterval(timer: PageTimer, now: Ms): void {
  timer.depth++;
  timer.delay = clampDelay(Math.max(1, timer.delay), timer.depth);
  const missed = Math.max(0, Math.floor((now - timer.due) / timer.delay));
  timer.due += (missed + 1) * timer.delay;
  rescheduleTimer(timer.handle, timer.due - now);
}

/** Browsers take a handler that is no function as source code. */
function bindHandler(scope: GlobalScope, handler: unknown, values: readonly unknown[]): () => void {
  if (typeof handler === 'function') return () => scope.call(handler as () => void, values);
  return () => void runInThisContext(String(handler));
}
