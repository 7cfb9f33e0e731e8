/** Estimators of arrival times and heartbeat gaps that several detectors share. */
import type { FamilyState } from '../../harness/base/detector.ts';
import { RunningWindow } from '../../harness/base/stats/moving-window.ts';
import type { QuantileWindow } from './moving-quantile.ts';

/**
 * Chen's estimate of arrival times. It subtracts interval × sequence number from each arrival time, and
 * averages the last `window` results, so lost heartbeats do not distort the estimate. Times are kept relative
 * to the first heartbeat, because small sums keep their precision.
 */
export class ArrivalEstimator {
  readonly #shifted: RunningWindow;
  readonly #interval: number;
  #firstAt = Number.NaN;
  #firstSeq = 0;

  constructor(window: number, interval: number) {
    this.#shifted = new RunningWindow(window);
    this.#interval = interval;
  }

  push(at: number, seq: number): void {
    if (this.#shifted.count === 0) {
      this.#firstAt = at;
      this.#firstSeq = seq;
    }
    this.#shifted.push(at - this.#firstAt - this.#interval * (seq - this.#firstSeq));
  }

  /** Returns the expected arrival time of heartbeat `seq`, or NaN before the first heartbeat. */
  of(seq: number): number {
    return this.#firstAt + this.#shifted.mean + this.#interval * (seq - this.#firstSeq);
  }
}

/** Detector state whose deadline is based on the next expected arrival, by Chen's estimate. */
export class ExpectedArrivalState implements FamilyState {
  protected readonly expected: ArrivalEstimator;
  centre = 0;
  readonly spread = 1;

  constructor(window: number, interval: number) {
    this.expected = new ArrivalEstimator(window, interval);
  }

  heartbeat(at: number, seq: number): void {
    this.expected.push(at, seq);
    this.centre = this.expected.of(seq + 1);
  }
}

/**
 * Detector state whose deadline is based on the last heartbeat's send time plus `ahead`. Requires
 * synchronized clocks.
 */
export class SendTimeState implements FamilyState {
  readonly #ahead: number;
  centre = 0;
  readonly spread = 1;

  constructor(ahead: number) {
    this.#ahead = ahead;
  }

  heartbeat(_at: number, _seq: number, sentAt: number): void {
    this.centre = sentAt + this.#ahead;
  }
}

/**
 * Detector state whose timeout is based on a quantile of past gaps. The nominal interval stands in for the
 * quantile until the first gap is measured.
 */
export class GapQuantileState implements FamilyState {
  readonly #gaps: QuantileWindow;
  readonly #extra: number;
  #last = Number.NaN;
  centre = 0;
  spread: number;

  /** @param extra a constant added to every timeout, in milliseconds */
  constructor(gaps: QuantileWindow, interval: number, extra = 0) {
    this.#gaps = gaps;
    this.#extra = extra;
    this.spread = interval;
  }

  heartbeat(at: number): void {
    if (!Number.isNaN(this.#last)) {
      this.#gaps.push(at - this.#last);
      this.spread = this.#gaps.value;
    }
    this.#last = at;
    this.centre = at + this.#extra;
  }
}
