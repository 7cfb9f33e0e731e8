/** Measures how late the timers of a role's process are, which shows whether the machine was too busy. */
import { setInterval, setTimeout } from 'node:timers';
import type { Ms } from '../../../base/model/cluster.ts';
import { RESUME_SIGNAL } from '../../../base/platform/signals.ts';
import { MIN_HOST_DELAY_MS } from '../../../trace/lag.ts';
import { RecentDelays } from '../../cluster/delay-log.ts';
import { readHostTime } from '../../cluster/host-time.ts';

const SAMPLE_INTERVAL_MS: Ms = 50;

export class EventLoopLagMeter {
  #lastSample: Ms | undefined;
  readonly recent = new RecentDelays();
  /** After a freeze, timers run before SIGCONT is handled. A delay therefore counts one sample later. */
  #unconfirmed: Ms = 0;
  /** When the unconfirmed delay ended, on the host's clock. */
  #unconfirmedUntil: Ms = 0;

  /** Starts to measure, unless it has already started. */
  start(): void {
    if (this.#lastSample !== undefined) return;
    this.#lastSample = performance.now();
    setInterval(() => this.#sample(), SAMPLE_INTERVAL_MS).unref();
    process.on(RESUME_SIGNAL, () => {
      this.#unconfirmed = 0;
      this.#lastSample = performance.now();
    });
  }

  /** Blocks the event loop without using a core. The stall does not count as lag. */
  block(length: Ms): void {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, length);
    if (this.#lastSample !== undefined) this.#lastSample += length;
  }

  /** Resolves when `recent` includes every delay up to this call. */
  async settle(): Promise<void> {
    if (this.#lastSample === undefined) return;
    const isLate = performance.now() - this.#lastSample > 2 * SAMPLE_INTERVAL_MS;
    if (isLate || this.#unconfirmed >= MIN_HOST_DELAY_MS)
      await new Promise((resolve) => setTimeout(resolve, 3 * SAMPLE_INTERVAL_MS));
  }

  #sample(): void {
    const now = performance.now();
    this.recent.add(this.#unconfirmed, this.#unconfirmedUntil);
    this.#unconfirmedUntil = readHostTime();
    this.#unconfirmed = now - this.#lastSample! - SAMPLE_INTERVAL_MS;
    this.#lastSample = now;
  }
}
