/**
 * Packages such as `graceful-fs` and `signal-exit` define constants on `globalThis` and on built-in objects. Those
 * could not be removed after a turn, so they are made configurable. They stay read-only.
 */

import { isObject } from '../../../../base/util/objects.ts';
import { isWatchedBuiltin } from './builtin-patches.ts';
import { getCurrentProcess, isLocalProperty } from './current.ts';
import { assignDefinedValue, readActualDescriptor } from './global-descriptors.ts';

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
  const present = readActualDescriptor(target, key);
  if (present?.configurable === false) return descriptor;
  const accessor = target === globalThis && assignDefinedValue(key, descriptor);
  if (accessor) return accessor;
  const overrides: PropertyDescriptorMap = { configurable: { value: true } };
  // A local property stands for a writable one, which a new value would leave writable.
  if (present && isLocalProperty(present) && 'value' in descriptor && !('writable' in descriptor))
    overrides['writable'] = { value: true };
  return Object.create(descriptor, overrides);
}
