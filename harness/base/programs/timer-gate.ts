/**
 * Lets a timer of Node.js run later than it is due, and still be the same timer to the event log and to the
 * counts of pending timers.
 */
import type { Ms } from '../model/cluster.ts';

/** A registered symbol, because each process in virtual time may have its own instance of this module. */
export const TIMER_GATE: unique symbol = Symbol.for('flatline.timerGate');

export interface GatedTimer {
  /** Returns true if it has postponed the timer, whose firing then does not count. It may be asked twice. */
  [TIMER_GATE]?: () => boolean;
}

/** The fields of Node's class `Timeout` that hold its delay. */
interface TimerDelays {
  _idleTimeout: Ms;
  _repeat: Ms | null;
}

/** Makes a pending or running timer fire after `delay`. Node.js has no public way to change a delay. */
export function rescheduleTimer(timer: NodeJS.Timeout, delay: Ms): void {
  const fields = timer as unknown as TimerDelays;
  fields._idleTimeout = Math.max(1, Math.ceil(delay));
  if (fields._repeat !== null) fields._repeat = fields._idleTimeout;
  timer.refresh();
}
