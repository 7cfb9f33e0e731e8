/** The ways in which a program ends by itself: with no work left, by `process.exit()`, or by an error. */
import { describeBareRejection, findBareRejection } from '../../bare-rejections.ts';
import { isSimulatorBug } from './call-site.ts';
import { getCurrentProcess } from './current.ts';
import { requireInternal } from './internals.ts';
import type { VirtualExit, VirtualProcess } from './process.ts';

/** Node's exit code for an error in a listener of `uncaughtException`. */
const FAILED_HANDLER_EXIT_CODE = 7;
const UNSETTLED_AWAIT_EXIT_CODE = 13;
/** Thrown by `process.exit()`, which must not return. */
const PROCESS_EXITED = Symbol('process.exit');

// An `import` of `node:util` opens stderr, and thereby loads `node:net` if that is a pipe.
const { inspect } = requireInternal<typeof import('node:util')>('node:util');
const exiting = new WeakSet<VirtualProcess>();

function readExitCode(): number {
  return Number(process.exitCode ?? 0);
}

export function emitBeforeExit(owner: VirtualProcess): void {
  owner.events.emit('beforeExit', readExitCode());
}

/** Ends the current process because it has no work left. */
export function exitIdleProcess(owner: VirtualProcess): void {
  if (readExitCode() === 0 && owner.hasUnsettledAwait) {
    owner.write('stderr', 'Warning: Detected unsettled top-level await\n');
    process.exitCode = UNSETTLED_AWAIT_EXIT_CODE;
  }
  exitProcess(owner);
}

/** Runs the listeners of `exit`, and ends the current process with `process.exitCode`. */
function exitProcess(owner: VirtualProcess, error?: VirtualExit['error']): void {
  try {
    if (owner.hasEnded || exiting.has(owner)) return;
    exiting.add(owner);
    owner.events.emit('exit', readExitCode());
  } finally {
    owner.end({ code: readExitCode() & 0xff, signal: null, ...(error && { error }) });
  }
}

function describeThrown(thrown: unknown): NonNullable<VirtualExit['error']> {
  if (thrown instanceof Error) return { message: thrown.message, stack: String(thrown.stack) };
  const message = typeof thrown === 'string' ? thrown : inspect(thrown);
  return { message, stack: message };
}

/** Does what Node.js does with an uncaught error or an unhandled rejection, but only to one process. */
export function handleUncaughtError(owner: VirtualProcess, thrown: unknown, origin: unknown): void {
  if (owner.hasEnded) return;
  if (isSimulatorBug(thrown)) {
    owner.fail(thrown);
    owner.kill();
    return;
  }
  try {
    owner.events.emit('uncaughtExceptionMonitor', thrown, origin);
    if (owner.events.emit('uncaughtException', thrown, origin)) return;
    const rejection = findBareRejection(thrown);
    const error = describeThrown(rejection ? describeBareRejection(rejection) : thrown);
    // An `EventTarget` throws the rejection of a listener as it is.
    const asRejection = thrown instanceof Error ? rejection : { reason: thrown };
    owner.observer?.recordUncaughtError(error, asRejection);
    process.exitCode = 1;
    owner.write('stderr', `${error.stack}\n`);
    exitProcess(owner, error);
  } catch (second) {
    owner.end({ code: FAILED_HANDLER_EXIT_CODE, signal: null, error: describeThrown(second) });
  }
}

/** Ends a process at once, as if an error that it cannot catch had been thrown. */
export function endWithError(owner: VirtualProcess, error: NonNullable<VirtualExit['error']>): void {
  owner.observer?.recordUncaughtError(error);
  owner.end({ code: 1, signal: null, error });
}

export function installExit(): void {
  for (const method of ['exit', 'reallyExit']) {
    const exitReally = Reflect.get(process, method) as (code?: number) => never;
    Reflect.set(process, method, (code?: number): never => {
      const owner = getCurrentProcess();
      if (!owner) return exitReally.call(process, code ?? readExitCode());
      if (code !== undefined) process.exitCode = code;
      exitProcess(owner);
      throw PROCESS_EXITED;
    });
  }
}
