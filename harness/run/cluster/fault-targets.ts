/** Chooses the nodes that `leader` and `follower` stand for when a fault starts. */
import { getCrashedNode, getStalledNode } from '../../base/effects.ts';
import type { NodeId } from '../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent, FollowerTarget } from '../../base/model/fault.ts';
import type { StruckNodes } from '../../trace/struck-nodes.ts';

/**
 * @param leader the current leader, if one is known
 * @param active the effects that have begun and not yet ended
 */
export function chooseStruckNodes(
  { leaderInsteadOf, follower }: FaultEvent,
  leader: NodeId | undefined,
  active: Iterable<FaultEffect>,
): StruckNodes {
  const struckFollower = follower && chooseFollower(follower, leader, active);
  return {
    ...(leaderInsteadOf !== undefined && leader !== undefined && { struck: leader }),
    ...(struckFollower !== undefined && { struckFollower }),
  };
}

/** If no follower runs, one that does not run is chosen, so that the fault still spares the leader. */
function chooseFollower(
  { among, turn }: FollowerTarget,
  leader: NodeId | undefined,
  active: Iterable<FaultEffect>,
): NodeId | undefined {
  const stopped = new Set(Array.from(active, (effect) => getCrashedNode(effect) ?? getStalledNode(effect)));
  const followers = among.filter((node) => node !== (leader ?? among.at(-1)));
  const running = followers.filter((node) => !stopped.has(node));
  const choices = running.length > 0 ? running : followers;
  return choices[turn % choices.length];
}
