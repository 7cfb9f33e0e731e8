/**
 * Flushes Node's compile cache after each test file, so that threads and processes started by later tests
 * reuse the compiled code, even in a fresh clone. By default Node writes the cache only on exit, and a Vitest
 * worker lives until all unit tests are done.
 */
import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';

afterAll(() => flushCompileCache());
