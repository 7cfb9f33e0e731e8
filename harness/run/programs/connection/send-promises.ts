/** Follows the promises that the user's `send` returns, in memory that does not grow with their number. */
import type { SendCounts } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';

/** The calls on one connection within this time are followed together. Far below any recovery limit. */
const MAX_BATCH_MS: Ms = 100;
/** Once this many batches are pending, a connection's newest batch takes all its further calls. */
const MAX_BATCHES = 1000;

interface SendBatch {
  readonly report: number;
  readonly firstCallAt: Ms;
  lastCallAt: Ms;
  pending: number;
}

export class SendPromiseTracker {
  readonly #now: () => Ms;
  /** The batches that have a pending promise, from the oldest. */
  readonly #batches = new Set<SendBatch>();
  readonly #newestByReport = new Map<number, SendBatch>();
  #settled = 0;
  #pending = 0;
  #firstSettledAt: Ms | undefined;
  #advancedAt: Ms | undefined;

  /** @param now reads the clock of the event log */
  constructor(now: () => Ms) {
    this.#now = now;
  }

  /**
   * Waits for a result of `send` if it is a promise. A rejection counts as handled, as by an application.
   * @param report the number of the connection
   */
  track(result: unknown, report: number): void {
    if (!isThenable(result)) return;
    const batch = this.#addCall(report);
    const settle = (): void => this.#settle(batch);
    Promise.resolve(result).then(settle, settle);
  }

  /** Returns undefined if `send` has never returned a promise. */
  count(): SendCounts | undefined {
    if (this.#settled + this.#pending === 0) return undefined;
    const [oldest] = this.#batches;
    return {
      settled: this.#settled,
      pending: this.#pending,
      ...(this.#firstSettledAt !== undefined && { firstSettledAt: this.#firstSettledAt }),
      ...(this.#advancedAt !== undefined && { advancedAt: this.#advancedAt }),
      ...(oldest && { oldest: { report: oldest.report, calledBy: oldest.lastCallAt } }),
    };
  }

  #addCall(report: number): SendBatch {
    const now = this.#now();
    const newest = this.#newestByReport.get(report);
    const joinsNewest =
      newest !== undefined && (now - newest.firstCallAt <= MAX_BATCH_MS || this.#batches.size >= MAX_BATCHES);
    const batch = joinsNewest ? newest : { report, firstCallAt: now, lastCallAt: now, pending: 0 };
    batch.lastCallAt = now;
    batch.pending++;
    this.#pending++;
    this.#batches.add(batch);
    this.#newestByReport.set(report, batch);
    return batch;
  }

  #settle(batch: SendBatch): void {
    this.#firstSettledAt ??= this.#now();
    const [oldest] = this.#batches;
    if (batch === oldest) this.#advancedAt = this.#now();
    this.#settled++;
    this.#pending--;
    if (--batch.pending > 0) return;
    this.#batches.delete(batch);
    if (this.#newestByReport.get(batch.report) === batch) this.#newestByReport.delete(batch.report);
  }
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}
