/**
 * Runs turns on the real event loop. With virtual timers and sockets, the moment at which Node.js would exit
 * is the moment at which a process has no promise, immediate, file, zlib or crypto work left.
 */
import type { Ms } from '../../../../base/model.ts';
import { enterProcess, getCurrentProcess, leaveProcess } from './current.ts';
import { markChildSpent } from './health.ts';
import { internalTimers, realProcess, timersBinding } from './internals.ts';
import type { VirtualProcess } from './process.ts';
import { refuseProcess } from './refuse.ts';
import { timerCallbacks } from './timers.ts';

/** The period of the only real timer of a simulation, and so the resolution of the harness's own timers. */
const TICK: Ms = 100;
/** Ticks are counted instead of time, so that a busy machine or a slow start is no reason for a refusal. */
const MAX_TICKS_PER_TURN = 100;
/** Far more than a program needs to work through a backlog, one item per iteration. A judgement call. */
const MAX_LOOP_ITERATIONS_PER_TURN = 200_000;
/** A program's timers are virtual and its pipes are refused, so these never keep a turn busy. */
const HARNESS_RESOURCES = new Set(['Timeout', 'PipeWrap']);

// Programs may replace the globals.
const { setImmediate, clearImmediate } = globalThis;
const { nextTick } = process;
const scheduleRealTimer = timersBinding.scheduleTimer.bind(timersBinding);
const toggleRealTimerRef = timersBinding.toggleTimerRef.bind(timersBinding);

let isSimulating = false;
let areHarnessTimersDue = false;
let onIdle: (() => void) | undefined;
let turnCount = 0;
let ticksInTurn = 0;
let iterationsInTurn = 0;

/** Identifies the present turn. */
export function countTurns(): number {
  return turnCount;
}

/** Runs `work` and all that follows from it as code of a process. A turn takes no virtual time. */
export function runTurn(owner: VirtualProcess, work: () => void): Promise<void> {
  turnCount++;
  ticksInTurn = 0;
  iterationsInTurn = 0;
  return new Promise((resolve) => {
    // The process enters in a callback of its own, after the harness's remaining microtasks.
    setImmediate(() => {
      onIdle = () => {
        leaveProcess(owner);
        resolve();
      };
      enterProcess(owner);
      if (!owner.hasEnded) work();
    });
  });
}

/** Tells the watchdog that the present turn is loading modules, which may take long on a busy machine. */
export function noteTurnProgress(): void {
  ticksInTurn = 0;
}

/** Ends the present turn or wait. Returns false if there is none, so that the real process is about to exit. */
export function handleIdleLoop(): boolean {
  const waiting = internalTimers.immediateQueue.head;
  if (onIdle && waiting) {
    // An unreferenced immediate belongs to this turn too.
    waiting.ref();
    return true;
  }
  const call = onIdle;
  onIdle = undefined;
  call?.();
  return call !== undefined;
}

/** Resolves when the harness has no work left that needs no virtual time. */
function waitForIdleLoop(): Promise<void> {
  return new Promise((resolve) => {
    onIdle = resolve;
    ticksInTurn = 0;
    // Node.js emits `beforeExit` again only if the loop has had work since.
    setImmediate(() => undefined);
  });
}

/** Lets the harness react to an event before virtual time advances. */
export async function settleHarness(): Promise<void> {
  if (areHarnessTimersDue) {
    areHarnessTimersDue = false;
    // Unlike a promise job, an immediate may run the tick queue between two timers.
    setImmediate(() => timerCallbacks.processTimers(timersBinding.getLibuvNow()));
  }
  await new Promise((resolve) => nextTick(resolve));
  if (internalTimers.immediateQueue.head || realProcess._getActiveRequests().length > 0)
    await waitForIdleLoop();
}

/** Takes the real timer away from the harness, because it would keep the loop from becoming idle. */
export async function takeOverEventLoop(): Promise<void> {
  if (isSimulating) throw new Error('only one simulation of programs can run at a time');
  isSimulating = true;
  toggleRealTimerRef(false);
  scheduleRealTimer(TICK);
  await waitForIdleLoop();
}

export function releaseEventLoop(): void {
  isSimulating = false;
  toggleRealTimerRef(timersBinding.timeoutInfo[0]! > 0);
  scheduleRealTimer(1);
}

function processImmediates(): void {
  const owner = getCurrentProcess();
  if (owner && ++iterationsInTurn > MAX_LOOP_ITERATIONS_PER_TURN) {
    refuseProcess(owner, 'it never becomes idle (an endless chain of setImmediate)');
    owner.kill();
  }
  if (owner?.hasEnded)
    while (internalTimers.immediateQueue.head) clearImmediate(internalTimers.immediateQueue.head);
  timerCallbacks.processImmediate();
}

function processRealTimer(now: Ms): Ms {
  if (!isSimulating) return timerCallbacks.processTimers(now);
  areHarnessTimersDue = true;
  if (onIdle && ++ticksInTurn > MAX_TICKS_PER_TURN) abandonTurn();
  // A negative expiry does not keep the loop alive.
  return -(now + TICK);
}

function abandonTurn(): void {
  const resources = [...new Set(process.getActiveResourcesInfo())].filter(
    (name) => !HARNESS_RESOURCES.has(name),
  );
  const owner = getCurrentProcess();
  markChildSpent();
  if (!owner) throw new Error(`the harness keeps the event loop busy (${resources.join(', ')})`);
  refuseProcess(owner, `it never becomes idle (${resources.join(', ')})`);
  owner.kill();
  handleIdleLoop();
}

export function installEventLoop(): void {
  timersBinding.setupTimers(processImmediates, processRealTimer);
  timersBinding.scheduleTimer = (delay) => {
    if (!isSimulating) scheduleRealTimer(delay);
  };
  timersBinding.toggleTimerRef = (isReferenced) => {
    if (!isSimulating) toggleRealTimerRef(isReferenced);
  };
}
