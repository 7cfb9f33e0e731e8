/**
 * Describes what randomly timed faults could have done in a trial. The CI of a run without false positives
 * must allow for faults that happened not to occur.
 */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { type FaultSpec, getMeanTime, type Scenario } from '../../../base/model/scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { findMax, sumBy } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';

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

function countAffectedPairs({ node, from, to }: FaultSpec, plan: TrialPlan): number {
  const { nodes, links } = plan;
  const isTargeted = (names: FaultSpec['node'], id: NodeId): boolean => isFaultTarget(names, id, plan);
  if (node === undefined)
    return links.filter((link) => isTargeted(from, link.from) && isTargeted(to, link.to)).length;
  const targeted = nodes.filter(({ id }) => isTargeted(node, id));
  return Math.max(
    0,
    ...targeted.map(({ id }) => links.filter((link) => link.from === id || link.to === id).length),
  );
}

/** A name that is not a node ID is a group, which could contain any node. */
export function isFaultTarget(names: FaultSpec['node'], id: NodeId, { nodes }: TrialPlan): boolean {
  const isNode = (name: string): boolean => nodes.some((node) => node.id === name);
  return names === undefined || [names].flat().some((name) => name === id || !isNode(name));
}

/** Returns the faults whose state at the time of a crash depends on the seed. */
export const listChanceFaults = memoizeWeak((scenario: Scenario): readonly FaultSpec[] =>
  [...scenario.background, ...scenario.phases.flatMap(({ faults }) => faults)].filter((spec) => {
    if (CRASH_FAULTS.includes(spec.fault)) return false;
    // A shift of under one interval matters only to a crash that meets the fault.
    if (spec.staggered === 'together' && isActiveAtCrashes(spec, scenario)) return true;
    return findMeanPeriod(spec) !== undefined || typeof spec.for === 'object';
  }),
);

function isActiveAtCrashes(spec: FaultSpec, { background, phases }: Scenario): boolean {
  const hasCrashes = (faults: readonly FaultSpec[]): boolean =>
    faults.some(({ fault }) => CRASH_FAULTS.includes(fault));
  return (
    background.includes(spec) || phases.some(({ faults }) => faults.includes(spec) && hasCrashes(faults))
  );
}

export function getMeanFaultDuration(spec: FaultSpec): Ms {
  return spec.fault === 'burst-loss' && spec.for === undefined ? Number(spec['bad']) : getMeanTime(spec.for);
}

/** A fault that may hold back the last heartbeats of a crashed sender, or pause their observer. */
export interface DelayingFault {
  readonly duration: Ms;
  /** The share of the time in which it is active. */
  readonly share: number;
}

/** Returns the faults that a scenario's crashes meet only by chance. */
export function listDelayingFaults(scenario: Scenario): DelayingFault[] {
  return listChanceFaults(scenario).flatMap((spec) => {
    const period = findMeanPeriod(spec);
    if (period === undefined || spec.node === 'senders' || !isActiveAtCrashes(spec, scenario)) return [];
    const duration = getMeanFaultDuration(spec);
    return { duration, share: duration / period };
  });
}

/** One random duration in twenty is longer than this many times its mean. */
const LONG_OCCURRENCE_FACTOR = 3;

/**
 * Describes one long occurrence of a fault with a random duration. A run with few occurrences often has none,
 * so the upper bounds of its detection times allow for one.
 */
export function describeLongOccurrence(scenario: Scenario): DelayingFault {
  const random = listChanceFaults(scenario).filter(
    (spec) => typeof spec.for === 'object' && spec.node !== 'senders',
  );
  const duration = LONG_OCCURRENCE_FACTOR * findMax([0, ...random.map(getMeanFaultDuration)]);
  const scoredTime = scenario.trials * sumBy(scenario.phases, (phase) => (phase.score ? phase.for : 0));
  return { duration, share: Math.min(1, duration / scoredTime) };
}

/** Returns the mean period of a fault that starts at random times, and undefined for any other. */
export function findMeanPeriod(spec: FaultSpec): Ms | undefined {
  if (typeof spec.every === 'object') return spec.every.mean;
  if (spec.staggered === true) return spec.every;
  return spec.fault === 'burst-loss' ? Number(spec['good']) + Number(spec['bad']) : undefined;
}
