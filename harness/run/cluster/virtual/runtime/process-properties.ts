/**
 * Removes the values that programs have stored on `process`, as libraries do to share one instance among their
 * copies. A later simulation would otherwise find them.
 */
import { isSwitchedProperty } from './globals.ts';
import { markChildSpent } from './health.ts';
import type { VirtualProcess } from './process.ts';

/**
 * Returns a function that removes the properties which have been added since, with a warning for each.
 * Its argument is the process that carries the warnings.
 */
export function watchProcessProperties(): (witness: VirtualProcess | undefined) => void {
  const known = new Set(Reflect.ownKeys(process));
  return (witness) => {
    for (const key of Reflect.ownKeys(process)) {
      if (known.has(key) || isSwitchedProperty(process, key)) continue;
      witness?.warnings.add(
        `a program adds ${String(key)} to \`process\`, which in virtual time all nodes share`,
      );
      if (!Reflect.deleteProperty(process, key)) markChildSpent();
    }
  };
}
