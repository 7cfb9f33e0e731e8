/** Tells the time that a process spends in its own code from the time that it waits for a CPU. */
import { performance } from 'node:perf_hooks';
import { readProcFile } from './proc.ts';

/**
 * Returns the milliseconds for which the callbacks of this thread's event loop have computed or blocked so far. Only Linux says how
 * long the thread has waited for a CPU, so elsewhere that time is included.
 */
export function readBusyTime(): number {
  const [, waitedNs = 0] = readProcFile('thread-self/schedstat').split(' ');
  return performance.eventLoopUtilization().active - Number(waitedNs) / 1e6;
}
