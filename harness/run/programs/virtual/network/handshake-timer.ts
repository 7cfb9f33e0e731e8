/** Repeats a SYN or a SYN-ACK until the handshake is complete. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { KernelTimer, type TimerHost } from './kernel-timer.ts';

/**
 * The seconds that Linux waits after each transmission. They follow from `tcp_syn_linear_timeouts` (4, since
 * Linux 6.5), `tcp_syn_retries` (6) and `tcp_synack_retries` (5).
 */
const WAIT_SECONDS = {
  syn: [1, 1, 1, 1, 1, 2, 4, 8, 16, 32, 64],
  'syn-ack': [1, 2, 4, 8, 16, 32],
} as const;

interface OpeningConnection {
  resend(): void;
  timeOut(): void;
}

export class HandshakeTimer {
  readonly #waits: Ms[];
  readonly #timer: KernelTimer;

  /** Starts to wait for the answer to the first transmission. */
  constructor(host: TimerHost, kind: keyof typeof WAIT_SECONDS, connection: OpeningConnection) {
    this.#waits = WAIT_SECONDS[kind].map((seconds) => 1000 * seconds);
    this.#timer = new KernelTimer(host, () => this.#expire(connection));
    this.#timer.start(this.#waits.shift()!);
  }

  stop(): void {
    this.#timer.stop();
  }

  #expire(connection: OpeningConnection): void {
    const wait = this.#waits.shift();
    if (wait === undefined) {
      connection.timeOut();
      return;
    }
    this.#timer.start(wait);
    connection.resend();
  }
}
