/** What the writes so far say about a cluster: whether it is back, and whether it may be broken again. */
import type { Clock, Ms } from '../../base/model.ts';
import { messageOf } from '../../base/util/errors.ts';
import { shortestOutage } from '../../trace/outage/format.ts';
import { TOO_LONG } from '../../trace/writes.ts';
import type { FinishedWrite, WriteLoop } from '../cluster/write-loop.ts';
import { Streaks } from './streaks.ts';

export class Health {
  /** Why writes failed, and how many. */
  readonly reasons = new Map<string, number>();
  readonly #clock: Pick<Clock, 'now'>;
  readonly #loop: Pick<WriteLoop, 'waitingSince'>;
  readonly #shortest: Ms;
  readonly #calm: Ms;
  readonly #streaks = new Streaks();
  #back: Ms = 0;
  #lastGood = Number.NEGATIVE_INFINITY;
  /** When the last write began that failed. */
  #lastBad = Number.NEGATIVE_INFINITY;
  /** Of the writes that began after the last good one. */
  #hasFailed = false;
  #lastWhy: string | undefined;

  constructor(
    clock: Pick<Clock, 'now'>,
    loop: Pick<WriteLoop, 'waitingSince'>,
    { pace, calm }: { readonly pace: Ms; readonly calm: Ms },
  ) {
    this.#clock = clock;
    this.#loop = loop;
    this.#shortest = shortestOutage(pace);
    this.#calm = calm;
  }

  saw({ seq, began, at, isStored }: FinishedWrite, why?: unknown): void {
    if (isStored) {
      // as in the report: on a busy machine, there are gaps in which nothing failed, or nobody tried
      const gap = at - this.#lastGood;
      const isOutage = gap > this.#shortest && (this.#hasFailed || Math.min(gap, this.#waited) >= TOO_LONG);
      if (isOutage || !this.hasWritten) this.#back = at;
      this.#streaks.add({ seq, began });
      this.#lastGood = at;
      this.#hasFailed = false;
      return;
    }
    this.#hasFailed ||= began >= this.#lastGood;
    this.#lastBad = Math.max(this.#lastBad, began);
    this.#lastWhy = messageOf(why);
    this.reasons.set(this.#lastWhy, (this.reasons.get(this.#lastWhy) ?? 0) + 1);
  }

  /** Writes until now no longer show that it is back. */
  doubt(): void {
    this.#back = this.#clock.now();
  }

  /** Since when somebody can always write. */
  get back(): Ms {
    return this.#back;
  }

  get hasWritten(): boolean {
    return Number.isFinite(this.#lastGood);
  }

  get canWrite(): boolean {
    return this.#clock.now() - this.#lastGood <= this.#shortest;
  }

  /** Whether somebody can always write. Some clients can still be stuck, or ask a member that is silent. */
  get isBack(): boolean {
    return this.canWrite && this.#clock.now() - this.#back >= this.#calm;
  }

  /** Whether it is back, and every write has succeeded for the calm time. Writes may be slow, and earlier ones may still hang. */
  get isFullyBack(): boolean {
    return this.isBack && this.#streaks.longestSince(Math.max(this.#back, this.#lastBad)) >= this.#calm;
  }

  /** Whether nobody has any trouble. */
  get isWell(): boolean {
    const isQuiet = this.#clock.now() - this.#lastBad >= this.#calm;
    return this.isBack && isQuiet && this.#waited <= this.#shortest;
  }

  /** Why it is not well. */
  get trouble(): string {
    if (this.#lastWhy !== undefined) return this.#lastWhy;
    return this.hasWritten ? 'writes succeed, but some are slow' : 'no write has completed yet';
  }

  /** For how long the oldest write has had no answer. */
  get #waited(): Ms {
    const now = this.#clock.now();
    return now - (this.#loop.waitingSince ?? now);
  }
}
