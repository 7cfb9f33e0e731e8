/**
 * Handles what a monitor or an observer does besides reading clocks and setting timers: promises, ticks, random
 * numbers and I/O. A simulated observer gets deterministic stand-ins. A replay cannot follow such work, and only
 * notices it. Outside a call into such a detector, each stand-in behaves like its original.
 */
import { getNodeBuiltinModule } from '../../base/util/builtin.ts';
import { createTimeoutSignal, iterateTicks, sleep, yieldToEventLoop } from './promise-timers.ts';
import { getActiveTimers, readTimeOrigin, setContextCapture, withContext } from './stand-ins.ts';
import type { TimerCallback } from './timers.ts';

/** What the stand-ins need of the simulated observer whose turn it is. */
export interface Turn {
  random(): number;
  /** Receives an error that would have ended a real process. */
  fail(error: unknown): void;
  /** @param kind such as "a file" */
  refuseRealWork(kind: string): void;
}

let turn: Turn | undefined;
let deferredCount = 0;

export function setTurn(next: Turn | undefined): void {
  turn = next;
}

/** Returns a number that rises whenever a detector defers work or draws a random number, while that is watched. */
export function countDeferredWork(): number {
  return deferredCount;
}

function noteDeferredWork(): void {
  if (getActiveTimers()) deferredCount++;
}

// biome-ignore lint/suspicious/noExplicitAny: each stand-in has the signature of its original
type AnyFunction = (...args: any[]) => any;

/** Puts a replacement in place, and returns how to undo that. */
type Patch = () => () => void;

/** @param inCall gets the original and the arguments */
function patch(holder: object, name: string, inCall: (original: AnyFunction, args: never) => unknown): Patch {
  let original: AnyFunction;
  function standIn(this: unknown, ...args: unknown[]): unknown {
    if (!getActiveTimers()) return Reflect.apply(original, this, args);
    deferredCount++;
    return inCall(original, args as never);
  }
  return () => {
    if (Reflect.get(holder, name) !== standIn) original = Reflect.get(holder, name);
    // `util.promisify` reads a property of the original.
    Reflect.set(holder, name, Object.setPrototypeOf(standIn, original));
    return () => {
      if (Reflect.get(holder, name) === standIn) Reflect.set(holder, name, original);
    };
  };
}

function patchWith(holder: object, name: string, replacement: AnyFunction): Patch {
  return patch(holder, name, (_, args) => Reflect.apply(replacement, undefined, args));
}

/** An error in a tick or a microtask would otherwise leave the loop of Node.js that runs them. */
function deferGuarded(defer: AnyFunction, [call, ...args]: [AnyFunction, ...unknown[]]): void {
  const own = turn;
  const guarded = (): void => {
    try {
      call(...args);
    } catch (error) {
      own!.fail(error);
    }
  };
  if (own) defer(guarded);
  else defer(call, ...args);
}

function setVirtualImmediate(callback: TimerCallback, ...args: unknown[]): object {
  return withContext(getActiveTimers()!.setImmediate(callback, args));
}

function clearVirtualImmediate(immediate: unknown): void {
  getActiveTimers()!.clear(immediate);
}

function drawInteger(original: AnyFunction, args: [number, number?]): number {
  // The original validates the arguments.
  const drawn = original(...args);
  if (!turn || drawn === undefined) return drawn;
  const [min, max] = args[1] === undefined ? [0, args[0]] : (args as [number, number]);
  return min + Math.floor((max - min) * turn.random());
}

/** The resources of `async_hooks` that end in real time, with the words for them. */
const REAL_WORK: Readonly<Record<string, string>> = {
  FSREQCALLBACK: 'a file',
  FSREQPROMISE: 'a file',
  FSEVENTWRAP: 'a file',
  GETADDRINFOREQWRAP: 'the network',
  QUERYWRAP: 'the network',
  TCPWRAP: 'the network',
  TCPSERVERWRAP: 'the network',
  UDPWRAP: 'the network',
  UDPSENDWRAP: 'the network',
  PIPECONNECTWRAP: 'the network',
  HTTPCLIENTREQUEST: 'the network',
  PROCESSWRAP: 'another process',
  WORKER: 'another thread',
};
const TIMER_CONTEXT_TYPE = 'flatline.timer';

function createPatches(load: NodeJS.Process['getBuiltinModule']) {
  const { AsyncLocalStorage, AsyncResource, createHook } = load('node:async_hooks');
  const timers = load('node:timers');
  const timerPromises = load('node:timers/promises');
  const { Socket } = load('node:net');
  const resources = createHook({
    trackPromises: false,
    init(_id, type) {
      if (type === TIMER_CONTEXT_TYPE) return;
      noteDeferredWork();
      if (Object.hasOwn(REAL_WORK, type)) turn?.refuseRealWork(REAL_WORK[type]!);
    },
  });
  const ofModules = [
    patchWith(timers, 'setImmediate', setVirtualImmediate),
    patchWith(timers, 'clearImmediate', clearVirtualImmediate),
    patchWith(timerPromises, 'setTimeout', sleep),
    patchWith(timerPromises, 'setInterval', iterateTicks),
    patchWith(timerPromises, 'setImmediate', yieldToEventLoop),
    patchWith(timerPromises.scheduler, 'wait', (delay, options) => sleep(delay, undefined, options)),
    patchWith(timerPromises.scheduler, 'yield', yieldToEventLoop),
    patch(load('node:crypto'), 'randomInt', drawInteger),
  ];
  // Capturing a context costs more than the rest of a timer, so it begins only once a detector has one.
  const noteContext = (): void => setContextCapture(() => new AsyncResource(TIMER_CONTEXT_TYPE));
  const ofGlobals: Patch[] = [
    patchWith(globalThis, 'setImmediate', setVirtualImmediate),
    patchWith(globalThis, 'clearImmediate', clearVirtualImmediate),
    patchWith(AbortSignal, 'timeout', createTimeoutSignal),
    patch(globalThis, 'queueMicrotask', deferGuarded),
    patch(process, 'nextTick', deferGuarded),
    patch(Math, 'random', (original) => turn?.random() ?? original()),
    observeCalls(AsyncLocalStorage.prototype, 'enterWith', noteContext),
    // A socket that was opened on import needs no new resource to write.
    observeCalls(Socket.prototype, '_write', () => {
      noteDeferredWork();
      turn?.refuseRealWork('the network');
    }),
    patchTimeOrigin,
    () => {
      resources.enable();
      return () => resources.disable();
    },
  ];
  const { promiseHooks } = load('node:v8');
  const ofPromises: Patch = () =>
    promiseHooks.createHook({ init: noteDeferredWork, settled: noteDeferredWork }) as () => void;
  return { ofModules, ofGlobals, ofPromises, realSetImmediate: timers.setImmediate };
}

function observeCalls(prototype: object, name: string, onCall: () => void): Patch {
  return () => {
    const original = Reflect.get(prototype, name) as AnyFunction;
    Reflect.set(prototype, name, function (this: unknown, ...args: unknown[]): unknown {
      if (getActiveTimers()) onCall();
      return Reflect.apply(original, this, args);
    });
    return () => Reflect.set(prototype, name, original);
  };
}

function patchTimeOrigin(): () => void {
  const { timeOrigin } = performance;
  const get = (): number => readTimeOrigin() ?? timeOrigin;
  Object.defineProperty(performance, 'timeOrigin', { configurable: true, get });
  return () => Reflect.deleteProperty(performance, 'timeOrigin');
}

let patches: ReturnType<typeof createPatches> | undefined;
let undoGlobals: (() => void)[] | undefined;
let undoPromiseHook: (() => void) | undefined;
let isUndoScheduled = false;
let runningImports = 0;

/** Puts the stand-ins in place until the event loop turns, because a swap costs more than many calls. */
export function installDeferredWorkStandIns(): void {
  if (isUndoScheduled || !getNodeBuiltinModule) return;
  const isFirst = !patches;
  patches ??= createPatches(getNodeBuiltinModule);
  undoGlobals ??= patches.ofGlobals.map((install) => install());
  if (isFirst) {
    // A module keeps what it has imported, so these stand-ins stay.
    for (const install of patches.ofModules) install();
    getNodeBuiltinModule('node:module').syncBuiltinESMExports();
  }
  isUndoScheduled = true;
  patches.realSetImmediate(undoStandIns).unref();
}

function undoStandIns(): void {
  isUndoScheduled = false;
  undoPromiseHook?.();
  undoPromiseHook = undefined;
  if (runningImports > 0) return;
  for (const undo of undoGlobals ?? []) undo();
  undoGlobals = undefined;
}

/** Also lets `countDeferredWork` count promises, which slows each of them. */
export function watchDeferredWork(): void {
  installDeferredWorkStandIns();
  undoPromiseHook ??= patches?.ofPromises();
}

/** Runs an import, so that a module that saves a function, as in `const { random } = Math`, gets the stand-in. */
export async function importWithDeferredWorkStandIns<T>(load: () => Promise<T>): Promise<T> {
  runningImports++;
  installDeferredWorkStandIns();
  try {
    return await load();
  } finally {
    runningImports--;
    installDeferredWorkStandIns();
  }
}
