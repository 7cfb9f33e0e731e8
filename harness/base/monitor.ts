/** The interfaces of a detector that owns its timers. `candidates/monitors/` runs it. */
import type { Ms } from './model/cluster.ts';

/** Watches one peer with its own timers, as production code does. */
export interface Monitor {
  /** Called for each new heartbeat, with the same arguments as in `Detector`. */
  heartbeat(at: Ms, seq: number, sentAt: Ms): unknown;
  /**
   * For a monitor without events. It is read after each heartbeat and each timer, so it must not depend on a
   * clock.
   */
  isSuspected?(): boolean;
}

/** What a monitor knows about its link, and how it reports. The peer is trusted until the first `suspect()`. */
export interface MonitorContext {
  /** The nominal heartbeat interval. */
  readonly interval: Ms;
  /** Set if each heartbeat is the reply to a ping of the observer. */
  readonly roundTrip?: true | undefined;
  /** Reports that the peer is suspected. */
  readonly suspect: () => void;
  /** Reports that the peer is trusted again. */
  readonly trust: () => void;
}
