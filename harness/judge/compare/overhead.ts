/**
 * Compares the CPU time and memory of detectors. Both vary between runs and machines, so only a change that is
 * beyond doubt and matters is listed. The limits are judgement calls.
 */
import type { DetectorOverhead } from '../../base/measured.ts';
import type { UnjudgedComparison } from './measures.ts';

interface ChangeLimit {
  readonly factor: number;
  readonly difference: number;
}

interface ChangeLimits {
  readonly nanoseconds: ChangeLimit;
  readonly bytes: ChangeLimit;
}

const REGRESSION: ChangeLimits = {
  nanoseconds: { factor: 10, difference: 1000 },
  bytes: { factor: 2, difference: 1000 },
};
/** A baseline keeps its figures unless they have moved by this much, so that noise makes no diff. */
const NOISE: ChangeLimits = {
  nanoseconds: { factor: 3, difference: 300 },
  bytes: { factor: 1.2, difference: 200 },
};

const CPU_TIME = { metric: 'cpu_per_heartbeat', label: 'CPU time per heartbeat', unit: 'us' } as const;
const MEMORY = { metric: 'memory_per_peer', label: 'memory per peer', unit: 'B' } as const;
const COMMON = { margin: 'rate', test: null, identical: false } as const;

/** Figures without a reference were measured by another method, and on an unknown machine. */
function isComparableOverhead({ cpuReference, isTooSlow }: DetectorOverhead): boolean {
  return cpuReference !== undefined || isTooSlow === true;
}

export function listOverheadChanges(
  a: DetectorOverhead | undefined,
  b: DetectorOverhead | undefined,
  { nanoseconds, bytes }: ChangeLimits = REGRESSION,
): UnjudgedComparison[] {
  if (!(a && b && isComparableOverhead(a) && isComparableOverhead(b)) || (a.isTooSlow && b.isTooSlow))
    return [];
  const before = a.cpuPerHeartbeat?.value ?? null;
  const after = b.cpuPerHeartbeat?.value ?? null;
  if (before === null || after === null) {
    const decided = b.isTooSlow ? 'worse' : 'better';
    const evidence = `the ${b.isTooSlow ? 'new' : 'old'} side is too slow to measure`;
    const times = { a: before && before / 1000, b: after && after / 1000 };
    return [{ ...CPU_TIME, ...COMMON, ...times, ratio: Number.NaN, decided, evidence }];
  }
  // The old time, as the new side's machine would have measured it.
  const scaled = (before * b.cpuReference!) / a.cpuReference!;
  const time = judgeChange(scaled, after, nanoseconds);
  const memory = judgeChange(a.memoryPerPeer?.value ?? null, b.memoryPerPeer?.value ?? null, bytes);
  const evidence = 'the old time is scaled to the speed of the new machine';
  return [
    ...(time ? [{ ...CPU_TIME, ...COMMON, ...time, a: scaled / 1000, b: after / 1000, evidence }] : []),
    ...(memory ? [{ ...MEMORY, ...COMMON, ...memory, evidence: 'the growth of the heap' }] : []),
  ];
}

function judgeChange(a: number | null, b: number | null, { factor, difference }: ChangeLimit) {
  if (a === null || b === null) return undefined;
  const low = Math.min(a, b);
  const high = Math.max(a, b);
  if (high < factor * low || high - low <= difference) return undefined;
  return { a, b, ratio: b / a, decided: b > a ? ('worse' as const) : ('better' as const) };
}

/** Returns the figures for a baseline. Those of a configuration that the run did not measure stay. */
export function mergeOverheads(
  stored: readonly DetectorOverhead[],
  measured: readonly DetectorOverhead[],
): DetectorOverhead[] {
  const merged = new Map(stored.map((entry) => [entry.label, entry]));
  for (const entry of measured.filter(isComparableOverhead)) {
    const earlier = merged.get(entry.label);
    if (!earlier || listOverheadChanges(earlier, entry, NOISE).length > 0) merged.set(entry.label, entry);
  }
  return [...merged.values()];
}
