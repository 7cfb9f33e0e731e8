/** Tracks when each protocol message was sent and whether it arrived, while a trial is recorded. */
import type { Ms, NodeId } from '../base/model/cluster.ts';
import { sum, sumBy } from '../base/stats/arrays.ts';
import { dropUnusedIncarnationColumn, SharedColumnAllocator } from './rows.ts';
import type { LinkMessages } from './trace.ts';

const NO_STREAM = -1;
/** A table of all pairs takes 4 MB for this many nodes. A larger cluster uses few of its pairs, as a star does. */
const MAX_NODES_FOR_TABLE = 1000;

/** The latest stream of each pair, by `from * size + to`. */
interface StreamByPair {
  get(pair: number): number | undefined;
  set(pair: number, stream: number): void;
}

/** Is faster than a `Map`, but has room for every pair. */
class StreamTable implements StreamByPair {
  readonly #streams: Int32Array;

  constructor(size: number) {
    this.#streams = new Int32Array(size * size).fill(NO_STREAM);
  }

  get(pair: number): number | undefined {
    return this.#streams[pair];
  }

  set(pair: number, stream: number): void {
    this.#streams[pair] = stream;
  }
}

/**
 * Logs the send and arrival times of protocol messages. Nodes are identified by their index in the plan.
 *
 * A *stream* is what one incarnation of a sender sent on one link. Gossip visits tens of thousands of them in
 * random order, so messages are only appended to flat columns, and sorted by stream at the end.
 */
export class MessageLog {
  readonly #size: number;
  readonly #latestStream: StreamByPair;
  /** The pairs, in the order of their first message. */
  readonly #pairs: number[] = [];
  /** `previous` is the earlier stream of the same pair. */
  readonly #streams = { incarnation: [] as number[], previous: [] as number[], length: [] as number[] };
  readonly #sends = { stream: [] as number[], at: [] as Ms[] };
  readonly #arrivals = { stream: [] as number[], messageNumber: [] as number[], at: [] as Ms[] };

  /** @param size the number of nodes */
  constructor(size: number) {
    this.#size = size;
    this.#latestStream = size <= MAX_NODES_FOR_TABLE ? new StreamTable(size) : new Map<number, number>();
  }

  /** Logs a sent message and returns its number, which counts from 0 for each link and incarnation. */
  sent(from: number, to: number, incarnation: number, at: Ms): number {
    const pair = from * this.#size + to;
    const streams = this.#streams;
    let stream = this.#latestStream.get(pair) ?? NO_STREAM;
    if (stream === NO_STREAM) this.#pairs.push(pair);
    if (stream === NO_STREAM || streams.incarnation[stream] !== incarnation) {
      streams.incarnation.push(incarnation);
      streams.previous.push(stream);
      stream = streams.length.push(0) - 1;
      this.#latestStream.set(pair, stream);
    }
    this.#sends.stream.push(stream);
    this.#sends.at.push(at);
    return streams.length[stream]!++;
  }

  /** Logs the arrival of a message. Duplicates are ignored. */
  arrived(from: number, to: number, incarnation: number, messageNumber: number, at: Ms): void {
    const streams = this.#streams;
    let stream = this.#latestStream.get(from * this.#size + to) ?? NO_STREAM;
    while (stream !== NO_STREAM && streams.incarnation[stream] !== incarnation)
      stream = streams.previous[stream]!;
    if (stream === NO_STREAM || messageNumber >= streams.length[stream]!) return;
    this.#arrivals.stream.push(stream);
    this.#arrivals.messageNumber.push(messageNumber);
    this.#arrivals.at.push(at);
  }

  messages(nodes: readonly NodeId[]): LinkMessages[] {
    const { incarnation, length } = this.#streams;
    const { firstRow, sentAt, arrivedAt, heardCounts } = this.#sortByStream();
    const heardRows = sum(heardCounts);
    const restarts = incarnation.some((number) => number > 0);
    const columns = new SharedColumnAllocator(heardRows, sentAt.length - heardRows, restarts);
    return this.#pairs.map((pair): LinkMessages => {
      const streams = this.#listStreams(pair);
      const heard = columns.heard(sumBy(streams, (stream) => heardCounts[stream]!));
      const lost = columns.lost(sumBy(streams, (stream) => length[stream]!) - heard.at.length);
      let nextHeard = 0;
      let nextLost = 0;
      for (const stream of streams) {
        for (let messageNumber = 0; messageNumber < length[stream]!; messageNumber++) {
          const row = firstRow[stream]! + messageNumber;
          if (Number.isNaN(arrivedAt[row])) {
            lost.seq[nextLost] = messageNumber;
            lost.sentAt[nextLost++] = sentAt[row]!;
            continue;
          }
          heard.at[nextHeard] = arrivedAt[row]!;
          heard.seq[nextHeard] = messageNumber;
          heard.sentAt[nextHeard] = sentAt[row]!;
          if (heard.incarnation) heard.incarnation[nextHeard] = incarnation[stream]!;
          nextHeard++;
        }
      }
      const from = nodes[Math.floor(pair / this.#size)]!;
      const to = nodes[pair % this.#size]!;
      return { link: { from, to }, heard: dropUnusedIncarnationColumn(heard), lost };
    });
  }

  /** Returns the streams of a pair, oldest first. */
  #listStreams(pair: number): number[] {
    const streams: number[] = [];
    for (
      let stream = this.#latestStream.get(pair)!;
      stream !== NO_STREAM;
      stream = this.#streams.previous[stream]!
    )
      streams.unshift(stream);
    return streams;
  }

  #sortByStream(): SortedMessages {
    const { length } = this.#streams;
    const sends = this.#sends;
    const arrivals = this.#arrivals;
    const firstRow = new Uint32Array(length.length);
    for (let stream = 1; stream < length.length; stream++)
      firstRow[stream] = firstRow[stream - 1]! + length[stream - 1]!;

    const sentAt = new Float64Array(sends.at.length);
    const nextRow = firstRow.slice();
    for (let i = 0; i < sentAt.length; i++) sentAt[nextRow[sends.stream[i]!]!++] = sends.at[i]!;

    const arrivedAt = new Float64Array(sentAt.length).fill(Number.NaN);
    const heardCounts = new Uint32Array(length.length);
    for (let i = 0; i < arrivals.at.length; i++) {
      const stream = arrivals.stream[i]!;
      const row = firstRow[stream]! + arrivals.messageNumber[i]!;
      if (!Number.isNaN(arrivedAt[row])) continue;
      arrivedAt[row] = arrivals.at[i]!;
      heardCounts[stream]!++;
    }
    return { firstRow, sentAt, arrivedAt, heardCounts };
  }
}

/** The messages with one row each, by stream and then in send order. */
interface SortedMessages {
  readonly firstRow: Uint32Array;
  readonly sentAt: Float64Array;
  /** The first arrival time of each message, or NaN if it never arrived. */
  readonly arrivedAt: Float64Array;
  /** How many messages of each stream arrived. */
  readonly heardCounts: Uint32Array;
}
