/**
 * Keeps a process's patches of built-in objects from the others: a replaced function such as
 * `net.Socket.prototype.write`, a redefined global, or a value that is stored on `process`.
 *
 * Searching for patches after every turn would be too slow, so only a patch made while modules load is known
 * to belong to a process. Any other patch is shared until the simulation ends, and causes a warning.
 */
import { syncBuiltinESMExports } from 'node:module';
import { addContextSwitch, ProcessLocal } from './current.ts';
import { readActualDescriptor } from './global-descriptors.ts';
import { noteLastingChange } from './health.ts';
import { requireInternal } from './internals.ts';
import { isReplacedByPage } from './page-globals.ts';
import type { VirtualProcess } from './process.ts';
import { isSwitchedProperty } from './settings.ts';

const WATCHED_GLOBALS =
  'Array Buffer Date Error Function JSON Map Math Number Object Promise Reflect RegExp Set String console performance process';
const WATCHED_MODULES =
  'buffer crypto dgram dns events fs http http2 https module net os perf_hooks stream timers tls url util';
/** The classes of those modules that carry heartbeats. */
const WATCHED_CLASSES =
  'Agent ClientRequest Duplex IncomingMessage OutgoingMessage Readable Server ServerResponse Socket TLSSocket Writable';

type Key = string | symbol;

interface WatchedObject {
  readonly label: string;
  readonly target: object;
  /** The properties that the object has unless a program has changed it since the last search. */
  readonly expected: Map<Key, PropertyDescriptor>;
}

export interface BuiltinPatch {
  readonly object: WatchedObject;
  readonly key: Key;
  /** The property that is not in place: the original while the patch applies, and otherwise the patch. */
  other: PropertyDescriptor | undefined;
}

const ownPatches = new ProcessLocal<BuiltinPatch[]>(() => []);
const watchedTargets = new Set<unknown>();
let watched: WatchedObject[] | undefined;
let sharedPatches: BuiltinPatch[] = [];
let isLoadingModules = false;
let hasUnsearchedTurn = false;

function listWatchedObjects(): WatchedObject[] {
  // This getter replaces itself with a new value at each call, so it would pass for a patch.
  void process.allowedNodeEnvironmentFlags;
  const labels = new Map<object, string>([[globalThis, 'globalThis']]);
  const add = (label: string, target: object | undefined): void => {
    if (!target || labels.has(target)) return;
    labels.set(target, label);
    if (typeof target === 'function') add(`${label}.prototype`, target.prototype);
  };
  for (const name of WATCHED_GLOBALS.split(' ')) add(name, Reflect.get(globalThis, name));
  for (const id of WATCHED_MODULES.split(' ')) {
    const module = requireInternal<Record<string, object | undefined>>(`node:${id}`);
    add(id, module);
    for (const name of WATCHED_CLASSES.split(' ')) add(`${id}.${name}`, module[name]);
  }
  for (const target of labels.keys()) watchedTargets.add(target);
  return [...labels].map(([target, label]) => ({ label, target, expected: new Map() }));
}

export function isWatchedBuiltin(target: unknown): target is object {
  return watchedTargets.has(target);
}

/** Takes the present properties for those of Node.js and the harness. */
function acceptBuiltins(): void {
  watched ??= listWatchedObjects();
  for (const { target, expected } of watched) {
    expected.clear();
    for (const key of Reflect.ownKeys(target)) expected.set(key, readActualDescriptor(target, key)!);
  }
}

function isSameProperty(a: PropertyDescriptor, b: PropertyDescriptor): boolean {
  return Object.is(a.value, b.value) && a.get === b.get && a.set === b.set;
}

/** Whether Node.js has made the change itself, or another part of the runtime keeps it from other processes. */
function isHarmless({ object: { target }, key, other }: BuiltinPatch): boolean {
  if (isSwitchedProperty(target, key)) return true;
  if (target === globalThis && isReplacedByPage(key)) return true;
  // New globals are separated after every turn.
  if (!other) return target === globalThis;
  // Node.js keeps counters and flags, such as `process._eventsCount`, under private names.
  const isPrivate = typeof key === 'symbol' || key.startsWith('_');
  if (isPrivate && 'value' in other && typeof other.value !== 'function') return true;
  return isLazilyLoaded(target, key, other);
}

/** Many getters of Node.js load a module, and replace themselves with their result. */
function isLazilyLoaded(target: object, key: Key, original: PropertyDescriptor): boolean {
  const present = readActualDescriptor(target, key);
  if (!original.get || present?.value === undefined) return false;
  try {
    return original.get.call(target) === present.value;
  } catch {
    // The getter of a prototype needs an instance.
    return false;
  } finally {
    Reflect.defineProperty(target, key, present);
  }
}

/** Returns the properties that have been added, changed or deleted since the last search. */
function findPatches(): BuiltinPatch[] {
  const patches: BuiltinPatch[] = [];
  for (const object of watched ?? []) {
    const { target, expected } = object;
    const keys = Reflect.ownKeys(target);
    for (const key of expected.keys()) if (!Object.hasOwn(target, key)) keys.push(key);
    for (const key of keys) {
      const original = expected.get(key);
      const present = readActualDescriptor(target, key);
      if (original && present && isSameProperty(original, present)) continue;
      const patch = { object, key, other: original };
      if (isHarmless(patch)) continue;
      recordExpected(patch, present);
      patches.push(patch);
    }
  }
  return patches;
}

function recordExpected({ object, key }: BuiltinPatch, descriptor: PropertyDescriptor | undefined): void {
  if (descriptor) object.expected.set(key, descriptor);
  else object.expected.delete(key);
}

/** Applies a patch that is not in place, and removes one that is. */
function toggle(patch: BuiltinPatch): void {
  const { object, key, other } = patch;
  const { target } = object;
  patch.other = readActualDescriptor(target, key);
  const isDone = other ? Reflect.defineProperty(target, key, other) : Reflect.deleteProperty(target, key);
  if (isDone) recordExpected(patch, other);
  else noteLastingChange(`a patch of ${formatPatchName(patch)}`);
}

function formatPatchName({ object, key }: BuiltinPatch): string {
  return typeof key === 'symbol' ? `${object.label}[${String(key)}]` : `${object.label}.${key}`;
}

function share(patch: BuiltinPatch, witness: VirtualProcess): void {
  sharedPatches.push(patch);
  witness.warnings.add(
    `a program ${patch.other ? 'replaces' : 'adds'} ${formatPatchName(patch)}, which in virtual time affects all nodes`,
  );
}

/** Warns of the patches whose owner is not known. */
function warnOfSharedPatches(witness: VirtualProcess): void {
  for (const patch of findPatches()) share(patch, witness);
}

/** Starts to watch the built-in objects, and applies the shared patches of the same simulation. */
export function watchBuiltins(earlierPatches: readonly BuiltinPatch[]): void {
  acceptBuiltins();
  hasUnsearchedTurn = false;
  sharedPatches = [...earlierPatches];
  sharedPatches.forEach(toggle);
}

/**
 * Removes the shared patches, and returns them.
 * @param witness the process that carries the warnings
 */
export function restoreBuiltins(witness: VirtualProcess | undefined): BuiltinPatch[] {
  if (witness && hasUnsearchedTurn) warnOfSharedPatches(witness);
  sharedPatches.toReversed().forEach(toggle);
  if (sharedPatches.length > 0) syncBuiltinESMExports();
  return sharedPatches.splice(0);
}

/** Makes the patches of the rest of this turn the process's own. */
export function claimPatchesOfTurn(owner: VirtualProcess): void {
  if (isLoadingModules) return;
  isLoadingModules = true;
  if (hasUnsearchedTurn) warnOfSharedPatches(owner);
}

function leave(owner: VirtualProcess): void {
  const patches = ownPatches.get(owner);
  const found = isLoadingModules ? findPatches() : [];
  hasUnsearchedTurn = !isLoadingModules && (hasUnsearchedTurn || owner.runsUserCode);
  isLoadingModules = false;
  for (const patch of found)
    if (patch.object.expected.get(patch.key)?.configurable !== false) patches.push(patch);
    else share(patch, owner);
  if (patches.length > 0) patches.toReversed().forEach(toggle);
  // Loading a built-in module copies its functions to its named exports, which all processes share.
  if (found.length > 0) syncBuiltinESMExports();
}

export function installBuiltinPatches(): void {
  addContextSwitch({ enter: (owner) => ownPatches.get(owner).forEach(toggle), leave });
}
