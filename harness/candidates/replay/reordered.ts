/**
 * Reordered heartbeats: those that arrive after a newer heartbeat. They are stored separately because few
 * detectors use them and most links have none.
 */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { lowerBound, upperBound } from '../../base/stats/arrays.ts';

/** The reordered heartbeats of one link, as columns in arrival order. */
export interface ReorderedHeartbeats {
  /** For each reordered heartbeat, the index of the next heartbeat that arrived in order. */
  readonly before: Uint32Array;
  readonly seq: Uint32Array;
  /** 1 for a heartbeat that is so far behind that it may be a duplicate. Detectors are not told of it. */
  readonly isTooOld: Uint8Array;
  /**
   * For each reordered heartbeat, how many milliseconds it arrived before the next in-order heartbeat. The
   * time is relative, so that it stays valid if the in-order heartbeats are shifted in time.
   */
  readonly arrivedEarlier: Float64Array;
  /** For each reordered heartbeat, how many milliseconds it was sent before the next in-order heartbeat. */
  readonly sentEarlier: Float64Array;
}

/**
 * Returns the reordered heartbeats that arrived between the in-order heartbeats at the indexes `from` and
 * `to` (exclusive). Indexes in the result are relative to `from`. Returns undefined if there are none.
 */
export function sliceReorderedHeartbeats(
  { before, seq, isTooOld, arrivedEarlier, sentEarlier }: ReorderedHeartbeats,
  from: number,
  to: number,
): ReorderedHeartbeats | undefined {
  const first = upperBound(before, from);
  const end = lowerBound(before, to);
  if (first >= end) return undefined;
  return {
    before: before.slice(first, end).map((row) => row - from),
    seq: seq.slice(first, end),
    isTooOld: isTooOld.slice(first, end),
    arrivedEarlier: arrivedEarlier.slice(first, end),
    sentEarlier: sentEarlier.slice(first, end),
  };
}

/**
 * Delivers reordered heartbeats to a detector during a replay, each just before the next in-order heartbeat.
 */
export class ReorderedHeartbeatFeed {
  readonly #heartbeats: ReorderedHeartbeats;
  readonly #deliver: NonNullable<Detector['overtaken']>;
  #deliveredCount = 0;
  /**
   * The index of the in-order heartbeat before which the next reordered heartbeat must be delivered, or
   * Infinity if none is left. The replay loop checks this value at each heartbeat.
   */
  next: number;

  constructor(heartbeats: ReorderedHeartbeats, deliver: NonNullable<Detector['overtaken']>) {
    this.#heartbeats = heartbeats;
    this.#deliver = deliver;
    this.next = heartbeats.before[0]!;
  }

  /**
   * Delivers all reordered heartbeats that arrived before the in-order heartbeat at index `row`. `at` and
   * `sentAt` are the arrival and send times of that in-order heartbeat.
   */
  upTo(row: number, at: Ms, sentAt: Ms): void {
    const { before, seq, isTooOld, arrivedEarlier, sentEarlier } = this.#heartbeats;
    for (; this.next <= row; this.next = before[this.#deliveredCount] ?? Number.POSITIVE_INFINITY) {
      const i = this.#deliveredCount++;
      if (!isTooOld[i]) this.#deliver(at - arrivedEarlier[i]!, seq[i]!, sentAt - sentEarlier[i]!);
    }
  }
}

/**
 * Returns a feed of reordered heartbeats, or undefined if there are none or the detector has no `overtaken`
 * method.
 */
export function createReorderedHeartbeatFeed(
  { overtaken }: { readonly overtaken?: ReorderedHeartbeats | undefined },
  detector: Pick<Detector, 'overtaken'>,
): ReorderedHeartbeatFeed | undefined {
  return overtaken && detector.overtaken
    ? new ReorderedHeartbeatFeed(overtaken, detector.overtaken.bind(detector))
    : undefined;
}
