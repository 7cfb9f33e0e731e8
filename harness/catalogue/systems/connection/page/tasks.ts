/** Runs the callbacks that the browser makes into a page, such as the events of a socket. */
import { nextTick } from 'node:process';
import type { PageState } from './state.ts';

/** As in a browser, all promises settle between two tasks, and a frozen page runs none. */
export class PageTasks {
  readonly #state: PageState;
  readonly #waiting: (() => void)[] = [];
  /** The remaining steps of the present task, which come before all other tasks. */
  readonly #unfinished: Iterator<void>[] = [];
  readonly #stopFollowingPage: () => void;
  #isScheduled = false;
  #isClosed = false;

  constructor(state: PageState) {
    this.#state = state;
    this.#stopFollowingPage = state.onChange(() => this.#schedule());
  }

  add(task: () => void): void {
    if (this.#isClosed) return;
    this.#waiting.push(task);
    this.#schedule();
  }

  /** Resolves in a task of its own. */
  wait(): Promise<void> {
    return new Promise((resolve) => this.add(resolve));
  }

  /** Takes the first step at once, unless earlier steps remain. Promises settle after each step. */
  runSteps(steps: Iterator<void>): void {
    if (this.#isClosed) return;
    this.#unfinished.push(steps);
    if (this.#unfinished.length === 1) this.#takeStep();
  }

  /** Drops all tasks, also future ones, as when a Worker ends. */
  close(): void {
    this.#isClosed = true;
    this.#stopFollowingPage();
  }

  #takeStep(): void {
    if (this.#unfinished[0]!.next().done) this.#unfinished.shift();
    if (this.#unfinished.length > 0) this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length + this.#unfinished.length === 0) return;
    this.#isScheduled = true;
    // A tick that is set by a promise job runs once no such job is left.
    queueMicrotask(() => nextTick(() => this.#runNext()));
  }

  #runNext(): void {
    this.#isScheduled = false;
    if (this.#isClosed) return;
    if (this.#unfinished.length > 0) this.#takeStep();
    // The last step only tidies up, so the next task need not wait for promises again.
    if (this.#unfinished.length > 0 || this.#state.is('frozen')) return;
    const task = this.#waiting.shift();
    this.#schedule();
    task?.();
  }
}
