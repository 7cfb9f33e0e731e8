/** One suspicion with the heartbeats before it and its likely cause, as it is stored in results. */
import type { Ms, NodeId } from '../model/cluster.ts';

/**
 * The explanation of one false positive or one slow detection: the gap, its cause, and the heartbeats that
 * led up to it. If neither occurred, an incident describes an ordinary detection, or a gap that almost caused
 * a false positive.
 */
export interface Incident {
  readonly kind: 'false positive' | 'slow detection' | 'detection' | 'close call';
  readonly peer: NodeId;
  readonly observer: NodeId;
  /** The arrival time of the last heartbeat before the gap, measured from the start of the trace or trial. */
  readonly at: Ms;
  /** The configuration's timeout after that heartbeat; null if it is infinite or unknown. */
  readonly allowed: Ms | null;
  /** The length of the gap, from `at` to the next heartbeat; null if no heartbeat followed. */
  readonly silence: Ms | null;
  readonly interval: Ms;
  readonly cause: IncidentCause;
  /**
   * Set if the suspicion outlasted its allowance. From `from` to `until`, the peer was up, reachable and
   * still suspected. `heartbeats` is the number of heartbeats that arrived in that time, or null if unknown.
   */
  readonly persistence?: { readonly from: Ms; readonly until: Ms; readonly heartbeats: number | null };
  /** The heartbeats before the gap, in order. Empty if a protocol formed the opinion by itself. */
  readonly heartbeats: readonly IncidentHeartbeat[];
  /** Set for an observer. A `deadline` of null is then one that did not pass, and is unknown. */
  readonly hasUnknownDeadlines?: true;
}

/**
 * One heartbeat before an incident, and the gap that followed it. All times except `at` are measured from its
 * arrival.
 */
export interface IncidentHeartbeat {
  /** The arrival time, measured from the start of the trace or trial. */
  readonly at: Ms;
  /** The time after which the configuration would have suspected the peer; null if it never would have. */
  readonly deadline: Ms | null;
  /** The time until the next heartbeat arrived; null if none did. */
  readonly next: Ms | null;
  /** The number of heartbeats that were lost before the next arrival. */
  readonly lost: number;
  readonly met?: readonly HeartbeatObstacle[];
}

/** A pause or a partition that kept heartbeats from being sent, delivered or received. */
export interface HeartbeatObstacle {
  readonly what: 'observer paused' | 'peer paused' | 'link cut';
  readonly from: Ms;
  readonly until: Ms;
}

/** The reason why a gap was so long, or why a crash was detected so late. */
export type IncidentCause =
  | (HeartbeatObstacle & {
      /** The number of heartbeats in the same gap that were lost outside any pause or partition. */
      readonly alsoLost?: number;
    })
  /** `count` consecutive heartbeats were lost. */
  | { readonly what: 'lost'; readonly count: number }
  /**
   * The next heartbeat arrived `by` milliseconds later than usual. The delay arose at the sender (`sent
   * late`), in the network (`carried late`) or at an unknown place (`late`).
   */
  | { readonly what: 'sent late' | 'carried late' | 'late'; readonly by: Ms }
  /** The suspicion began during the warm-up, a crash or a fault, and outlasted its allowance. */
  | { readonly what: 'not trusted again' }
  /** The timeout expired before the next heartbeat was even due. */
  | { readonly what: 'not due' }
  /**
   * The detector's timeout grew because of an earlier long gap, which began at `at` and lasted `length`.
   * `before` is the timeout before that gap.
   */
  | {
      readonly what: 'learned';
      readonly at: Ms;
      readonly length: Ms;
      readonly before: Ms;
      /** The number of heartbeats after which the detector forgets the long gap. */
      readonly memory?: number;
    }
  /** The peer's process ended. With `restarted`, a new process sent the next heartbeat. */
  | { readonly what: 'restarted' | 'gone' }
  /** A protocol formed the opinion by itself, and no known event explains it. */
  | { readonly what: 'unknown' };
