/** The receiving half of a TCP connection: it puts segments in order, and keeps them until they are read. */
import type { SequenceRange, TcpPacket } from './packet.ts';

/** The default of Linux's `tcp_rmem`. */
export const RECEIVE_BUFFER_BYTES = 128 * 1024;
/** The size of the buffer that libuv reads into. */
const MAX_READ_BYTES = 64 * 1024;

export class TcpReceiver {
  /** The next sequence number in order. */
  expected = 0;
  hasReceivedFin = false;
  readonly #unread: Buffer[] = [];
  /** The segments that follow a missing one, sorted by sequence number. */
  readonly #early: TcpPacket[] = [];
  #readBytes = 0;
  #isFinUnread = false;

  get hasUnreadData(): boolean {
    return this.#unread.length > 0;
  }

  get hasInput(): boolean {
    return this.hasUnreadData || this.#isFinUnread;
  }

  get hasGap(): boolean {
    return this.#early.length > 0;
  }

  /** The ranges that have arrived beyond a missing segment. */
  get selectiveAcks(): SequenceRange[] {
    const ranges: { start: number; end: number }[] = [];
    for (const { sequence, data } of this.#early) {
      const end = sequence + (data?.length ?? 1);
      const last = ranges.at(-1);
      if (last && sequence <= last.end) last.end = Math.max(last.end, end);
      else ranges.push({ start: sequence, end });
    }
    return ranges;
  }

  get windowEnd(): number {
    return this.#readBytes + RECEIVE_BUFFER_BYTES;
  }

  /** Takes a segment with data or a FIN. Segments may repeat and overlap. */
  take(segment: TcpPacket): void {
    if (segment.sequence > this.expected) {
      const index = this.#early.findLastIndex(({ sequence }) => sequence <= segment.sequence);
      this.#early.splice(index + 1, 0, segment);
      return;
    }
    this.#append(segment);
    while (this.hasGap && this.#early[0]!.sequence <= this.expected) this.#append(this.#early.shift()!);
  }

  read(): Buffer | 'fin' | undefined {
    if (this.hasUnreadData) return this.#readData();
    if (!this.#isFinUnread) return undefined;
    this.#isFinUnread = false;
    return 'fin';
  }

  #readData(): Buffer {
    let count = 0;
    let bytes = 0;
    for (const { length } of this.#unread) {
      if (bytes + length > MAX_READ_BYTES) break;
      bytes += length;
      count++;
    }
    this.#readBytes += bytes;
    return count === 1 ? this.#unread.shift()! : Buffer.concat(this.#unread.splice(0, count), bytes);
  }

  #append({ sequence, data }: TcpPacket): void {
    const end = sequence + (data?.length ?? 1);
    if (end <= this.expected) return;
    if (data) this.#unread.push(sequence === this.expected ? data : data.subarray(this.expected - sequence));
    else {
      this.hasReceivedFin = true;
      this.#isFinUnread = true;
    }
    this.expected = end;
  }
}
