/** Tells the pool when a child process should not run another trial. */
import { getHeapStatistics } from 'node:v8';

/** Node.js may keep the modules of ended processes. Starting a child costs less than this much memory. */
const MAX_RESIDENT_BYTES = 768 * 2 ** 20;
const MAX_HEAP_SHARE = 0.5;

let isSpent = false;
let lastingChange: string | undefined;

/** Records that a program has left something behind that could change the result of a later trial. */
export function markChildSpent(): void {
  isSpent = true;
}

/** Like `markChildSpent`, for a change of Node.js that a program is likely to make in every trial. */
export function noteLastingChange(description: string): void {
  lastingChange ??= description;
  markChildSpent();
}

export function getLastingChange(): string | undefined {
  return lastingChange;
}

/** Whether a program has left state behind that cannot be undone, or the memory has grown too much. */
export function shouldReplaceChild(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return isSpent || used > MAX_HEAP_SHARE * limit || process.memoryUsage.rss() > MAX_RESIDENT_BYTES;
}
