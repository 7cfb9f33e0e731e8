/**
 * Calls a function at any rate, although timers count only whole milliseconds. It uses the global timers, so in
 * a page it is throttled and frozen, and deepens the timers that it leads to, as an application's interval does.
 */
import type { Ms } from '../../../base/model/cluster.ts';

const TIMER_RESOLUTION_MS: Ms = 1;
/**
 * Calls that a late timer missed are made up for this long. A longer delay is a stall or a pause, during
 * which an application sends nothing. A judgement call.
 */
const MAX_CATCH_UP_MS: Ms = 100;

/** The first call comes after one period. Returns a function that stops the calls. */
export function repeatAtRate(perSecond: number, call: () => void): () => void {
  const period = 1000 / perSecond;
  let dueAt = performance.now() + period;
  const callIfDue = (): void => {
    const now = performance.now();
    if (now - dueAt > MAX_CATCH_UP_MS) dueAt = now;
    for (; dueAt < now + TIMER_RESOLUTION_MS; dueAt += period) call();
    timer = setTimeout(callIfDue, dueAt - now);
  };
  let timer = setTimeout(callIfDue, period);
  return () => clearTimeout(timer);
}
