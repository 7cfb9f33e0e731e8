/**
 * Describes how a system recovers from a crash. `tune` uses this to predict the failover time without a
 * trace.
 */
import type { Ms } from '../../../base/model/cluster.ts';

/** What a system does after a crash, and how long that takes. */
export interface CrashRecovery {
  /** What crashes, as reports word it, such as "a consumer". */
  readonly who: string;
  /** Who watches it, such as "the group coordinator". */
  readonly watcher?: string;
  /** What happens after the crash is detected, such as "its partitions are reassigned". */
  readonly next: string;
  /** The kind of failure that the system detects, such as "a hang" (default: "a silent failure"). */
  readonly after?: string;
  /** The service that a lease holder must reach to renew its lease, such as "the API server". */
  readonly needs?: string;
  /** If `takes` includes an election, a sentence about what a split vote adds. `takes` assumes none. */
  readonly splitVote?: string;
  /** Set if a successor has to win an election, whose messages `takes` omits. */
  readonly election?: Election;
  /**
   * Returns the time from the last heartbeat until the recovery is complete (default: the detection time).
   * @param detectionTime samples the detection time; each call stands for a different observer
   * @param luck returns a new random number between 0 and 1 on each call
   */
  takes?(detectionTime: () => Ms, luck: () => number, values: Readonly<Record<string, number>>): Ms;
}

export interface Election {
  /** The round trips in a row until a candidate has won. */
  readonly roundTrips: number;
  /** Set if a candidate starts again unless each round trip ends within a follower's timeout. */
  readonly timesOut?: true;
}

/** A candidate asks for pre-votes first, and then for votes. */
const ELECTION_WITH_PRE_VOTE: Election = { roundTrips: 2, timesOut: true };

/** A candidate that gets no majority tries again only when its election timer expires. */
export const RAFT_SPLIT_VOTE = 'Each split vote can add another election timeout.';

/**
 * Describes recovery by leader election in a cluster of three nodes. Each of the two survivors has its own
 * random timeout, and the first to expire wins the election.
 */
export function recoveryByElection(who: string, election: Election = ELECTION_WITH_PRE_VOTE): CrashRecovery {
  return {
    who,
    watcher: 'its followers',
    election,
    next: 'a successor is elected',
    splitVote: RAFT_SPLIT_VOTE,
    takes: (detectionTime) => Math.min(detectionTime(), detectionTime()),
  };
}
