/** The time that a user's detector sees on the clocks of JavaScript. See `candidates/clock/`. */
import type { Ms } from './model/cluster.ts';

/** A user's file can import another copy of flatline than the one that runs it. Both must share the time. */
const KEY = Symbol.for('flatline.detector-clock');
if (!(KEY in globalThis)) Object.defineProperty(globalThis, KEY, { value: { now: 0 } });

/** Converts between a node's monotonic time and its wall clock, which both start at 0. */
export interface WallClock {
  read(at: Ms): Ms;
  /** Returns the first time, not before `since`, at which the wall clock shows `reading` or later. */
  reached(reading: Ms, since: Ms): Ms;
}

/** `wall` is set during a call into a detector whose wall clock a fault steps. */
export const detectorClock: { now: Ms; wall?: WallClock | undefined } = Reflect.get(globalThis, KEY);
