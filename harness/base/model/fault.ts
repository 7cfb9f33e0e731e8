/** What faults do: timed effects on nodes and links. */
import type { Link, Ms, NodeId } from './cluster.ts';

/**
 * What a fault does to the heartbeats on a link, beyond the link's normal delay. Several impairments of one
 * link add up.
 */
export interface LinkImpairment {
  readonly delay?: Ms;
  /** A random addition to the delay, drawn uniformly between −jitter and +jitter. */
  readonly jitter?: Ms;
  /** The probability that a packet is lost, independently of all others. A stream retransmits it. */
  readonly loss?: number;
  readonly cut?: PartitionMode;
  /** The bandwidth limit, in kilobytes (1000 bytes) per second. */
  readonly rate?: number;
  /** Set if the link resets every connection that carries a heartbeat. */
  readonly reset?: true;
  /** Random delays and duplicates, drawn independently for each heartbeat. The delays add up. */
  readonly draws?: readonly RandomImpairment[];
  readonly middlebox?: MiddleboxAction;
  /** Set if the impairment applies only while the client of the link has reported a connection as up. */
  readonly whileUp?: true;
}

/** What a load balancer, a proxy or a NAT does to TCP connections. None that it has touched works again. */
export type MiddleboxAction =
  /** Takes over open and new connections. `close` sends a FIN, and `hang` only acknowledges data. */
  | { readonly does: 'close' | 'hang' }
  /** Answers new connections with 502, or refuses them if the link has carried no plain HTTP. */
  | { readonly does: 'bad-gateway' }
  /** Drops all further packets of the connections that are open. */
  | { readonly does: 'forget' }
  /** Forgets each connection that has carried no packet for `idle`. */
  | { readonly does: 'expire'; readonly idle: Ms }
  /** Sends a FIN to both ends of each connection that has carried no data for `idle`. */
  | { readonly does: 'close-idle'; readonly idle: Ms }
  /** Lets `skip` messages pass, delivers half of the next one, and then ends the open connections. */
  | { readonly does: 'truncate'; readonly ending: ConnectionEnding; readonly skip?: number };

export type ConnectionEnding = 'reset' | 'close' | 'forget';

/** What a middlebox has done to a connection. After any of these, it carries nothing more. */
export type ConnectionFate = ConnectionEnding | 'hang';

/**
 * How a partition treats heartbeats: `drop` discards them, `retransmit` loses their packets until TCP gets one
 * through, `hold` delivers them in a burst after the heal, and `refuse` closes and refuses connections.
 */
export type PartitionMode = 'drop' | 'retransmit' | 'hold' | 'refuse';

/** A delay or a duplicate that hits a random fraction of the heartbeats on a link. */
export interface RandomImpairment {
  /** Whether the heartbeat itself is delayed, or a copy of it is delivered later. */
  readonly adds: 'delay' | 'copy';
  /** The fraction of heartbeats that are affected, from 0 to 1. */
  readonly share: number;
  /** The distribution of the delay, in the syntax of `parseDistribution`. */
  readonly law: string;
}

/**
 * One thing that a fault does to a cluster. `effects.ts` interprets effects for planning, scoring and
 * reports.
 */
export type FaultEffect =
  | {
      readonly kind: 'impairment';
      readonly links: readonly Link[];
      readonly impairment: LinkImpairment;
      /** Set if each link is impaired independently. By default, all of the links fail together. */
      readonly independent?: true;
    }
  /**
   * The node crashes. The crash comes up to one heartbeat interval later than planned, unless `exact` is set.
   * Peers see the node's sockets close, unless `silent` makes the crash a host failure. If `grace` is set,
   * the node is first asked to shut down, and is killed after that much time. It is asked with SIGTERM, or
   * with `callsClose`, by a call of the function that its `client` or `server` has returned.
   */
  | {
      readonly kind: 'down';
      readonly node: NodeId;
      readonly exact?: true;
      readonly silent?: true;
      readonly grace?: Ms;
      /** With `if-returned`, a node without that function gets SIGTERM, and close() itself is not under test. */
      readonly callsClose?: true | 'if-returned';
      /** Set if the node's directory is emptied before the restart. */
      readonly losesState?: true;
    }
  /** With `asleep`, the node's monotonic clock and its network stop too. */
  | { readonly kind: 'paused'; readonly node: NodeId; readonly asleep?: true }
  /** One of the node's processes is killed, while its other processes keep running. */
  | { readonly kind: 'process'; readonly node: NodeId; readonly process: string }
  | { readonly kind: 'stalled'; readonly node: NodeId }
  | { readonly kind: 'busy'; readonly cores: number }
  /** The node handles each message and timer after a delay drawn from the distribution `law`. */
  | { readonly kind: 'slow'; readonly node: NodeId; readonly law: string }
  /**
   * The node's clock is wrong. It jumps forward by `ahead` milliseconds until the effect ends. It also drifts
   * by `ppm` parts per million, and keeps the accumulated drift afterwards.
   */
  | { readonly kind: 'clock'; readonly node: NodeId; readonly ahead: Ms; readonly ppm: number }
  /** The node's wall clock is `by` milliseconds ahead, or behind if negative. Its timers are not affected. */
  | { readonly kind: 'wall-clock'; readonly node: NodeId; readonly by: Ms }
  | ({ readonly kind: 'traffic'; readonly node: NodeId } & ApplicationTraffic)
  /** The application calls a function of its client. */
  | { readonly kind: 'call'; readonly node: NodeId; readonly callee: Callee }
  /** The server ends each of its event streams in order, but in the middle of an event. */
  | { readonly kind: 'cut-event'; readonly node: NodeId }
  | ({ readonly kind: 'page'; readonly node: NodeId } & PageFault);

/**
 * The name of an offered function, or its position from 1, counted round. The name `close` means the function
 * that the client has returned.
 */
export type Callee = string | number;

/** What a browser does to a client that runs in a page. */
export interface PageFault {
  /** A frozen page is also hidden. `offline` only tells the page, and leaves its link to another effect. */
  readonly condition: 'hidden' | 'frozen' | 'offline';
  /** For a hidden page: the time from hiding to one of the wake-ups of its throttled timers (default: 0). */
  readonly wakeUp?: Ms | undefined;
}

/** The application messages that a node sends on its connections, besides its heartbeats. */
export interface ApplicationTraffic {
  /** The size of each message. */
  readonly bytes: number;
  /** The steady rate, in messages per second. 0 if the node sends only the burst. */
  readonly perSecond: number;
  /** The number of messages that are sent at once when the traffic starts. */
  readonly burst: number;
}

/**
 * An effect with its start and end time. Planning turns each fault into fault events before the trial starts.
 */
export interface FaultEvent {
  readonly fault: string;
  readonly from: Ms;
  /** The time at which the effect ends; Infinity if it lasts until the end of the trial. */
  readonly until: Ms;
  readonly effect: FaultEffect;
  /**
   * Set if the fault targets the leader of a real system, which is unknown during planning. The plan names
   * this node as a placeholder, and the effect moves to the current leader if there is a leader.
   */
  readonly leaderInsteadOf?: NodeId;
  /** Set if the fault targets a follower of a real system, which is unknown during planning too. */
  readonly follower?: FollowerTarget;
}

/** How a follower is chosen when a fault starts. */
export interface FollowerTarget {
  /** The placeholder that the plan names. In a recorded trial, it is the node that was struck. */
  readonly insteadOf: NodeId;
  /** The nodes that are no stores. The last counts as the leader while none is known. */
  readonly among: readonly NodeId[];
  /** The position of the fault's entry among those that target a follower. */
  readonly turn: number;
}
