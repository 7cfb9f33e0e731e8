/**
 * The segments that a sender has sent and that are not yet acknowledged in order. Selective acknowledgements
 * (RFC 2018) show which have arrived, and RACK (RFC 8985) infers which are lost.
 */
import type { Ms } from '../../../../base/model/cluster.ts';
import { MAX_SEGMENT_BYTES, type SequenceRange, type TcpPacket } from './packet.ts';

/** The share of the shortest round trip by which a segment may be late (RFC 8985, section 6.2). */
const REORDERING_WINDOW_SHARE = 0.25;
/** So many segments beyond a gap show a loss at once, unless the link has reordered before (RFC 5681). */
const DUPLICATE_ACK_THRESHOLD = 3;

type SegmentState = 'in-flight' | 'lost' | 'delivered';

export interface SentSegment {
  start: number;
  end: number;
  readonly kind: 'data' | 'fin';
  state: SegmentState;
  /** The time and the serial number of the latest transmission. */
  sentAt: Ms;
  serial: number;
  isRetransmitted: boolean;
}

export class Scoreboard {
  readonly #segments: SentSegment[] = [];
  readonly #counts: Record<SegmentState, number> = { 'in-flight': 0, lost: 0, delivered: 0 };
  #transmissions = 0;
  /** The serial number and the round trip of the last transmission that is known to have arrived. */
  #newestDelivered = { serial: 0, roundTrip: 0 };
  #minRoundTrip: Ms = Infinity;
  #hasSeenReordering = false;

  get inFlightCount(): number {
    return this.#counts['in-flight'];
  }

  /** Whether a segment has arrived before an earlier one. */
  get hasGap(): boolean {
    return this.#counts.delivered > 0;
  }

  get hasLostSegments(): boolean {
    return this.#counts.lost > 0;
  }

  add(kind: SentSegment['kind'], { start, end }: SequenceRange, now: Ms): SentSegment {
    const serial = ++this.#transmissions;
    const segment: SentSegment = {
      start,
      end,
      kind,
      state: 'in-flight',
      sentAt: now,
      serial,
      isRetransmitted: false,
    };
    this.#segments.push(segment);
    this.#counts['in-flight']++;
    return segment;
  }

  /**
   * Returns when the round trip began that an acknowledgement of new data ends (`tcp_ack_update_rtt`). Linux times
   * the oldest segment, so a lost acknowledgement counts as a long round trip. The timestamp serves only after a
   * retransmission. Call this before `takeAck`.
   */
  findRoundTripStart({ ack, echo }: TcpPacket): Ms {
    let start: Ms | undefined;
    for (const segment of this.#segments) {
      if (segment.end > ack) break;
      if (segment.isRetransmitted) return echo;
      if (segment.state !== 'delivered') start ??= segment.sentAt;
    }
    return start ?? echo;
  }

  /** @returns the number of segments that the packet covers for the first time */
  takeAck({ ack, selectiveAcks, echo }: TcpPacket, now: Ms): number {
    let delivered = 0;
    for (let first = this.#segments[0]; first && first.start < ack; first = this.#segments[0]) {
      if (first.end > ack) {
        first.start = ack;
        break;
      }
      if (first.state !== 'delivered') {
        delivered++;
        if (!first.isRetransmitted || echo >= first.sentAt) this.#recordDelivery(first, now);
      }
      this.#remove(0);
    }
    if (selectiveAcks.length === 0) return delivered;

    for (const segment of this.#segments) {
      if (segment.state === 'delivered') continue;
      if (!selectiveAcks.some(({ start, end }) => start <= segment.start && segment.end <= end)) continue;
      delivered++;
      this.#recordDelivery(segment, now);
      this.#setState(segment, 'delivered');
    }
    return delivered;
  }

  /**
   * Marks the segments as lost that a later one has overtaken, unless they may merely be reordered.
   * @returns when to look again for the sake of those, or undefined if there are none
   */
  detectLosses(now: Ms, isRecovering: boolean): Ms | undefined {
    const { serial, roundTrip } = this.#newestDelivered;
    const isLossLikely = isRecovering || this.#counts.delivered >= DUPLICATE_ACK_THRESHOLD;
    const reorderingWindow =
      isLossLikely && !this.#hasSeenReordering ? 0 : REORDERING_WINDOW_SHARE * this.#minRoundTrip;
    let nextCheckAt: Ms | undefined;
    for (const segment of this.#segments) {
      if (segment.state !== 'in-flight' || segment.serial >= serial) continue;
      const lostAt = segment.sentAt + roundTrip + reorderingWindow;
      if (lostAt <= now) this.#setState(segment, 'lost');
      else nextCheckAt = Math.max(nextCheckAt ?? 0, lostAt);
    }
    return nextCheckAt;
  }

  /** Changes the state of every segment that has not arrived. */
  markOutstanding(state: 'in-flight' | 'lost'): void {
    for (const segment of this.#segments) if (segment.state !== 'delivered') this.#setState(segment, state);
  }

  /**
   * Returns the first lost segment for retransmission, merged with small successors (`tcp_retrans_collapse`).
   */
  takeFirstLost(now: Ms): SentSegment {
    const index = this.#segments.findIndex(({ state }) => state === 'lost');
    const segment = this.#segments[index]!;
    for (let next = this.#segments[index + 1]; next; next = this.#segments[index + 1]) {
      if (next.kind === 'fin' || next.state === 'delivered' || next.end - segment.start > MAX_SEGMENT_BYTES)
        break;
      segment.end = next.end;
      this.#remove(index + 1);
    }
    return this.#recordRetransmission(segment, now);
  }

  /** Returns the last segment for retransmission. */
  takeLast(now: Ms): SentSegment {
    return this.#recordRetransmission(this.#segments.at(-1)!, now);
  }

  #recordRetransmission(segment: SentSegment, now: Ms): SentSegment {
    this.#setState(segment, 'in-flight');
    segment.sentAt = now;
    segment.serial = ++this.#transmissions;
    segment.isRetransmitted = true;
    return segment;
  }

  #recordDelivery({ serial, sentAt, isRetransmitted }: SentSegment, now: Ms): void {
    const roundTrip = now - sentAt;
    if (!isRetransmitted) {
      this.#minRoundTrip = Math.min(this.#minRoundTrip, roundTrip);
      this.#hasSeenReordering ||= serial < this.#newestDelivered.serial;
    }
    // An answer that comes too fast for the retransmission is one to an earlier transmission.
    if (roundTrip >= this.#minRoundTrip && serial > this.#newestDelivered.serial)
      this.#newestDelivered = { serial, roundTrip };
  }

  #setState(segment: SentSegment, state: SegmentState): void {
    this.#counts[segment.state]--;
    this.#counts[state]++;
    segment.state = state;
  }

  #remove(index: number): void {
    const [removed] = this.#segments.splice(index, 1);
    this.#counts[removed!.state]--;
  }
}
