/**
 * Too little memory, as an error with advice. V8 ends a process whose heap is full, which nothing in the process can prevent or explain. So
 * work that grows asks before that happens.
 */
import { totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { DO_LESS, FlatlineError } from './errors.ts';
import { shellQuoted } from './escape.ts';
import { commandLine } from './host.ts';

/** What is left must be enough to end in order. */
const FULL = 0.8;
/** Garbage is not collected more often than the heap grows by the difference. */
const SUSPICIOUS = 0.9;

/** Node.js lets garbage grow to gigabytes before it looks for it. */
const MUCH_GARBAGE = 200 * 2 ** 20;
/** In use when garbage was last collected. */
let needed = 0;

/**
 * Throws if the heap is nearly full, and frees what is no longer needed if that may be much. Costs a microsecond otherwise.
 * @param more bytes that will be needed at once. New objects count too then, because all of them may stay.
 */
export function checkHeap(more = 0): void {
  const isSuspicious = shareInUse(more) >= SUSPICIOUS;
  if (!isSuspicious && inUse() < needed + MUCH_GARBAGE) return;
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  collect();
  needed = inUse();
  if (!isSuspicious || shareInUse(more) < FULL) return;
  const megabytes = Math.round(limitForOld() / 2 ** 20);
  throw new FlatlineError('out-of-memory', `the ${megabytes} MB heap is nearly full`, { fix: DO_LESS });
}

/** Objects and buffers, in bytes. */
function inUse(): number {
  // process.memoryUsage() also asks the system, which takes ten times as long
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

/** Relative to the memory for old objects, which `--max-old-space-size` limits. */
function shareInUse(more: number): number {
  const spaces = getHeapSpaceStatistics().filter(
    ({ space_name: name }) => more > 0 || !name.startsWith('new_'),
  );
  return spaces.reduce((sum, { space_used_size: used }) => sum + used, more) / limitForOld();
}

/** V8 adds this to the limit, for new objects. */
const FOR_NEW = 192 * 2 ** 20;

function limitForOld(): number {
  return getHeapStatistics().heap_size_limit - FOR_NEW;
}

/** Adds the command that repeats the same with a larger heap, if this machine has the memory. */
export function withLargerHeap(error: FlatlineError, args: readonly string[]): FlatlineError {
  const limit = limitForOld();
  const larger = Math.floor(Math.min(4 * limit, 0.75 * memoryHere()) / 2 ** 20 / 100) * 100;
  if (error.code !== 'out-of-memory' || error.cause !== undefined || larger < (1.2 * limit) / 2 ** 20)
    return error;
  const command = [commandLine(), ...args.map(shellQuoted)].join(' ');
  const { message, where, fix } = error;
  return new FlatlineError('out-of-memory', message, {
    where,
    fix: `${fix}.\nOr use a larger heap: NODE_OPTIONS=--max-old-space-size=${larger} ${command}`,
  });
}

/** Of this machine or container, in bytes. */
function memoryHere(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}
