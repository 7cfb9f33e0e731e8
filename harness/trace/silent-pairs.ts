/** Finds pairs in which the observer should watch the peer but never heard from it. They have no observation, so no metric covers them. */
import { linksCutBy } from '../base/effects.ts';
import type { Ms } from '../base/model.ts';
import { difference, intersection, union } from './timeline.ts';
import type { NodeHistory, RecordedTrial, SilentPair } from './trace.ts';

/** In a very large cluster, only the first observers are checked. */
export const MAX_CHECKED_PAIRS = 1e6;
const MAX_FOUND = 1000;
/** Enough for a message. */
const MAX_KEPT = 4;

/**
 * Returns a few of them, the longest silence first.
 * @param isUnheard whether an observer watches a peer and has no evidence of it
 */
export function findSilentPairs(
  { plan, nodes, faultRecords }: Pick<RecordedTrial, 'plan' | 'nodes' | 'faultRecords'>,
  isUnheard: (observer: number, peer: number) => boolean,
): SilentPair[] {
  // heartbeats may be relayed, so a cut on any link explains a silence
  const cuts = faultRecords
    .filter(({ faultEvent }) => linksCutBy(plan.faultEvents[faultEvent]!.effect).length > 0)
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] }));
  const longestHealthy = (observer: NodeHistory, peer: NodeHistory): Ms =>
    difference(intersection(observer.lives, peer.lives), union([...cuts, ...observer.stalls, ...peer.stalls]))
      .map(({ from, until }) => until - from)
      .reduce((a, b) => Math.max(a, b), 0);

  const found: SilentPair[] = [];
  const observers = Math.min(nodes.length, MAX_CHECKED_PAIRS / nodes.length);
  for (let observer = 0; observer < observers && found.length < MAX_FOUND; observer++) {
    for (let peer = 0; peer < nodes.length; peer++) {
      if (peer === observer || !isUnheard(observer, peer)) continue;
      const silence = longestHealthy(nodes[observer]!, nodes[peer]!);
      if (silence > 0) found.push({ from: nodes[peer]!.id, to: nodes[observer]!.id, silence });
    }
  }
  return found.sort((a, b) => b.silence - a.silence).slice(0, MAX_KEPT);
}
