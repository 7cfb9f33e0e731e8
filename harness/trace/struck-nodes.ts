/** Moves a fault from the placeholders of its plan to the nodes that it struck. */
import { moveEffectToNode, targetsNode } from '../base/effects.ts';
import type { FaultEvent } from '../base/model/fault.ts';
import type { FaultStartOrEnd } from './trace.ts';

export type StruckNodes = Pick<FaultStartOrEnd, 'struck' | 'struckFollower'>;

/** The struck nodes become the placeholders, so that the event can be moved again when it is replayed. */
export function moveToStruckNodes(event: FaultEvent, { struck, struckFollower }: StruckNodes): FaultEvent {
  const { leaderInsteadOf = '', follower } = event;
  let { effect } = event;
  if (struck !== undefined) effect = moveEffectToNode(struck, effect, leaderInsteadOf);
  if (follower && struckFollower !== undefined) {
    // On links, the leader has just swapped places with its placeholder.
    const isSwapped = !targetsNode(effect) && struck === follower.insteadOf;
    effect = moveEffectToNode(struckFollower, effect, isSwapped ? leaderInsteadOf : follower.insteadOf);
  }
  return {
    ...event,
    effect,
    ...(struck !== undefined && { leaderInsteadOf: struck }),
    ...(follower && struckFollower !== undefined && { follower: { ...follower, insteadOf: struckFollower } }),
  };
}
