/**
 * Runs turns, and waits for the real event loop where they need it. With virtual timers and sockets, the moment
 * at which Node.js would exit is the moment at which a process has no promise, immediate, file, zlib or crypto
 * work left.
 */
import { AsyncResource } from 'node:async_hooks';
import type { Ms } from '../../../../base/model/cluster.ts';
import { mayHaveBackgroundWork } from './background-work.ts';
import { drainTicksAndPromises, runInCallbackScope } from './callback-scope.ts';
import { enterProcess, getCurrentProcess, leaveProcess } from './current.ts';
import { markChildSpent } from './health.ts';
import {
  detachPausedLoop,
  isLastIterationOfTurn,
  resumePausedLoop,
  runLastIteration,
} from './immediate-loops.ts';
import { internalTimers, realProcess, timersBinding } from './internals.ts';
import { isAboutToExit } from './liveness.ts';
import { runClosePhase, runPhasesBeforeImmediates } from './loop-phases.ts';
import type { VirtualProcess } from './process.ts';
import { refuseProcess } from './refuse.ts';
import { timerCallbacks } from './timers.ts';

/** The period of the only real timer of a simulation, and so the resolution of the harness's own timers. */
const TICK: Ms = 100;
/** Ticks are counted instead of time, so that a busy machine or a slow start is no reason for a refusal. */
const MAX_TICKS_PER_TURN = 100;
/** The real loop also runs the harness's timers and the tasks of the garbage collector. A judgement call. */
const MAX_TURNS_WITHOUT_LOOP = 1000;
/** A program's timers are virtual and its pipes are refused, so these never keep a turn busy. */
const HARNESS_RESOURCES = new Set(['Timeout', 'PipeWrap']);
/** The index in `immediateInfo` of the flag that is set until all immediates of an iteration have run. */
const HAS_OUTSTANDING_IMMEDIATES = 2;

// Programs may replace the globals.
const { setImmediate, clearImmediate } = globalThis;
const runTicksAndPromises = realProcess._tickCallback;
const scheduleRealTimer = timersBinding.scheduleTimer.bind(timersBinding);
const toggleRealTimerRef = timersBinding.toggleTimerRef.bind(timersBinding);

let isSimulating = false;
let areHarnessTimersDue = false;
let onIdle: (() => void) | undefined;
let turnCount = 0;
let ticksInTurn = 0;
let iterationsInTurn = 0;
let turnsWithoutLoop = 0;

/** Identifies the present turn. */
export function countTurns(): number {
  return turnCount;
}

/** The steps of a simulation. They yield whenever they must wait until the real event loop is idle. */
export type SimulationSteps = Generator<void, void, void>;

/** Runs the steps in callbacks of their own, because only there can they run promises to their end. */
export function runSteps(steps: SimulationSteps): Promise<void> {
  return new Promise((resolve, reject) => {
    const advance = (): void => {
      turnsWithoutLoop = 0;
      try {
        if (steps.next().done) resolve();
        else onIdle = resume;
      } catch (error) {
        reject(error);
      }
    };
    const resume = (): void => {
      const owner = getCurrentProcess();
      if (owner) {
        detachPausedLoop(owner);
        leaveProcess(owner);
      }
      setImmediate(advance);
    };
    resume();
  });
}

/**
 * Runs `work` and all that follows from it as code of a process. A turn takes no virtual time.
 * @returns false if the turn goes on until the real event loop is idle, for which the steps must yield
 */
export function runTurn(owner: VirtualProcess, work: () => void): boolean {
  turnCount++;
  ticksInTurn = 0;
  iterationsInTurn = 0;
  enterProcess(owner);
  resumePausedLoop(owner);
  if (!owner.hasEnded) runInCallbackScope(new AsyncResource('Turn'), work);
  drainTicksAndPromises();
  if (mayHaveBackgroundWork() || ++turnsWithoutLoop > MAX_TURNS_WITHOUT_LOOP) {
    keepLoopAlive();
    return false;
  }
  leaveProcess(owner);
  return true;
}

/** Node.js emits `beforeExit` again only if the loop has had work since. */
function keepLoopAlive(): void {
  setImmediate(() => undefined);
}

/** Tells the watchdog that the present turn is loading modules, which may take long on a busy machine. */
export function noteTurnProgress(): void {
  ticksInTurn = 0;
}

/** Ends the present turn or wait. Returns false if there is none, so that the real process is about to exit. */
export function handleIdleLoop(): boolean {
  const owner = getCurrentProcess();
  // Only unreferenced immediates are left, for which Node.js does not delay its exit.
  if (owner && isAboutToExit(owner) && owner.events.listenerCount('beforeExit') === 0) clearImmediates();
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

/**
 * Lets the harness react to an event before virtual time advances.
 * @param mayUseFiles whether code of the harness has run that can start requests to the file system
 * @returns false if the harness has work left, for which the steps must yield
 */
export function settleHarness(mayUseFiles: boolean): boolean {
  if (areHarnessTimersDue) {
    areHarnessTimersDue = false;
    // Unlike a promise job, an immediate may run the tick queue between two timers.
    setImmediate(() => timerCallbacks.processTimers(timersBinding.getLibuvNow()));
  }
  runTicksAndPromises();
  if (!internalTimers.immediateQueue.head && !(mayUseFiles && realProcess._getActiveRequests().length > 0))
    return true;
  ticksInTurn = 0;
  keepLoopAlive();
  return false;
}

/** Takes the real timer away from the harness, because it would keep the loop from becoming idle. */
export async function takeOverEventLoop(): Promise<void> {
  if (isSimulating) throw new Error('only one simulation of programs can run at a time');
  isSimulating = true;
  toggleRealTimerRef(false);
  scheduleRealTimer(TICK);
  await new Promise<void>((resolve) => {
    onIdle = resolve;
    ticksInTurn = 0;
    keepLoopAlive();
  });
}

export function releaseEventLoop(): void {
  isSimulating = false;
  toggleRealTimerRef(timersBinding.timeoutInfo[0]! > 0);
  scheduleRealTimer(1);
}

/** A turn starts in an immediate of the harness. Its phases begin with the next iteration of the real loop. */
function processImmediates(): void {
  const owner = getCurrentProcess();
  if (owner && isLastIterationOfTurn(owner, ++iterationsInTurn)) runLastIteration(owner, runIteration);
  else runIteration();
}

function runIteration(): void {
  const owner = getCurrentProcess();
  // Node.js calls this function again for the immediates behind one that has thrown.
  const isResuming = timersBinding.immediateInfo[HAS_OUTSTANDING_IMMEDIATES] === 1;
  if (owner && !isResuming) runPhasesBeforeImmediates(owner);
  if (owner?.hasEnded) clearImmediates();
  timerCallbacks.processImmediate();
  if (owner) runClosePhase(owner);
}

function clearImmediates(): void {
  while (internalTimers.immediateQueue.head) clearImmediate(internalTimers.immediateQueue.head);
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
