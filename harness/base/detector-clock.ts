/** The time that a user's detector sees on the clocks of JavaScript. See `judge/candidates/clock/`. */
import type { Ms } from './model/cluster.ts';

/** A user's file can import another copy of flatline than the one that runs it. Both must share the time. */
const KEY = Symbol.for('flatline.detector-clock');
if (!(KEY in globalThis)) Object.defineProperty(globalThis, KEY, { value: { now: 0 } });

export const detectorClock: { now: Ms } = Reflect.get(globalThis, KEY);
