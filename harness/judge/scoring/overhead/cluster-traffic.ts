/** Extrapolates from one link to a cluster. A link is one node monitoring another. */
import type { Traffic } from '../../../base/result.ts';

export type ClusterTopology = 'star' | 'all-to-all';

/** The cluster size that reports extrapolate to. */
export const EXAMPLE_NODES = 100;

/** In a star, one node monitors all others. */
export function linksIn(topology: ClusterTopology, nodes: number): number {
  return topology === 'star' ? nodes - 1 : nodes * (nodes - 1);
}

/** What all nodes together send per second. */
export interface ClusterTraffic extends Pick<Traffic, 'messages' | 'bytes' | 'wireBytes'> {
  readonly links: number;
}

/** undefined for the traffic of a heartbeat pattern, whose growth with the cluster depends on the pattern. */
export function clusterTraffic(
  { per, messages, bytes, wireBytes }: Traffic,
  topology: ClusterTopology,
  nodes: number,
): ClusterTraffic | undefined {
  if (per !== 'link') return undefined;
  const links = linksIn(topology, nodes);
  return { links, messages: links * messages, bytes: links * bytes, wireBytes: links * wireBytes };
}
