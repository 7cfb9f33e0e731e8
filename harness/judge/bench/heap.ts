/** Reads the size of the heap without its garbage. */
import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const MAX_GC_ROUNDS = 20;
/**
 * Garbage is collected repeatedly until a collection frees fewer bytes than this. Waiting for 0 would take
 * too long, because almost every collection frees a few bytes.
 */
const NEGLIGIBLE_BYTES = 1000;

/**
 * Returns the memory in use after garbage collection. Collects repeatedly, because array buffers are freed
 * with a delay.
 */
export async function readSettledMemory(): Promise<number> {
  let minUsed = await collectAndReadMemory();
  for (let round = 0; round < MAX_GC_ROUNDS; round++) {
    const used = await collectAndReadMemory();
    const freed = minUsed - used;
    minUsed = Math.min(minUsed, used);
    if (freed < NEGLIGIBLE_BYTES) break;
  }
  return minUsed;
}

/**
 * V8's `gc` function. It is obtained only once, because that creates a V8 context of about 170 kB. A
 * discarded context would be freed during a later measurement and distort it.
 */
let collect: (() => void) | undefined;

async function collectAndReadMemory(): Promise<number> {
  if (!collect) {
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
  await turn();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
