/**
 * Chen's configuration procedure, which finds the longest heartbeat interval that satisfies the QoS
 * requirements.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import {
  cantelliTailBound,
  createNonArrivalProbability,
  type LossAndDelayModel,
  type LossAndDelayMoments,
  type NfdSettings,
  probabilityNoHeartbeatArrived,
} from './chen-quality.ts';

export interface QosRequirements {
  /** The upper bound on detection time, T_D^U. */
  readonly detection: Ms;
  /** The lower bound on the mean time between two false positives, T_MR^L. */
  readonly recurrence: Ms;
  /** The upper bound on the mean duration of a false positive, T_M^U. */
  readonly duration: Ms;
  /** The heartbeat interval to use (default: the longest that meets the requirements). */
  readonly interval?: Ms;
}

export interface ChenParameters extends NfdSettings {
  /**
   * The margin after the expected arrival, for unsynchronized clocks (NFD-E). Null if `delta` is less than
   * the mean delay.
   */
  readonly alpha: Ms | null;
}

/**
 * Requirements that need more heartbeats than this within one detection time count as impossible. The value
 * is a judgement call that bounds the search.
 */
const MAX_HEARTBEATS_PER_DETECTION = 1000;

/**
 * Finds the longest interval, as a multiple of `step`, that satisfies the requirements for a known delay
 * distribution. Returns the reason as a string if there is no such interval.
 */
export function configureForKnownDelays(
  required: QosRequirements,
  { loss, delays }: LossAndDelayModel,
  step: Ms,
): ChenParameters | string {
  const missing = createNonArrivalProbability((x) => delays.tail(x), loss);
  const inTime = 1 - missing(required.detection);
  return findLongestInterval(
    { required, missing, inTime, mostInTime: inTime, longest: required.detection },
    delays.mean,
    step,
  );
}

/**
 * Finds settings that satisfy the requirements for every delay distribution with the given mean and variance,
 * using Cantelli's inequality.
 */
export function configureFromMeanAndVariance(
  required: QosRequirements,
  moments: LossAndDelayMoments,
  step: Ms,
): ChenParameters | string {
  const { mean } = moments;
  const missing = createNonArrivalProbability(cantelliTailBound(moments), moments.loss);
  const inTime = 1 - missing(required.detection);
  const longest = required.detection - mean;
  return findLongestInterval({ required, missing, inTime, mostInTime: 1, longest }, mean, step);
}

interface IntervalSearch {
  readonly required: QosRequirements;
  /**
   * Returns an upper bound on the probability that a heartbeat has not arrived `after` ms after it was sent.
   */
  readonly missing: (after: Ms) => number;
  /** A lower bound on the probability that a heartbeat arrives within the detection time. */
  readonly inTime: number;
  /** An upper bound on the probability that a heartbeat arrives within the detection time. */
  readonly mostInTime: number;
  readonly longest: Ms;
}

function findLongestInterval(problem: IntervalSearch, mean: Ms, step: Ms): ChenParameters | string {
  const { required, missing, inTime, mostInTime, longest } = problem;
  const { detection, recurrence, duration } = required;
  if (!(inTime > 0) || longest <= 0) return 'no heartbeat is guaranteed to arrive within the detection time';
  // `delta` must be at least one step, because no heartbeat arrives in time if the detector allows no delay
  // at all.
  const maxSteps = Math.floor(Math.min(inTime * duration, longest, detection - step) / step + 1e-9);
  const minSteps = Math.ceil(detection / MAX_HEARTBEATS_PER_DETECTION / step);
  const recurrenceBound = (interval: Ms, spaced: Ms): Ms =>
    interval / (mostInTime * probabilityNoHeartbeatArrived(spaced, detection, missing));
  const { interval } = required;
  if (interval !== undefined) {
    const heartbeat = `with a heartbeat every ${formatDurationSpaced(interval)}`;
    if (interval > Math.min(longest, detection - step))
      return `${heartbeat}, the detection time leaves no room for a delay`;
    if (interval * MAX_HEARTBEATS_PER_DETECTION < detection)
      return `${heartbeat}, the detection time spans more than the ${MAX_HEARTBEATS_PER_DETECTION} heartbeats that this method covers`;
    const achieved = recurrenceBound(interval, interval);
    if (achieved < recurrence)
      return `${heartbeat}, a false positive can come every ${formatDurationSpaced(achieved)}; allow a longer detection time`;
    if (interval > inTime * duration)
      return `${heartbeat}, false positives can last ${formatDurationSpaced(interval / inTime)} on average`;
    return deriveMargins(interval, detection, mean, step);
  }
  const steps = findLargest(
    minSteps,
    maxSteps,
    (n) => recurrenceBound(n * step, n * step) >= recurrence,
    (low, high) => recurrenceBound(high * step, low * step) >= recurrence,
  );
  if (steps === undefined)
    return `this needs more than ${MAX_HEARTBEATS_PER_DETECTION} heartbeats per detection time`;
  return deriveMargins(removeRoundingNoise(steps * step), detection, mean, step);
}

function deriveMargins(interval: Ms, detection: Ms, mean: Ms, step: Ms): ChenParameters {
  const delta = removeRoundingNoise(detection - interval);
  // Round down, so that detection is at least as fast as required.
  const alpha = delta >= mean ? removeRoundingNoise(Math.floor((delta - mean) / step + 1e-9) * step) : null;
  return { interval, delta, alpha };
}

/**
 * Returns the largest integer in a range for which `holds` is true. Plain bisection would not work, because
 * the predicate is not monotonic: accuracy jumps whenever another heartbeat fits into the detection time. The
 * search tries the upper half first, and skips a range only if `mayHold` rules out all of it.
 */
function findLargest(
  low: number,
  high: number,
  holds: (n: number) => boolean,
  mayHold: (low: number, high: number) => boolean,
): number | undefined {
  if (low > high || !mayHold(low, high)) return undefined;
  if (holds(high)) return high;
  const middle = Math.floor((low + high - 1) / 2);
  return findLargest(middle + 1, high - 1, holds, mayHold) ?? findLargest(low, middle, holds, mayHold);
}

/** Removes floating-point noise such as 0.30000000000000004. */
function removeRoundingNoise(ms: Ms): Ms {
  return Number(ms.toPrecision(12));
}
