/** Keeps the globals that a process creates from all other processes. */
import { addContextSwitch, defineLocalProperty, ProcessLocal } from './current.ts';
import { markChildSpent } from './health.ts';
import { canDeclareGlobals, installNewGlobalWatch, takePossibleGlobal } from './new-globals.ts';
import type { VirtualProcess } from './process.ts';
import { switchProperty } from './settings.ts';

/** Node.js keeps a value that is assigned to one of these behind its getter, where no search can see it. */
const ACCESSOR_GLOBALS = ['Buffer', 'crypto', 'navigator', 'performance'];

/** The globals in which undici keeps the connection pool of `fetch`. */
export const DISPATCHER_KEYS: readonly symbol[] = [1, 2].map((version) =>
  Symbol.for(`undici.globalDispatcher.${version}`),
);

/** Unlike its replacement, the original does not count as creating a global. */
const { defineProperty } = Reflect;
const createdGlobals = new ProcessLocal(() => new Map<PropertyKey, PropertyDescriptor>());
let sharedKeys = new Set<PropertyKey>();

/** Takes the present globals for those of Node.js and the harness. */
export function shareExistingGlobals(): void {
  sharedKeys = new Set(Reflect.ownKeys(globalThis));
  takePossibleGlobal();
}

/**
 * Removes the globals that no turn was seen to create, so that they cannot outlast the simulation. A native
 * addon or a future Node.js could make them.
 * @param witness the process that carries the warning
 */
export function removeUnseenGlobals(witness: VirtualProcess): void {
  for (const key of listNewGlobals()) {
    witness.warnings.add(
      `a program declares the global ${String(key)}, which in virtual time affects all nodes`,
    );
    if (!Reflect.deleteProperty(globalThis, key)) markChildSpent();
  }
}

function listNewGlobals(): PropertyKey[] {
  return Reflect.ownKeys(globalThis).filter((key) => !sharedKeys.has(key));
}

function enter(owner: VirtualProcess): void {
  const created = createdGlobals.get(owner);
  if (created.size > 0) for (const [key, descriptor] of created) defineProperty(globalThis, key, descriptor);
}

function leave(owner: VirtualProcess): void {
  const created = createdGlobals.get(owner);
  const mayHaveMore = takePossibleGlobal() || canDeclareGlobals(owner);
  if (!mayHaveMore && created.size === 0) return;
  const keys = mayHaveMore ? listNewGlobals() : [...created.keys()];
  created.clear();
  for (const key of keys) removeGlobal(owner, key, created);
}

function removeGlobal(
  owner: VirtualProcess,
  key: PropertyKey,
  created: Map<PropertyKey, PropertyDescriptor>,
): void {
  const descriptor = Reflect.getOwnPropertyDescriptor(globalThis, key);
  if (!descriptor) return;
  if (Reflect.deleteProperty(globalThis, key)) {
    created.set(key, descriptor);
    return;
  }
  sharedKeys.add(key);
  if (descriptor.writable) {
    switchProperty(globalThis, key, undefined);
    return;
  }
  owner.warnings.add(
    `${owner.host.name} defines the constant global ${String(key)}, which all nodes then share`,
  );
  markChildSpent();
}

/** Call this before `installSettings`, which takes over the globals that cannot be deleted. */
export function installGlobals(): void {
  for (const key of DISPATCHER_KEYS) {
    Reflect.defineProperty(globalThis, key, { writable: true });
    switchProperty(globalThis, key, undefined);
  }
  for (const key of ACCESSOR_GLOBALS) {
    if (!Object.getOwnPropertyDescriptor(globalThis, key)?.set) continue;
    const initial: unknown = Reflect.get(globalThis, key);
    defineLocalProperty(globalThis, key, () => initial);
  }
  installNewGlobalWatch();
  addContextSwitch({ enter, leave });
}
