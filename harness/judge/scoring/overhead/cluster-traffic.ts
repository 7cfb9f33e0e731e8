/** Extrapolates the traffic of one link to a whole cluster. A link is one node monitoring another. */
import type { Traffic } from '../../../base/result/row.ts';

export type ClusterTopology = 'star' | 'all-to-all';

/** The cluster size that reports extrapolate to. */
export const EXTRAPOLATED_CLUSTER_SIZE = 100;

/** Returns the number of links in a cluster. In a star, one node monitors all others. */
export function countClusterLinks(topology: ClusterTopology, nodes: number): number {
  return topology === 'star' ? nodes - 1 : nodes * (nodes - 1);
}

/** The traffic that all nodes of a cluster send per second. */
export interface ClusterTraffic extends Pick<Traffic, 'messages' | 'bytes' | 'wireBytes'> {
  readonly links: number;
}

/**
 * Extrapolates per-link traffic to a cluster. Returns undefined for a protocol, because each protocol's
 * traffic grows differently with the cluster size.
 */
export function extrapolateClusterTraffic(
  { per, messages, bytes, wireBytes }: Traffic,
  topology: ClusterTopology,
  nodes: number,
): ClusterTraffic | undefined {
  if (per !== 'link') return undefined;
  const links = countClusterLinks(topology, nodes);
  return { links, messages: links * messages, bytes: links * bytes, wireBytes: links * wireBytes };
}
