/**
 * Finds the current leader of a cluster, even if a deposed leader or a restarted node still names an earlier
 * leader.
 */
import type { Endpoint } from './define.ts';

/** The leader according to one node. */
export interface ReportedLeader {
  readonly leader: Endpoint;
  /** A number that increases with each failover: a config epoch, an election term or a timeline. */
  readonly epoch: number;
}

/**
 * Asks all nodes, and returns the leader with the highest epoch. Rejects if fewer than half of the nodes
 * respond, because the others may have elected a new leader.
 * @param fetchView resolves with undefined if the node responds but names no leader
 */
export async function findNewestLeader<Node>(
  nodes: readonly Node[],
  fetchView: (node: Node) => Promise<ReportedLeader | undefined>,
): Promise<Endpoint> {
  const replies = await Promise.allSettled(nodes.map(fetchView));
  const answers = replies.filter((reply) => reply.status === 'fulfilled').map(({ value }) => value);
  if (2 * answers.length < nodes.length) throw replies.find((reply) => reply.status === 'rejected')!.reason;
  const [newest] = answers.filter((view) => view !== undefined).toSorted((a, b) => b.epoch - a.epoch);
  if (!newest) throw new Error('no node reports a leader');
  return newest.leader;
}
