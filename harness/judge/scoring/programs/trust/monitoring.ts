/** Tells whether a lasting suspicion may only mean that nobody monitors the peer any longer. */
import type { NodeId } from '../../../../base/model/cluster.ts';
import { asClusterSystem } from '../../../../base/subject.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import type { JudgedPair } from '../../checks/chaos-pairs.ts';
import { findServer } from '../watchers.ts';

/**
 * Whether the evidence leaves open who monitors the peer. A follower that monitors only its leader never
 * trusts a former leader again, and is right.
 */
export function mayBeUnmonitored(trial: RecordedTrial, pairs: readonly JudgedPair[], peer: NodeId): boolean {
  const { leaders = [], controllers = [] } = trial.product ?? {};
  const { roles = [], stores = [] } = asClusterSystem(trial.plan.pattern) ?? {};
  if (findServer(trial) !== undefined || stores.includes(peer)) return false;
  if (roles.length > 0) return leaders.length === 0 && (roles.includes('leader') || controllers.length === 0);
  const isFormerLeader = leaders.at(-1)?.node !== peer && leaders.some(({ node }) => node === peer);
  return isFormerLeader && !monitorsFollowers(trial, pairs);
}

/** Whether a log names a node that never led, or suspects one before it first led. */
function monitorsFollowers({ product }: RecordedTrial, pairs: readonly JudgedPair[]): boolean {
  const findFirstTerm = (peer: NodeId): number =>
    product?.leaders?.find(({ node }) => node === peer)?.at ?? Number.POSITIVE_INFINITY;
  return (
    (product?.reported ?? []).some(({ from }) => !Number.isFinite(findFirstTerm(from))) ||
    pairs.some(({ observation, opinion }) =>
      opinion.flips.some((at) => opinion.at(at) === 'suspect' && at < findFirstTerm(observation.link.from)),
    )
  );
}
