/**
 * Retransmits, holds, throttles and delays the heartbeats of one link: sender → Toxiproxy → delay line →
 * observer. It runs in the thread of the relays, on the links whose faults Toxiproxy would get wrong.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Clock, Ms, Transport } from '../../../base/model/cluster.ts';
import { Rng } from '../../../base/stats/random.ts';
import type { CombinedImpairment } from '../../../catalogue/faults/combine.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { type LinkEntry, PacketQueue } from '../packet-queue.ts';
import { encodeFrame, FrameDecoder } from './frames.ts';
import { type LiveHeartbeat, LiveRetransmitter, type RetransmitterSettings } from './retransmitter.ts';

const HOST = '127.0.0.1';
/** A connection is not read while this much waits in it, which bounds the memory. A judgement call. */
const MAX_WAITING_BYTES = 64 << 20;

export class HeartbeatDelayLine {
  readonly #fromProxy = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #connections = new Set<DelayedConnection>();
  /** The impairments of the link so far, each with the time from which it applied. */
  readonly #history: LinkEntry[] = [{ at: -Infinity, impairment: {} }];
  #settings!: RetransmitterSettings;
  /**
   * The retransmitter that all connections share with `oneshot`, so that their heartbeats wait as on one
   * stream.
   */
  #sharedRetransmitter: LiveRetransmitter | undefined;
  #observerPort = 0;

  /**
   * Starts to listen, and returns the port that the proxy must forward to.
   * @param interval the time between two messages, or Infinity if they are not sent at a steady rate
   */
  async open(observerPort: number, seed: number, transport: Transport, interval: Ms): Promise<number> {
    this.#observerPort = observerPort;
    this.#settings = { clock: LiveClock.fromNow(), random: new Rng(seed), transport, interval };
    await once(this.#fromProxy.listen(0, HOST), 'listening');
    return (this.#fromProxy.address() as AddressInfo).port;
  }

  /** @param origin time 0 of the trial, from which the send times of heartbeats count */
  start(origin: bigint): void {
    this.#settings = { ...this.#settings, clock: new LiveClock(origin) };
  }

  set(impairment: CombinedImpairment): void {
    this.#history.push({ at: this.#settings.clock.now(), impairment });
    this.#sharedRetransmitter?.set(impairment);
    // Visit the newest connection first, because each puts its held heartbeats at the front of the shared
    // retransmitter's queue.
    for (const connection of [...this.#connections].reverse()) connection.takeBackHeld(impairment);
    for (const connection of this.#connections) connection.set(impairment);
  }

  close(): void {
    this.#fromProxy.close();
    this.#sharedRetransmitter?.clear();
    for (const connection of this.#connections) connection.destroy();
  }

  #accept(fromProxy: Socket): void {
    const toObserver = connect({ port: this.#observerPort, host: HOST, noDelay: true });
    const { clock, random, transport } = this.#settings;
    if (transport === 'oneshot') this.#sharedRetransmitter ??= new LiveRetransmitter(this.#settings);
    const connection: DelayedConnection = new DelayedConnection(fromProxy, toObserver, {
      clock,
      random,
      retransmitter: this.#sharedRetransmitter ?? new LiveRetransmitter(this.#settings),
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
  readonly clock: Clock;
  readonly random: Rng;
  readonly retransmitter: LiveRetransmitter;
  findEntry(sentAt: Ms): LinkEntry;
  onOver(): void;
}

interface QueuedFrame extends LiveHeartbeat {
  readonly frame: Buffer;
  readonly length: number;
}

/** One connection from a sender. It keeps the order of its own heartbeats, and has its own queue. */
class DelayedConnection {
  readonly #fromProxy: Socket;
  readonly #toObserver: Socket;
  readonly #line: ConnectionLine;
  readonly #queue: PacketQueue<QueuedFrame>;
  readonly #decoder = new FrameDecoder();
  /** The size of the latest frame, by which the memory of the queue is estimated. */
  #frameBytes = 0;
  /** The number of frames that wait in the retransmitter. */
  #unacknowledged = 0;
  #isDestroyed = false;

  constructor(fromProxy: Socket, toObserver: Socket, line: ConnectionLine) {
    this.#fromProxy = fromProxy;
    this.#toObserver = toObserver;
    this.#line = line;
    this.#queue = new PacketQueue(line.clock, line.random, ({ frame }) => this.#deliver(frame), {
      capacity: 'unlimited',
    });
    fromProxy.on('data', (chunk: Buffer) => this.#receive(chunk));
    // What a sender has sent still arrives, however its connection ends.
    fromProxy.on('error', () => undefined).on('close', () => this.#updateSockets());
    toObserver.on('error', () => undefined).on('close', () => this.destroy());
    toObserver.resume();
  }

  /**
   * Hands the frames that a `hold` partition kept back to the retransmitter, if the partition ends while the
   * link loses every packet.
   */
  takeBackHeld(impairment: CombinedImpairment): void {
    const { retransmitter } = this.#line;
    retransmitter.set(impairment);
    if (!retransmitter.losesReleasedPackets) return;
    const held = this.#queue.removeHeld();
    this.#unacknowledged += held.length;
    retransmitter.takeBack(held);
  }

  set(impairment: CombinedImpairment): void {
    if (impairment.cut === 'refuse') {
      this.destroy();
      return;
    }
    this.#line.retransmitter.set(impairment);
    this.#queue.set(this.#line.retransmitter.removeLosses(impairment));
    this.#updateSockets();
  }

  destroy(): void {
    this.#isDestroyed = true;
    if (this.#unacknowledged > 0) this.#line.retransmitter.clear();
    this.#queue.clear();
    this.#fromProxy.destroy();
    this.#toObserver.destroy();
    this.#line.onOver();
  }

  #receive(chunk: Buffer): void {
    for (const decoded of this.#decoder.push(chunk)) {
      const frame = encodeFrame(decoded, 0);
      const { sentAt } = decoded.message;
      const queued: QueuedFrame = {
        frame,
        length: frame.length,
        sentAt,
        pass: (entry) => this.#enqueue(queued, entry),
      };
      this.#frameBytes = frame.length;
      this.#unacknowledged++;
      this.#line.retransmitter.send(queued, this.#line.findEntry(sentAt));
    }
    this.#updateSockets();
  }

  #enqueue(queued: QueuedFrame, entry: LinkEntry): void {
    this.#unacknowledged--;
    if (this.#isDestroyed) return;
    this.#queue.take(queued, entry);
    // Defer the update, which could end the connection: further frames of the same chunk may follow.
    queueMicrotask(() => this.#updateSockets());
  }

  #deliver(frame: Buffer): void {
    this.#toObserver.write(frame);
    // The queue may be in the middle of releasing several frames.
    queueMicrotask(() => this.#updateSockets());
  }

  #updateSockets(): void {
    const waiting = this.#queue.size + this.#unacknowledged;
    if (waiting * this.#frameBytes > MAX_WAITING_BYTES) this.#fromProxy.pause();
    else this.#fromProxy.resume();
    if (this.#fromProxy.closed && waiting === 0) this.#toObserver.end();
  }
}
