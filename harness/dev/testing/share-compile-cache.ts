/**
 * Node writes its compile cache on exit, and a worker of unit tests lives for all of them. Writing it after each
 * file lets the threads and processes that later tests start reuse the compiled code, also in a fresh clone.
 */
import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';

afterAll(() => flushCompileCache());
