/** Measures when Toxiproxy stalls. A server that does not answer its API forwards no heartbeat either. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../../base/model/cluster.ts';
import { MIN_HOST_DELAY_MS } from '../../../../trace/lag.ts';
import type { HostDelay } from '../../../../trace/trace.ts';
import { DelayLog } from '../../delay-log.ts';
import { readHostTime } from '../../host-time.ts';
import { ToxiproxyApiClient } from './client.ts';

const PROBE_PERIOD_MS: Ms = 50;

export class ToxiproxyStallProbe {
  readonly #control: ToxiproxyApiClient;
  readonly #stalls = new DelayLog({ part: 'toxiproxy' });
  #unansweredSince: Ms | undefined;
  #isClosed = false;

  constructor(url: string) {
    this.#control = new ToxiproxyApiClient(url);
    void this.#probeUntilClosed();
  }

  /** Lists the stalls since `origin`, including one that has not ended yet. */
  listSince(origin: Ms): HostDelay[] {
    this.#recordWait();
    return this.#stalls.listSince(origin);
  }

  close(): void {
    this.#isClosed = true;
    this.#control.close();
  }

  async #probeUntilClosed(): Promise<void> {
    while (!this.#isClosed) {
      this.#unansweredSince = readHostTime();
      // Errors are ignored here, because the network engine reports a server that has died.
      await this.#control.version().catch(() => undefined);
      this.#recordWait();
      this.#unansweredSince = undefined;
      await sleep(PROBE_PERIOD_MS, undefined, { ref: false });
    }
  }

  #recordWait(): void {
    const now = readHostTime();
    if (this.#unansweredSince === undefined || now - this.#unansweredSince < MIN_HOST_DELAY_MS) return;
    // The stall may have begun just after the previous answer.
    this.#stalls.add([{ from: this.#unansweredSince - PROBE_PERIOD_MS, until: now }]);
  }
}
