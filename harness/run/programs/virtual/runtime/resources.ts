/**
 * The processors and the memory, as programs read them: those of a nearly idle machine that is the same in every
 * run. Real figures would reach messages and decisions, and a replay would differ. The harness reads the real ones.
 */
import os from 'node:os';
import v8 from 'node:v8';
import { getCurrentProcess, ProcessLocal } from './current.ts';
import type { VirtualProcess } from './process.ts';

const MEBIBYTE = 2 ** 20;
const CORE_COUNT = 4;
const TOTAL_MEMORY = 8192 * MEBIBYTE;
const FREE_MEMORY = 4096 * MEBIBYTE;
const HEAP_LIMIT = 4096 * MEBIBYTE;
const MEMORY_USAGE: NodeJS.MemoryUsage = {
  rss: 64 * MEBIBYTE,
  heapTotal: 32 * MEBIBYTE,
  heapUsed: 16 * MEBIBYTE,
  external: 2 * MEBIBYTE,
  arrayBuffers: MEBIBYTE,
};

/** The share of the time in which a process, and each core, seems to compute. */
const BUSY_SHARE = 0.01;
/** The CPU time that reading it seems to take, so that a loop which waits for CPU time ends. */
const MICROSECONDS_PER_READ = 10;

const cpuReadCounts = new ProcessLocal(() => 0);

function readCpuUsage(owner: VirtualProcess, since?: NodeJS.CpuUsage): NodeJS.CpuUsage {
  const reads = cpuReadCounts.get(owner) + 1;
  cpuReadCounts.set(owner, reads);
  const user = Math.floor(1000 * BUSY_SHARE * owner.monotonicTime) + reads * MICROSECONDS_PER_READ;
  return { user: user - (since?.user ?? 0), system: 0 - (since?.system ?? 0) };
}

/** The times grow, because programs divide by the difference between two readings. */
function listCores({ machineUptime }: VirtualProcess): os.CpuInfo[] {
  const user = Math.floor(BUSY_SHARE * machineUptime);
  return Array.from({ length: CORE_COUNT }, () => ({
    model: 'Virtual CPU',
    speed: 2000,
    times: { user, nice: 0, sys: 0, idle: Math.floor(machineUptime) - user, irq: 0 },
  }));
}

/** Keeps the fields of this version of Node.js. */
function withZeros<Figures extends object>(figures: Figures): Figures {
  return Object.fromEntries(Object.keys(figures).map((name) => [name, 0])) as Figures;
}

/** Replaces a function for programs, if this version of Node.js has it. */
function replace<Args extends unknown[], Value>(
  target: object,
  name: string,
  answer: (owner: VirtualProcess, ...args: Args) => Value,
): void {
  const real = Reflect.get(target, name) as ((...args: Args) => Value) | undefined;
  if (!real) return;
  const read = (...args: Args): Value => {
    const owner = getCurrentProcess();
    return owner ? answer(owner, ...args) : real(...args);
  };
  // The functions of `os` convert to their value, as in `${os.freemem}`.
  const conversion = Symbol.toPrimitive in real && { [Symbol.toPrimitive]: read };
  Reflect.set(target, name, Object.assign(read, real, conversion));
}

export function installResources(): void {
  replace(os, 'cpus', listCores);
  replace(os, 'availableParallelism', () => CORE_COUNT);
  replace(os, 'loadavg', () => Array.from({ length: 3 }, () => BUSY_SHARE * CORE_COUNT));
  replace(os, 'totalmem', () => TOTAL_MEMORY);
  replace(os, 'freemem', () => FREE_MEMORY);
  replace(process, 'availableMemory', () => FREE_MEMORY);
  replace(process, 'constrainedMemory', () => 0);
  replace(process, 'memoryUsage', () => ({ ...MEMORY_USAGE }));
  replace(process.memoryUsage, 'rss', () => MEMORY_USAGE.rss);
  replace(process, 'cpuUsage', readCpuUsage);
  replace(process, 'threadCpuUsage', readCpuUsage);

  const noUsage = withZeros(process.resourceUsage());
  replace(process, 'resourceUsage', (owner) => ({
    ...noUsage,
    userCPUTime: readCpuUsage(owner).user,
    maxRSS: MEMORY_USAGE.rss / 1024,
  }));
  const emptyHeap = withZeros(v8.getHeapStatistics());
  replace(v8, 'getHeapStatistics', () => ({
    ...emptyHeap,
    total_heap_size: MEMORY_USAGE.heapTotal,
    total_physical_size: MEMORY_USAGE.heapTotal,
    total_available_size: HEAP_LIMIT - MEMORY_USAGE.heapUsed,
    used_heap_size: MEMORY_USAGE.heapUsed,
    heap_size_limit: HEAP_LIMIT,
    external_memory: MEMORY_USAGE.external,
  }));
}
