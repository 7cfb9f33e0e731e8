/**
 * Keeps the side effects of a user's detector from the process that runs it. A whole command, API call or task of
 * a thread is contained, so a heartbeat pays nothing. Nothing is intercepted until a user's detector is loaded.
 */
import { syncBuiltinESMExports } from 'node:module';
import { setImmediate as waitForNextTurn } from 'node:timers/promises';
import { getErrorMessage } from '../util/errors.ts';
import { explainFatalError, interceptFatalEvents } from './fatal.ts';
import { releaseHandlesAfter, trackHandles } from './handles.ts';
import { type CodeOwner, findCodeOwner, runOwnedBy, setProcessOwner } from './owner.ts';
import { interceptPrinting, resetPrintedLines, showPrintedText } from './printing.ts';

const openScopes = new Set<Scope>();
let processScope: Scope | undefined;
/** What `process.exit` was after the last interception. Undefined until a user's code is loaded. */
let interceptedExit: unknown;

/** One command, API call or task. The first fatal error of its detectors fails it. */
class Scope implements CodeOwner {
  readonly files = new Set<string>();
  readonly failure = new AbortController();
  readonly isGuest: boolean;
  isGuarded = false;

  constructor(isGuest: boolean) {
    this.isGuest = isGuest;
  }

  onFatal(error: unknown): void {
    const explained = explainFatalError(error, [...this.files]);
    // A module is imported once, so its timers may fail during a later call that uses it too.
    const affected = [...openScopes].filter(
      (scope) => scope === this || !scope.files.isDisjointFrom(this.files),
    );
    for (const scope of openScopes.has(this) ? [this] : affected) scope.failure.abort(explained);
    if (affected.length === 0 && !this.failure.signal.aborted) showPrintedText(getErrorMessage(explained));
  }
}

function findScope(): Scope | undefined {
  const owner = findCodeOwner();
  return owner instanceof Scope ? owner : undefined;
}

async function runInScope<T>(scope: Scope, work: () => Promise<T>): Promise<T> {
  openScopes.add(scope);
  try {
    // A fatal error replaces any other error, which is then only its consequence.
    return await releaseHandlesAfter(() =>
      runOwnedBy(scope, () => Promise.try(work).finally(throwIfUserCodeFailed)),
    );
  } finally {
    openScopes.delete(scope);
  }
}

/** Runs a command, or a task of a thread. Rejects if a detector exits, or leaves an error unhandled. */
export function containTask<T>(work: () => Promise<T>): Promise<T> {
  return runInScope(processScope ?? new Scope(false), work);
}

/** Like `containTask`, for a call of the API. What its detectors leave open holds no process. */
export function containCall<T>(work: () => Promise<T>): Promise<T> {
  if (openScopes.size === 0) resetPrintedLines();
  return runInScope(new Scope(true), work);
}

/** Contains all further code of a process of flatline. Returns the signal of its first fatal error. */
export function containProcess(): AbortSignal {
  processScope = new Scope(false);
  openScopes.add(processScope);
  setProcessOwner(processScope);
  return processScope.failure.signal;
}

/**
 * Runs a user's code whose fatal errors go to `onFatal`, and fail no command. That includes the errors of the
 * timers and promises that it starts. An exit also throws, so the same error can arrive twice.
 * @example runUserCode((error) => failRow(messageWithSourceLocation(error)), () => observer.heartbeat(peer));
 */
export function runUserCode<T>(onFatal: (error: unknown) => void, call: () => T): T {
  if (process.exit !== interceptedExit) intercept();
  return runOwnedBy({ onFatal }, call);
}

/**
 * Loads a user's detector. From then on, side effects are intercepted.
 * @param file undefined for a detector that was passed as an object
 */
export async function loadUserCode<T>(file: string | undefined, load: () => Promise<T>): Promise<T> {
  const scope = findScope();
  if (!scope) return load();
  if (file !== undefined) scope.files.add(file);
  if (!scope.isGuarded) guard(scope);
  // An import may wait for the very callback that has failed.
  const { signal } = scope.failure;
  signal.throwIfAborted();
  const failed = Promise.withResolvers<never>();
  const reject = (): void => failed.reject(signal.reason);
  signal.addEventListener('abort', reject);
  try {
    return await Promise.race([load(), failed.promise]);
  } finally {
    signal.removeEventListener('abort', reject);
  }
}

function guard(scope: Scope): void {
  scope.isGuarded = true;
  // A test runner may have replaced the console or `process.exit` since the last call.
  intercept();
  if (scope.isGuest) trackHandles();
}

function intercept(): void {
  interceptPrinting();
  interceptFatalEvents();
  // `import { exit } from 'node:process'` sees a replacement only after this call.
  if (!hasLoadedUserCode()) syncBuiltinESMExports();
  interceptedExit = process.exit;
}

export function hasLoadedUserCode(): boolean {
  return interceptedExit !== undefined;
}

/** Returns a signal that is also aborted by a fatal error of a detector, with that error as its reason. */
export function withUserCodeFailure(stop: AbortSignal): AbortSignal {
  const scope = findScope();
  return scope ? AbortSignal.any([stop, scope.failure.signal]) : stop;
}

/** Call this before acting on a result. */
export async function throwIfUserCodeFailed(): Promise<void> {
  const scope = findScope();
  // Node.js reports a rejection only when the event loop turns.
  if (scope?.isGuarded) await waitForNextTurn();
  scope?.failure.signal.throwIfAborted();
}
