/** Rejects send and arrival times that contradict each other. */
import { formatMicros, type LineFieldParser } from './lines.ts';

interface Columns {
  /** The name of the send time column, for error messages. */
  readonly sent: string;
  readonly arrived: string;
  /**
   * Whether the sender and the observer have unrelated clocks, so that an arrival time may precede its send
   * time.
   */
  readonly unrelated: boolean;
}

interface NewestArrival {
  seq: number;
  sent: number;
  incarnation: number;
  line: number;
}

export class TimestampConsistencyChecker {
  readonly #columns: Columns;
  /** The arrival with the highest sequence number so far, by peer index. */
  readonly #newest: NewestArrival[] = [];

  constructor(columns: Columns) {
    this.#columns = columns;
  }

  /**
   * Checks a received heartbeat, and throws if its times contradict each other or an earlier row. Times are
   * in microseconds.
   */
  heard(fields: LineFieldParser, peer: number, seq: number, sent: number, at: number, incarnation = 0): void {
    if (at < sent && !this.#columns.unrelated) {
      throw fields.error(
        `heartbeat ${seq} arrived at ${formatMicros(at)}, before it was sent at ${formatMicros(sent)}`,
        {
          field: this.#columns.arrived,
          fix: 'if sender and observer have different clocks, use --clocks unrelated',
        },
      );
    }
    const newest = this.#newest[peer];
    const order = newest ? incarnation - newest.incarnation || seq - newest.seq : 1;
    if (newest && order * (sent - newest.sent) < 0) throw this.#contradictionError(fields, seq, sent, newest);
    if (order > 0) this.#newest[peer] = { seq, sent, incarnation, line: fields.line };
  }

  /**
   * Checks the send time of a lost heartbeat. A sequence number below the highest so far is not checked,
   * because the sender may have restarted.
   */
  lost(fields: LineFieldParser, peer: number, seq: number, sent: number): void {
    const newest = this.#newest[peer];
    if (newest && seq > newest.seq && sent < newest.sent)
      throw this.#contradictionError(fields, seq, sent, newest);
  }

  #contradictionError(fields: LineFieldParser, seq: number, sent: number, other: NewestArrival): Error {
    return fields.error(
      `heartbeat ${seq} was sent at ${formatMicros(sent)}, but heartbeat ${other.seq} (line ${other.line}) was sent at ${formatMicros(other.sent)}`,
      {
        field: this.#columns.sent,
        fix: 'send times must increase with sequence numbers; add a column "peer" if there are several senders, or "incarnation" if a sender restarted',
      },
    );
  }
}
