/** Notices that a global may have been created. Comparing all globals would take longer than a turn. */
import { getCurrentProcess, ProcessLocal } from './current.ts';
import { requireInternal } from './internals.ts';
import type { VirtualProcess } from './process.ts';

const hasReadEval = new ProcessLocal(() => false);
let hasCreatedGlobal = false;

/** Call this if code runs that can declare a global with `var`, which nothing can intercept. */
export function notePossibleGlobal(): void {
  hasCreatedGlobal = true;
}

/** Whether a global may have been created since the previous call. */
export function takePossibleGlobal(): boolean {
  const wasCreated = hasCreatedGlobal;
  hasCreatedGlobal = false;
  return wasCreated;
}

/** Whether a process holds `eval`, with which it can declare a global in any turn. */
export function canDeclareGlobals(owner: VirtualProcess): boolean {
  return hasReadEval.get(owner);
}

/** A wrapper would turn each direct call of `eval` into an indirect one, so only the access is watched. */
function watchEval(): void {
  const original: unknown = Reflect.get(globalThis, 'eval');
  Object.defineProperty(globalThis, 'eval', {
    get() {
      const owner = getCurrentProcess();
      if (owner) hasReadEval.set(owner, true);
      return original;
    },
    set(value: unknown) {
      Object.defineProperty(globalThis, 'eval', { value, writable: true });
    },
  });
}

/** An assignment to a property that does not exist yet asks the prototypes first. */
function watchAssignments(): void {
  const watcher = new Proxy(Object.create(Object.getPrototypeOf(globalThis)) as object, {
    set(target, key, value, receiver): boolean {
      hasCreatedGlobal = true;
      return Reflect.set(target, key, value, receiver);
    },
  });
  Object.setPrototypeOf(globalThis, watcher);
}

/** @param isCreating tells from the receiver and the arguments of a call whether it can create a global */
function watchCalls(
  holder: object,
  name: string,
  isCreating: (self: unknown, values: unknown[]) => boolean,
): void {
  const watched = new Proxy(Reflect.get(holder, name), {
    apply(original, self, values): unknown {
      hasCreatedGlobal ||= isCreating(self, values);
      return Reflect.apply(original, self, values);
    },
  });
  Reflect.set(holder, name, watched);
}

export function installNewGlobalWatch(): void {
  const isFirstGlobal = (_: unknown, [target]: unknown[]): boolean => target === globalThis;
  watchAssignments();
  watchEval();
  watchCalls(Object, 'defineProperty', isFirstGlobal);
  watchCalls(Object, 'defineProperties', isFirstGlobal);
  watchCalls(Reflect, 'defineProperty', isFirstGlobal);
  for (const name of ['__defineGetter__', '__defineSetter__'])
    watchCalls(Object.prototype, name, (self) => self === globalThis || self === undefined);
  watchCalls(
    requireInternal<typeof import('node:vm')>('node:vm').Script.prototype,
    'runInThisContext',
    () => true,
  );
}
