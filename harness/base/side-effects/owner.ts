/** Tracks whose code is running, through every timer, promise and callback that it starts. */
import { AsyncLocalStorage } from 'node:async_hooks';

/** Answers for the side effects of a user's code. */
export interface CodeOwner {
  /** Receives what would have ended the code's own process: an exit, an uncaught error or a rejection. */
  onFatal(error: unknown): void;
  /** Whether the process belongs to the caller of the API, and so goes on afterwards. */
  readonly isGuest?: boolean;
}

const owners = new AsyncLocalStorage<CodeOwner | 'host'>();
let processOwner: CodeOwner | undefined;

/** Returns undefined for code whose side effects are real. */
export function findCodeOwner(): CodeOwner | undefined {
  const owner = owners.getStore() ?? processOwner;
  return owner === 'host' ? undefined : owner;
}

/** Gives `owner` the side effects of `call`, and of all that it starts. */
export function runOwnedBy<T>(owner: CodeOwner, call: () => T): T {
  return owners.run(owner, call);
}

/** Runs code that may really print and exit: flatline's output, or a callback of the API's caller. */
export function runAsHost<T>(call: () => T): T {
  return owners.run('host', call);
}

/** Wraps a callback of the API's caller, if there is one. */
export function asHostCallback<Argument>(
  callback: ((argument: Argument) => void) | undefined,
): ((argument: Argument) => void) | undefined {
  return callback && ((argument) => runAsHost(() => callback(argument)));
}

/**
 * In a process of flatline, gives `owner` the code that has no other. Node.js calls the listeners of signals
 * outside the context in which they were added.
 */
export function setProcessOwner(owner: CodeOwner): void {
  processOwner = owner;
}

type AnyFunction = (...args: never[]) => unknown;

const interceptors = new WeakSet<AnyFunction>();

/**
 * Sends the calls of a method that owned code makes to `handle`. Code can keep a reference to the method, so
 * the interceptor stays, and passes all other calls through.
 */
export function interceptOwnedCalls(
  target: object,
  name: string,
  handle: (args: unknown[], owner: CodeOwner, callOriginal: () => unknown) => unknown,
): void {
  const method = Reflect.get(target, name) as AnyFunction;
  if (interceptors.has(method)) return;
  const interceptor = new Proxy(method, {
    apply(original, self, args) {
      const owner = findCodeOwner();
      const callOriginal = (): unknown => Reflect.apply(original, self, args);
      return owner ? handle(args, owner, callOriginal) : callOriginal();
    },
  });
  interceptors.add(interceptor);
  Reflect.set(target, name, interceptor);
}
