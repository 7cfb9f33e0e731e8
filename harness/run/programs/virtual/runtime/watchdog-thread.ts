/**
 * A thread that interrupts the main thread when a turn computes for long or the memory grows. The inspector
 * calls the handler on top of the interrupted code, even in a loop that never returns to the event loop.
 */
import type { Ms } from '../../../../base/model/cluster.ts';
import { addContextSwitch } from './current.ts';
import { requireInternal, setFlagsFromString } from './internals.ts';

/** A loop can allocate about 20 MB in this time. */
const POLL_PERIOD_MS: Ms = 20;
const MEMORY_STEP_BYTES = 8 * 2 ** 20;
/** A global that the inspector can reach. It is not enumerable, so programs do not come across it. */
const HANDLER_KEY = 'flatline.watchdog';
/** The indexes of the values that the two threads share. */
const SLOTS = { turn: 0, turnCpuTime: 1, residentBytes: 2 } as const;

export interface WatchdogOrder {
  /** The CPU time of one turn from which on the main thread is interrupted at each poll. */
  readonly turnCpuTime: Ms;
  /** The resident memory from which on the main thread is interrupted whenever that memory has grown. */
  readonly residentBytes: number;
  onInterrupt(turnCpuTime: Ms): void;
}

interface ThreadData {
  readonly shared: Float64Array;
  readonly slots: typeof SLOTS;
  readonly pollPeriod: Ms;
  readonly memoryStep: number;
  readonly handlerKey: string;
}

const shared = new Float64Array(
  new SharedArrayBuffer(Object.keys(SLOTS).length * Float64Array.BYTES_PER_ELEMENT),
);
let order: WatchdogOrder | undefined;
let hasThread = false;

/** Starts the thread at the first call. Does nothing in a Node.js that was built without the inspector. */
export function armWatchdog(next: WatchdogOrder): void {
  if (!hasThread && process.features.inspector) startThread();
  order = next;
  shared[SLOTS.turnCpuTime] = next.turnCpuTime;
  shared[SLOTS.residentBytes] = next.residentBytes;
}

export function disarmWatchdog(): void {
  order = undefined;
  shared[SLOTS.turnCpuTime] = Number.POSITIVE_INFINITY;
  shared[SLOTS.residentBytes] = Number.POSITIVE_INFINITY;
}

function startThread(): void {
  hasThread = true;
  // With this optimisation, V8 never interrupts `for (;;) list.push(new Array(1000).fill(0))`.
  setFlagsFromString('--no-turboshaft-loop-unrolling');
  const countSwitch = (): void => {
    shared[SLOTS.turn]!++;
  };
  addContextSwitch({ enter: countSwitch, leave: countSwitch });
  Object.defineProperty(globalThis, Symbol.for(HANDLER_KEY), {
    // The turn that the thread has measured may have ended since.
    value: (turn: number, cpuTime: Ms) => order?.onInterrupt(turn === shared[SLOTS.turn] ? cpuTime : 0),
  });
  const workerData: ThreadData = {
    shared,
    slots: SLOTS,
    pollPeriod: POLL_PERIOD_MS,
    memoryStep: MEMORY_STEP_BYTES,
    handlerKey: HANDLER_KEY,
  };
  const { Worker } = requireInternal<typeof import('node:worker_threads')>('node:worker_threads');
  const thread = new Worker(`(${watchMainThread})()`, {
    eval: true,
    workerData,
    execArgv: [],
    env: {},
    stdout: true,
    stderr: true,
  });
  // Without the thread, the pool still ends a child that does not respond.
  thread.on('error', () => undefined);
  thread.unref();
}

/** Runs in the thread from its source text, which starts faster than a module. It can use no outer name. */
function watchMainThread(): void {
  const { workerData } = process.getBuiltinModule('node:worker_threads');
  const { shared: values, slots, pollPeriod, memoryStep, handlerKey } = workerData as ThreadData;
  let turn = -1;
  let cpuTimeAtTurn: Ms = 0;
  let checkedBytes = 0;
  let isInterrupting = false;
  setInterval(() => {
    const { user, system } = process.cpuUsage();
    const cpuTime = (user + system) / 1000;
    if (values[slots.turn] !== turn) {
      turn = values[slots.turn]!;
      cpuTimeAtTurn = cpuTime;
    }
    const turnCpuTime = cpuTime - cpuTimeAtTurn;
    const bytes = process.memoryUsage.rss();
    checkedBytes = Math.min(checkedBytes, bytes);
    const hasGrown = bytes > values[slots.residentBytes]! && bytes > checkedBytes + memoryStep;
    if (isInterrupting || !(hasGrown || turnCpuTime > values[slots.turnCpuTime]!)) return;

    checkedBytes = bytes;
    isInterrupting = true;
    const session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connectToMainThread();
    const expression = `this[Symbol.for('${handlerKey}')](${turn}, ${turnCpuTime})`;
    session.post('Runtime.evaluate', { expression }, () => {
      session.disconnect();
      isInterrupting = false;
    });
  }, pollPeriod);
}
