/**
 * A global of which each process has its own value is an accessor. If it is a data property in Node.js, as
 * `setTimeout` is, programs see and redefine it as one.
 */
import { defineLocalProperty, getCurrentProcess } from './current.ts';
import type { VirtualProcess } from './process.ts';

/** Unlike its replacement, the original shows the accessors. */
export const readActualDescriptor = Reflect.getOwnPropertyDescriptor;

const disguisedAccessors = new Map<PropertyKey, PropertyDescriptor>();

export function defineLocalGlobal(name: string, create: (owner: VirtualProcess) => unknown): void {
  const isDataProperty = readActualDescriptor(globalThis, name)?.writable;
  defineLocalProperty(globalThis, name, create);
  if (isDataProperty) disguisedAccessors.set(name, readActualDescriptor(globalThis, name)!);
}

function readApparentDescriptor(key: PropertyKey): PropertyDescriptor | undefined {
  const actual: PropertyDescriptor | undefined = readActualDescriptor(globalThis, key);
  if (!actual?.get || actual.get !== disguisedAccessors.get(key)?.get) return actual;
  return { value: actual.get(), writable: true, enumerable: actual.enumerable!, configurable: true };
}

/**
 * Makes an assignment of a definition that leaves a global with its usual attributes, so that the value stays
 * with its process.
 * @returns the accessor to define instead, or undefined for any other definition
 */
export function assignDefinedValue(
  key: PropertyKey,
  defined: PropertyDescriptor,
): PropertyDescriptor | undefined {
  const accessor = disguisedAccessors.get(key);
  if (!accessor || 'get' in defined || 'set' in defined) return undefined;
  const { value, writable, enumerable = false } = { ...readApparentDescriptor(key), ...defined };
  if (!writable || enumerable !== accessor.enumerable) return undefined;
  accessor.set!(value);
  return accessor;
}

export function installGlobalDescriptors(): void {
  for (const holder of [Object, Reflect]) {
    holder.getOwnPropertyDescriptor = new Proxy(holder.getOwnPropertyDescriptor, {
      apply: (read, _, [target, key]) =>
        target === globalThis && getCurrentProcess() ? readApparentDescriptor(key) : read(target, key),
    });
  }
  Object.getOwnPropertyDescriptors = new Proxy(Object.getOwnPropertyDescriptors, {
    apply(readAll, _, [target]): PropertyDescriptorMap {
      const descriptors: PropertyDescriptorMap = readAll(target);
      if (target !== globalThis || !getCurrentProcess()) return descriptors;
      for (const key of disguisedAccessors.keys()) descriptors[key] &&= readApparentDescriptor(key)!;
      return descriptors;
    },
  });
}
