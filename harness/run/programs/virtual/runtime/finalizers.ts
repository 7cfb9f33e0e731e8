/**
 * Keeps the garbage collector from running code of programs. A finalizer would run at an arbitrary time and
 * in the turn of any process, and the language allows that it never runs.
 */
import { getCurrentProcess } from './current.ts';

export function disableFinalizers(): void {
  const { register } = FinalizationRegistry.prototype;
  FinalizationRegistry.prototype.register = function (...args) {
    if (!getCurrentProcess()) register.apply(this, args);
  };
}
