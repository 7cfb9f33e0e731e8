/** Time, nodes, links and opinions, and the kinds of cluster on which trials run. */

/** Milliseconds. A point in time is measured from the start of the trial or trace. */
export type Ms = number;

/** The source of time inside a cluster: real time in a live cluster, and virtual time in a simulated one. */
export interface Clock {
  now(): Ms;
  /**
   * Schedules `call` for `time`. It may run late, but never early. Returns a function that cancels the call.
   */
  at(time: Ms, call: () => void): () => void;
}

/** The name of a node, such as `n1`. A node is a process that sends heartbeats, observes others, or both. */
export type NodeId = string;

/** The one-way path that carries heartbeats from a peer to an observer. */
export interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** Returns the name of a link, as in `n1-n2`. */
export function linkName(link: Link): string {
  return `${link.from}-${link.to}`;
}

export function reverseLink({ from, to }: Link): Link {
  return { from: to, to: from };
}

/** How heartbeats travel: `oneshot` opens a connection for each, and `stream` keeps one open per link. */
export type Transport = 'oneshot' | 'stream';

/** An observer's opinion of a peer: it either trusts the peer or suspects that the peer is down. */
export type Opinion = 'trust' | 'suspect';

/**
 * An opinion, or `dead`. Detectors have two states, but protocols such as SWIM first suspect a peer and later
 * declare it dead.
 */
export type OpinionState = Opinion | 'dead';

/**
 * What the nodes of a cluster are: flatline's own processes (`live`), a simulation in virtual time
 * (`simulated`), or the processes of a real system (`real`).
 */
export type ClusterKind = 'live' | 'simulated' | 'real';

/** Where heartbeats come from: a cluster, or a recorded trace that is replayed. */
export type HeartbeatOrigin = ClusterKind | 'recorded';

/**
 * A feature that a cluster must support to run a fault, such as killing a node or reordering heartbeats. Live
 * clusters lack some of these features.
 */
export type ClusterCapability =
  | 'kill'
  | 'pause'
  | 'sleep'
  | 'process'
  | 'stall'
  | 'busy'
  | 'delay'
  | 'loss'
  | 'drop'
  | 'retransmit'
  | 'hold'
  | 'refuse'
  | 'bandwidth'
  | 'fine-bandwidth'
  | 'reset'
  | 'delay-law'
  | 'duplicate'
  | 'reorder'
  | 'slow'
  | 'clock'
  | 'wall-clock'
  | 'traffic'
  | 'middlebox'
  | 'while-up'
  | 'close-call'
  | 'call'
  | 'cut-event'
  | 'page';
