/** Alternates between the events of the virtual clock and the turns of the processes that they make ready. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { type EventQueue, QueuedEvent } from '../../../cluster/simulated/event-queue.ts';
import { type BuiltinPatch, restoreBuiltins, watchBuiltins } from './builtin-patches.ts';
import { evictResidentProcess } from './current.ts';
import {
  releaseEventLoop,
  runSteps,
  runTurn,
  type SimulationSteps,
  settleHarness,
  takeOverEventLoop,
} from './event-loop.ts';
import { emitBeforeExit, exitIdleProcess } from './exit.ts';
import { shareExistingGlobals } from './globals.ts';
import { findEndOfPause, hasPausedLoop, reportLongLoop } from './immediate-loops.ts';
import { isAboutToExit } from './liveness.ts';
import { queueIoCallback } from './loop-phases.ts';
import type { TurnScheduler, VirtualProcess } from './process.ts';
import { keepHarnessSettings } from './settings.ts';
import { findNextExpiry, hasDueTimer, hasLateTimer, runDueTimers } from './timers.ts';

/** Wakes a process for its next timer, or for a paused loop of immediates. */
class TimerAlarm extends QueuedEvent {
  readonly happen: () => void;

  constructor(wake: () => void) {
    super();
    this.happen = wake;
  }
}

export class ProcessScheduler implements TurnScheduler {
  readonly #queue: EventQueue;
  readonly #hasFaultStruck: () => boolean;
  /** The processes that have not ended. */
  readonly #alarms = new Map<VirtualProcess, TimerAlarm>();
  /** In the order in which they were woken. A list is faster than a set, because it is rarely long. */
  readonly #ready: VirtualProcess[] = [];
  readonly #startsByHost = new Map<string, number>();
  readonly #harnessCalls: (() => void)[] = [];
  #sharedPatches: readonly BuiltinPatch[] = [];
  #latest: VirtualProcess | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(queue: EventQueue, hasFaultStruck: () => boolean = () => false) {
    this.#queue = queue;
    this.#hasFaultStruck = hasFaultStruck;
  }

  now(): Ms {
    return this.#queue.now();
  }

  register(added: VirtualProcess): number {
    const earlierStarts = this.#startsByHost.get(added.host.name) ?? 0;
    this.#startsByHost.set(added.host.name, earlierStarts + 1);
    this.#alarms.set(added, new TimerAlarm(() => this.wake(added)));
    this.#latest = added;
    return earlierStarts;
  }

  wake(woken: VirtualProcess): void {
    if (!this.#ready.includes(woken)) this.#ready.push(woken);
  }

  callHarness(call: () => void): void {
    this.#harnessCalls.push(call);
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /**
   * Simulates until `isOver()`, or until nothing more can happen. Meanwhile the harness must have no open
   * socket, port or IPC channel that keeps the real event loop alive.
   * @throws a `FlatlineError` if a program is refused, and any error of the harness or the simulator
   */
  async runUntil(isOver: () => boolean): Promise<void> {
    if (this.#failure) throw this.#failure.error;
    await takeOverEventLoop();
    shareExistingGlobals();
    keepHarnessSettings();
    watchBuiltins(this.#sharedPatches);
    try {
      await runSteps(this.#simulate(isOver));
    } finally {
      evictResidentProcess();
      releaseEventLoop();
      const [witness = this.#latest] = this.#alarms.keys();
      this.#sharedPatches = restoreBuiltins(witness);
    }
  }

  *#simulate(isOver: () => boolean): SimulationSteps {
    let hasHarnessRun = true;
    for (;;) {
      do {
        if (this.#failure) throw this.#failure.error;
        if (this.#harnessCalls.length > 0) {
          hasHarnessRun = true;
          for (const call of this.#harnessCalls.splice(0)) call();
        }
        if (!settleHarness(hasHarnessRun)) yield;
        hasHarnessRun = false;
      } while (this.#harnessCalls.length > 0 || this.#failure);

      const owner = this.#ready.shift();
      if (owner) {
        const work = owner.canRun ? (selectWork(owner) ?? selectEmptyWork(owner)) : undefined;
        if (work && !runTurn(owner, work)) yield;
        // A process that has not been given its first work is not about to exit.
        if (work && isAboutToExit(owner)) yield* exitUnlessRevived(owner);
        this.#planNextTurn(owner);
        continue;
      }
      const event = isOver() ? undefined : this.#queue.runNext();
      if (!event) return;
      hasHarnessRun = event.settles;
    }
  }

  #planNextTurn(owner: VirtualProcess): void {
    const alarm = this.#alarms.get(owner);
    if (!alarm) return;
    if (owner.hasEnded) this.#alarms.delete(owner);
    if (owner.canRun && (owner.hasWork || hasDueTimer(owner))) this.wake(owner);

    let next = findNextExpiry(owner);
    if (owner.canRun && hasPausedLoop(owner)) {
      reportLongLoop(owner, this.#hasFaultStruck);
      next = Math.min(next, findEndOfPause(owner));
    }
    const due = owner.canRun ? owner.toVirtualTime(next) : Number.POSITIVE_INFINITY;
    if (due === Number.POSITIVE_INFINITY) this.#queue.cancel(alarm);
    else if (alarm.ticket === 0 || alarm.at !== due) this.#queue.put(due, alarm);
  }
}

/**
 * Due timers come before input, as in libuv. The exception is a page whose timers are late, as after a stall.
 */
function selectWork(owner: VirtualProcess): (() => void) | undefined {
  if (owner.readsBeforeLateTimers && owner.hasWork && hasLateTimer(owner)) return owner.takeWork();
  return hasDueTimer(owner) ? () => runTimersThenInput(owner) : owner.takeWork();
}

function* exitUnlessRevived(owner: VirtualProcess): SimulationSteps {
  if (!runTurn(owner, () => emitBeforeExit(owner))) yield;
  if (isAboutToExit(owner) && !runTurn(owner, () => exitIdleProcess(owner))) yield;
}

/**
 * As in libuv, waiting input comes before the immediates that the timers set. Programs rely on that to read
 * their sockets once more before they give up on a peer.
 */
function runTimersThenInput(owner: VirtualProcess): void {
  for (let work = owner.takeWork(); work; work = owner.takeWork()) queueIoCallback(owner, work);
  runDueTimers(owner);
}

/**
 * Gives a process with a paused loop of immediates an empty turn, so that the loop continues without timers
 * or input.
 */
function selectEmptyWork(owner: VirtualProcess): (() => void) | undefined {
  return hasPausedLoop(owner) ? () => undefined : undefined;
}
