/** Runs the main file of the current process, as `node FILE` does. */
import { commonJsLoader, internalBinding } from './internals.ts';

/** The private key under which Node.js stores the evaluation of an ES module that is the entry point. */
const EVALUATION_KEY = internalBinding<{ privateSymbols: { entry_point_promise_private_symbol: symbol } }>(
  'util',
).privateSymbols.entry_point_promise_private_symbol;

/** Returns a promise for the end of the file's top-level code, or undefined if the file is CommonJS. */
export function runMainFile(path: string): Promise<void> | undefined {
  const globals = globalThis as Record<symbol, Promise<void> | undefined>;
  globals[EVALUATION_KEY] = undefined;
  commonJsLoader.runMain(path);
  return globals[EVALUATION_KEY];
}
