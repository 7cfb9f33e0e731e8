/** Kills, pauses and restarts operating-system processes, for both flatline's own nodes and real systems. */

import { PAUSE_SIGNAL, type PauseOrResumeSignal, RESUME_SIGNAL } from '../../base/platform/signals.ts';
import type { UndoFault } from './cluster.ts';

interface Processes<Id> {
  signal(node: Id, name: PauseOrResumeSignal): void;
  /** Restarts a killed node. */
  restart(node: Id): Promise<void>;
}

export class ProcessFaultInjector<Id> {
  readonly #processes: Processes<Id>;
  /** Nodes that were killed and have not been restarted yet. */
  readonly #down = new Set<Id>();
  /** The number of active pause faults on each node. */
  readonly #pauses = new Map<Id, number>();
  /**
   * The latest operation on each node. The next operation waits for it, for example until a restart is
   * complete.
   */
  readonly #lastOperations = new Map<Id, Promise<unknown>>();

  constructor(processes: Processes<Id>) {
    this.#processes = processes;
  }

  /**
   * Kills a node, and resolves with a function that restarts it.
   * @param end Terminates the process. May return a step that must complete before the restart.
   */
  kill(node: Id, end: () => Promise<UndoFault | undefined>): Promise<UndoFault> {
    return this.inTurn(node, async () => {
      const prepare = await end();
      this.#down.add(node);
      return () =>
        this.inTurn(node, async () => {
          await prepare?.();
          // If restarts are slow, two crashes can be followed by two restarts in a row. Only the first is
          // needed.
          if (this.#down.delete(node)) await this.#processes.restart(node);
        });
    });
  }

  pause(node: Id): Promise<UndoFault> {
    const adjustPauseCount = (change: 1 | -1) => async (): Promise<void> => {
      const pauseCount = this.#pauses.get(node) ?? 0;
      this.#pauses.set(node, pauseCount + change);
      if (pauseCount === 0) this.#processes.signal(node, PAUSE_SIGNAL);
      if (pauseCount + change === 0) this.#processes.signal(node, RESUME_SIGNAL);
    };
    return this.inTurn(node, async () => {
      await adjustPauseCount(1)();
      return () => this.inTurn(node, adjustPauseCount(-1));
    });
  }

  /** Runs an operation on a node after all earlier operations on that node have settled. */
  inTurn<T>(node: Id, act: () => Promise<T>): Promise<T> {
    const turn = (this.#lastOperations.get(node) ?? Promise.resolve()).then(act);
    this.#lastOperations.set(
      node,
      turn.catch(() => undefined),
    );
    return turn;
  }
}
