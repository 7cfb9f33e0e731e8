/** Types for the events that flatline extracts from a system's log, such as suspicions of peers. */
import type { Ms } from '../../../base/model.ts';

/** The parser for a system's log. Most systems build it with `logLines()`. */
export interface SystemLogParser {
  /** The text that the system logs when it suspects a peer. Error messages quote this text. */
  readonly suspicion: string;
  /** How reports describe one suspicion and several suspicions (default: the system suspected a peer). */
  readonly means?: readonly [once: string, often: string];
  /** The name of the heartbeat interval setting. Set only if the system logs a line for each heartbeat. */
  readonly heartbeats?: string;
  /** Advice for each kind of slowness that a setting can fix, keyed by the `what` of a `slow` event. */
  readonly cures?: Readonly<Record<string, string>>;
  /** Set if the log reports failovers. A suspicion does not always lead to a failover. */
  readonly showsFailovers?: true;
  /**
   * A suspicion or trust pattern that does not capture the peer, if there is such a pattern. The system then
   * cannot be run live, because each node has a separate log and flatline could not tell which peer a line
   * means.
   */
  readonly nameless?: RegExp;
  /** Set if no line reports that a peer is trusted again, so the duration of a suspicion is unknown. */
  readonly lacksTrust?: true;
  /**
   * Patterns for leader elections. An election that starts while a leader is known implies a suspicion, even
   * if the log has no line for that suspicion.
   */
  readonly elections?: {
    readonly started: RegExp;
    readonly leaderKnown: RegExp;
    /** Matches a line that shows that the node has just started or has lost its leader. */
    readonly leaderUnknown: RegExp;
  };
  /**
   * Returns whether a line that `read` ignores only resembles a suspicion, and also appears in a healthy
   * cluster.
   */
  isRoutine?(line: string): boolean;
  /** Parses one log line into events. Most lines yield no event. */
  read(line: string): readonly SystemLogEvent[];
}

/**
 * A peer as a log line identifies it. `instance` distinguishes peers with the same name, such as the
 * connections of one host. A peer that comes back is a new instance.
 */
export interface LoggedPeer {
  readonly peer: string;
  readonly instance?: string;
}

/**
 * An event parsed from one log line. If `peer` is empty, the event refers to the peer of the last `named`
 * event.
 */
export type SystemLogEvent =
  | (LoggedPeer & {
      readonly state: 'suspect' | 'trust';
      /**
       * Set if the peer only learned of the suspicion afterwards, so the log does not show how long it
       * lasted.
       */
      readonly isBelated?: true;
    })
  /** A heartbeat arrived late, but before the peer was suspected. */
  | { readonly peer: string; readonly state: 'late'; readonly silence: Ms }
  /** The line names the peer to which later lines without a peer refer. */
  | (LoggedPeer & { readonly state: 'named' })
  | { readonly peer: string; readonly state: 'heartbeat' }
  /** The peer has started, so no heartbeats were expected from it before this line. */
  | { readonly peer: string; readonly state: 'started' }
  /** Another node has taken over from a suspected peer. */
  | { readonly state: 'failover' }
  /**
   * The logging node itself was slow. `what` describes how, as in "stood still". A setting can rarely fix
   * this.
   */
  | { readonly state: 'slow'; readonly what: string; readonly took?: Ms }
  /** A timeout fired after the time `after`, which is therefore an upper bound on the setting. */
  | { readonly state: 'fired'; readonly setting: string; readonly after: Ms }
  /** The line states the effective value of a setting. */
  | { readonly state: 'in force'; readonly setting: string; readonly value: number };
