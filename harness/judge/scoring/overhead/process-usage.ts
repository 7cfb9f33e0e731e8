/** Defines the CPU utilization and the memory of the nodes' processes, from their usage samples. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Figures } from '../../../base/result/row.ts';
import { EMPTY_ESTIMATE } from '../../../base/result/values.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import type { NodeHistory, ResourceUsageSample } from '../../../trace/trace.ts';

export interface ProcessUsage {
  cpuUs: number;
  /** The wall-clock time over which `cpuUs` was measured, summed over all nodes. */
  elapsed: Ms;
  /** The peak resident memory of any single node. */
  memoryKb: number;
}

/** Measures CPU time between the first and the last sample of each incarnation, and memory in all samples. */
export function measureProcessUsage(nodes: readonly NodeHistory[]): ProcessUsage {
  const total = { cpuUs: 0, elapsed: 0, memoryKb: 0 };
  for (const node of nodes) {
    for (const { rssKb } of node.usage) total.memoryKb = Math.max(total.memoryKb, rssKb);
    for (const [first, last] of listFirstAndLastSamples(node)) {
      total.cpuUs += last.cpuUs - first.cpuUs;
      total.elapsed += last.at - first.at;
    }
  }
  return total;
}

/** Returns the first and the last usage sample of each incarnation that has at least two. */
export function listFirstAndLastSamples({
  lives,
  usage,
}: NodeHistory): (readonly [first: ResourceUsageSample, last: ResourceUsageSample])[] {
  return lives.flatMap(({ incarnation }) => {
    const samples = usage.filter((sample) => sample.incarnation === incarnation);
    return samples.length < 2 ? [] : [[samples[0]!, samples.at(-1)!] as const];
  });
}

export function addProcessUsage(a: ProcessUsage, b: ProcessUsage): ProcessUsage {
  return {
    cpuUs: a.cpuUs + b.cpuUs,
    elapsed: a.elapsed + b.elapsed,
    memoryKb: Math.max(a.memoryKb, b.memoryKb),
  };
}

/** Returns the mean CPU utilization of a node, as a share of one core. */
export function computeCpuUtilization({ cpuUs, elapsed }: ProcessUsage): Estimate {
  return elapsed === 0 ? EMPTY_ESTIMATE : { value: cpuUs / 1000 / elapsed };
}

/** Returns the peak resident memory of a node, in MB. */
export function computePeakMemory({ memoryKb }: ProcessUsage): Estimate {
  return memoryKb === 0 ? EMPTY_ESTIMATE : { value: memoryKb / 1024 };
}

/** Returns the CPU utilization and memory for a row. Undefined unless both were measured. */
export function summarizeProcessUsage(usage: ProcessUsage | undefined): Figures['processes'] {
  if (!usage) return undefined;
  const cpuShare = computeCpuUtilization(usage).value;
  const megabytes = computePeakMemory(usage).value;
  if (cpuShare === null || megabytes === null) return undefined;
  return { cpuShare, megabytes, seconds: usage.elapsed / 1000 };
}

/** Pools the CPU utilization and memory of several rows. Undefined unless all of the rows have them. */
export function poolProcessUsage(parts: readonly Figures['processes'][]): Figures['processes'] {
  if (parts.length === 0 || !parts.every((part) => part !== undefined)) return undefined;
  const usages = parts.map(({ cpuShare, megabytes, seconds }) => ({
    cpuUs: cpuShare * seconds * 1e6,
    elapsed: seconds * 1000,
    memoryKb: megabytes * 1024,
  }));
  return summarizeProcessUsage(usages.reduce(addProcessUsage));
}
