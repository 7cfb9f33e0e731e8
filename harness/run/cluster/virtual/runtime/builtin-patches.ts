/**
 * Keeps a process's patches of built-in functions, such as `net.Socket.prototype.write`, from the others.
 * Searching for patches after every turn would be too slow, so only a patch made while modules load is known
 * to belong to a process. Any other patch is shared until the simulation ends, and causes a warning.
 */
import { syncBuiltinESMExports } from 'node:module';
import { addContextSwitch, ProcessLocal } from './current.ts';
import { isSwitchedProperty } from './globals.ts';
import { markChildSpent } from './health.ts';
import { requireInternal } from './internals.ts';
import type { VirtualProcess } from './process.ts';

const WATCHED_GLOBALS =
  'Array Buffer Date Error Function JSON Map Math Number Object Promise Reflect RegExp Set String console performance process';
const WATCHED_MODULES = 'crypto dgram dns events fs http https module net stream timers tls';
/** The classes of those modules that carry heartbeats. */
const WATCHED_CLASSES =
  'Agent ClientRequest Duplex IncomingMessage OutgoingMessage Readable Server ServerResponse Socket TLSSocket Writable';

interface WatchedObject {
  readonly label: string;
  readonly target: object;
  /** The function that each property should hold, or undefined for a property that is not watched. */
  readonly expected: Map<string, unknown>;
}

export interface BuiltinPatch {
  readonly object: WatchedObject;
  readonly key: string;
  /** The function that is not in place: the original while the patch applies, and otherwise the patch. */
  other: unknown;
}

const ownPatches = new ProcessLocal<BuiltinPatch[]>(() => []);
let watched: WatchedObject[] | undefined;
let sharedPatches: BuiltinPatch[] = [];
let isLoadingModules = false;
let hasUnsearchedTurn = false;

function listWatchedObjects(): WatchedObject[] {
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
  return [...labels].map(([target, label]) => ({ label, target, expected: new Map() }));
}

/** Does not call getters, many of which load a module. */
function readFunction(target: object, key: string): unknown {
  const value: unknown = Object.getOwnPropertyDescriptor(target, key)?.value;
  return typeof value === 'function' ? value : undefined;
}

/** Takes the present functions for those of Node.js and the harness. */
function acceptBuiltins(): void {
  watched ??= listWatchedObjects();
  for (const { target, expected } of watched)
    for (const key of Object.getOwnPropertyNames(target))
      expected.set(key, isSwitchedProperty(target, key) ? undefined : readFunction(target, key));
}

/** Returns the patches that have been made since the last search. */
function findPatches(): BuiltinPatch[] {
  const patches: BuiltinPatch[] = [];
  for (const object of watched ?? []) {
    const { target, expected } = object;
    for (const key of Object.getOwnPropertyNames(target)) {
      const original = expected.get(key);
      if (original !== undefined && Reflect.get(target, key) === original) continue;
      // New globals are separated after every turn.
      if (original === undefined && (target === globalThis || expected.has(key))) continue;
      const patched = readFunction(target, key);
      if (patched === undefined || isSwitchedProperty(target, key)) continue;
      expected.set(key, patched);
      patches.push({ object, key, other: original });
    }
  }
  return patches;
}

/** Applies a patch that is not in place, and removes one that is. */
function toggle(patch: BuiltinPatch): void {
  const { object, key, other } = patch;
  const { target, expected } = object;
  patch.other = readFunction(target, key);
  if (other === undefined) {
    if (!Reflect.deleteProperty(target, key)) markChildSpent();
    expected.delete(key);
    return;
  }
  const attributes = patch.other === undefined && { configurable: true, writable: true };
  if (!Reflect.defineProperty(target, key, { value: other, ...attributes })) markChildSpent();
  expected.set(key, other);
}

function share(patch: BuiltinPatch, witness: VirtualProcess): void {
  sharedPatches.push(patch);
  witness.warnings.add(
    `a program replaces ${patch.object.label}.${patch.key}, which in virtual time affects all nodes`,
  );
}

/** Warns of the patches whose owner is not known. */
function warnOfSharedPatches(witness: VirtualProcess): void {
  for (const patch of findPatches()) share(patch, witness);
}

/** Starts to watch the built-in functions, and applies the shared patches of the same simulation. */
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
  hasUnsearchedTurn = !isLoadingModules;
  isLoadingModules = false;
  for (const patch of found)
    if (Object.getOwnPropertyDescriptor(patch.object.target, patch.key)!.configurable) patches.push(patch);
    else share(patch, owner);
  if (patches.length > 0) patches.toReversed().forEach(toggle);
  // Loading a built-in module copies its functions to its named exports, which all processes share.
  if (found.length > 0) syncBuiltinESMExports();
}

export function installBuiltinPatches(): void {
  addContextSwitch({ enter: (owner) => ownPatches.get(owner).forEach(toggle), leave });
}
