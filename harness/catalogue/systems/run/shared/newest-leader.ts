/** Finds the current leader, although a deposed leader or a restarted member may still name an earlier one. */
import type { Endpoint, Member } from './define.ts';

/** Whom a member takes for the leader. */
export interface LeaderView {
  readonly leader: Endpoint;
  /** Grows with each failover: a config epoch, an election term or a timeline. */
  readonly epoch: number;
}

/**
 * Asks all members, and returns the leader of the highest epoch. Rejects if fewer than half of them answer, because the
 * others may have elected a new one.
 * @param viewOf resolves with undefined if the member answers, but names no leader
 */
export async function findNewestLeader(
  all: readonly Member[],
  viewOf: (member: Member) => Promise<LeaderView | undefined>,
): Promise<Endpoint> {
  const replies = await Promise.allSettled(all.map(viewOf));
  const answers = replies.filter((reply) => reply.status === 'fulfilled').map(({ value }) => value);
  if (2 * answers.length < all.length) throw replies.find((reply) => reply.status === 'rejected')!.reason;
  const [newest] = answers.filter((view) => view !== undefined).toSorted((a, b) => b.epoch - a.epoch);
  if (!newest) throw new Error('no node reports a leader');
  return newest.leader;
}
