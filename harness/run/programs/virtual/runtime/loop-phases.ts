/**
 * The phases of libuv's loop that surround the immediates of a program. One iteration runs the callbacks for
 * I/O, Node's native immediates, the program's immediates, and then the callbacks of closed handles.
 */
import { AsyncResource } from 'node:async_hooks';
import { drainTicksAndPromises, runInCallbackScope } from './callback-scope.ts';
import { getCurrentProcess, ProcessLocal } from './current.ts';
import type { VirtualProcess } from './process.ts';

/** Ends an endless chain of native immediates, so that the loop's watchdog sees it. A judgement call. */
const MAX_NATIVE_IMMEDIATES_PER_ITERATION = 1000;

// Programs may replace the global.
const { setImmediate } = globalThis;

type PhaseCallback = () => void;

interface PhaseQueues {
  readonly io: PhaseCallback[];
  readonly nativeImmediates: PhaseCallback[];
  /** The callbacks of each handle, in the order in which the handles were closed. */
  readonly closedHandles: PhaseCallback[][];
}

const queues = new ProcessLocal<PhaseQueues>(() => ({ io: [], nativeImmediates: [], closedHandles: [] }));

/** Runs `call` before the next immediates, as libuv does with input and with a completed `shutdown`. */
export function queueIoCallback(owner: VirtualProcess, call: () => void): void {
  queues.get(owner).io.push(bindToCaller(owner, call));
  requestIteration();
}

/** Runs `call` as the result of a job in the thread pool: as I/O, after the immediates that are waiting. */
export function queueThreadPoolCallback(call: () => void): void {
  const owner = getCurrentProcess();
  setImmediate(owner ? () => queueIoCallback(owner, call) : call);
}

/** Runs `call` after the callbacks for I/O and before the next immediates, as `SetImmediate` does in C++. */
export function queueNativeImmediate(owner: VirtualProcess, call: () => void): void {
  queues.get(owner).nativeImmediates.push(bindToCaller(owner, call));
  requestIteration();
}

/** Runs the last callbacks of one handle after the next immediates, or after those that are running. */
export function queueCloseCallbacks(owner: VirtualProcess, calls: readonly (() => void)[]): void {
  queues.get(owner).closedHandles.push(calls.map((call) => bindToCaller(owner, call)));
  requestIteration();
}

export function runPhasesBeforeImmediates(owner: VirtualProcess): void {
  const { io, nativeImmediates } = queues.get(owner);
  while (io.length > 0) runEach(io.splice(0));
  if (nativeImmediates.length === 0) return;

  // Node.js runs no ticks between native immediates, and includes those that are added meanwhile.
  for (let count = 0; count < MAX_NATIVE_IMMEDIATES_PER_ITERATION && nativeImmediates.length > 0; count++)
    nativeImmediates.shift()!();
  drainTicksAndPromises();
}

/** As in libuv, the handle that was closed last comes first, and one that is closed meanwhile waits. */
export function runClosePhase(owner: VirtualProcess): void {
  const { nativeImmediates, closedHandles } = queues.get(owner);
  // The ticks of the last immediate can still close a handle in this iteration.
  drainTicksAndPromises();
  if (closedHandles.length > 0) runEach(closedHandles.splice(0).reverse().flat());
  if (nativeImmediates.length > 0 && !owner.hasEnded) requestIteration();
}

function runEach(callbacks: readonly PhaseCallback[]): void {
  for (const callback of callbacks) {
    callback();
    drainTicksAndPromises();
  }
}

/** Like an immediate, the callback keeps the asynchronous context and the event log's trigger of its caller. */
function bindToCaller(owner: VirtualProcess, call: () => void): PhaseCallback {
  const scope = new AsyncResource('LoopPhase');
  const probe = owner.observer?.probe;
  const trigger = probe?.trigger;
  return () => {
    if (owner.hasEnded) return;
    probe?.beginCallback(trigger);
    runInCallbackScope(scope, call);
  };
}

/** Node.js enters its phase for immediates only if one is waiting. */
function requestIteration(): void {
  setImmediate(() => undefined);
}
