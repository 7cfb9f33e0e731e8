/**
 * When a peer answered each ping. The row of a round trip has only the times of its observer, but a crash leaves
 * exactly those replies that the peer had sent.
 */
import type { Ms } from '../base/model/cluster.ts';
import { roundToMicroseconds } from '../base/util/units.ts';

/** The time from each ping to its answer, by sequence number. It is 0 for a ping that got none. */
export interface PingDelays {
  readonly firstSeq: number;
  readonly delays: Float64Array;
}

/** The form in a trace file, in whole microseconds. */
export interface StoredPingDelays {
  readonly firstSeq: number;
  readonly microseconds: readonly number[];
}

/** Returns how long after its `sentAt` a heartbeat left its sender: 0, unless it is a reply with a known delay. */
export function getPingDelay(pings: PingDelays | undefined, seq: number): Ms {
  return pings === undefined ? 0 : (pings.delays[seq - pings.firstSeq] ?? 0);
}

interface SentRows {
  readonly seq: Uint32Array;
  readonly sentAt: Float64Array;
  readonly pingDelays?: PingDelays;
}

/** Returns when a heartbeat left its sender, which was then still up. */
export function getDeparture({ seq, sentAt, pingDelays }: SentRows, row: number): Ms {
  return sentAt[row]! + getPingDelay(pingDelays, seq[row]!);
}

export class PingDelayRecorder {
  readonly #firstSeq: number;
  readonly #delays: Ms[] = [];

  /** @param firstSeq no ping has a lower sequence number */
  constructor(firstSeq: number) {
    this.#firstSeq = firstSeq;
  }

  add(seq: number, delay: Ms): void {
    const index = seq - this.#firstSeq;
    while (this.#delays.length < index) this.#delays.push(0);
    this.#delays[index] = roundToMicroseconds(delay);
  }

  finish(): PingDelays {
    return { firstSeq: this.#firstSeq, delays: new Float64Array(this.#delays) };
  }
}

/** Returns a view of the delays from one sequence number to another, inclusive. */
export function slicePingDelays({ firstSeq, delays }: PingDelays, from: number, to: number): PingDelays {
  const start = Math.max(from, firstSeq);
  return { firstSeq: start, delays: delays.subarray(start - firstSeq, Math.max(0, to + 1 - firstSeq)) };
}

export function toStoredPingDelays({ firstSeq, delays }: PingDelays): StoredPingDelays {
  return { firstSeq, microseconds: Array.from(delays, (delay) => Math.round(1000 * delay)) };
}

export function restorePingDelays({ firstSeq, microseconds }: StoredPingDelays): PingDelays {
  return { firstSeq, delays: Float64Array.from(microseconds, (delay) => delay / 1000) };
}
