/** Keeps the globals and settings that a process creates or assigns from all other processes. */
import { addContextSwitch, defineLocalProperty, ProcessLocal } from './current.ts';
import { markChildSpent } from './health.ts';
import { listNodeSettings, type PropertyGroup } from './node-settings.ts';
import type { VirtualProcess } from './process.ts';

/** A property whose value is exchanged for each turn. */
interface SwitchedProperty {
  readonly target: object;
  readonly key: PropertyKey;
  /** The value with which a process starts. */
  readonly initial: unknown;
  harnessValue?: unknown;
}

/** The properties that programs and common libraries assign. */
const ASSIGNED_PROPERTIES: readonly PropertyGroup[] = [
  [process, ['exitCode', 'mainModule', 'emit', 'exit', 'reallyExit']],
  [Error, ['stackTraceLimit', 'prepareStackTrace']],
  [console, ['log', 'info', 'warn', 'error', 'debug']],
];

/** Node.js keeps a value that is assigned to one of these behind its getter, where no search can see it. */
const ACCESSOR_GLOBALS = ['Buffer', 'crypto', 'navigator', 'performance'];

/** The globals in which undici keeps the connection pool of `fetch`. The harness may have created them. */
const DISPATCHER_KEYS = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));

const switched: SwitchedProperty[] = [];
const switchedValues = new ProcessLocal<unknown[]>(() => []);
const createdGlobals = new ProcessLocal(() => new Map<PropertyKey, PropertyDescriptor>());
let sharedKeys = new Set<PropertyKey>();
let sharedVisibleCount = 0;
/** Set when a program defines a global, which need not be enumerable. */
let hasDefinedGlobal = false;

/** Takes the present globals for those of Node.js and the harness. */
export function shareExistingGlobals(): void {
  sharedKeys = new Set(Reflect.ownKeys(globalThis));
  sharedVisibleCount = countVisibleGlobals();
}

/** Counts the globals that an assignment can create. That takes a seventh of the time to list them all. */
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
        hasDefinedGlobal ||= values[0] === globalThis;
        return Reflect.apply(define, self, values);
      },
    });
    Reflect.set(holder, name, watched);
  }
}

export function isSwitchedProperty(target: object, key: PropertyKey): boolean {
  return switched.some((property) => property.key === key && property.target === target);
}

/** Returns the value that the property had. */
function exchange({ target, key }: SwitchedProperty, value: unknown): unknown {
  const previous: unknown = Reflect.get(target, key);
  if (previous !== value) Reflect.set(target, key, value);
  return previous;
}

function enter(owner: VirtualProcess): void {
  const values = switchedValues.get(owner);
  switched.forEach((property, i) => {
    property.harnessValue = exchange(property, i < values.length ? values[i] : property.initial);
  });
  for (const [key, descriptor] of createdGlobals.get(owner))
    Reflect.defineProperty(globalThis, key, descriptor);
}

function leave(owner: VirtualProcess): void {
  if (hasDefinedGlobal || countVisibleGlobals() !== sharedVisibleCount) removeCreatedGlobals(owner);
  switchedValues.set(
    owner,
    switched.map((property) => exchange(property, property.harnessValue)),
  );
}

function removeCreatedGlobals(owner: VirtualProcess): void {
  const created = createdGlobals.get(owner);
  created.clear();
  for (const key of Reflect.ownKeys(globalThis)) if (!sharedKeys.has(key)) removeGlobal(owner, key, created);
  sharedVisibleCount = countVisibleGlobals();
  hasDefinedGlobal = false;
}

function removeGlobal(
  owner: VirtualProcess,
  key: PropertyKey,
  created: Map<PropertyKey, PropertyDescriptor>,
): void {
  const descriptor = Reflect.getOwnPropertyDescriptor(globalThis, key)!;
  if (Reflect.deleteProperty(globalThis, key)) {
    created.set(key, descriptor);
    return;
  }
  sharedKeys.add(key);
  if (descriptor.writable) {
    switched.push({ target: globalThis, key, initial: undefined });
    return;
  }
  owner.warnings.add(
    `${owner.host.name} defines the constant global ${String(key)}, which all nodes then share`,
  );
  markChildSpent();
}

export function installGlobals(): void {
  for (const [target, keys] of [...ASSIGNED_PROPERTIES, ...listNodeSettings()])
    for (const key of keys)
      switched.push({ target, key, initial: key === 'mainModule' ? undefined : Reflect.get(target, key) });
  for (const key of DISPATCHER_KEYS) {
    Reflect.defineProperty(globalThis, key, { writable: true });
    switched.push({ target: globalThis, key, initial: undefined });
  }
  for (const key of ACCESSOR_GLOBALS) {
    if (!Object.getOwnPropertyDescriptor(globalThis, key)?.set) continue;
    const initial: unknown = Reflect.get(globalThis, key);
    defineLocalProperty(globalThis, key, () => initial);
  }
  watchDefinitions();
  addContextSwitch({ enter, leave });
}
