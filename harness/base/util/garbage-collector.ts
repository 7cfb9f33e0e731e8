/** Provides V8's `gc` function to a process that was started without `--expose-gc`. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

/**
 * The function is obtained only once, because that creates a V8 context of about 170 kB. A discarded context
 * would be freed during a later measurement of memory and distort it.
 */
let collector: NodeJS.GCFunction | undefined = globalThis.gc;

export function getGarbageCollector(): NodeJS.GCFunction {
  if (collector) return collector;
  // All threads share the flag, and the main thread may clear it during the first attempt.
  collector = exposeCollector() ?? exposeCollector()!;
  // V8 rejects the compile cache while a flag differs from its value at the start.
  if (isMainThread) setFlagsFromString('--no-expose-gc');
  return collector;
}

function exposeCollector(): NodeJS.GCFunction | undefined {
  setFlagsFromString('--expose-gc');
  return runInNewContext('globalThis.gc') as NodeJS.GCFunction | undefined;
}
