/** Sends, answers and records the pings of a live node. A reply travels on the peer's own link to the observer. */
import type { Clock, Ms, NodeId } from '../../../base/model/cluster.ts';
import { type JournalWriter, RECORD_KIND, ROUND_TRIP_FLAG } from '../../../trace/journal.ts';
import { FreshnessFilter } from '../../../trace/trace.ts';
import type { Heartbeat } from '../push.ts';
import { encodeFrame, type MessageFrame } from './frames.ts';
import type { PushNodeConfig } from './messages.ts';
import type { FrameSender } from './transport.ts';

/**
 * The body of a frame: a `ROUND_TRIP_FLAG` u8, the message's number on its link u32, and the time of the ping f64.
 * The header of a reply has the `seq` of its ping.
 */
const BODY_BYTES = 13;

export class RoundTripEndpoint {
  readonly #config: PushNodeConfig;
  readonly #clock: Clock;
  readonly #journal: JournalWriter;
  readonly #senders: ReadonlyMap<NodeId, FrameSender>;
  readonly #startedAt: Ms;
  /** The number of messages sent so far, by the index of their receiver. */
  readonly #sentCounts: number[];
  readonly #pingFilters: readonly FreshnessFilter[];

  constructor(
    config: PushNodeConfig,
    clock: Clock,
    journal: JournalWriter,
    senders: ReadonlyMap<NodeId, FrameSender>,
    startedAt: Ms,
  ) {
    this.#config = config;
    this.#clock = clock;
    this.#journal = journal;
    this.#senders = senders;
    this.#startedAt = startedAt;
    this.#sentCounts = config.nodes.map(() => 0);
    this.#pingFilters = config.nodes.map(() => new FreshnessFilter());
  }

  ping(to: NodeId, seq: number): void {
    const now = this.#clock.now();
    this.#send(this.#config.nodes.indexOf(to), ROUND_TRIP_FLAG.ping, { seq, sentAt: now }, now);
  }

  /** Answers a ping, once. Returns the heartbeat that a reply completes. */
  receive({ from, message, body }: MessageFrame, at: Ms): Heartbeat | undefined {
    const { incarnation } = message;
    this.#journal.write({
      kind: RECORD_KIND.arrived,
      peer: from,
      seq: body.readUInt32LE(1),
      incarnation,
      at,
    });
    const heartbeat = { ...message, sentAt: body.readDoubleLE(5) };
    // The ping was meant for an earlier incarnation of this node, or came from one.
    if (heartbeat.sentAt < this.#startedAt) return undefined;
    if (body.readUInt8(0) === ROUND_TRIP_FLAG.reply) return heartbeat;
    const filter = this.#pingFilters[from]!;
    const isDuplicate =
      filter.judge(incarnation, message.seq) === 'stale' && !filter.isReordered && !filter.isTooOld;
    if (!isDuplicate) this.#send(from, ROUND_TRIP_FLAG.reply, heartbeat, this.#clock.now());
    return undefined;
  }

  #send(peer: number, flag: number, { seq, sentAt }: Pick<Heartbeat, 'seq' | 'sentAt'>, at: Ms): void {
    const { self, nodes, incarnation, frameBytes } = this.#config;
    const number = this.#sentCounts[peer]!++;
    const body = Buffer.alloc(BODY_BYTES);
    body.writeUInt8(flag, 0);
    body.writeUInt32LE(number, 1);
    body.writeDoubleLE(sentAt, 5);
    const message = { kind: 'heartbeat', seq, sentAt: at, incarnation } as const;
    const frame = encodeFrame({ from: nodes.indexOf(self), message, body }, frameBytes);
    this.#journal.write({ kind: RECORD_KIND.sent, flag, peer, seq, incarnation, size: frameBytes, at });
    this.#senders.get(nodes[peer]!)!.send(frame);
  }
}
