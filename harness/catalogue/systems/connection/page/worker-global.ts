/** The global object of a Worker. It shares with the page every name that it does not define itself. */
import type { EventTarget, GlobalWindow } from 'happy-dom';
import { defineEventHandlers } from './event-handlers.ts';

/** The globals by which libraries tell a page from a Worker. */
const PAGE_ONLY_GLOBALS = ['window', 'document', 'localStorage', 'sessionStorage'];

export interface WorkerGlobal {
  /** The Worker's own names, which its script finds before those of the page. */
  readonly names: EventTarget & Record<string, unknown>;
  /** What the script knows as `self`. */
  readonly self: object;
}

export function createWorkerGlobal(window: GlobalWindow): WorkerGlobal {
  class WorkerGlobalScope extends window.EventTarget {}
  class DedicatedWorkerGlobalScope extends WorkerGlobalScope {}

  const { prototype } = DedicatedWorkerGlobalScope;
  const names = new DedicatedWorkerGlobalScope() as WorkerGlobal['names'];
  const self = new Proxy(names, {
    get: (_, name): unknown => Reflect.get(name in names ? names : globalThis, name),
    has: (_, name) => (name in names ? Reflect.get(names, name) !== undefined : name in globalThis),
  });
  // A handler belongs to `self`, whether the script assigns `onmessage` or `self.onmessage`.
  defineEventHandlers(prototype, ['message']);
  Object.defineProperty(names, 'onmessage', {
    get: (): unknown => Reflect.get(prototype, 'onmessage', self),
    set: (handler: unknown) => void Reflect.set(prototype, 'onmessage', handler, self),
  });
  Object.assign(names, {
    self,
    globalThis: self,
    WorkerGlobalScope,
    DedicatedWorkerGlobalScope,
    onerror: null,
    onmessageerror: null,
    addEventListener: names.addEventListener.bind(names),
    removeEventListener: names.removeEventListener.bind(names),
    dispatchEvent: names.dispatchEvent.bind(names),
    importScripts: rejectImportScripts,
  });
  for (const name of PAGE_ONLY_GLOBALS) names[name] = undefined;
  return { names, self };
}

function rejectImportScripts(): never {
  throw new Error('flatline does not support importScripts(); import the script in the Worker’s file');
}
