/** Gives each process its own values of the properties that programs assign, such as `process.exitCode`. */
import { addContextSwitch, ProcessLocal } from './current.ts';
import { listNodeSettings, type PropertyGroup } from './node-settings.ts';
import type { VirtualProcess } from './process.ts';

interface Setting {
  readonly target: object;
  readonly key: PropertyKey;
  /** The value with which a process starts. */
  readonly initial: unknown;
}

/** A setting that differs from its initial value. Most processes have none. */
type Change = readonly [setting: Setting, value: unknown];

/** The properties that programs and common libraries assign. */
const ASSIGNED_PROPERTIES: readonly PropertyGroup[] = [
  [process, ['exitCode', 'mainModule', 'emit', 'exit', 'reallyExit']],
  [Error, ['stackTraceLimit', 'prepareStackTrace']],
  [console, ['log', 'info', 'warn', 'error', 'debug']],
];
const NO_CHANGES: readonly Change[] = [];

const settings: Setting[] = [];
const changesByProcess = new ProcessLocal<readonly Change[]>(() => NO_CHANGES);
let harnessChanges = NO_CHANGES;
/** The process whose values are in place. */
let entered: VirtualProcess | undefined;
let areAllInitial: (() => boolean) | undefined;

export function switchProperty(target: object, key: PropertyKey, initial: unknown): void {
  settings.push({ target, key, initial });
  areAllInitial = undefined;
}

/**
 * Makes a property local to each process. `owner` keeps the present value, and others start with undefined.
 */
export function claimProperty(owner: VirtualProcess, target: object, key: PropertyKey): void {
  switchProperty(target, key, undefined);
  if (owner === entered) return;
  changesByProcess.set(owner, [...changesByProcess.get(owner), [settings.at(-1)!, Reflect.get(target, key)]]);
  Reflect.set(target, key, undefined);
}

export function isSwitchedProperty(target: object, key: PropertyKey): boolean {
  return settings.some((setting) => setting.key === key && setting.target === target);
}

/** Takes the present values for those of the harness, which changes none during a simulation. */
export function keepHarnessSettings(): void {
  harnessChanges = findChanges();
}

/**
 * Compiles one comparison for each setting. V8 cannot optimise a loop that reads from so many different
 * objects, and such a loop took a tenth of every turn.
 */
function compileComparison(): () => boolean {
  const declarations = settings.map(
    (_, i) => `const { target: target${i}, key: key${i}, initial: initial${i} } = settings[${i}];`,
  );
  const comparisons = settings.map((_, i) => `target${i}[key${i}] === initial${i}`);
  const source = `${declarations.join('\n')}\nreturn () => ${comparisons.join(' && ')};`;
  return new Function('settings', source)(settings) as () => boolean;
}

function findChanges(): readonly Change[] {
  areAllInitial ??= compileComparison();
  if (areAllInitial()) return NO_CHANGES;
  const changes: Change[] = [];
  for (const setting of settings) {
    const value: unknown = Reflect.get(setting.target, setting.key);
    if (value !== setting.initial) changes.push([setting, value]);
  }
  return changes;
}

function replaceChanges(present: readonly Change[], next: readonly Change[]): void {
  for (const [{ target, key, initial }] of present) Reflect.set(target, key, initial);
  for (const [{ target, key }, value] of next) Reflect.set(target, key, value);
}

function enter(owner: VirtualProcess): void {
  entered = owner;
  replaceChanges(harnessChanges, changesByProcess.get(owner));
}

function leave(owner: VirtualProcess): void {
  entered = undefined;
  const changes = findChanges();
  changesByProcess.set(owner, changes);
  replaceChanges(changes, harnessChanges);
}

export function installSettings(): void {
  for (const [target, keys] of [...ASSIGNED_PROPERTIES, ...listNodeSettings()])
    for (const key of keys)
      switchProperty(target, key, key === 'mainModule' ? undefined : Reflect.get(target, key));
  addContextSwitch({ enter, leave });
}
