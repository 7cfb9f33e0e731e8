/** Which process is running. Only one runs at a time, so a variable is enough. */
import type { VirtualProcess } from './process.ts';

/** Moves a part of a process's state into Node.js for a turn, and out again. */
export interface ContextSwitch {
  enter(owner: VirtualProcess): void;
  leave(owner: VirtualProcess): void;
}

/**
 * A context switch that is deferred because it is slow. A process's state, such as its globals, stays installed
 * until the user's code runs in another process. Use it only for state that flatline itself does not read.
 */
interface LazyContextSwitch extends ContextSwitch {
  /** Called after each turn. Returns whether the state must be switched out at once. */
  mustLeave(owner: VirtualProcess): boolean;
}

const lazySwitches: LazyContextSwitch[] = [];
const contextSwitches: ContextSwitch[] = [];
let current: VirtualProcess | undefined;
let resident: VirtualProcess | undefined;

/** Returns the process whose turn it is, or undefined while the harness runs. */
export function getCurrentProcess(): VirtualProcess | undefined {
  return current;
}

export function addContextSwitch(contextSwitch: ContextSwitch): void {
  contextSwitches.push(contextSwitch);
}

export function addLazyContextSwitch(lazySwitch: LazyContextSwitch): void {
  lazySwitches.push(lazySwitch);
}

/** Returns the process whose lazily switched state is in place. */
export function getResidentProcess(): VirtualProcess | undefined {
  return resident;
}

export function evictResidentProcess(): void {
  const owner = resident;
  resident = undefined;
  if (owner) for (const lazySwitch of lazySwitches) lazySwitch.leave(owner);
}

/** The lazy switches come last, because a page may have deleted a global that the others use. */
export function enterProcess(owner: VirtualProcess): void {
  const becomesResident = owner !== resident && owner.runsUserCode;
  if (becomesResident) evictResidentProcess();
  for (const contextSwitch of contextSwitches) contextSwitch.enter(owner);
  if (becomesResident) {
    for (const lazySwitch of lazySwitches) lazySwitch.enter(owner);
    resident = owner;
  }
  current = owner;
}

export function leaveProcess(owner: VirtualProcess): void {
  current = undefined;
  if (owner === resident && lazySwitches.some((lazySwitch) => lazySwitch.mustLeave(owner)))
    evictResidentProcess();
  for (const contextSwitch of contextSwitches) contextSwitch.leave(owner);
}

/** Runs flatline's own work in the middle of a turn. The guards let it pass, but most globals stay the program's. */
export function runAsHarness<T>(work: () => T): T {
  const interrupted = current;
  current = undefined;
  try {
    return work();
  } finally {
    current = interrupted;
  }
}

let localCount = 0;

/** A value of which each process has its own, created at its first use. */
export class ProcessLocal<T> {
  /** The index into `locals` of a process, which is several times as fast as a `WeakMap`. */
  readonly #index = localCount++;
  readonly #create: (owner: VirtualProcess) => T;

  constructor(create: (owner: VirtualProcess) => T) {
    this.#create = create;
  }

  get(owner: VirtualProcess): T {
    const value = owner.locals[this.#index];
    if (value !== undefined || this.#index in owner.locals) return value as T;
    const created = this.#create(owner);
    owner.locals[this.#index] = created;
    return created;
  }

  set(owner: VirtualProcess, value: T): void {
    owner.locals[this.#index] = value;
  }
}

const localSetters = new WeakSet<object>();

/** Whether an assignment to the property affects only the present process. */
export function isLocalProperty({ set }: PropertyDescriptor): boolean {
  return set !== undefined && localSetters.has(set);
}

/** Gives each process its own value of a property. The harness keeps the present value. */
export function defineLocalProperty(
  target: object,
  key: PropertyKey,
  create: (owner: VirtualProcess) => unknown,
): void {
  const original = Object.getOwnPropertyDescriptor(target, key);
  const values = new ProcessLocal(create);
  let readForHarness = (): unknown => (original?.get ? original.get.call(target) : original?.value);
  const set = (value: unknown): void => {
    if (current) values.set(current, value);
    else readForHarness = () => value;
  };
  localSetters.add(set);
  Object.defineProperty(target, key, {
    configurable: true,
    enumerable: original?.enumerable ?? false,
    get: () => (current ? values.get(current) : readForHarness()),
    set,
  });
}
