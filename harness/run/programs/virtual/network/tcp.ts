/** One end of a TCP connection, with the default timers of Linux. */
import type { KernelTimeLimit } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import { SYN_BYTES, TCP_HEADERS } from '../../../../base/wire.ts';
import { ACK_DELAY_MS, DelayedAcks } from '../../delayed-acks.ts';
import { HandshakeTimer } from './handshake-timer.ts';
import { type KeepAliveSettings, TcpKeepAlive } from './keepalive.ts';
import { KernelTimer, type TimerHost } from './kernel-timer.ts';
import type { VirtualLink } from './link.ts';
import { getOppositeEndId, type TcpPacket } from './packet.ts';
import { TcpRetransmitter } from './retransmitter.ts';
import { RECEIVE_BUFFER_BYTES, TcpReceiver } from './tcp-receiver.ts';
import { TcpSender } from './tcp-sender.ts';

/** How long a closed socket waits for the peer's FIN (`tcp_fin_timeout`). */
const FIN_TIMEOUT: Ms = 60_000;

type TcpError = 'ECONNRESET' | 'ECONNREFUSED' | 'ETIMEDOUT';

/** A host, as its connections use it. */
export interface TcpHost extends TimerHost {
  findLinkTo(address: string): VirtualLink | undefined;
  countWrite(address: string, bytes: number): void;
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
  /** Set if the connection was open, and then timed out. */
  exceededLimit: KernelTimeLimit | undefined;
  /** The silence after which keepalive sends its first probe. Undefined if keepalive is off. */
  keepAliveDelay: Ms | undefined;
  /** Called on the handshake, on a failure, when input arrives, and when `excessBytes` reaches 0. */
  onChange: (() => void) | undefined;
  readonly #host: TcpHost;
  /** Undefined if no host has the remote address. */
  readonly #link: VirtualLink | undefined;
  readonly #sender = new TcpSender({
    now: () => this.#now,
    isHeld: () => this.#isHeld,
    transmit: (sequence, data) => this.#send(data ? 'data' : 'fin', sequence, data),
  });
  readonly #receiver = new TcpReceiver();
  readonly #retransmitter: TcpRetransmitter;
  readonly #delayedAcks = new DelayedAcks();
  readonly #delayedAckTimer: KernelTimer;
  #handshakeTimer: HandshakeTimer | undefined;
  #finTimer: KernelTimer | undefined;
  #keepAlive: TcpKeepAlive | undefined;
  #echo: Ms = 0;
  #lastHeardAt: Ms;
  #lastAckSent = 0;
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
    this.#lastHeardAt = this.#now;
    this.#retransmitter = new TcpRetransmitter(host, this.#sender, {
      isHeld: () => this.#isHeld,
      isOrphan: () => this.#isClosed,
      sendWindowProbe: () => this.#send('probe'),
      timeOut: () => {
        this.exceededLimit = 'retransmission';
        this.#end('ETIMEDOUT');
      },
    });
    this.#delayedAckTimer = new KernelTimer(host, () => {
      this.#delayedAcks.recordTimeout();
      this.#send('ack');
    });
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

  /** Whether a FIN or an RST would reach the network. */
  get canSend(): boolean {
    return this.isEstablished && !this.#isEnded && this.#host.isPowered;
  }

  get hasUnreadData(): boolean {
    return this.#receiver.hasUnreadData;
  }

  get hasReceivedFin(): boolean {
    return this.#receiver.hasReceivedFin;
  }

  /** How much of the peer's stream has arrived in order. A FIN counts as a byte. */
  get receivedBytes(): number {
    return this.#receiver.expected;
  }

  /** Copies the data into the stream. Does nothing after `shutdown` or a failure. */
  write(data: Uint8Array): void {
    if (this.#isEnded || this.#sender.isFinished || data.length === 0) return;
    this.#host.countWrite(this.remoteAddress, data.length);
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

  /**
   * Closes the socket. The kernel delivers the data that it has taken, unless unread input forces a reset.
   */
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

  /** Sends an acknowledgement at once. */
  acknowledge(): void {
    this.#send('ack');
  }

  /** Turns Nagle's algorithm off or on. */
  setNoDelay(hasNoDelay: boolean): void {
    this.#sender.hasNoDelay = hasNoDelay;
    this.#flush();
  }

  /** Sends `count` probes, `interval` apart, after `idle` without a packet. `undefined` turns this off. */
  setKeepAlive(settings: KeepAliveSettings | undefined): void {
    this.#keepAlive?.stop();
    this.#keepAlive = undefined;
    this.keepAliveDelay = settings?.idle;
    if (!settings || this.#isEnded) return;
    this.#keepAlive = new TcpKeepAlive(this.#host, settings, this.#now - this.#lastHeardAt, {
      shouldProbe: () => this.isEstablished && this.#sender.isDrained && !this.#isHeld,
      sendProbe: () => this.#send('probe'),
      timeOut: () => {
        this.exceededLimit = 'keepalive';
        this.#abort('ETIMEDOUT');
      },
    });
  }

  /** Sends this end's part of the handshake. */
  open(): void {
    const kind = this.isOutgoing ? 'syn' : 'syn-ack';
    this.#send(kind);
    this.#handshakeTimer ??= new HandshakeTimer(this.#host, kind, {
      resend: () => this.#send(kind),
      timeOut: () => this.#end('ETIMEDOUT'),
    });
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

  get #isHeld(): boolean {
    return this.#heldUntil === Infinity;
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
    this.#handshakeTimer?.stop();
    // Linux answers a probe, but does not take it as a sign of life.
    if (packet.kind !== 'probe') {
      this.#lastHeardAt = this.#now;
      this.#keepAlive?.restart();
    }
    if (packet.kind !== 'ack') this.#takeInput(packet);
    this.#takeAck(packet, wasEstablished);
    this.#flush();
    if (this.#isAckDue) this.#send('ack');
    this.#endIfComplete();

    if (!wasEstablished && !this.isOutgoing) this.#host.accept(this);
    const hasNewInput = this.#receiver.expected > expectedBefore;
    if (!wasEstablished || hasNewInput || (hadExcess && this.excessBytes === 0)) this.onChange?.();
  }

  /** Takes a packet that needs an acknowledgement. Only that of new data in order may be delayed. */
  #takeInput(packet: TcpPacket): void {
    const { kind, sequence, data, sentAt } = packet;
    // The echo is that of the oldest unacknowledged segment, so that round trips include the delay (RFC
    // 7323).
    if (sequence <= this.#lastAckSent) this.#echo = Math.max(this.#echo, sentAt);
    const isInOrder = sequence === this.#receiver.expected && !this.#receiver.hasGap;
    if (kind === 'data' || kind === 'fin') this.#receiver.take(packet);
    if (data && isInOrder && this.#delayedAcks.recordReceived(this.#now, data.length) === 'delayed')
      this.#delayedAckTimer.start(ACK_DELAY_MS);
    else this.#isAckDue = true;
  }

  #takeAck(packet: TcpPacket, wasEstablished: boolean): void {
    const roundTripStart = this.#sender.findRoundTripStart(packet);
    const isProgress = this.#sender.takeAck(packet) || !wasEstablished;
    if (isProgress && roundTripStart >= this.#heldUntil)
      this.#retransmitter.addRoundTripSample(this.#now - roundTripStart);
    this.#retransmitter.recordAck(isProgress);
  }

  #flush(): void {
    if (this.isEstablished && !this.#isEnded) this.#retransmitter.flush();
  }

  #send(kind: TcpPacket['kind'], sequence = this.#sender.sentEnd, data?: Buffer): void {
    if (this.#isEnded) return;
    this.#isAckDue = false;
    this.#delayedAckTimer.stop();
    this.#delayedAcks.recordSent(this.#now, data !== undefined);
    this.#lastAckSent = this.#receiver.expected;
    this.#advertisedWindowEnd = this.#receiver.windowEnd;
    this.#link?.send({
      kind,
      length: kind === 'syn' || kind === 'syn-ack' ? SYN_BYTES : TCP_HEADERS + (data?.length ?? 0),
      fromPort: this.localPort,
      toPort: this.remotePort,
      endId: getOppositeEndId(this.id),
      sequence,
      data,
      ack: this.#receiver.expected,
      windowEnd: this.#advertisedWindowEnd,
      selectiveAcks: this.#receiver.selectiveAcks,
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
    this.#handshakeTimer?.stop();
    this.#retransmitter.stop();
    this.#delayedAckTimer.stop();
    this.#finTimer?.stop();
    this.#keepAlive?.stop();
    this.#host.removeConnection(this);
    if (error) this.onChange?.();
  }
}
