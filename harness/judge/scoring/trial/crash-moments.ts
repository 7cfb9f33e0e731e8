/**
 * Finds the crashes that share a moment. If a randomly timed fault hits several links at once, such crashes meet
 * the same state of the network, and are one sample of it. Otherwise each crash is a sample.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultSpec } from '../../../base/model/scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { faults } from '../../../catalogue/faults/index.ts';
import { getMeanFaultDuration, isFaultTarget, listChanceFaults } from './random-faults.ts';

/** Returns the mean duration of the longest such fault, or undefined if the scenario has none. */
export function findSharedFaultDuration(plan: TrialPlan): Ms | undefined {
  const shared = listChanceFaults(plan.scenario).filter((spec) => hitsSeveralLinks(spec, plan));
  return shared.length === 0 ? undefined : findMax(shared.map(getMeanFaultDuration));
}

/** Most faults have their own times on each link or node. A user's fault of links may not, so it counts. */
function hitsSeveralLinks({ fault, node, from, to, staggered }: FaultSpec, plan: TrialPlan): boolean {
  const definition = Object.hasOwn(faults, fault) ? faults[fault as keyof typeof faults] : undefined;
  const hasCommonTimes = staggered === 'together' || definition?.target === 'host';
  const { links } = plan;
  if (node === undefined) {
    const hit = links.filter(
      (link) => isFaultTarget(from, link.from, plan) && isFaultTarget(to, link.to, plan),
    );
    return hit.length > 1 && (hasCommonTimes || definition?.together !== false);
  }
  if (hasCommonTimes) return links.length > 1;
  const senders = new Set(links.map((link) => link.from));
  const observers = links
    .map((link) => link.to)
    .filter((id) => (node === 'senders' ? senders.has(id) : isFaultTarget(node, id, plan)));
  return new Set(observers).size < observers.length;
}

/** Returns the index of the moment of each time at which a node crashes, or undefined if each crash is a sample. */
export function indexCrashMoments(plan: TrialPlan, crashTimes: readonly Ms[]): Map<Ms, number> | undefined {
  const duration = crashTimes.length > 0 ? findSharedFaultDuration(plan) : undefined;
  if (duration === undefined) return undefined;
  // Simultaneous crashes are spread over one interval.
  const length = plan.scenario.heartbeat.interval + duration;
  const moments = new Map<Ms, number>();
  let index = -1;
  let end = -Infinity;
  for (const time of crashTimes.toSorted((a, b) => a - b)) {
    if (time > end) {
      index++;
      end = time + length;
    }
    moments.set(time, index);
  }
  return moments;
}

/** Returns how many samples of the network the crashes at these times give. */
export function countCrashSamples(plan: TrialPlan, crashTimes: readonly Ms[]): number {
  const moments = indexCrashMoments(plan, crashTimes);
  return moments ? new Set(moments.values()).size : crashTimes.length;
}
