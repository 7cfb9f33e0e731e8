/** What the log of a system says of its peers. */
import type { Ms } from '../../../base/model.ts';

/** Most systems describe it with `logLines()`. */
export interface SystemLog {
  /** What it writes when it suspects a peer, for messages. */
  readonly suspicion: string;
  /** What that means (default: that it suspected a peer), once and several times. */
  readonly means?: readonly [once: string, often: string];
  /** The setting that says how often it sends heartbeats, if it writes a line about each. */
  readonly heartbeats?: string;
  /** What helps against something that the node did too slowly, where that is a setting. */
  readonly cures?: Readonly<Record<string, string>>;
  /** It says whether another one took over from a peer, which a suspicion alone need not lead to. */
  readonly showsFailovers?: true;
  /** A pattern that finds suspicions, but not the peer. Members of a real cluster write into logs of their own, so nobody would know whom they mean. */
  readonly nameless?: RegExp;
  /** No line says that a peer is trusted again, so nobody can tell how long a suspicion lasted. */
  readonly lacksTrust?: true;
  /** An election while there is a leader follows from a suspicion, even if the log lacks the line about that. */
  readonly elections?: {
    readonly started: RegExp;
    readonly leaderKnown: RegExp;
    /** The node has started, or has given up its leader. */
    readonly leaderUnknown: RegExp;
  };
  /** Whether a line that `read` does not use only sounds like a suspicion: a healthy cluster writes it too. */
  isRoutine?(line: string): boolean;
  /** What a line says: nothing, for most lines. */
  read(line: string): readonly LogEvent[];
}

/** A peer can be one of several with the same name, such as a connection of a host. One that comes back is another instance. */
export interface LoggedPeer {
  readonly peer: string;
  readonly instance?: string;
}

/** Without a name, an event is about the peer that was named last. */
export type LogEvent =
  | (LoggedPeer & {
      readonly state: 'suspect' | 'trust';
      /** The peer learned of the suspicion afterwards, so the log does not show how long it lasted. */
      readonly isBelated?: true;
    })
  /** A heartbeat came late, but before the peer was suspected. */
  | { readonly peer: string; readonly state: 'late'; readonly silence: Ms }
  /** The following lines are about this one, if they name nobody. */
  | (LoggedPeer & { readonly state: 'named' })
  | { readonly peer: string; readonly state: 'heartbeat' }
  /** Nobody expected heartbeats from it before. */
  | { readonly peer: string; readonly state: 'started' }
  /** After a suspicion, another one has taken over. */
  | { readonly state: 'failover' }
  /** The node that writes the log was slow itself, as in "stood still". Hardly any setting cures that. */
  | { readonly state: 'slow'; readonly what: string; readonly took?: Ms }
  /** A timeout fired after this time, so the setting is no longer than that. */
  | { readonly state: 'fired'; readonly setting: string; readonly after: Ms }
  /** The value of a setting with which the system runs. */
  | { readonly state: 'in force'; readonly setting: string; readonly value: number };
