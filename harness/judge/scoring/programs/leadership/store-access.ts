/** Finds the periods in which the faults of a trial leave candidates free to get a lease from their store. */
import {
  getCrashedNode,
  getPartitionedLinks,
  getStalledNode,
  targetsLinks,
  targetsNode,
} from '../../../../base/effects.ts';
import type { NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import { asClusterSystem } from '../../../../base/subject.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { findUndisturbedSpans, listDisturbances, type MajoritySpan } from './majority.ts';

/** Returns the stores of a trial's system. Empty if it has none. */
export function getStores({ plan }: RecordedTrial): readonly NodeId[] {
  return asClusterSystem(plan.pattern)?.stores ?? [];
}

/**
 * Returns the spans in which no fault touches the stores, their `nodes` or the links between them, and no other
 * candidate can reach a store. A candidate whose requests arrive can keep the lease without ever learning of it.
 */
export function findStoreAccessSpans(trial: RecordedTrial): MajoritySpan[] {
  const stores = getStores(trial);
  const candidates = trial.plan.nodes.map(({ id }) => id).filter((node) => !stores.includes(node));
  const disturbances = listDisturbances(trial).map((disturbance) => ({
    ...disturbance,
    effect: omitLinksBetweenCandidates(disturbance.effect, stores),
  }));
  const findGroup = (effects: readonly FaultEffect[]): NodeId[] | undefined => {
    const present = candidates.filter((node) => !isOutOfReach(node, stores, effects));
    const isDisturbed = (node: NodeId): boolean =>
      effects.some((effect) => disturbsStoreAccess(effect, node, stores));
    return present.length === 0 || present.some(isDisturbed) ? undefined : [...stores, ...present];
  };
  return findUndisturbedSpans(disturbances, trial.end.end, findGroup).map((span) => ({
    ...span,
    nodes: span.nodes.filter((node) => !stores.includes(node)),
  }));
}

/** Whether an effect touches a candidate, a store, or a link between them. */
export function disturbsStoreAccess(effect: FaultEffect, node: NodeId, stores: readonly NodeId[]): boolean {
  const involved = [node, ...stores];
  if (targetsNode(effect)) return involved.includes(effect.node);
  if (!targetsLinks(effect)) return true;
  return effect.links.some(({ from, to }) => involved.includes(from) && involved.includes(to));
}

function omitLinksBetweenCandidates(effect: FaultEffect, stores: readonly NodeId[]): FaultEffect {
  if (!targetsLinks(effect)) return effect;
  const links = effect.links.filter(({ from, to }) => stores.includes(from) || stores.includes(to));
  return { ...effect, links };
}

function isOutOfReach(node: NodeId, stores: readonly NodeId[], effects: readonly FaultEffect[]): boolean {
  if (effects.some((effect) => (getCrashedNode(effect) ?? getStalledNode(effect)) === node)) return true;
  const cut = effects.flatMap((effect) => getPartitionedLinks(effect));
  return stores.every((store) => cut.some(({ from, to }) => from === node && to === store));
}
