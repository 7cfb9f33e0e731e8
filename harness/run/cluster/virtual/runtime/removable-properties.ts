/**
 * Packages such as `graceful-fs` and `signal-exit` define constants on `globalThis` and on built-in objects. Those
 * could not be removed after a turn, so they are made configurable. They stay read-only.
 */
import { isWatchedBuiltin } from './builtin-patches.ts';
import { getCurrentProcess } from './current.ts';

/** Returns the arguments with which to make a program's call of `defineProperty` or `defineProperties`. */
export function keepPropertiesRemovable(
  definer: 'defineProperty' | 'defineProperties',
  values: readonly unknown[],
): readonly unknown[] {
  const target = values[0];
  if (!isWatchedBuiltin(target) || !getCurrentProcess()) return values;
  if (definer === 'defineProperty')
    return [target, values[1], makeConfigurable(target, values[1] as PropertyKey, values[2])];
  if (!isObject(values[1])) return values;
  const descriptors: Record<PropertyKey, unknown> = { ...values[1] };
  for (const key of Reflect.ownKeys(descriptors))
    descriptors[key] = makeConfigurable(target, key, descriptors[key]);
  return [target, descriptors];
}

function makeConfigurable(target: object, key: PropertyKey, descriptor: unknown): unknown {
  if (!isObject(descriptor)) return descriptor;
  if (Reflect.getOwnPropertyDescriptor(target, key)?.configurable === false) return descriptor;
  return Object.create(descriptor, { configurable: { value: true } });
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
