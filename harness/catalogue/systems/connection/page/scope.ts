/** What a page and each of its Workers have for themselves: global names, tasks, errors and a lifetime. */
import { setImmediate } from 'node:timers';
import type { Event, EventTarget } from 'happy-dom';
import type { ErrorReporter, EventDispatcher } from './event-dispatcher.ts';
import type { PageState } from './state.ts';
import { PageTasks } from './tasks.ts';

interface ScopeOwner {
  /** The objects on which the global functions may be called. The first is the one that the code sees. */
  readonly globalObjects: readonly object[];
  readonly defineGlobal: (name: string, value: unknown) => void;
  readonly reportError: ErrorReporter;
}

export class GlobalScope {
  readonly tasks: PageTasks;
  readonly #events: EventDispatcher;
  readonly #owner: ScopeOwner;
  readonly #endListeners = new Set<() => void>();
  #hasEnded = false;

  constructor(state: PageState, events: EventDispatcher, owner: ScopeOwner) {
    this.tasks = new PageTasks(state);
    this.#events = events;
    this.#owner = owner;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  define(name: string, value: unknown): void {
    this.#owner.defineGlobal(name, value);
  }

  reportError(thrown: unknown): void {
    this.#owner.reportError(thrown);
  }

  /** Throws if a global function is called as the method of another object, as in `clock.setTimeout()`. */
  checkReceiver(receiver: unknown): void {
    if (receiver === undefined || receiver === null || this.#owner.globalObjects.includes(receiver)) return;
    throw new TypeError('Illegal invocation');
  }

  /** Calls a function of the page on the global object, and reports what it throws. */
  call(callback: (...values: never[]) => unknown, values: readonly unknown[]): void {
    try {
      Reflect.apply(callback, this.#owner.globalObjects[0], values);
    } catch (thrown) {
      this.reportError(thrown);
    }
  }

  /** Fires an event of the browser. Unlike with `dispatchEvent()`, promises settle between its listeners. */
  fire(target: EventTarget, event: Event & { isTrusted?: boolean }): void {
    event.isTrusted = true;
    this.tasks.runSteps(this.#events.dispatchInSteps(target, event, this.#owner.reportError));
  }

  /** Adds a task after an immediate, which lets sockets and timers run between the messages of a long chain. */
  post(task: () => void): void {
    setImmediate(() => this.tasks.add(task));
  }

  /** Returns a function that removes the listener. */
  onEnd(listener: () => void): () => void {
    this.#endListeners.add(listener);
    return () => this.#endListeners.delete(listener);
  }

  end(): void {
    this.#hasEnded = true;
    this.tasks.close();
    for (const listener of this.#endListeners) listener();
    this.#endListeners.clear();
  }
}
