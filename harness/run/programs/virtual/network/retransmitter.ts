/**
 * The timers of a TCP sender: for retransmissions, tail loss probes, reordered segments and window probes.
 */
import type { Ms } from '../../../../base/model/cluster.ts';
import { KernelTimer, type TimerHost } from './kernel-timer.ts';
import { RetransmissionTimeout } from './retransmission-timeout.ts';
import type { TcpSender } from './tcp-sender.ts';

/** The time that follows from Linux's `tcp_retries2`. */
const DELIVERY_TIMEOUT: Ms = 924_600;
/** The time that follows from Linux's `tcp_orphan_retries`, for a socket that its program has closed. */
const ORPHAN_TIMEOUT: Ms = 102_200;
/** Keeps the wait for a reordered segment from being rounded to no time at all. */
const MIN_REORDERING_WAIT: Ms = 0.01;

/** A connection, as its retransmitter uses it. */
interface RetransmittingConnection {
  isHeld(): boolean;
  isOrphan(): boolean;
  sendWindowProbe(): void;
  timeOut(): void;
}

export class TcpRetransmitter {
  readonly #host: TimerHost;
  readonly #sender: TcpSender;
  readonly #connection: RetransmittingConnection;
  readonly #timeout = new RetransmissionTimeout();
  /** As in Linux, a loss probe takes the place of the timeout, which starts again after the probe. */
  readonly #timer: KernelTimer;
  readonly #reorderingTimer: KernelTimer;
  #purpose: 'loss-probe' | 'timeout' = 'timeout';
  #timeoutAt: Ms = 0;

  constructor(host: TimerHost, sender: TcpSender, connection: RetransmittingConnection) {
    this.#host = host;
    this.#sender = sender;
    this.#connection = connection;
    this.#timer = new KernelTimer(host, () => this.#expire());
    this.#reorderingTimer = new KernelTimer(host, () => {
      this.#detectLosses();
      this.flush();
    });
  }

  get #now(): Ms {
    return this.#host.network.events.now();
  }

  addRoundTripSample(roundTrip: Ms): void {
    this.#timeout.addSample(roundTrip, this.#now);
  }

  /** @param isProgress whether the peer has acknowledged anything new in order */
  recordAck(isProgress: boolean): void {
    if (isProgress) this.#reset();
    // A peer that answers window probes is alive, however long its program does not read.
    else if (this.#sender.unacknowledged === 'nothing') this.#timeout.clearWaited();
    this.#detectLosses();
  }

  /** Lets the sender send what it can, and sets the timer for whatever is then unacknowledged. */
  flush(): void {
    const sender = this.#sender;
    const wasIdle = sender.unacknowledged === 'nothing';
    const sentEndBefore = sender.sentEnd;
    sender.flush();
    if (sender.isDrained) return;
    const hasSentNewData = sender.sentEnd > sentEndBefore;
    if (wasIdle && hasSentNewData) this.#reset();
    if (!this.#timer.isRunning) this.#timeoutAt = this.#now + this.#timeout.current;
    else if (!hasSentNewData) return;

    const untilTimeout = Math.max(0, this.#timeoutAt - this.#now);
    const untilProbe = sender.canProbeLoss
      ? this.#timeout.getLossProbeDelay(sender.unacknowledged === 'one-segment')
      : Infinity;
    this.#timer.start(Math.min(untilTimeout, untilProbe));
    this.#purpose = sender.canProbeLoss ? 'loss-probe' : 'timeout';
  }

  stop(): void {
    this.#timer.stop();
    this.#reorderingTimer.stop();
  }

  #reset(): void {
    this.#timeout.clearBackoff();
    this.#timer.stop();
  }

  #detectLosses(): void {
    const nextCheckAt = this.#sender.detectLosses();
    if (nextCheckAt === undefined) this.#reorderingTimer.stop();
    else this.#reorderingTimer.start(Math.max(MIN_REORDERING_WAIT, nextCheckAt - this.#now));
  }

  #expire(): void {
    if (this.#connection.isHeld()) this.#waitForHeal();
    else if (this.#purpose === 'timeout') this.#retransmit();
    else {
      this.#startTimeout();
      if (this.#sender.canProbeLoss) this.#sender.sendLossProbe();
    }
  }

  /**
   * A `hold` partition loses nothing and leaves sockets open, as a proxy does that acknowledges what it
   * holds.
   */
  #waitForHeal(): void {
    this.#timeout.backOff();
    this.#timeout.clearWaited();
    this.#startTimeout();
    this.#sender.flush();
  }

  #retransmit(): void {
    this.#timeout.backOff();
    if (this.#timeout.waited >= (this.#connection.isOrphan() ? ORPHAN_TIMEOUT : DELIVERY_TIMEOUT)) {
      this.#connection.timeOut();
      return;
    }
    this.#startTimeout();
    if (this.#sender.unacknowledged === 'nothing') this.#connection.sendWindowProbe();
    else this.#sender.retransmitAfterTimeout();
  }

  #startTimeout(): void {
    this.#purpose = 'timeout';
    this.#timeoutAt = this.#now + this.#timeout.current;
    this.#timer.start(this.#timeout.current);
  }
}
