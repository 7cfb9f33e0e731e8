/** Node's own timers, with separate lists for each process and its monotonic clock in place of libuv's. */
import { LONG_TIMER_MS } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import { isBrowserTimer } from '../../../../catalogue/systems/connection/page/browser-timer.ts';
import { addContextSwitch, getCurrentProcess, ProcessLocal } from './current.ts';
import {
  InternalPriorityQueue,
  internalTimers,
  realProcess,
  type TimerList,
  type TimerListQueue,
  timersBinding,
} from './internals.ts';
import type { VirtualProcess } from './process.ts';

/** Absorbs the rounding error of converting between virtual and monotonic time. */
const ROUNDING_MARGIN: Ms = 1e-5;

export type TimerCounts = Record<'timers' | 'intervals' | 'longTimers', number>;

export interface OneShotTimer {
  /** The time since it was set or last refreshed. */
  readonly age: Ms;
  readonly delay: Ms;
}

export interface ListedTimer {
  readonly timer: object;
  readonly delay: Ms;
  readonly repeats: boolean;
}

interface TimerState {
  /** By their duration, as a string. */
  readonly lists: Map<PropertyKey, TimerList>;
  readonly queue: TimerListQueue;
  /** How many timers keep the process alive. Valid between turns. */
  referenced: number;
}

const { timerListMap, timerListQueue } = internalTimers;
export const timerCallbacks = internalTimers.getTimerCallbacks(realProcess._tickCallback);

function createState(): TimerState {
  const queue = new InternalPriorityQueue(
    (a, b) => a.expiry - b.expiry || a.id - b.id,
    (list, position) => {
      list.priorityQueuePosition = position;
    },
  );
  return { lists: new Map(), queue, referenced: 0 };
}

const states = new ProcessLocal(createState);
const harnessState = createState();
let currentState = harnessState;
let listLookups = 0;

/** Rises whenever a program sets or repeats a timer. Unlike a count of pending timers, it costs nothing. */
export function countTimerListLookups(): number {
  return listLookups;
}

/** Returns the time as libuv keeps it, in whole milliseconds. */
function readLoopTime(owner: VirtualProcess): Ms {
  return Math.floor(owner.monotonicTime + ROUNDING_MARGIN);
}

/** Returns the monotonic time of the next timer, or Infinity if there is none. */
export function findNextExpiry(owner: VirtualProcess): Ms {
  return states.get(owner).queue.peek()?.expiry ?? Number.POSITIVE_INFINITY;
}

export function hasDueTimer(owner: VirtualProcess): boolean {
  return findNextExpiry(owner) <= readLoopTime(owner);
}

export function hasLateTimer(owner: VirtualProcess): boolean {
  return findNextExpiry(owner) < readLoopTime(owner);
}

/** Whether a timer keeps the process alive. */
export function hasReferencedTimer(owner: VirtualProcess): boolean {
  const state = states.get(owner);
  return (state === currentState ? timersBinding.timeoutInfo[0]! : state.referenced) > 0;
}

/** Includes the timers that do not keep the process alive. Valid between turns. */
export function countPendingTimers(owner: VirtualProcess): TimerCounts {
  const counts = { timers: 0, intervals: 0, longTimers: 0 };
  for (const list of states.get(owner).lists.values()) {
    for (let timer = list._idleNext; timer !== list; timer = timer._idleNext) {
      if (isBrowserTimer(timer)) continue;
      counts.timers++;
      if (Reflect.get(timer, '_repeat')) counts.intervals++;
      else if (list.msecs > LONG_TIMER_MS) counts.longTimers++;
    }
  }
  return counts;
}

/** Valid between turns. */
export function listPendingTimers(owner: VirtualProcess): ListedTimer[] {
  const timers: ListedTimer[] = [];
  for (const list of states.get(owner).lists.values()) {
    for (let timer = list._idleNext; timer !== list; timer = timer._idleNext) {
      if (isBrowserTimer(timer)) continue;
      timers.push({ timer, delay: list.msecs, repeats: Boolean(Reflect.get(timer, '_repeat')) });
    }
  }
  return timers;
}

/** Lists the pending timers that fire once. Valid between turns. */
export function listOneShotTimers(owner: VirtualProcess): OneShotTimer[] {
  return listPendingTimers(owner)
    .filter(({ repeats }) => !repeats)
    .map(({ timer, delay }) => ({
      age: owner.monotonicTime - Number(Reflect.get(timer, '_idleStart')),
      delay,
    }));
}

export function runDueTimers(owner: VirtualProcess): void {
  timerCallbacks.processTimers(readLoopTime(owner));
}

function switchTimers(next: TimerState): void {
  currentState.referenced = timersBinding.timeoutInfo[0]!;
  timersBinding.timeoutInfo[0] = next.referenced;
  currentState = next;
}

/**
 * Node.js keeps its lists in an object that cannot be replaced. That object stays empty, and its prototype
 * forwards reads and writes. A `delete` is not forwarded, but always goes with a removal from the queue.
 */
function redirectLists(): void {
  for (const [duration, list] of Object.entries(timerListMap)) {
    delete timerListMap[duration];
    harnessState.lists.set(duration, list);
    harnessState.queue.insert(list);
  }
  const forwarder = new Proxy(Object.create(null) as object, {
    get(_, duration): TimerList | undefined {
      if (currentState !== harnessState) listLookups++;
      return currentState.lists.get(duration);
    },
    set(_, duration, list: TimerList): boolean {
      currentState.lists.set(duration, list);
      return true;
    },
  });
  Object.setPrototypeOf(timerListMap, forwarder);
  Object.assign(timerListQueue, {
    insert: (list) => currentState.queue.insert(list),
    peek: () => currentState.queue.peek(),
    percolateDown: (position) => currentState.queue.percolateDown(position),
    shift() {
      const list = currentState.queue.shift();
      if (list) currentState.lists.delete(String(list.msecs));
      return list;
    },
    removeAt(position) {
      const { lists, queue } = currentState;
      const list = [...lists.values()].find(
        ({ priorityQueuePosition }) => priorityQueuePosition === position,
      );
      if (list) lists.delete(String(list.msecs));
      queue.removeAt(position);
    },
  } satisfies TimerListQueue);
}

export function installTimers(): void {
  const readRealLoopTime = timersBinding.getLibuvNow.bind(timersBinding);
  timersBinding.getLibuvNow = () => {
    const owner = getCurrentProcess();
    return owner ? readLoopTime(owner) : readRealLoopTime();
  };

  redirectLists();
  addContextSwitch({
    enter: (owner) => switchTimers(states.get(owner)),
    leave: () => switchTimers(harnessState),
  });
}
