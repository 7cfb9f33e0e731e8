/**
 * Reports a nearly full heap as an error with a suggested fix. When the heap is completely full, V8 aborts
 * the process without an error that could be caught. Code that allocates a lot therefore calls
 * `assertHeapAvailable` beforehand.
 */

import { totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isWindows } from '../platform/operating-system.ts';
import { quoteShellArgument } from '../platform/quoting.ts';
import { FlatlineError, isRefusedAllocation, REDUCE_WORKLOAD_HINT } from './errors.ts';
import { flatlineCommandPrefix } from './host.ts';

/**
 * If this fraction of the heap is still in use after a garbage collection, flatline stops with an
 * out-of-memory error. The remainder leaves room for a clean shutdown.
 */
const MAX_LIVE_HEAP_FRACTION = 0.8;
/**
 * A garbage collection is forced once this fraction of the heap is in use. The value is above
 * `MAX_LIVE_HEAP_FRACTION`, so that a heap just below that limit is not collected at every check.
 */
const FORCE_GC_HEAP_FRACTION = 0.9;

/**
 * A garbage collection is also forced once memory use has doubled since the last forced collection, or has grown
 * by this much. Node.js would otherwise let garbage grow to gigabytes.
 */
const MAX_GROWTH_BYTES = 200 * 2 ** 20;
/**
 * Growth forces no collection below this memory use, because each collection also discards optimized code. A
 * judgement call: a higher limit makes runs slightly faster, and larger.
 */
const MIN_COLLECTED_HEAP_BYTES = 200 * 2 ** 20;
/** The bytes that were in use after the last forced garbage collection. */
let bytesAfterLastGc = 0;

/**
 * Throws if the heap is nearly full. Forces a garbage collection if memory use is high or has grown a lot,
 * and otherwise takes about a microsecond.
 * @param extraBytes bytes that the caller is about to allocate. If positive, V8's young generation counts as
 * used too, because all its objects may survive.
 */
export function assertHeapAvailable(extraBytes = 0): void {
  if (usedHeapFraction(extraBytes) < FORCE_GC_HEAP_FRACTION) {
    collectGarbageIfGrown();
    return;
  }
  collectGarbage();
  if (usedHeapFraction(extraBytes) < MAX_LIVE_HEAP_FRACTION) return;
  const megabytes = Math.round(oldGenerationLimit() / 2 ** 20);
  throw new FlatlineError('out-of-memory', `the ${megabytes} MB heap is nearly full`, {
    fix: REDUCE_WORKLOAD_HINT,
  });
}

/** Forces a garbage collection if memory use has grown a lot since the last forced one. Never throws. */
export function collectGarbageIfGrown(): void {
  const grownBytes = Math.min(2 * bytesAfterLastGc, bytesAfterLastGc + MAX_GROWTH_BYTES);
  if (usedBytes() >= Math.max(MIN_COLLECTED_HEAP_BYTES, grownBytes)) collectGarbage();
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  collect();
  bytesAfterLastGc = usedBytes();
}

/** Returns the bytes used by heap objects and buffers. */
function usedBytes(): number {
  // process.memoryUsage() also queries the operating system, which makes it ten times slower.
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

/** Returns the heap usage as a fraction of the old-generation limit, which `--max-old-space-size` sets. */
function usedHeapFraction(extraBytes: number): number {
  const spaces = getHeapSpaceStatistics().filter(
    ({ space_name: name }) => extraBytes > 0 || !name.startsWith('new_'),
  );
  return spaces.reduce((sum, { space_used_size: used }) => sum + used, extraBytes) / oldGenerationLimit();
}

/** The space that V8 adds to `heap_size_limit` for the young generation. */
const YOUNG_GENERATION_BYTES = 192 * 2 ** 20;

function oldGenerationLimit(): number {
  return getHeapStatistics().heap_size_limit - YOUNG_GENERATION_BYTES;
}

/**
 * Extends an out-of-memory error with a command that retries with a larger heap, if this machine has enough
 * memory.
 */
export function withLargerHeapHint(error: FlatlineError, args: readonly string[]): FlatlineError {
  const limit = oldGenerationLimit();
  const larger = Math.floor(Math.min(4 * limit, 0.75 * totalMemoryBytes()) / 2 ** 20 / 100) * 100;
  if (error.code !== 'out-of-memory' || isRefusedAllocation(error) || larger < (1.2 * limit) / 2 ** 20)
    return error;
  const command = [flatlineCommandPrefix(), ...args.map(quoteShellArgument)].join(' ');
  const option = `--max-old-space-size=${larger}`;
  const steps = isWindows()
    ? `set NODE_OPTIONS to ${option}, and run ${command}`
    : `NODE_OPTIONS=${option} ${command}`;
  const { message, where, fix } = error;
  return new FlatlineError('out-of-memory', message, {
    where,
    fix: `${fix}.\nOr use a larger heap: ${steps}`,
  });
}

/** Returns the memory of this machine, or the container's limit if that is lower, in bytes. */
function totalMemoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}
