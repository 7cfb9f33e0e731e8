/**
 * Finds pairs in which the observer should monitor the peer but never heard from it. Such pairs have no
 * observation, so no metric covers them.
 */
import { getPartitionedLinks } from '../base/effects.ts';
import type { Ms } from '../base/model/cluster.ts';
import { intersectSpans, mergeSpans, subtractSpans } from './timeline.ts';
import type { NodeHistory, RecordedTrial, SilentPair } from './trace.ts';

/** The most observer-peer pairs to check. In a very large cluster, only the first observers are checked. */
export const MAX_CHECKED_PAIRS = 1e6;
const MAX_COLLECTED_PAIRS = 1000;
/** The number of pairs to return, which is enough for a message to the user. */
const MAX_REPORTED_PAIRS = 4;

/**
 * Returns a few pairs in which the observer never heard from a peer that it monitors, longest silence first.
 * @param isUnheard whether an observer monitors a peer but received no sign of life from it
 */
export function findSilentPairs(
  { plan, nodes, faultRecords }: Pick<RecordedTrial, 'plan' | 'nodes' | 'faultRecords'>,
  isUnheard: (observer: number, peer: number) => boolean,
): SilentPair[] {
  // Heartbeats may be relayed, so a partition of any link can explain a silence.
  const partitions = faultRecords
    .filter(({ faultEvent }) => getPartitionedLinks(plan.faultEvents[faultEvent]!.effect).length > 0)
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] }));
  const longestHealthy = (observer: NodeHistory, peer: NodeHistory): Ms =>
    subtractSpans(
      intersectSpans(observer.lives, peer.lives),
      mergeSpans([...partitions, ...observer.stalls, ...peer.stalls]),
    )
      .map(({ from, until }) => until - from)
      .reduce((a, b) => Math.max(a, b), 0);

  const silentPairs: SilentPair[] = [];
  const observers = Math.min(nodes.length, MAX_CHECKED_PAIRS / nodes.length);
  for (let observer = 0; observer < observers && silentPairs.length < MAX_COLLECTED_PAIRS; observer++) {
    for (let peer = 0; peer < nodes.length; peer++) {
      if (peer === observer || !isUnheard(observer, peer)) continue;
      const silence = longestHealthy(nodes[observer]!, nodes[peer]!);
      if (silence > 0) silentPairs.push({ from: nodes[peer]!.id, to: nodes[observer]!.id, silence });
    }
  }
  return silentPairs.sort((a, b) => b.silence - a.silence).slice(0, MAX_REPORTED_PAIRS);
}
