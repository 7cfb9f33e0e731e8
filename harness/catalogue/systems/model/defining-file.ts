/**
 * Remembers which file called `defineSystem()` for each system. A real system runs in another process, which
 * cannot receive an object and must load that file.
 */
import { getNodeBuiltinModule } from '../../../base/util/builtin.ts';

const scriptsBySystem = new WeakMap<object, string>();

/** Records the file that called the caller of this function. Only `defineSystem()` may call it. */
export function recordDefiningFile(system: object): void {
  const [, , caller] = getNodeBuiltinModule?.('node:util').getCallSites?.(3) ?? [];
  if (caller?.scriptName) scriptsBySystem.set(system, caller.scriptName);
}

/** Returns the path of the file that defined a system, or undefined if `defineSystem()` did not create it. */
export function findDefiningFile(system: object): string | undefined {
  const script = scriptsBySystem.get(system);
  // Node.js names a module by its URL, but test runners name it by its path.
  return script?.startsWith('file:') ? getNodeBuiltinModule!('node:url').fileURLToPath(script) : script;
}
