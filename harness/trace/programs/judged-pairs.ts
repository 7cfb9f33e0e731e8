/** Decides which nodes of a cluster that declares `leads` owe an opinion of which others. */
import { getCrashedNode } from '../../base/effects.ts';
import type { NodeId } from '../../base/model/cluster.ts';
import type { FaultEvent } from '../../base/model/fault.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { asClusterSystem } from '../../base/subject.ts';
import type { RealSystemRecord, RecordedTrial } from '../trace.ts';

/**
 * A crash of less than this share of the allowance can end before any timeout does. A judgement call: without a
 * model, the share is a little less than the sum of the duration settings.
 */
const MIN_DETECTABLE_SHARE = 0.1;

type PairFilter = (node: number, peer: number) => boolean;

/**
 * Returns `watches` without the pairs that include a store, and without any pair if the logs say nothing about
 * peers.
 */
export function restrictToJudgedPairs(
  watches: PairFilter,
  plan: TrialPlan,
  product: RealSystemRecord | undefined,
): PairFilter {
  if (!product?.leadership) return watches;
  const isJudged = plan.nodes.map(({ id }) => isJudgedByPeers(id, { plan, product }));
  return (node, peer) => isJudged[node]! && isJudged[peer]! && watches(node, peer);
}

/** Whether other nodes owe an opinion of a node. */
export function isJudgedByPeers(
  node: NodeId,
  { plan, product }: Pick<RecordedTrial, 'plan' | 'product'>,
): boolean {
  const system = asClusterSystem(plan.pattern);
  return !(system?.lacksLog || system?.stores?.includes(node) || isLogUnmatched(plan, product));
}

/**
 * Whether a user's system has `log` and `leads`, and no line matched `log` although the faults gave a reason.
 * Its nodes then either do not monitor each other, or its patterns are wrong.
 */
export function isLogUnmatched(plan: TrialPlan, product: RealSystemRecord | undefined): boolean {
  const system = asClusterSystem(plan.pattern);
  if (system?.file === undefined || system.lacksLog || !product?.leadership || product.reported) return false;
  return system.stores ? plan.faultEvents.length > 0 : mustLogSuspicion(plan);
}

/**
 * Whether wrong patterns could be why no node seems to monitor another: no line matched `log`, and the
 * definition has neither a store nor roles that would explain it.
 */
export function isMonitoringUnknown({ plan, product }: Pick<RecordedTrial, 'plan' | 'product'>): boolean {
  const system = asClusterSystem(plan.pattern);
  if (!system || system.lacksLog || system.stores || system.roles.length > 0) return false;
  return product?.leadership !== undefined && !product.reported;
}

/**
 * Whether a trial without any logged suspicion points to wrong log patterns. A chaos trial does not: most of
 * its crashes are too short to detect, and its rule on detection judges the others. Nor does a quick restart.
 */
export function mustLogSuspicion(plan: TrialPlan): boolean {
  if (plan.scenario.chaos) return false;
  return plan.faultEvents.some(
    (event) => getCrashedNode(event.effect) !== undefined && !isQuickRestart(event, plan),
  );
}

/** Whether a fault is a crash that is too short to detect. */
export function isQuickRestart({ effect, from, until }: FaultEvent, { pattern }: TrialPlan): boolean {
  const shortest = MIN_DETECTABLE_SHARE * (pattern?.allowance?.duration ?? 0);
  return getCrashedNode(effect) !== undefined && until - from < shortest;
}
