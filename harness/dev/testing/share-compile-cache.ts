/** Lets the threads and processes that tests start reuse compiled code, even in a fresh clone. */
import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';

// By default Node.js writes its cache only on exit, and a Vitest worker lives until all its files are done.
afterAll(() => flushCompileCache());
