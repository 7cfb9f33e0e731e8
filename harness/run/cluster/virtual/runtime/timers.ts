/** Node's own timers, with separate lists for each process and its monotonic clock in place of libuv's. */
import { LONG_TIMER_MS } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model.ts';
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

interface TimerState {
  lists: [duration: string, list: TimerList][];
  referenced: number;
}

const { timerListMap, timerListQueue } = internalTimers;
export const timerCallbacks = internalTimers.getTimerCallbacks(realProcess._tickCallback);

const states = new ProcessLocal<TimerState>(() => ({ lists: [], referenced: 0 }));
const harnessState: TimerState = { lists: [], referenced: 0 };
const queues = new ProcessLocal(
  () =>
    new InternalPriorityQueue(
      (a, b) => a.expiry - b.expiry || a.id - b.id,
      (list, position) => {
        list.priorityQueuePosition = position;
      },
    ),
);

/** Returns the time as libuv keeps it, in whole milliseconds. */
function readLoopTime(owner: VirtualProcess): Ms {
  return Math.floor(owner.monotonicTime + ROUNDING_MARGIN);
}

/** Returns the monotonic time of the next timer, or Infinity if there is none. */
export function findNextExpiry(owner: VirtualProcess): Ms {
  return queues.get(owner).peek()?.expiry ?? Number.POSITIVE_INFINITY;
}

export function hasDueTimer(owner: VirtualProcess): boolean {
  return findNextExpiry(owner) <= readLoopTime(owner);
}

/** Whether a timer keeps the process alive. Valid between turns. */
export function hasReferencedTimer(owner: VirtualProcess): boolean {
  return states.get(owner).referenced > 0;
}

/** Includes the timers that do not keep the process alive. Valid between turns. */
export function countPendingTimers(owner: VirtualProcess): TimerCounts {
  const counts = { timers: 0, intervals: 0, longTimers: 0 };
  for (const [duration, list] of states.get(owner).lists) {
    for (let timer = list._idleNext; timer !== list; timer = timer._idleNext) {
      counts.timers++;
      if (Reflect.get(timer, '_repeat')) counts.intervals++;
      else if (Number(duration) > LONG_TIMER_MS) counts.longTimers++;
    }
  }
  return counts;
}

export function runDueTimers(owner: VirtualProcess): void {
  timerCallbacks.processTimers(readLoopTime(owner));
}

function switchTimers(from: TimerState, to: TimerState): void {
  from.lists = Object.entries(timerListMap);
  from.referenced = timersBinding.timeoutInfo[0]!;
  for (const [duration] of from.lists) delete timerListMap[duration];
  for (const [duration, list] of to.lists) timerListMap[duration] = list;
  timersBinding.timeoutInfo[0] = to.referenced;
}

export function installTimers(): void {
  const readRealLoopTime = timersBinding.getLibuvNow.bind(timersBinding);
  timersBinding.getLibuvNow = () => {
    const owner = getCurrentProcess();
    return owner ? readLoopTime(owner) : readRealLoopTime();
  };

  const shared = Object.getPrototypeOf(timerListQueue) as TimerListQueue;
  for (const method of ['insert', 'peek', 'shift', 'removeAt', 'percolateDown'] as const)
    timerListQueue[method] = (argument?: unknown) => {
      const owner = getCurrentProcess();
      return Reflect.apply(shared[method], owner ? queues.get(owner) : timerListQueue, [argument]);
    };

  addContextSwitch({
    enter: (owner) => switchTimers(harnessState, states.get(owner)),
    leave: (owner) => switchTimers(states.get(owner), harnessState),
  });
}
