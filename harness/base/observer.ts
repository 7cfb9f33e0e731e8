/** The interfaces of a detector that is one instance for all peers. `candidates/observers/` runs it. */
import type { Ms, NodeId } from './model/cluster.ts';

// biome-ignore lint/suspicious/noExplicitAny: the user's class knows what it has stored
type StoredValue = any;

/** Watches all peers of one node, with its own timers and promises, as production code does. */
export interface Observer {
  /** Called for each heartbeat that arrives. Without this method, the peers send none. */
  heartbeat?(peer: NodeId): unknown;
  /** For an observer without events. flatline asks 50 times in each interval, so it may read a clock. */
  isSuspected?(peer: NodeId): boolean;
}

/**
 * What an observer knows about its cluster, and how it probes and reports. A peer counts as suspected until its
 * first heartbeat, reply or report.
 */
export interface ObserverContext {
  /** The nodes to watch. */
  readonly peers: readonly NodeId[];
  /** The nominal heartbeat interval. */
  readonly interval: Ms;
  /** Reports that a peer is suspected. */
  readonly suspect: (peer: NodeId) => void;
  /** Reports that a peer is trusted. */
  readonly trust: (peer: NodeId) => void;
  /**
   * Sends a ping, and resolves on its reply. If either is lost, it stays pending until `signal` rejects it with
   * its reason.
   */
  readonly ping: (peer: NodeId, options?: { readonly signal?: AbortSignal | undefined }) => Promise<void>;
  /** Plain data that survives a restart of the observer's node, as in a database. `get` and `set` copy. */
  readonly store: Map<string | number, StoredValue>;
}

/** What an observer has done in its rehearsal: a short simulation on a perfect network, before a run is planned. */
export interface ObserverTraits {
  readonly takesHeartbeats: boolean;
  /** The times from a peer's last sign of life to its suspicion. Null if it never suspected a crashed peer. */
  readonly timeout: { readonly shortest: Ms; readonly longest: Ms; readonly afterOutage: Ms | null } | null;
  /** The heartbeats or replies that leave a new or recovered peer suspected. */
  readonly probation: number;
  /** The longest delay of the timers that it sets when it starts, such as the period of a sweep. */
  readonly period: Ms;
  /** For a prober whose own schedule is far from the heartbeat interval: the time between two pings of a peer. */
  readonly ownPingPeriod?: Ms;
  /** For a prober: the longest pause of a peer that caused no suspicion. */
  readonly toleratedPause?: Ms;
}
