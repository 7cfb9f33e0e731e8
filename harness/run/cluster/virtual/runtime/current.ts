/** Which process is running. Only one runs at a time, so a variable is enough. */
import type { VirtualProcess } from './process.ts';

/** Moves a part of a process's state into Node.js for a turn, and out again. */
export interface ContextSwitch {
  enter(owner: VirtualProcess): void;
  leave(owner: VirtualProcess): void;
}

const contextSwitches: ContextSwitch[] = [];
let current: VirtualProcess | undefined;

/** Returns the process whose turn it is, or undefined while the harness runs. */
export function getCurrentProcess(): VirtualProcess | undefined {
  return current;
}

export function addContextSwitch(contextSwitch: ContextSwitch): void {
  contextSwitches.push(contextSwitch);
}

export function enterProcess(owner: VirtualProcess): void {
  for (const contextSwitch of contextSwitches) contextSwitch.enter(owner);
  current = owner;
}

export function leaveProcess(owner: VirtualProcess): void {
  current = undefined;
  for (const contextSwitch of contextSwitches) contextSwitch.leave(owner);
}

/** A value of which each process has its own, created at its first use. */
export class ProcessLocal<T> {
  readonly #values = new WeakMap<VirtualProcess, T>();
  readonly #create: (owner: VirtualProcess) => T;

  constructor(create: (owner: VirtualProcess) => T) {
    this.#create = create;
  }

  get(owner: VirtualProcess): T {
    const value = this.#values.get(owner);
    if (value !== undefined || this.#values.has(owner)) return value as T;
    const created = this.#create(owner);
    this.#values.set(owner, created);
    return created;
  }

  set(owner: VirtualProcess, value: T): void {
    this.#values.set(owner, value);
  }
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
  Object.defineProperty(target, key, {
    configurable: true,
    enumerable: original?.enumerable ?? false,
    get: () => (current ? values.get(current) : readForHarness()),
    set(value: unknown) {
      if (current) values.set(current, value);
      else readForHarness = () => value;
    },
  });
}
