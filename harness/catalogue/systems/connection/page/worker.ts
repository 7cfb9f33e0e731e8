/**
 * Dedicated Workers. A Worker runs in the thread of its page, because virtual time has no threads. It has its
 * own global names, timers and connections, and gets copies of messages.
 */
import { compileFunction } from 'node:vm';
import type { EventTarget } from 'happy-dom';
import type { PageContext } from './context.ts';
import { formatUncaughtError } from './errors.ts';
import type { EventDispatcher } from './event-dispatcher.ts';
import { defineEventHandlers } from './event-handlers.ts';
import type { MessagePorts, PostedMessage } from './message-ports.ts';
import { GlobalScope } from './scope.ts';
import { createWorkerGlobal, type WorkerGlobal } from './worker-global.ts';
import { readWorkerScript, type WorkerScript } from './worker-script.ts';

/** What all Workers of a page need from it. */
interface WorkerHost {
  /** The file of the connection system, from which a relative URL starts. */
  readonly file: string;
  readonly events: EventDispatcher;
  readonly ports: MessagePorts;
  /** Defines the globals whose work ends with their scope, such as `WebSocket`. */
  installScopedApis(context: PageContext): void;
}

interface WorkerOptions {
  readonly name?: unknown;
  readonly type?: unknown;
}

export function installWorker(parent: PageContext, host: WorkerHost): void {
  class Worker extends parent.window.EventTarget {
    readonly #thread: WorkerThread = new WorkerThread(parent, host, this);

    constructor(url: unknown, options?: WorkerOptions) {
      super();
      this.#thread.start(readWorkerScript(String(url), host.file), options ?? {});
    }

    postMessage(message: unknown, transfer?: unknown): void {
      this.#thread.receive(host.ports.copyMessage(message, transfer));
    }

    terminate(): void {
      this.#thread.terminate();
    }
  }

  defineEventHandlers(Worker.prototype, ['message', 'messageerror', 'error']);
  parent.scope.define('Worker', Worker);
}

class WorkerThread {
  readonly #parent: PageContext;
  /** The object that the parent holds. */
  readonly #outside: EventTarget;
  readonly #global: WorkerGlobal;
  readonly #scope: GlobalScope;
  /** The messages that came before the script had run. Undefined afterwards. */
  #early: PostedMessage[] | undefined = [];
  #isTerminated = false;

  constructor(parent: PageContext, host: WorkerHost, outside: EventTarget) {
    this.#parent = parent;
    this.#outside = outside;
    this.#global = createWorkerGlobal(parent.window);
    const { names, self } = this.#global;
    const scope = new GlobalScope(parent.state, host.events, {
      globalObjects: [self, names, globalThis],
      defineGlobal: (name, value) => Reflect.set(names, name, value),
      reportError: (thrown) => this.#reportInside(thrown),
    });
    this.#scope = scope;
    host.events.setGlobalObject(names, self);
    host.installScopedApis({ ...parent, scope });
    scope.onEnd(parent.scope.onEnd(() => this.terminate()));
    scope.define('postMessage', (message: unknown, transfer?: unknown) => {
      const posted = host.ports.copyMessage(message, transfer);
      this.#postToParent(() => parent.scope.fire(outside, posted(parent.scope)));
    });
    // The present task runs to its end, and the messages that the Worker has posted still arrive.
    scope.define('close', () => queueMicrotask(() => scope.end()));
  }

  start(script: Promise<WorkerScript>, { name = '', type }: WorkerOptions): void {
    this.#scope.define('name', String(name));
    script.then(
      (loaded) => this.#scope.post(() => this.#evaluate(loaded, type === 'module')),
      (error: unknown) => this.#reportOutside(error),
    );
  }

  receive(message: PostedMessage): void {
    const scope = this.#scope;
    if (this.#early) this.#early.push(message);
    else scope.post(() => scope.fire(this.#global.names, message(scope)));
  }

  terminate(): void {
    this.#isTerminated = true;
    this.#scope.end();
  }

  #postToParent(task: () => void): void {
    this.#parent.scope.post(() => {
      if (!this.#isTerminated) task();
    });
  }

  #evaluate({ name, source }: WorkerScript, isModule: boolean): void {
    const { names, self } = this.#global;
    const body = isModule ? `'use strict'; return (async () => {\n${source}\n})();` : source;
    const options = { filename: name, lineOffset: isModule ? -1 : 0, contextExtensions: [names] };
    try {
      const result: unknown = compileFunction(body, [], options).call(isModule ? undefined : self);
      Promise.resolve(result).catch((error: unknown) => this.#reportInside(error));
    } catch (error) {
      this.#reportInside(error);
    }
    const early = this.#early!;
    this.#early = undefined;
    for (const message of early) this.receive(message);
  }

  /** An error goes to the Worker's own handlers, then to its parent's, until one of them cancels it. */
  #reportInside(error: unknown): void {
    const { names, self } = this.#global;
    const { onerror } = names;
    const message = formatUncaughtError(error);
    const event = new this.#parent.window.ErrorEvent('error', {
      message,
      error: error as Error,
      cancelable: true,
    });
    try {
      if (typeof onerror === 'function' && onerror.call(self, message, '', 0, 0, error) === true)
        event.preventDefault();
    } catch (second) {
      this.#reportOutside(second);
    }
    if (names.dispatchEvent(event)) this.#reportOutside(error);
  }

  #reportOutside(error: unknown): void {
    const { window, scope } = this.#parent;
    const init = { message: formatUncaughtError(error), cancelable: true };
    this.#postToParent(() => {
      if (this.#outside.dispatchEvent(new window.ErrorEvent('error', init))) scope.reportError(error);
    });
  }
}
