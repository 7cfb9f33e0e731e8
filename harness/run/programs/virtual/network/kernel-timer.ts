/** A timer of a virtual host's kernel. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { addRoundedDelay } from '../../../cluster/simulated/event-queue.ts';
import { NetworkEvent, type NetworkEventHeap } from './event-heap.ts';

export interface TimerHost {
  readonly network: { readonly events: NetworkEventHeap };
  readonly isPowered: boolean;
  /** The timers that became due while the host had no power. */
  readonly overdueTimers: Set<KernelTimer>;
}

/** A timer that can be restarted. If it becomes due without power, it fires when power returns. */
export class KernelTimer extends NetworkEvent {
  readonly #host: TimerHost;
  readonly #onDue: () => void;

  constructor(host: TimerHost, onDue: () => void) {
    super();
    this.#host = host;
    this.#onDue = onDue;
  }

  get isRunning(): boolean {
    return this.index >= 0 || this.#host.overdueTimers.has(this);
  }

  start(delay: Ms): void {
    const { events } = this.#host.network;
    this.#host.overdueTimers.delete(this);
    events.put(addRoundedDelay(events.now(), delay), this);
  }

  stop(): void {
    this.#host.overdueTimers.delete(this);
    this.#host.network.events.cancel(this);
  }

  happen(): void {
    if (this.#host.isPowered) this.#onDue();
    else this.#host.overdueTimers.add(this);
  }
}
