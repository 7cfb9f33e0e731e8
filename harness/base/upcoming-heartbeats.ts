/**
 * A replay knows the heartbeats to come, and announces them to a detector. An external program can then be sent
 * many at once, while its wrappers and the replay still see one heartbeat at a time.
 */
import type { Ms } from './model/cluster.ts';

/** The heartbeats `from` to `to` (exclusive) of some columns. */
export interface UpcomingHeartbeats {
  readonly at: ArrayLike<Ms>;
  readonly seq: ArrayLike<number>;
  readonly sentAt: ArrayLike<Ms>;
  readonly from: number;
  readonly to: number;
  /**
   * Returns a time after which all deadlines are alike to the caller, so that the detector may return Infinity
   * for them (default: every deadline is read).
   */
  readonly horizonOf?: ((row: number) => Ms) | undefined;
  /** The pauses of the observer, in order, during which a monitor's timers cannot fire (default: none). */
  readonly stalls?: readonly { readonly from: Ms; readonly until: Ms }[] | undefined;
  /** Called within `heartbeat` if the peer stays suspected after it, until a timer restores trust at `time`. */
  readonly onLateTrust?: ((time: Ms) => void) | undefined;
}

/** The horizon of a deadline that nobody reads. */
export const UNREAD: Ms = Number.NEGATIVE_INFINITY;

export interface AnnouncementListener {
  /** Announces exactly the arguments of the next calls of `heartbeat`. Only flatline's own code defines it. */
  announceHeartbeats?(upcoming: UpcomingHeartbeats): void;
}

/**
 * Returns the method with which a wrapper passes announcements on, if the wrapped detector listens to them.
 * @param adapt returns what the wrapped detector will get, and what the wrapper reads of its deadlines
 */
export function forwardAnnouncements(
  inner: AnnouncementListener,
  adapt: (upcoming: UpcomingHeartbeats) => UpcomingHeartbeats = (upcoming) => upcoming,
): AnnouncementListener {
  return inner.announceHeartbeats
    ? { announceHeartbeats: (upcoming) => inner.announceHeartbeats!(adapt(upcoming)) }
    : {};
}

export function withoutHorizons(upcoming: UpcomingHeartbeats): UpcomingHeartbeats {
  return { ...upcoming, horizonOf: undefined };
}

export function listRows({ from, to }: UpcomingHeartbeats): number[] {
  return Array.from({ length: to - from }, (_, i) => from + i);
}
