import type { Ms } from '../../base/model/cluster.ts';

/**
 * Returns the CPU time that this process has used. Measurements are limited by CPU time because, on a busy
 * machine, a wall-time limit would end them at random.
 */
export function getProcessCpuTime(): Ms {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Leaves out the compiler's threads, and the time in which this thread waited for a CPU. */
export function getThreadCpuTime(): Ms {
  // Linux updates a thread's time only at a tick of the scheduler, such as every 4 ms, or when asked for this.
  process.cpuUsage();
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}
