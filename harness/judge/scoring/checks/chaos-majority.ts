/** Finds when faults cut a node off from the majority that many protocols need to declare a peer dead. */
import { getCrashedNode, getPartitionedLinks, getStalledNode } from '../../../base/effects.ts';
import type { Link, NodeId } from '../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../base/model/fault.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/**
 * Returns the spans in which the observer of a link reaches no majority of the cluster, given that its peer
 * is dead. The loss of the peer alone never counts, so that a cluster of two nodes is judged too.
 */
export function findMinoritySpans({ plan, faultRecords }: RecordedTrial, link: Link): TimeSpan[] {
  const outages = faultRecords.map(({ faultEvent, began, ended }) => ({
    from: began[0],
    until: ended[1],
    nodes: listLostNodes(plan.faultEvents[faultEvent]!.effect, link.to).filter(
      (node) => node !== link.from && node !== link.to,
    ),
  }));
  const changes = [...new Set(outages.flatMap(({ from, until }) => [from, until]))].sort((a, b) => a - b);
  const size = plan.nodes.length;
  return mergeSpans(
    changes.slice(1).flatMap((until, i) => {
      const from = changes[i]!;
      const active = outages.filter((outage) => outage.from <= from && from < outage.until);
      const lost = new Set(active.flatMap(({ nodes }) => nodes)).size;
      return lost > 0 && size - 1 - lost <= size / 2 ? [{ from, until }] : [];
    }),
  );
}

/** Returns the nodes with which an effect keeps the observer from exchanging messages. */
function listLostNodes(effect: FaultEffect, observer: NodeId): NodeId[] {
  const stopped = getCrashedNode(effect) ?? getStalledNode(effect);
  if (stopped !== undefined) return [stopped];
  return getPartitionedLinks(effect)
    .filter(({ from, to }) => from === observer || to === observer)
    .flatMap(({ from, to }) => [from, to]);
}
