/** Turns a `level` detector into one whose deadline is the time at which its level reaches the threshold. */
import { detectorClock } from './detector-clock.ts';
import { findLevelCrossingWithRetry, findProofTime, type LevelCrossing } from './level-search.ts';
import type { Ms } from './model/cluster.ts';
import { UNREAD, type UpcomingHeartbeats } from './upcoming-heartbeats.ts';

/**
 * An accrual detector that computes only a suspicion level. flatline searches for the time at which the level
 * reaches the threshold.
 */
export interface LevelDetector {
  /** Called for each new heartbeat, with the same arguments as in `Detector`. */
  heartbeat(at: Ms, seq: number, sentAt: Ms): void;
  /** Returns the suspicion level at `now`. The level must not decrease between heartbeats. */
  suspicion(now: Ms): number;
}

export interface DeadlineSearchOptions {
  /** Called for each call into the detector that the search makes. */
  readonly onSearchStep?: () => void;
  /** Set to skip the search, if nobody reads the deadlines. They are then infinite. */
  readonly skipsDeadlineSearch?: true;
}

export class LevelAdapter {
  readonly #inner: LevelDetector;
  readonly #threshold: number;
  readonly #onSearchStep: (() => void) | undefined;
  readonly #skipsSearch: boolean;
  #previous: LevelCrossing | undefined;
  #upcoming: UpcomingHeartbeats | undefined;
  #row = 0;

  constructor(inner: LevelDetector, threshold: number, options: DeadlineSearchOptions) {
    this.#inner = inner;
    this.#threshold = threshold;
    this.#onSearchStep = options.onSearchStep;
    this.#skipsSearch = options.skipsDeadlineSearch ?? false;
  }

  announceHeartbeats(upcoming: UpcomingHeartbeats): void {
    this.#upcoming = upcoming;
    this.#row = upcoming.from;
  }

  heartbeat(at: Ms, seq: number, sentAt: Ms): Ms {
    this.#inner.heartbeat(at, seq, sentAt);
    if (this.#skipsSearch || this.#isBeyondHorizon(at)) return Number.POSITIVE_INFINITY;
    const levelAt = (now: Ms): number => this.#levelAt(now);
    this.#previous = findLevelCrossingWithRetry({ at, threshold: this.#threshold, levelAt }, this.#previous);
    return this.#previous.deadline;
  }

  suspicion(now: Ms): number {
    return this.#inner.suspicion(now);
  }

  #isBeyondHorizon(at: Ms): boolean {
    const upcoming = this.#upcoming;
    if (!upcoming?.horizonOf || this.#row >= upcoming.to) return false;
    const time = findProofTime(at, upcoming.horizonOf(this.#row++), this.#previous);
    if (time === undefined) return false;
    try {
      return time === UNREAD || this.#levelAt(time) < this.#threshold;
    } catch {
      // The search repeats the error, unless its cause was a long silence.
      return false;
    }
  }

  #levelAt(now: Ms): number {
    this.#onSearchStep?.();
    detectorClock.now = now;
    const level = this.#inner.suspicion(now);
    if (Number.isNaN(level)) throw new RangeError(`the suspicion level at ${now} ms is not a number`);
    return level;
  }
}
