/** Calls code of a program as Node.js calls it from the event loop: an error that it throws is uncaught. */
import type { AsyncResource } from 'node:async_hooks';
import { realProcess, triggerUncaughtException } from './internals.ts';

const runTickQueue = realProcess._tickCallback;

/**
 * The scope keeps `AsyncLocalStorage.enterWith()` from outlasting the call. An error is handled inside the
 * scope, because only that handler closes the scope of a timer that has thrown.
 */
export function runInCallbackScope(scope: AsyncResource, call: () => void): void {
  scope.runInAsyncScope(runAsCallback, undefined, call);
}

/** Runs the ticks and promises that are waiting, also those behind one that throws. */
export function drainTicksAndPromises(): void {
  while (!runAsCallback(runTickQueue));
}

/** Returns false if the call has thrown, which is an uncaught error of the program. */
function runAsCallback(call: () => void): boolean {
  try {
    call();
    return true;
  } catch (error) {
    triggerUncaughtException(error, false);
    return false;
  }
}
