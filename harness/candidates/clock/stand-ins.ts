/**
 * Replaces the global clocks and timers during a call into a user's detector. Code can keep a reference to a
 * stand-in, so outside such a call it behaves like the original.
 */

import type { DetectorContext } from '../../base/detector.ts';
import { detectorClock } from '../../base/detector-clock.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { createTemporalNowMethods } from '../../base/temporal-clock.ts';
import { DAY } from '../../base/util/units.ts';
import { acquireStandIns, releaseStandIns } from './lease.ts';
import type { AsyncContext, TimerCallback, TimerQueue, VirtualTimer } from './timers.ts';

/** The day on which each trial starts. It is not 0, which code often takes to mean "never". */
export const TRIAL_EPOCH_MS: Ms = Date.UTC(2025, 0, 1);
/** `hrtime` counts from the host's boot, so code may subtract from it without a check for negative values. */
export const HRTIME_OFFSET_MS: Ms = 100 * DAY;

/** A context with what only the clocks of a user's detector need. */
export interface TimedContext extends DetectorContext {
  /** What `Date` shows when the trial starts, since midnight UTC (default: 0). */
  readonly timeOfDay?: Ms;
  /** Whether a monitor's timeouts fire as early as Node.js can fire them (default: false). */
  readonly earlyTimers?: boolean | undefined;
}

/** Is notified when a detector reads a clock or sets a timer. */
export interface ClockListener {
  onClockRead(): void;
  onTimer(name: string): void;
}

type TimerFunction = 'setTimeout' | 'setInterval' | 'clearTimeout' | 'clearInterval';

interface Globals extends Pick<typeof globalThis, 'Date' | TimerFunction> {
  readonly now: typeof performance.now;
  readonly hrtime: typeof process.hrtime;
  readonly uptime: typeof process.uptime;
  readonly temporalNow: typeof Temporal.Now;
}

function getGlobals(): Globals {
  return {
    Date,
    now: performance.now,
    hrtime: process.hrtime,
    uptime: process.uptime,
    temporalNow: Temporal.Now,
    setTimeout,
    setInterval,
    clearTimeout,
    clearInterval,
  };
}

function setGlobals(globals: Globals): void {
  globalThis.Date = globals.Date;
  performance.now = globals.now;
  process.hrtime = globals.hrtime;
  process.uptime = globals.uptime;
  Reflect.set(Temporal, 'Now', globals.temporalNow);
  globalThis.setTimeout = globals.setTimeout;
  globalThis.setInterval = globals.setInterval;
  globalThis.clearTimeout = globals.clearTimeout;
  globalThis.clearInterval = globals.clearInterval;
}

const originals = getGlobals();
/** The globals that the stand-ins hide. In a user's test, they can be fakes. */
let hidden = originals;
let isInCall = false;
let timeOfDay: Ms = 0;
let activeTimers: TimerQueue | undefined;
let listener: ClockListener | undefined;
let captureContext: (() => AsyncContext) | undefined;

/**
 * After this many reads at one time, each further read advances the clock by 1 µs, so that a busy wait ends. A
 * judgement call: ten times the reads of a loop over the usual window of samples.
 */
const MAX_READS_AT_ONE_TIME = 10_000;
/** So many reads show a busy wait. An observer's later waits then end sooner, or each would take milliseconds. */
const READS_OF_BUSY_WAIT = 20_000;
const MAX_READS_OF_BUSY_WAITER = 200;
const busyWaiters = new WeakSet<TimerQueue>();
const reads = { at: 0, count: 0 };

function readTrialTime(): Ms {
  listener?.onClockRead();
  const { now } = detectorClock;
  reads.count = now === reads.at ? reads.count + 1 : 1;
  reads.at = now;
  return reads.count <= MAX_READS_OF_BUSY_WAITER ? now : now + computeWaitedTime(reads.count);
}

function computeWaitedTime(count: number): Ms {
  if (activeTimers && count > READS_OF_BUSY_WAIT) busyWaiters.add(activeTimers);
  if (activeTimers && busyWaiters.has(activeTimers)) return (count - MAX_READS_OF_BUSY_WAITER) ** 2 / 100;
  return Math.max(0, count - MAX_READS_AT_ONE_TIME) / 1000;
}

function readDate(): Ms {
  if (!isInCall) return originals.Date.now();
  const now = readTrialTime();
  return TRIAL_EPOCH_MS + timeOfDay + Math.floor(detectorClock.wall?.read(now) ?? now);
}

/** Returns `performance.timeOrigin` during a call. */
export function readTimeOrigin(): Ms | undefined {
  return isInCall ? TRIAL_EPOCH_MS + timeOfDay : undefined;
}

function TrialDate(...args: unknown[]): Date | string {
  if (!new.target) return new originals.Date(readDate()).toString();
  return Reflect.construct(originals.Date, args.length > 0 ? args : [readDate()], new.target);
}
TrialDate.prototype = Date.prototype;
TrialDate.now = readDate;
Object.setPrototypeOf(TrialDate, Date);

function hrtime(since?: [number, number]): [number, number] {
  if (!isInCall) return originals.hrtime(since);
  const [startSeconds, startNanoseconds] = since ?? [0, 0];
  const nanoseconds = Math.round(1e6 * readTrialTime()) - startNanoseconds;
  const seconds = Math.floor(nanoseconds / 1e9);
  return [HRTIME_OFFSET_MS / 1000 + seconds - startSeconds, nanoseconds - 1e9 * seconds];
}
const HRTIME_OFFSET_NS = BigInt(1e6 * HRTIME_OFFSET_MS);
hrtime.bigint = (): bigint =>
  isInCall ? HRTIME_OFFSET_NS + BigInt(Math.round(1e6 * readTrialTime())) : originals.hrtime.bigint();

/**
 * A monitor gets a virtual timer. That of any other detector would fire in real time, and keep the process alive,
 * so it is cancelled at once.
 */
function createTimerStandIn<Name extends 'setTimeout' | 'setInterval'>(name: Name): Globals[Name] {
  const repeats = name === 'setInterval';
  const standIn = (callback: TimerCallback, delay?: Ms, ...args: unknown[]): object => {
    if (activeTimers) return withContext(activeTimers.set(callback, args, Number(delay), repeats));
    if (!isInCall) return Reflect.apply(originals[name], globalThis, [callback, delay, ...args]);
    listener?.onTimer(name);
    const timer = Reflect.apply(hidden[name], globalThis, [callback, delay, ...args]);
    Reflect.apply(hidden[repeats ? 'clearInterval' : 'clearTimeout'], globalThis, [timer]);
    return timer;
  };
  // `util.promisify` reads a property of the original.
  return Object.setPrototypeOf(standIn, originals[name]);
}

/** Gives a new timer the stores of `AsyncLocalStorage`. */
export function withContext(timer: VirtualTimer): VirtualTimer {
  if (captureContext) timer.context = captureContext();
  return timer;
}

export function setContextCapture(capture: () => AsyncContext): void {
  captureContext = capture;
}

function clearTimer(timer: unknown): void {
  if (activeTimers) activeTimers.clear(timer);
  else Reflect.apply(originals.clearTimeout, globalThis, [timer]);
}

/** The stand-ins of the functions in `node:timers`. */
export const timerStandIns: Pick<Globals, TimerFunction> = {
  setTimeout: createTimerStandIn('setTimeout'),
  setInterval: createTimerStandIn('setInterval'),
  clearTimeout: clearTimer,
  clearInterval: clearTimer,
};

const standIns: Globals = {
  Date: TrialDate as unknown as DateConstructor,
  now: () => (isInCall ? readTrialTime() : originals.now.call(performance)),
  hrtime,
  uptime: () => (isInCall ? readTrialTime() / 1000 : originals.uptime()),
  temporalNow: Object.assign(Object.create(Temporal.Now), createTemporalNowMethods(readDate)),
  ...timerStandIns,
};

function install(): () => void {
  hidden = getGlobals();
  setGlobals(standIns);
  return () => setGlobals(hidden);
}

/**
 * Runs `call` while the clocks show the trial time `now`.
 * @param startTimeOfDay what `Date` showed when the trial started
 */
export function callAtTrialTime<T>(now: Ms, startTimeOfDay: Ms, call: () => T): T {
  const wasInCall = isInCall;
  enterTrialTime(now, startTimeOfDay);
  try {
    return call();
  } finally {
    leaveTrialTime(wasInCall);
  }
}

export function enterTrialTime(now: Ms, startTimeOfDay: Ms): void {
  detectorClock.now = now;
  timeOfDay = startTimeOfDay;
  reads.count = 0;
  acquireStandIns(install);
  isInCall = true;
}

/** @param wasInCall whether an outer call goes on */
export function leaveTrialTime(wasInCall: boolean): void {
  isInCall = wasInCall;
  activeTimers = undefined;
  releaseStandIns();
}

/** For the rest of the current `callAtTrialTime`, new timers belong to `timers`, and the clocks show its time. */
export function activateTimers(timers: TimerQueue): void {
  activeTimers = timers;
  detectorClock.now = timers.now;
  reads.count = 0;
}

/** Returns undefined unless a monitor or an observer is running. */
export function getActiveTimers(): TimerQueue | undefined {
  return activeTimers;
}

/** Calls `run`, and tells the listener `added` about each clock read and timer within `callAtTrialTime`. */
export function withClockListener<T>(added: ClockListener, run: () => T): T {
  const outer = listener;
  listener = added;
  try {
    return run();
  } finally {
    listener = outer;
  }
}

/** Runs an import, so that a module that saves a clock, as in `const now = Date.now`, gets the stand-in. */
export async function importWithStandIns<T>(load: () => Promise<T>): Promise<T> {
  acquireStandIns(install);
  try {
    return await load();
  } finally {
    releaseStandIns();
  }
}
