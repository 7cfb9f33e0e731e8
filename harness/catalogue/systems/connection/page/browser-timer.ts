/** The timers of the browser itself, which are neither throttled nor counted as those of the page. */
import { clearTimeout, setTimeout } from 'node:timers';
import type { Ms } from '../../../../base/model/cluster.ts';

const browserTimers = new WeakSet<object>();

/** Returns a function that cancels the timer. The timer does not keep the process alive. */
export function setBrowserTimer(callback: () => void, delay: Ms): () => void {
  let timer: NodeJS.Timeout | undefined;
  let isCancelled = false;
  // The event log takes a timer for the program's if the program is on the stack.
  queueMicrotask(() => {
    if (isCancelled) return;
    timer = setTimeout(callback, delay).unref();
    browserTimers.add(timer);
  });
  return () => {
    isCancelled = true;
    clearTimeout(timer);
  };
}

export function isBrowserTimer(timer: object): boolean {
  return browserTimers.has(timer);
}
