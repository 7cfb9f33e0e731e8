/** TCP keepalive: probes on an idle connection, which end it if none is answered. */
import type { Ms } from '../../../../base/model.ts';
import { KernelTimer, type TimerHost } from './kernel-timer.ts';

interface KeepAliveSettings {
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

  constructor(host: TimerHost, settings: KeepAliveSettings, connection: ProbedConnection) {
    this.#settings = settings;
    this.#connection = connection;
    this.#timer = new KernelTimer(host, () => this.#probe());
    this.restart();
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
