/**
 * Decides when Chromium runs the timers of a hidden page. The numbers are from the recordings in
 * `harness/dev/browser-probes/`, and not from Chromium's documentation, which gives others.
 */
import { WAKE_UP_PERIOD_MS } from '../../../../base/effects.ts';
import type { Ms } from '../../../../base/model/cluster.ts';

/** A hidden page runs its timers only at multiples of this time. */
const TICK_MS: Ms = 1000;
/** How long a page is hidden before its deep timers wait for wake-ups. */
const GRACE_PERIOD_MS: Ms = 60_000;
/** The depth from which a timer is deep. */
const MIN_THROTTLED_DEPTH = 7;

export interface DueTimer {
  readonly due: Ms;
  readonly delay: Ms;
  /** One more than the depth of the timer whose callback has set it. Each repeat adds one. */
  readonly depth: number;
}

export function isDeepTimer({ depth }: DueTimer): boolean {
  return depth >= MIN_THROTTLED_DEPTH;
}

export class TimerThrottling {
  /** Undefined while the page is visible. */
  #hiding: { readonly at: Ms; readonly wakeUpAt: Ms } | undefined;
  #deepRunAt = -Infinity;

  /** @param wakeUpAt the time of any one wake-up */
  hide(at: Ms, wakeUpAt: Ms): void {
    this.#hiding = { at, wakeUpAt };
  }

  show(): void {
    this.#hiding = undefined;
  }

  /** Returns the earliest time at which a timer may run. The run of another deep timer can change it. */
  findRunTime(timer: DueTimer): Ms {
    const { due, delay } = timer;
    const isDeep = isDeepTimer(timer);
    if (!this.#hiding || due < this.#hiding.at || (delay === 0 && !isDeep)) return due;
    const { at: hiddenAt, wakeUpAt } = this.#hiding;
    const roundUp = (time: Ms, step: Ms): Ms => wakeUpAt + Math.ceil((time - wakeUpAt) / step) * step;
    const tick = roundUp(due, TICK_MS);
    if (!isDeep || tick < hiddenAt + GRACE_PERIOD_MS || due <= this.#deepRunAt) return tick;
    const afterQuietMinute = roundUp(Math.max(due, this.#deepRunAt + WAKE_UP_PERIOD_MS + 1), TICK_MS);
    return Math.min(roundUp(due, WAKE_UP_PERIOD_MS), afterQuietMinute);
  }

  /** Call this when a timer runs. All deep timers that are due by then share its wake-up. */
  recordRun(timer: DueTimer, now: Ms): void {
    if (isDeepTimer(timer) && timer.due > this.#deepRunAt) this.#deepRunAt = now;
  }
}
