/**
 * Estimates a sender's heartbeat interval from its first heartbeats, and downsamples them to the interval of
 * the watched system.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import {
  computeDownsamplingFactor,
  isKeptAfterDownsampling,
  toDownsampledSequenceNumber,
} from '../../../judge/tuning/thinning.ts';

/**
 * The number of heartbeats needed for a first estimate of the interval. A judgement call: more heartbeats
 * give a steadier median, but delay the estimate.
 */
const MIN_SAMPLES = 6;
/**
 * Two intervals that differ by at most this fraction count as equal. A judgement call: a smaller value
 * mistakes jitter for a different interval more often.
 */
const INTERVAL_TOLERANCE = 0.05;
/**
 * The estimate of the interval is final after this many heartbeats. With so many, a heartbeat that is less
 * than one interval late changes the mean gap by less than `INTERVAL_TOLERANCE`.
 */
const MAX_SAMPLES = 1 + 1 / INTERVAL_TOLERANCE;
/**
 * A sender counts as free of jitter if its longest and shortest gaps differ by at most this fraction of the
 * interval. The value is a judgement call.
 */
const JITTER_THRESHOLD = 0.02;

export class SenderIntervalEstimator {
  /**
   * The sender's estimated heartbeat interval, rounded to a value that a user would configure. Until the
   * first estimate, this is the interval that was passed to the constructor.
   */
  interval: Ms;
  isKnown = false;
  readonly #systemInterval: Ms | undefined;
  /** Only every nth heartbeat is passed to the detectors, where n is this factor. */
  #downsamplingFactor = 1;
  /**
   * Whether the estimate is final. False while jitter could still explain why the gaps differ from
   * `interval`.
   */
  #isSettled = false;
  #samples: { readonly seq: number; readonly sentAt: Ms }[] = [];

  /**
   * @param assumed the interval to use until it has been estimated
   * @param systemInterval the heartbeat interval of the watched system; undefined if any interval is
   * acceptable
   */
  constructor(assumed: Ms, systemInterval: Ms | undefined) {
    this.interval = assumed;
    this.#systemInterval = systemInterval;
  }

  /** Whether the sender sends less often than the watched system would. */
  get isTooSlow(): boolean {
    return (
      this.#systemInterval !== undefined &&
      computeDownsamplingFactor(this.#systemInterval, this.interval) === undefined
    );
  }

  /**
   * Returns a heartbeat's sequence number after downsampling, or undefined if the system would not have sent
   * that heartbeat.
   */
  slotOf(seq: number): number | undefined {
    return isKeptAfterDownsampling(seq, this.#downsamplingFactor)
      ? toDownsampledSequenceNumber(seq, this.#downsamplingFactor)
      : undefined;
  }

  /** Restarts the estimate, because a new sender process may use a different interval. */
  restart(): void {
    this.isKnown = false;
    this.#isSettled = false;
    this.#samples = [];
  }

  /** Adds a heartbeat to the estimate. Returns true if this changed `interval`. */
  learn(seq: number, sentAt: Ms): boolean {
    if (this.#isSettled || this.#samples.push({ seq, sentAt }) < MIN_SAMPLES) return false;
    const gaps = this.#samples
      .slice(1)
      .map((sample, i) => (sample.sentAt - this.#samples[i]!.sentAt) / (sample.seq - this.#samples[i]!.seq))
      .sort((a, b) => a - b);
    const median = gaps[gaps.length >> 1]!;
    // Heartbeats that came in a burst reveal nothing about the interval, so start over.
    if (!(median >= 1)) {
      this.#samples = [];
      return false;
    }
    this.isKnown = true;
    const isSame = Math.abs(median / this.interval - 1) <= INTERVAL_TOLERANCE;
    const mayBeLate = !isSame && this.#mayBeLate(gaps);
    if (mayBeLate && this.#samples.length < MAX_SAMPLES) return false;
    this.#isSettled = true;
    this.#samples = [];
    if (isSame || mayBeLate) return false;
    const factor =
      this.#systemInterval === undefined ? 1 : computeDownsamplingFactor(this.#systemInterval, median);
    this.interval =
      this.#systemInterval !== undefined && Number.isInteger(factor)
        ? this.#systemInterval / factor!
        : Number(median.toPrecision(2));
    this.#downsamplingFactor = factor ?? 1;
    return true;
  }

  /**
   * Whether jitter alone could explain the gaps. Jitter changes individual gaps, but only a different
   * interval makes the send times drift from the assumed schedule.
   * @param gaps in ascending order
   */
  #mayBeLate(gaps: readonly Ms[]): boolean {
    const first = this.#samples[0]!;
    const last = this.#samples.at(-1)!;
    const drift = last.sentAt - first.sentAt - (last.seq - first.seq) * this.interval;
    const hasJitter = gaps.at(-1)! - gaps[0]! > JITTER_THRESHOLD * this.interval;
    return hasJitter && Math.abs(drift) < this.interval;
  }
}
