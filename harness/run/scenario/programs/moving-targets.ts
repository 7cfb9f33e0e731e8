/** Marks the faults whose targets depend on who leads a real cluster when they start. */
import { targetsLinks, targetsNode } from '../../../base/effects.ts';
import type { NodeId } from '../../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent } from '../../../base/model/fault.ts';
import type { ScenarioBody } from '../../../base/model/scenario.ts';
import {
  FOLLOWER_TARGET_NAME,
  HALF_TARGET_NAME,
  LEADER_TARGET_NAME,
  REST_TARGET_NAME,
  type Topology,
} from '../../../catalogue/patterns/topology.ts';
import type { ScheduledFault } from '../fault-events.ts';

export type MovingTargets = Pick<FaultEvent, 'leaderInsteadOf' | 'follower'>;

/** @param faults all faults of the scenario, whose entries take turns among the followers */
export function findMovingTargets(
  fault: ScheduledFault,
  faults: readonly ScheduledFault[],
  { names, nodes, inTurn }: Topology,
  { groups, topology }: ScenarioBody,
): MovingTargets {
  if (!inTurn) return {};
  const selects = ({ spec }: ScheduledFault, name: string): boolean =>
    !(name in groups) && [spec.node, spec.from, spec.to].flat().includes(name);
  const leader = names.get(LEADER_TARGET_NAME)![0]!;
  const hasFollower = selects(fault, FOLLOWER_TARGET_NAME);
  const { node, from, to } = fault.spec;
  // In a list of fixed nodes, `leader` is a fixed node too.
  const isLeaderMoved = hasFollower || [node, from, to].includes(LEADER_TARGET_NAME);
  const hasLeader =
    (isLeaderMoved && selects(fault, LEADER_TARGET_NAME)) ||
    selects(fault, HALF_TARGET_NAME) ||
    selects(fault, REST_TARGET_NAME);
  const ofLeader = hasLeader ? { leaderInsteadOf: leader } : {};
  if (!hasFollower) return ofLeader;

  const stores: readonly NodeId[] = ('stores' in topology && topology.stores) || [];
  const others = nodes.filter((id) => id !== leader && !stores.includes(id)).reverse();
  const entries = faults.filter((other) => selects(other, FOLLOWER_TARGET_NAME)).map(({ path }) => path);
  const follower = {
    insteadOf: names.get(FOLLOWER_TARGET_NAME)![0]!,
    among: [...others, leader],
    turn: [...new Set(entries)].indexOf(fault.path),
  };
  return { ...ofLeader, follower };
}

/** Returns the targets that concern one effect of a fault, which may list several nodes. */
export function selectMovingTargets(targets: MovingTargets, effect: FaultEffect): MovingTargets {
  const { leaderInsteadOf, follower } = targets;
  if (!follower || targetsLinks(effect)) return targets;
  if (!targetsNode(effect)) return {};
  if (effect.node === follower.insteadOf) return { follower };
  return effect.node === leaderInsteadOf ? { leaderInsteadOf } : {};
}
