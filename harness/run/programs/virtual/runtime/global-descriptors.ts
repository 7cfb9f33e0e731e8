/**
 * A global that has a separate value in each process is implemented as an accessor. If it is a data property
 * in Node.js, as `setTimeout` is, this module lets programs inspect and redefine it as a data property.
 */
import { defineLocalProperty, getCurrentProcess } from './current.ts';
import type { VirtualProcess } from './process.ts';

/** The original `getOwnPropertyDescriptor`, which shows the accessors that are hidden from programs. */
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
 * Turns a program's redefinition of a global into an assignment, so that the value stays local to its
 * process. This works only if the definition keeps the global's usual attributes.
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
