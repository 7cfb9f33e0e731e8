/** Defines the globals of the present page. In virtual time, no other process sees them. */

/** Applications assign polyfills to these, which would break flatline's own code in the same process. */
export const PROTECTED_GLOBALS: readonly string[] = ['Buffer', 'process'];

type GlobalDefiner = (name: string, descriptor: PropertyDescriptor) => void;

let define: GlobalDefiner = (name, descriptor) => Object.defineProperty(globalThis, name, descriptor);

/** Virtual time calls this once, because all its processes have the same `globalThis`. */
export function redirectPageGlobals(definer: GlobalDefiner): void {
  define = definer;
}

/** Adds a global, or replaces one of Node.js. The page's code may assign another value. */
export function definePageGlobal(name: string, value: unknown): void {
  define(name, { configurable: true, writable: true, value });
}

export function definePageAccessor(name: string, get: () => unknown, set: (value: unknown) => void): void {
  define(name, { configurable: true, get, set });
}
