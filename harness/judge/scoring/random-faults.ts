/**
 * Describes what randomly timed faults could have done in a trial. The CI of a run without false positives
 * must allow for faults that happened not to occur.
 */

import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { type FaultSpec, getMeanTime } from '../../base/model/scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';

/** The faults that take a node down. They are ignored here because they cause no false positives. */
export const CRASH_FAULTS: readonly string[] = ['crash', 'shutdown'];

const listRandomFaults = memoizeWeak(({ scenario }: TrialPlan): readonly FaultSpec[] => {
  const scored = scenario.phases.filter(({ score }) => score);
  return [...scenario.background, ...scored.flatMap(({ faults }) => faults)].filter(
    ({ fault, every, staggered }) =>
      (staggered === true || typeof every === 'object') && !CRASH_FAULTS.includes(fault),
  );
});

/** Returns the longest mean duration of any randomly timed fault, or 0 if there are no such faults. */
export function findLongestRandomFaultDuration(plan: TrialPlan): Ms {
  const lengths = listRandomFaults(plan).map(({ for: length }) => getMeanTime(length));
  return Math.max(0, ...lengths);
}

/**
 * Returns the largest number of observer–peer pairs that a randomly timed fault could have hit at once. Only
 * faults that happened not to occur in this trial are considered.
 */
export function countMaxPairsAffectedByUnfiredFaults(plan: TrialPlan): number {
  const occurred = new Set(plan.faultEvents.map(({ fault }) => fault));
  const absent = listRandomFaults(plan).filter(({ fault }) => !occurred.has(fault));
  return Math.max(0, ...absent.map((spec) => countAffectedPairs(spec, plan)));
}

function countAffectedPairs({ node, from, to }: FaultSpec, { nodes, links }: TrialPlan): number {
  const isNode = (name: string): boolean => nodes.some(({ id }) => id === name);
  // A name that is not a node ID is a group, which could contain any node.
  const isTargeted = (names: string | string[] | undefined, id: NodeId): boolean =>
    names === undefined || [names].flat().some((name) => name === id || !isNode(name));
  if (node === undefined)
    return links.filter((link) => isTargeted(from, link.from) && isTargeted(to, link.to)).length;
  const targeted = nodes.filter(({ id }) => isTargeted(node, id));
  return Math.max(
    0,
    ...targeted.map(({ id }) => links.filter((link) => link.from === id || link.to === id).length),
  );
}
