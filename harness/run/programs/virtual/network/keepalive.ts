/** TCP keepalive: probes on an idle connection, which end it if none is answered. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { KernelTimer, type TimerHost } from './kernel-timer.ts';

export interface KeepAliveSettings {
  readonly idle: Ms;
  readonly interval: Ms;
  readonly count: number;
}

interface ProbedConnection {
  shouldProbe(): boolean;
  sendProbe(): void;
  timeOut(): void;
}

export class TcpKeepAlive {
  readonly #settings: KeepAliveSettings;
  readonly #connection: ProbedConnection;
  readonly #timer: KernelTimer;
  #unansweredProbes = 0;

  /** @param silence how long ago the peer was last heard, which counts towards the idle time */
  constructor(host: TimerHost, settings: KeepAliveSettings, silence: Ms, connection: ProbedConnection) {
    this.#settings = settings;
    this.#connection = connection;
    this.#timer = new KernelTimer(host, () => this.#probe());
    this.#timer.start(Math.max(0, settings.idle - silence));
  }

  restart(): void {
    this.#unansweredProbes = 0;
    this.#timer.start(this.#settings.idle);
  }

  stop(): void {
    this.#timer.stop();
  }

  #probe(): void {
    if (!this.#connection.shouldProbe()) this.restart();
    else if (this.#unansweredProbes >= this.#settings.count) this.#connection.timeOut();
    else {
      this.#unansweredProbes++;
      this.#timer.start(this.#settings.interval);
      this.#connection.sendProbe();
    }
  }
}
