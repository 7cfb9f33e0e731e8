/** A timer of a virtual host's kernel. */
import type { Ms } from '../../../../base/model.ts';
import { addRoundedDelay, type EventQueue, QueuedEvent } from '../../simulated/event-queue.ts';

export interface TimerHost {
  readonly network: { readonly queue: EventQueue };
  readonly isPowered: boolean;
  /** The timers that became due while the host had no power. */
  readonly overdueTimers: Set<KernelTimer>;
}

/** A timer that can be restarted. If it becomes due without power, it fires when power returns. */
export class KernelTimer extends QueuedEvent {
  readonly #host: TimerHost;
  readonly #onDue: () => void;

  constructor(host: TimerHost, onDue: () => void) {
    super();
    this.#host = host;
    this.#onDue = onDue;
  }

  get isRunning(): boolean {
    return this.ticket !== 0 || this.#host.overdueTimers.has(this);
  }

  start(delay: Ms): void {
    const { queue } = this.#host.network;
    this.#host.overdueTimers.delete(this);
    queue.put(addRoundedDelay(queue.now(), delay), this);
  }

  stop(): void {
    this.#host.overdueTimers.delete(this);
    this.#host.network.queue.cancel(this);
  }

  happen(): void {
    if (this.#host.isPowered) this.#onDue();
    else this.#host.overdueTimers.add(this);
  }
}
