/** Refuses a scenario whose fault events would exhaust the memory, before any of them is listed. */
import { getMeanTime } from '../../base/model/scenario.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { ValidationProblem } from '../../base/util/problems.ts';
import type { Topology } from '../../catalogue/patterns/topology.ts';
import { listScheduleLevels, resolveFaultTargets, type ScheduledFault } from './fault-events.ts';
import { estimateOccurrences, findShiftableCrashNode } from './fault-times.ts';

/** The most occurrences of all faults on all targets in one trial. A run needs about 2 KB for each. */
export const MAX_OCCURRENCES_PER_TRIAL = 1_000_000;
/** The most crashes in all trials of a scenario. Their times are drawn together, to spread them evenly. */
export const MAX_CRASHES_PER_SCENARIO = 20_000_000;

export function findPlanSizeProblems(
  faults: readonly ScheduledFault[],
  topology: Topology,
  trials: number,
): ValidationProblem[] {
  const counted = faults.map((fault) => ({ fault, count: estimateEvents(fault, topology) }));
  const total = sumBy(counted, ({ count }) => count);
  if (total > MAX_OCCURRENCES_PER_TRIAL) {
    const largest = counted.reduce((a, b) => (b.count > a.count ? b : a));
    const message = `the faults occur ${total} times in a trial, counting each target, but the limit is ${MAX_OCCURRENCES_PER_TRIAL}`;
    const fix =
      'use a longer period, fewer targets, or shorter phases and more trials; a simulated star can also `sample` its senders';
    return [{ path: largest.fault.path, message, fix }];
  }
  const crashes = sumBy(counted, ({ fault, count }) => (isShiftableCrash(fault) ? count : 0));
  if (trials * crashes <= MAX_CRASHES_PER_SCENARIO) return [];
  const message = `${trials} trials have ${trials * crashes} crashes, but the limit is ${MAX_CRASHES_PER_SCENARIO}`;
  const fix = `run at most ${Math.floor(MAX_CRASHES_PER_SCENARIO / crashes)} trials`;
  return [{ path: ['trials'], message, fix }];
}

function isShiftableCrash({ sample }: ScheduledFault): boolean {
  return sample.some(({ effect }) => findShiftableCrashNode(effect) !== undefined);
}

function estimateEvents(fault: ScheduledFault, topology: Topology): number {
  const { spec, phase, definition, sample, sampleLength } = fault;
  const levels = listScheduleLevels(fault).map((level) => level.spec);
  // One occurrence can have many effects, as `flapping` has. The sample is that of the longest occurrence.
  const share = typeof spec.for === 'object' ? Math.min(1, getMeanTime(spec.for) / sampleLength) : 1;
  const perTarget = estimateOccurrences(levels, phase.until - phase.from) * Math.ceil(share * sample.length);
  const takesTurns = topology.inTurn === true && spec.node === 'senders';
  // The plan joins the events of a fault that impairs its links once.
  const isJoined = definition.target === 'link' && perTarget === 1;
  return takesTurns || isJoined ? perTarget : perTarget * resolveFaultTargets(fault, topology, []).length;
}
