/** Keeps the globals that a process creates from all other processes. */
import { addLazyContextSwitch, ProcessLocal } from './current.ts';
import { defineLocalGlobal, installGlobalDescriptors, readActualDescriptor } from './global-descriptors.ts';
import { noteLastingChange } from './health.ts';
import { installPageGlobals, noteRedefinedGlobals } from './page-globals.ts';
import type { VirtualProcess } from './process.ts';
import { keepPropertiesRemovable } from './removable-properties.ts';
import { claimProperty, switchProperty } from './settings.ts';

/** The globals of Node.js of which each process has its own value. */
const LOCAL_GLOBALS = [
  // Node.js keeps a value that is assigned to one of these behind its getter, where no search can see it.
  'Buffer',
  'crypto',
  'navigator',
  'performance',
  // A page replaces these, and would otherwise have to swap them at each turn.
  'BroadcastChannel',
  'CustomEvent',
  'Event',
  'EventTarget',
  'MessageChannel',
  'MessagePort',
  'Navigator',
  'clearInterval',
  'clearTimeout',
  'setInterval',
  'setTimeout',
];

/** The globals in which undici keeps the connection pool of `fetch`. */
export const DISPATCHER_KEYS: readonly symbol[] = [1, 2].map((version) =>
  Symbol.for(`undici.globalDispatcher.${version}`),
);

/** Unlike its replacement, the original does not count as creating a global. */
const { defineProperty } = Reflect;
const createdGlobals = new ProcessLocal(() => new Map<PropertyKey, PropertyDescriptor>());
let sharedKeys = new Set<PropertyKey>();
/** The number of enumerable globals after the last context switch. It changes if the program adds one. */
let expectedCount = 0;
let sharedCount = 0;
/** Set when a program defines a global, which need not be enumerable. */
let hasDefinedGlobal = false;

/** Takes the present globals for those of Node.js and the harness. */
export function shareExistingGlobals(): void {
  sharedKeys = new Set(Reflect.ownKeys(globalThis));
  sharedCount = countVisibleGlobals();
}

/**
 * Counts the globals that an assignment can create. That takes a seventh of the time to list them all. A proxy
 * among the prototypes would be faster, but lets strict code assign to an undeclared variable.
 */
function countVisibleGlobals(): number {
  let count = Object.getOwnPropertySymbols(globalThis).length;
  for (const _ in globalThis) count++;
  return count;
}

function watchDefinitions(): void {
  const definers = [
    [Object, 'defineProperty'],
    [Object, 'defineProperties'],
    [Reflect, 'defineProperty'],
  ] as const;
  for (const [holder, name] of definers) {
    const watched = new Proxy(Reflect.get(holder, name), {
      apply(define, self, values): unknown {
        if (values[0] === globalThis) {
          hasDefinedGlobal = true;
          noteRedefinedGlobals(name === 'defineProperty' ? [values[1]] : Object.keys(values[1] ?? {}));
        }
        return Reflect.apply(define, self, keepPropertiesRemovable(name, values));
      },
    });
    Reflect.set(holder, name, watched);
  }
}

function enter(owner: VirtualProcess): void {
  const created = createdGlobals.get(owner);
  expectedCount = sharedCount;
  if (created.size === 0) return;
  for (const [key, descriptor] of created) {
    defineProperty(globalThis, key, descriptor);
    if (descriptor.enumerable || typeof key === 'symbol') expectedCount++;
  }
}

function leave(owner: VirtualProcess): void {
  const created = createdGlobals.get(owner);
  const hasSameCount = !hasDefinedGlobal && countVisibleGlobals() === expectedCount;
  if (hasSameCount && created.size === 0) return;
  const known = [...created.keys()];
  const isUnchanged = hasSameCount && known.every((key) => Object.hasOwn(globalThis, key));
  const keys = isUnchanged ? known : Reflect.ownKeys(globalThis).filter((key) => !sharedKeys.has(key));
  created.clear();
  for (const key of keys) removeGlobal(owner, key, created);
  if (!isUnchanged) sharedCount = countVisibleGlobals();
  hasDefinedGlobal = false;
}

function removeGlobal(
  owner: VirtualProcess,
  key: PropertyKey,
  created: Map<PropertyKey, PropertyDescriptor>,
): void {
  const descriptor = readActualDescriptor(globalThis, key);
  if (!descriptor) return;
  if (Reflect.deleteProperty(globalThis, key)) {
    created.set(key, descriptor);
    return;
  }
  sharedKeys.add(key);
  if (descriptor.writable) {
    claimProperty(owner, globalThis, key);
    return;
  }
  owner.warnings.add(
    `${owner.host.name} defines the constant global ${String(key)}, which all nodes then share`,
  );
  noteLastingChange(`the constant global ${String(key)}`);
}

export function installGlobals(): void {
  for (const key of DISPATCHER_KEYS) {
    Reflect.defineProperty(globalThis, key, { writable: true });
    switchProperty(globalThis, key, undefined);
  }
  for (const key of LOCAL_GLOBALS) {
    const { set, writable } = Object.getOwnPropertyDescriptor(globalThis, key) ?? {};
    // An assignment that fails in Node.js must fail here too.
    if (!set && !writable) continue;
    const initial: unknown = Reflect.get(globalThis, key);
    defineLocalGlobal(key, () => initial);
  }
  installPageGlobals();
  installGlobalDescriptors();
  watchDefinitions();
  // A global that a program has defined may be constant. `leave` warns of that, so it must run before the
  // process ends.
  addLazyContextSwitch({ enter, leave, mustLeave: () => hasDefinedGlobal });
}
