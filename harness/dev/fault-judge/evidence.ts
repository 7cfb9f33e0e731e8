/** What the judge takes from a trace. It never sees what a fault was planned to do to its target. */
import type { Link, Ms, NodeId } from '../../base/model/cluster.ts';

export interface TracedMessage {
  readonly sentAt: Ms;
  /** The arrival time of each copy, in order. Empty if the message never arrived. */
  readonly arrivals: readonly Ms[];
  /** For a program's message: when the sender reported the TCP connection that carried it as up. */
  readonly connectedAt?: Ms;
}

export interface TracedLink {
  readonly link: Link;
  /** The messages in the order in which they were sent. */
  readonly messages: readonly TracedMessage[];
}

/** A period of a fault. The judge believes `from` and `until` only if the scenario leaves them to chance. */
export interface TracedFault {
  readonly name: string;
  readonly links: readonly Link[];
  readonly node?: NodeId | undefined;
  readonly from: Ms;
  readonly until: Ms;
  /** The recorded time by which the fault had started. */
  readonly startedBy: Ms;
  /** The recorded time by which the fault had ended. */
  readonly endedBy: Ms;
}

export interface TrialEvidence {
  readonly isLive: boolean;
  /** Who sends: one heartbeat per interval on each link, a protocol at its own times, or a program over TCP. */
  readonly sender: 'periodic' | 'protocol' | 'program';
  /** Whether the trace has every copy of a message. A protocol's log and TCP keep only the first. */
  readonly showsCopies: boolean;
  /** Set if a program's TCP connection ends at a proxy, which acknowledges all data at once. */
  readonly isProxied?: boolean;
  readonly nodes: readonly NodeId[];
  readonly links: readonly TracedLink[];
  readonly faults: readonly TracedFault[];
  /** The longest event-loop lag that a process of a live trial recorded. */
  readonly longestLag: Ms;
  /** How far the clock of the messages can differ from the clock of the faults. */
  readonly clockError: Ms;
}
