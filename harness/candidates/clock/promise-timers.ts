/** The timers of Node.js that return a promise or a signal, built on the global timers and so on their stand-ins. */
import type { Ms } from '../../base/model/cluster.ts';

type Options = { readonly signal?: AbortSignal | undefined } | undefined;

function createAbortError(signal: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: signal.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

/** @param start sets a timer that calls `done`, and returns it */
function wait<T>(start: (done: () => void) => unknown, value: T, options: Options): Promise<T> {
  const signal = options?.signal;
  if (!signal) return new Promise((resolve) => start(() => resolve(value)));
  if (signal.aborted) return Promise.reject(createAbortError(signal));
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const timer = start(() => resolve(value));
  const abort = (): void => {
    clearTimeout(timer as NodeJS.Timeout);
    reject(createAbortError(signal));
  };
  signal.addEventListener('abort', abort);
  return promise.finally(() => signal.removeEventListener('abort', abort));
}

export function sleep(delay: Ms, value?: unknown, options?: Options): Promise<unknown> {
  return wait((done) => setTimeout(done, delay), value, options);
}

export function yieldToEventLoop(value?: unknown, options?: Options): Promise<unknown> {
  return wait((done) => setImmediate(done), value, options);
}

/** As in Node.js, the ticks that a slow consumer has missed follow at once. */
export async function* iterateTicks(delay: Ms, value?: unknown, options?: Options): AsyncGenerator<unknown> {
  let missed = 0;
  let wake: (() => void) | undefined;
  const waitForTick = (done: () => void): void => {
    wake = done;
  };
  const timer = setInterval(() => {
    missed++;
    wake?.();
  }, delay);
  try {
    for (;;) {
      if (missed === 0) await wait(waitForTick, undefined, options);
      for (; missed > 0; missed--) yield value;
    }
  } finally {
    clearInterval(timer);
  }
}

/** Shared, because its stack trace would cost more than the rest of a simulated ping. */
const TIMEOUT_REASON = new DOMException('The operation was aborted due to timeout', 'TimeoutError');

export function createTimeoutSignal(delay: Ms): AbortSignal {
  if (!(Number.isInteger(delay) && delay >= 0))
    throw new RangeError(`The value of "delay" is out of range. It must be an integer. Received ${delay}`);
  const controller = new AbortController();
  setTimeout(() => controller.abort(TIMEOUT_REASON), delay).unref();
  return controller.signal;
}
