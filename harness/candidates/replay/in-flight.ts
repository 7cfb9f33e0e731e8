/**
 * Detection times of crashes that follow a heartbeat which was overtaken. Had the sender crashed then, nothing
 * would have overtaken that heartbeat, and it would have set the last deadline.
 */
import type { Ms } from '../../base/model/cluster.ts';

/** An overtaken heartbeat. Its times count from those of its *base*: the last older one that arrived in order. */
export interface InFlightHeartbeat {
  readonly seq: number;
  /** When it left the sender. */
  readonly sentAfter: Ms;
  /** The `sentAt` that a detector gets. It differs from `sentAfter` only for a round trip. */
  readonly stampedAfter: Ms;
  readonly arrivedAfter: Ms;
  /** The time until the next received heartbeat was sent. A crash in that time leaves this one the newest. */
  readonly length: Ms;
  /** The newest of the older overtaken heartbeats of the same base that arrived earlier. */
  readonly previous: InFlightHeartbeat | undefined;
  /** The index of the replayed crash that stands for this one. */
  sample: number;
}

/** How a heartbeat changes the time from sending to the deadline, which is `centre + margin · spread`. */
export interface DeadlineShift {
  readonly centre: Ms;
  readonly spread: Ms;
}

export interface InFlightCrashes {
  /** The overtaken heartbeats of one incarnation in send order, by the index of their base. */
  readonly byBase: ReadonlyMap<number, readonly InFlightHeartbeat[]>;
  /** 1 at the index of each base. A lookup in the map for each heartbeat would take a fifth of a replay. */
  readonly isBase: Uint8Array;
  /** One detector's shift for each `sample`. */
  readonly shifts: readonly DeadlineShift[];
}

/** A configuration's deadline after the last heartbeat that arrived in order before an overtaken one. */
export interface InOrderHeartbeatOutcome {
  readonly arrival: Ms;
  readonly deadline: Ms;
  /** When the last suspicion would begin if no further heartbeat came. */
  readonly detectedAt: Ms;
}

/** Returns when the last suspicion begins if `heartbeat` is the newest that the sender sent. */
export function findInFlightDetection(
  heartbeat: InFlightHeartbeat,
  base: InOrderHeartbeatOutcome,
  shifts: InFlightCrashes['shifts'],
  margin = 0,
): Ms {
  let latest = Number.POSITIVE_INFINITY;
  for (let late: InFlightHeartbeat | undefined = heartbeat; late; late = late.previous) {
    const { centre, spread } = shifts[late.sample]!;
    const deadline = base.deadline + late.sentAfter + centre + margin * spread;
    const arrival = base.arrival + late.arrivedAfter;
    if (deadline > arrival) return Math.min(latest, deadline);
    // A heartbeat that arrives after its own deadline restores no trust.
    latest = arrival;
  }
  return Math.min(latest, base.detectedAt);
}
