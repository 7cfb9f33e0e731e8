/** An uncaught error does not end a page. It goes to the handlers of the window, and to the log. */
import type { GlobalWindow } from 'happy-dom';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import type { DomLibrary } from './dom-library.ts';
import type { ErrorReporter } from './event-dispatcher.ts';
import { definePageAccessor, definePageGlobal } from './globals.ts';

/** Returns the `message` of an `ErrorEvent`. */
export function formatUncaughtError(error: unknown): string {
  return `Uncaught ${error instanceof Error ? String(error) : getErrorMessage(error)}`;
}

/** @param onUncaught hears of each error that no handler of the page has cancelled */
export function catchPageErrors(
  window: GlobalWindow,
  { PropertySymbol }: DomLibrary,
  onUncaught: ErrorReporter,
): ErrorReporter {
  let onerror: unknown = null;
  let isReporting = false;

  /** @param callHandlers returns false if a handler has cancelled the error */
  function report(prefix: string, thrown: unknown, callHandlers: () => boolean): void {
    const log = (error: unknown): void => console.error(prefix, error);
    // An error in a handler of errors is only logged, or it would call that handler again.
    if (isReporting) {
      log(thrown);
      return;
    }
    isReporting = true;
    try {
      if (!callHandlers()) return;
    } catch (second) {
      log(second);
    } finally {
      isReporting = false;
    }
    log(thrown);
    onUncaught(thrown);
  }

  function reportError(error: unknown): void {
    report('Uncaught', error, () => {
      const message = formatUncaughtError(error);
      const event = new window.ErrorEvent('error', { message, error: error as Error, cancelable: true });
      if (typeof onerror === 'function' && onerror(message, '', 0, 0, error) === true) event.preventDefault();
      return window.dispatchEvent(event);
    });
  }

  function reportRejection(reason: unknown, promise: Promise<unknown>): void {
    const event = new window.Event('unhandledrejection', { cancelable: true });
    Object.assign(event, { reason, promise });
    report('Uncaught (in promise)', reason, () => window.dispatchEvent(event));
  }

  // The dispatcher would call `onerror` with an event, and not with the five arguments of the standard.
  definePageAccessor(
    'onerror',
    () => onerror,
    (handler) => {
      onerror = handler;
    },
  );
  definePageGlobal('reportError', reportError);
  Reflect.set(window, PropertySymbol.dispatchError, reportError);
  process.on('uncaughtException', reportError);
  process.on('unhandledRejection', reportRejection);
  return reportError;
}
