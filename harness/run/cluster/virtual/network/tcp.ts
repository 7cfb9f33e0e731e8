/** One end of a TCP connection, with the default timers of Linux. */
import type { Ms } from '../../../../base/model.ts';
import { TCP_HEADERS } from '../../../../base/wire.ts';
import { TcpKeepAlive } from './keepalive.ts';
import { KernelTimer, type TimerHost } from './kernel-timer.ts';
import type { VirtualLink } from './link.ts';
import { getOppositeEndId, type TcpPacket } from './packet.ts';
import { RetransmissionTimeout } from './retransmission-timeout.ts';
import { RECEIVE_BUFFER_BYTES, TcpReceiver } from './tcp-receiver.ts';
import { TcpSender } from './tcp-sender.ts';

/** The times that follow from Linux's `tcp_syn_retries`, `tcp_synack_retries` and `tcp_retries2`. */
const CONNECT_TIMEOUT: Ms = 127_000;
const ACCEPT_TIMEOUT: Ms = 63_000;
const DELIVERY_TIMEOUT: Ms = 924_600;
/** How long a closed socket waits for the peer's FIN (`tcp_fin_timeout`). */
const FIN_TIMEOUT: Ms = 60_000;
/** The values that libuv sets when a program turns keepalive on. */
const DEFAULT_KEEPALIVE_INTERVAL: Ms = 1000;
const DEFAULT_KEEPALIVE_PROBES = 10;

type TcpError = 'ECONNRESET' | 'ECONNREFUSED' | 'ETIMEDOUT';

/** A host, as its connections use it. */
export interface TcpHost extends TimerHost {
  findLinkTo(address: string): VirtualLink | undefined;
  countWrite(transport: 'stream', address: string, bytes: number): void;
  accept(connection: TcpConnection): void;
  removeConnection(connection: TcpConnection): void;
}

interface TcpEndpoints {
  readonly id: number;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
}

export class TcpConnection {
  readonly id: number;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** Whether the handshake was completed. Stays true after the connection has ended. */
  isEstablished = false;
  /** Why the connection failed. Input that arrived earlier can still be read. */
  error: TcpError | undefined;
  /** Called on the handshake, on a failure, when input arrives, and when `excessBytes` reaches 0. */
  onChange: (() => void) | undefined;
  readonly #host: TcpHost;
  /** Undefined if no host has the remote address. */
  readonly #link: VirtualLink | undefined;
  readonly #sender = new TcpSender((sequence, data) => this.#send(data ? 'data' : 'fin', sequence, data));
  readonly #receiver = new TcpReceiver();
  readonly #timeout = new RetransmissionTimeout();
  readonly #retransmissionTimer: KernelTimer;
  #finTimer: KernelTimer | undefined;
  #keepAlive: TcpKeepAlive | undefined;
  #echo: Ms = 0;
  #advertisedWindowEnd = 0;
  #isAckDue = false;
  /** Whether the program has closed its socket. The kernel may still be delivering its data. */
  #isClosed = false;
  /** Whether the kernel has forgotten the connection. */
  #isEnded = false;

  constructor(host: TcpHost, { id, localPort, remoteAddress, remotePort }: TcpEndpoints) {
    this.id = id;
    this.localPort = localPort;
    this.remoteAddress = remoteAddress;
    this.remotePort = remotePort;
    this.#host = host;
    this.#link = host.findLinkTo(remoteAddress);
    this.#retransmissionTimer = new KernelTimer(host, () => this.#retransmit());
  }

  get isOutgoing(): boolean {
    return this.id % 2 === 0;
  }

  /** The bytes that the program has written and that the kernel has no room for. */
  get excessBytes(): number {
    return this.#sender.excessBytes;
  }

  get hasInput(): boolean {
    return this.#receiver.hasInput;
  }

  /** Copies the data into the stream. Does nothing after `shutdown` or a failure. */
  write(data: Uint8Array): void {
    if (this.#isEnded || this.#sender.isFinished || data.length === 0) return;
    this.#host.countWrite('stream', this.remoteAddress, data.length);
    this.#sender.write(data);
    this.#flush();
  }

  /** Returns the next data, `'fin'` once at the end of the stream, or undefined if nothing waits. */
  read(): Buffer | 'fin' | undefined {
    const input = this.#receiver.read();
    if (this.#receiver.windowEnd - this.#advertisedWindowEnd >= RECEIVE_BUFFER_BYTES / 2) this.#send('ack');
    return input;
  }

  /** Ends the outgoing stream after the data that was written. */
  shutdown(): void {
    this.#sender.finish();
    this.#flush();
  }

  /** Closes the socket. The kernel delivers the data that it has taken, unless unread input forces a reset. */
  close(): void {
    if (!this.isEstablished || this.#receiver.hasUnreadData) {
      this.reset();
      return;
    }
    this.onChange = undefined;
    this.#isClosed = true;
    this.#sender.discardExcess();
    this.shutdown();
    this.#endIfComplete();
  }

  /** Closes the socket with a reset, and discards the data that was not delivered. */
  reset(): void {
    this.onChange = undefined;
    if (this.isEstablished) this.#send('reset');
    this.#end();
  }

  /** Sends `count` probes, `interval` apart, after `idle` without a packet. An `idle` of 0 turns this off. */
  setKeepAlive(idle: Ms, interval: Ms = DEFAULT_KEEPALIVE_INTERVAL, count = DEFAULT_KEEPALIVE_PROBES): void {
    this.#keepAlive?.stop();
    this.#keepAlive = undefined;
    if (idle <= 0 || this.#isEnded) return;
    this.#keepAlive = new TcpKeepAlive(
      this.#host,
      { idle, interval, count },
      {
        shouldProbe: () => this.isEstablished && this.#sender.isDrained && this.#heldUntil !== Infinity,
        sendProbe: () => this.#send('probe'),
        timeOut: () => this.#abort('ETIMEDOUT'),
      },
    );
  }

  /** Sends this end's part of the handshake. */
  open(): void {
    this.#send(this.isOutgoing ? 'syn' : 'syn-ack');
    if (!this.#retransmissionTimer.isRunning) this.#retransmissionTimer.start(this.#timeout.current);
  }

  receive(packet: TcpPacket): void {
    if (packet.kind === 'reset') this.receiveReset();
    else if (packet.kind === 'syn') this.#receiveSyn(packet);
    else if (this.#isUnwanted(packet)) this.#abort('ECONNRESET');
    else this.#receiveSegment(packet);
  }

  receiveReset(): void {
    // A program that has ended its stream and gets the end of the peer's makes no call that could fail.
    const isProgramDone = this.#receiver.hasReceivedFin && this.#sender.isFinished && this.excessBytes === 0;
    if (isProgramDone) this.#end();
    else this.#end(this.isEstablished ? 'ECONNRESET' : 'ECONNREFUSED');
  }

  /** When a `hold` partition in either direction last ended, or Infinity while one lasts. */
  get #heldUntil(): Ms {
    return this.#link ? Math.max(this.#link.heldUntil, this.#link.reverse.heldUntil) : 0;
  }

  get #now(): Ms {
    return this.#host.network.events.now();
  }

  /** Whether the packet has new data for a closed socket, or acknowledges what this end never sent. */
  #isUnwanted({ sequence, data, ack }: TcpPacket): boolean {
    if (ack > this.#sender.sentEnd) return true;
    return this.#isClosed && data !== undefined && sequence + data.length > this.#receiver.expected;
  }

  #receiveSyn({ sentAt }: TcpPacket): void {
    if (this.isEstablished) return;
    this.#echo = sentAt;
    this.open();
  }

  #receiveSegment(packet: TcpPacket): void {
    const wasEstablished = this.isEstablished;
    const hadExcess = this.excessBytes > 0;
    const expectedBefore = this.#receiver.expected;
    this.isEstablished = true;
    this.#keepAlive?.restart();
    this.#isAckDue = packet.kind !== 'ack';
    if (this.#isAckDue && packet.sequence <= expectedBefore) this.#echo = Math.max(this.#echo, packet.sentAt);
    if (packet.kind === 'data' || packet.kind === 'fin') this.#receiver.take(packet);
    this.#takeAck(packet, wasEstablished);
    this.#flush();
    // Only a bare acknowledgement counts as a duplicate, so data cannot report a gap.
    if (this.#isAckDue || (packet.kind !== 'ack' && this.#receiver.hasGap)) this.#send('ack');
    this.#endIfComplete();

    if (!wasEstablished && !this.isOutgoing) this.#host.accept(this);
    const hasNewInput = this.#receiver.expected > expectedBefore;
    if (!wasEstablished || hasNewInput || (hadExcess && this.excessBytes === 0)) this.onChange?.();
  }

  #takeAck(packet: TcpPacket, wasEstablished: boolean): void {
    if (this.#sender.takeAck(packet) || !wasEstablished) {
      if (packet.echo >= this.#heldUntil) this.#timeout.addSample(this.#now - packet.echo);
      this.#timeout.clearBackoff();
      this.#retransmissionTimer.stop();
    } else if (!this.#sender.hasSegmentsInFlight) {
      // A peer that answers window probes is alive, however long its program does not read.
      this.#timeout.clearWaited();
    }
  }

  #flush(): void {
    if (!this.isEstablished || this.#isEnded) return;
    const wasIdle = !this.#sender.hasSegmentsInFlight;
    this.#sender.flush();
    if (wasIdle && this.#sender.hasSegmentsInFlight) {
      this.#timeout.clearBackoff();
      this.#retransmissionTimer.stop();
    }
    if (this.#sender.isDrained || this.#retransmissionTimer.isRunning) return;
    this.#retransmissionTimer.start(this.#timeout.current);
  }

  #retransmit(): void {
    this.#timeout.backOff();
    // A `hold` partition leaves sockets open, as a proxy does that acknowledges what it holds back.
    if (this.isEstablished && this.#heldUntil === Infinity) this.#timeout.clearWaited();
    const handshakeTimeout = this.isOutgoing ? CONNECT_TIMEOUT : ACCEPT_TIMEOUT;
    if (this.#timeout.waited >= (this.isEstablished ? DELIVERY_TIMEOUT : handshakeTimeout)) {
      this.#end('ETIMEDOUT');
      return;
    }
    this.#retransmissionTimer.start(this.#timeout.current);
    if (!this.isEstablished) this.open();
    else if (this.#sender.hasSegmentsInFlight) this.#sender.retransmitAfterTimeout(this.#now);
    else this.#send('probe');
  }

  #send(kind: TcpPacket['kind'], sequence = this.#sender.sentEnd, data?: Buffer): void {
    if (this.#isEnded) return;
    this.#isAckDue = false;
    this.#advertisedWindowEnd = this.#receiver.windowEnd;
    this.#link?.send({
      kind,
      length: TCP_HEADERS + (data?.length ?? 0),
      fromPort: this.localPort,
      toPort: this.remotePort,
      endId: getOppositeEndId(this.id),
      sequence,
      data,
      ack: this.#receiver.expected,
      windowEnd: this.#advertisedWindowEnd,
      hasGap: this.#receiver.hasGap,
      sentAt: this.#now,
      echo: this.#echo,
    });
  }

  #endIfComplete(): void {
    if (this.#isEnded || !this.#sender.isFinished || !this.#sender.isDrained) return;
    if (this.#receiver.hasReceivedFin) this.#end();
    else if (this.#isClosed && !this.#finTimer) {
      this.#finTimer = new KernelTimer(this.#host, () => this.#end());
      this.#finTimer.start(FIN_TIMEOUT);
    }
  }

  #abort(error: TcpError): void {
    this.#send('reset');
    this.#end(error);
  }

  #end(error?: TcpError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.error = error;
    this.#retransmissionTimer.stop();
    this.#finTimer?.stop();
    this.#keepAlive?.stop();
    this.#host.removeConnection(this);
    if (error) this.onChange?.();
  }
}
