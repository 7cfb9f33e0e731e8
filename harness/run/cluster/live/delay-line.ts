/**
 * Holds, throttles and delays the heartbeats of one link: sender → Toxiproxy → delay line → observer. It runs
 * in the thread of the relays, on the links whose faults Toxiproxy would get wrong.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Ms } from '../../../base/model/cluster.ts';
import { Rng } from '../../../base/stats/random.ts';
import type { CombinedImpairment } from '../../../catalogue/faults/combine.ts';
import { withoutPartialLoss } from '../../../catalogue/faults/combine.ts';
import { computeRetransmissionDelay } from '../../../trace/generate/tcp.ts';
import { LiveClock } from '../../../trace/record/clock.ts';
import { type LinkEntry, PacketQueue } from '../packet-queue.ts';
import { encodeFrame, FrameDecoder } from './frames.ts';

const HOST = '127.0.0.1';
/** A connection is not read while this much waits in it, which bounds the memory. A judgement call. */
const MAX_WAITING_BYTES = 64 << 20;

export class HeartbeatDelayLine {
  readonly #fromProxy = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #connections = new Set<DelayedConnection>();
  /** The impairments of the link so far, each with the time from which it applied. */
  readonly #history: LinkEntry[] = [{ at: -Infinity, impairment: {} }];
  #clock = LiveClock.fromNow();
  #random = new Rng(0);
  #observerPort = 0;
  #streamInterval: Ms | undefined;

  /**
   * Returns the port that the proxy must forward to.
   * @param streamInterval set on a persistent connection, where a delay stands in for a lost packet
   */
  async open(observerPort: number, seed: number, streamInterval?: Ms): Promise<number> {
    this.#streamInterval = streamInterval;
    this.#observerPort = observerPort;
    this.#random = new Rng(seed);
    await once(this.#fromProxy.listen(0, HOST), 'listening');
    return (this.#fromProxy.address() as AddressInfo).port;
  }

  /** @param origin time 0 of the trial, from which the send times of heartbeats count */
  start(origin: bigint): void {
    this.#clock = new LiveClock(origin);
  }

  set(combined: CombinedImpairment): void {
    // Toxiproxy draws the partial loss of `oneshot`. A total loss also hits what the gate releases.
    const impairment = this.#streamInterval === undefined ? withoutPartialLoss(combined) : combined;
    this.#history.push({ at: this.#clock.now(), impairment });
    for (const connection of this.#connections) connection.set(impairment);
  }

  close(): void {
    this.#fromProxy.close();
    for (const connection of this.#connections) connection.destroy();
  }

  #accept(fromProxy: Socket): void {
    const toObserver = connect({ port: this.#observerPort, host: HOST, noDelay: true });
    const connection: DelayedConnection = new DelayedConnection(fromProxy, toObserver, {
      clock: this.#clock,
      random: this.#random,
      streamInterval: this.#streamInterval,
      findEntry: (sentAt) => this.#findEntry(sentAt),
      onOver: () => this.#connections.delete(connection),
    });
    this.#connections.add(connection);
    connection.set(this.#history.at(-1)!.impairment);
  }

  /** A heartbeat enters the link when it is sent, however long a busy host keeps it in the proxy. */
  #findEntry(sentAt: Ms): LinkEntry {
    return { at: sentAt, impairment: this.#history.findLast(({ at }) => at <= sentAt)!.impairment };
  }
}

/** What a connection needs from its delay line. */
interface ConnectionLine {
  readonly clock: LiveClock;
  readonly random: Rng;
  readonly streamInterval: Ms | undefined;
  findEntry(sentAt: Ms): LinkEntry;
  onOver(): void;
}

/** One connection from a sender. It keeps the order of its own heartbeats, and has its own queue. */
class DelayedConnection {
  readonly #fromProxy: Socket;
  readonly #toObserver: Socket;
  readonly #line: ConnectionLine;
  readonly #queue: PacketQueue<Buffer>;
  readonly #decoder = new FrameDecoder();
  /** The size of the latest frame, by which the memory of the queue is estimated. */
  #frameBytes = 0;
  #lastTransmission: Ms = -Infinity;

  constructor(fromProxy: Socket, toObserver: Socket, line: ConnectionLine) {
    this.#fromProxy = fromProxy;
    this.#toObserver = toObserver;
    this.#line = line;
    this.#queue = new PacketQueue(line.clock, line.random, (frame) => this.#deliver(frame), {
      capacity: 'unlimited',
      retransmit: (at, impairment) => this.#retransmit(at, impairment),
    });
    fromProxy.on('data', (chunk: Buffer) => this.#receive(chunk));
    // What a sender has sent still arrives, however its connection ends.
    fromProxy.on('error', () => undefined).on('close', () => this.#updateSockets());
    toObserver.on('error', () => undefined).on('close', () => this.destroy());
    toObserver.resume();
  }

  set(impairment: CombinedImpairment): void {
    if (impairment.cut === 'refuse') {
      this.destroy();
      return;
    }
    this.#queue.set(impairment);
    this.#updateSockets();
  }

  destroy(): void {
    this.#queue.clear();
    this.#fromProxy.destroy();
    this.#toObserver.destroy();
    this.#line.onOver();
  }

  /** A heartbeat that is sent during a retransmission goes with it, as in a simulation. */
  #retransmit(at: Ms, { loss = 0, delay = 0 }: CombinedImpairment): Ms {
    const { random, streamInterval = Infinity } = this.#line;
    if (loss === 0 || loss === 1) return at;
    if (at >= this.#lastTransmission)
      this.#lastTransmission =
        at + computeRetransmissionDelay(loss, random.float(), 2 * delay, streamInterval);
    return this.#lastTransmission;
  }

  #receive(chunk: Buffer): void {
    for (const decoded of this.#decoder.push(chunk)) {
      const frame = encodeFrame(decoded, 0);
      this.#frameBytes = frame.length;
      this.#queue.take(frame, this.#line.findEntry(decoded.message.sentAt));
    }
    this.#updateSockets();
  }

  #deliver(frame: Buffer): void {
    this.#toObserver.write(frame);
    // The queue may be in the middle of releasing several frames.
    queueMicrotask(() => this.#updateSockets());
  }

  #updateSockets(): void {
    const waitingBytes = this.#queue.size * this.#frameBytes;
    if (waitingBytes > MAX_WAITING_BYTES) this.#fromProxy.pause();
    else this.#fromProxy.resume();
    if (this.#fromProxy.closed && this.#queue.size === 0) this.#toObserver.end();
  }
}
