/** Tracks whose code is running, through every timer, promise and callback that it starts. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type AnyMethod, wrapMethodForGood } from '../util/wrap-method.ts';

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

const interceptors = new WeakSet<AnyMethod>();

type OwnedCallHandler = (args: unknown[], owner: CodeOwner, callOriginal: () => unknown) => unknown;

/**
 * Sends the calls of a method that owned code makes to `handle`. Code can keep a reference to the method, so
 * the interceptor stays, and passes all other calls through.
 */
export function interceptOwnedCalls(target: object, name: string, handle: OwnedCallHandler): void {
  Reflect.set(target, name, toInterceptor(Reflect.get(target, name), handle));
}

/** Like `interceptOwnedCalls`, and also for each method that other code puts in its place later. */
export function interceptOwnedCallsForGood(target: object, name: string, handle: OwnedCallHandler): void {
  wrapMethodForGood(target, name, (method) => toInterceptor(method, handle));
}

function toInterceptor(method: AnyMethod, handle: OwnedCallHandler): AnyMethod {
  if (interceptors.has(method)) return method;
  const interceptor = new Proxy(method, {
    apply(original, self, args) {
      const owner = findCodeOwner();
      const callOriginal = (): unknown => Reflect.apply(original, self, args);
      return owner ? handle(args, owner, callOriginal) : callOriginal();
    },
  });
  interceptors.add(interceptor);
  return interceptor;
}
