/**
 * Judges from the writes so far whether a cluster has recovered, and whether it is ready for the next fault.
 */
import type { Clock, Ms } from '../../../base/model/cluster.ts';
import { getErrorMessage } from '../../../base/util/errors.ts';
import type { FinishedWrite, WriteLoop } from '../../../run/programs/write-loop.ts';
import { STUCK_WRITE_THRESHOLD_MS } from '../../../trace/programs/writes.ts';
import { computeMinOutageDuration } from '../trace/format.ts';
import { AcknowledgedWriteStreaks } from './streaks.ts';

export class ClusterHealthTracker {
  /** The number of failed writes for each error message. */
  readonly reasons = new Map<string, number>();
  readonly #clock: Pick<Clock, 'now'>;
  readonly #loop: Pick<WriteLoop, 'waitingSince'>;
  readonly #minOutage: Ms;
  readonly #calm: Ms;
  readonly #streaks = new AcknowledgedWriteStreaks();
  #recoveredAt: Ms = 0;
  #lastSuccessAt = Number.NEGATIVE_INFINITY;
  /** The time at which the most recent failed write began. */
  #lastFailureAt = Number.NEGATIVE_INFINITY;
  /** Whether any write that began after the last successful write has failed. */
  #hasFailed = false;
  #lastError: string | undefined;

  constructor(
    clock: Pick<Clock, 'now'>,
    loop: Pick<WriteLoop, 'waitingSince'>,
    { pace, calm }: { readonly pace: Ms; readonly calm: Ms },
  ) {
    this.#clock = clock;
    this.#loop = loop;
    this.#minOutage = computeMinOutageDuration(pace);
    this.#calm = calm;
  }

  recordWrite({ seq, began, at, isStored }: FinishedWrite, why?: unknown): void {
    if (isStored) {
      // A gap is an outage only if a write failed or hung, as in the report. A busy machine also causes gaps
      // in which no write failed or none was attempted.
      const gap = at - this.#lastSuccessAt;
      const isOutage =
        gap > this.#minOutage &&
        (this.#hasFailed || Math.min(gap, this.#longestWait) >= STUCK_WRITE_THRESHOLD_MS);
      if (isOutage || !this.hasWritten) this.#recoveredAt = at;
      this.#streaks.add({ seq, began });
      this.#lastSuccessAt = at;
      this.#hasFailed = false;
      return;
    }
    this.#hasFailed ||= began >= this.#lastSuccessAt;
    this.#lastFailureAt = Math.max(this.#lastFailureAt, began);
    this.#lastError = getErrorMessage(why);
    this.reasons.set(this.#lastError, (this.reasons.get(this.#lastError) ?? 0) + 1);
  }

  /**
   * Restarts the period (`--calm`) for which writes must succeed before the cluster counts as recovered, so
   * that earlier writes are not evidence of a recovery.
   */
  restartCalmPeriod(): void {
    this.#recoveredAt = this.#clock.now();
  }

  /** The time since which writes have succeeded without an outage. */
  get recoveredAt(): Ms {
    return this.#recoveredAt;
  }

  get hasWritten(): boolean {
    return Number.isFinite(this.#lastSuccessAt);
  }

  get canWrite(): boolean {
    return this.#clock.now() - this.#lastSuccessAt <= this.#minOutage;
  }

  /**
   * Whether writes have succeeded without an outage for at least the `--calm` duration. Some writes may still
   * hang or go to an unresponsive node.
   */
  get hasRecovered(): boolean {
    return this.canWrite && this.#clock.now() - this.#recoveredAt >= this.#calm;
  }

  /**
   * Whether the cluster has recovered, and every write has succeeded for at least the `--calm` duration.
   * Writes may be slow, and earlier writes may still hang.
   */
  get hasFullyRecovered(): boolean {
    return (
      this.hasRecovered &&
      this.#streaks.longestSince(Math.max(this.#recoveredAt, this.#lastFailureAt)) >= this.#calm
    );
  }

  /**
   * Whether the cluster is ready for the next fault: it has recovered, no write has failed for the `--calm`
   * duration, and no write is hanging.
   */
  get isHealthy(): boolean {
    const isQuiet = this.#clock.now() - this.#lastFailureAt >= this.#calm;
    return this.hasRecovered && isQuiet && this.#longestWait <= this.#minOutage;
  }

  /** The reason why the cluster is not healthy, for messages to the user. */
  get trouble(): string {
    if (this.#lastError !== undefined) return this.#lastError;
    return this.hasWritten ? 'writes succeed, but some are slow' : 'no write has completed yet';
  }

  /** How long the oldest pending write has been waiting for a response. */
  get #longestWait(): Ms {
    const now = this.#clock.now();
    return now - (this.#loop.waitingSince ?? now);
  }
}
