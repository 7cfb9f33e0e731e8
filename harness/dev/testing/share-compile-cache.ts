/** Lets the threads and processes that tests start reuse compiled code, even in a fresh clone. */
import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';
import { WASM_WRAPPER_FLAG } from './vitest-settings.ts';

// By default Node.js writes its cache only on exit, and a Vitest worker lives until all its files are done.
afterAll(() => flushCompileCache());

// A process that inherits this flag cannot use the code that Node.js has compiled in advance.
process.execArgv = process.execArgv.filter((flag) => flag !== WASM_WRAPPER_FLAG);
