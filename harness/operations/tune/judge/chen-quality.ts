/**
 * Computes the quality of service of Chen's detector NFD-S: exactly if the delay distribution is known, and
 * as worst-case bounds otherwise.
 */
import type { Ms } from '../../../base/model/cluster.ts';

/** Distribution of network delays. */
export interface DelayDistribution {
  readonly mean: Ms;
  /** The variance of the delay, in ms². */
  readonly variance: number;
  /** Returns Pr(D > x), the probability that a delay exceeds x. It is 1 for x < 0 and never increases. */
  tail(x: Ms): number;
}

export interface LossAndDelayModel {
  /** The probability that a heartbeat is lost, independently of other heartbeats. */
  readonly loss: number;
  readonly delays: DelayDistribution;
}

/** A network for which only the loss probability and the mean and variance of the delay are known. */
export interface LossAndDelayMoments extends Pick<DelayDistribution, 'mean' | 'variance'> {
  readonly loss: number;
}

/**
 * The parameters of NFD-S. A heartbeat is sent every `interval`. The observer suspects the peer `delta` after
 * a heartbeat was due to be sent, unless that heartbeat or a later one has arrived.
 */
export interface NfdSettings {
  readonly interval: Ms;
  readonly delta: Ms;
}

// Chen's theorem gives the exact quality of NFD-S for independent losses and a known delay distribution.

export interface NfdQuality {
  /** Upper bound of the detection time, T_D^U. */
  readonly detectionBound: Ms;
  /**
   * The mean detection time E(T_D) for a crash at a random instant. A crash of a peer that is already
   * suspected counts as 0.
   */
  readonly detectionMean: Ms;
  /** The mean time between false positives, E(T_MR). Infinity if there are none. */
  readonly recurrence: Ms;
  /** The mean duration of a false positive, E(T_M). 0 if there are none. */
  readonly duration: Ms;
  /** The query accuracy, P_A. 0 if the detector never trusts the peer. */
  readonly accuracy: number;
}

/** The error tolerance when integrating the suspected time, relative to the heartbeat interval. */
const INTEGRATION_TOLERANCE = 1e-11;

export function computeNfdQuality(
  { interval, delta }: NfdSettings,
  { loss, delays }: LossAndDelayModel,
): NfdQuality {
  const missing = (silence: Ms): number => loss + (1 - loss) * (silence < 0 ? 1 : delays.tail(silence));
  const last = Math.ceil(delta / interval);
  /**
   * Returns the probability that the peer is suspected x ms after a freshness point (the deadline of a
   * heartbeat). It never increases with x.
   */
  const suspected = (x: Ms): number => {
    let probability = 1;
    for (let j = 0; j <= last && probability > 0; j++) probability *= missing(delta + x - j * interval);
    return probability;
  };
  /**
   * The probability that the previous heartbeat arrived in time, so that a suspicion at this point is new.
   */
  const previousInTime = 1 - missing(delta + interval);
  const falsePositive = previousInTime * suspected(0);
  // The integrand has a kink where the last relevant heartbeat can first have arrived, so the two sides are
  // integrated separately.
  const kink = last * interval - delta;
  const time =
    integrateNonIncreasing(suspected, 0, kink, interval) +
    integrateNonIncreasing(suspected, kink, interval, interval);
  return {
    detectionBound: delta + interval,
    detectionMean: meanDetection({ interval, delta }, previousInTime),
    recurrence: falsePositive > 0 ? interval / falsePositive : Number.POSITIVE_INFINITY,
    duration: falsePositive > 0 ? time / falsePositive : 0,
    accuracy: 1 - time / interval,
  };
}

/**
 * Computes the mean detection time by summing over which heartbeat was the last to arrive in time, and
 * integrating over the instant of the crash.
 */
function meanDetection({ interval, delta }: NfdSettings, previousInTime: number): Ms {
  let mean = 0;
  let chance = previousInTime;
  for (let left = delta + interval; left > 0 && chance > 0; left -= interval) {
    mean += chance * (left >= interval ? left - interval / 2 : left ** 2 / (2 * interval));
    chance *= 1 - previousInTime;
  }
  return mean;
}

/**
 * Integrates a non-increasing function with adaptive Simpson's rule. Such a function is constant between two
 * equal values, so no step is missed.
 */
function integrateNonIncreasing(f: (x: number) => number, from: number, to: number, scale: number): number {
  if (!(to > from)) return 0;
  const tolerance = INTEGRATION_TOLERANCE * scale * f(0);
  const refine = (a: number, b: number, fa: number, fm: number, fb: number, depth: number): number => {
    const m = (a + b) / 2;
    const width = b - a;
    if (fa === fb) return width * fa;
    const fl = f((a + m) / 2);
    const fr = f((m + b) / 2);
    const coarse = (width / 6) * (fa + 4 * fm + fb);
    const fine = (width / 12) * (fa + 4 * fl + 2 * fm + 4 * fr + fb);
    if (depth === 0 || Math.abs(fine - coarse) <= tolerance) return fine;
    return refine(a, m, fa, fl, fm, depth - 1) + refine(m, b, fm, fr, fb, depth - 1);
  };
  // The function may jump at either end, so sample it just inside the range.
  const inside = 1e-12 * scale;
  return refine(from, to, f(from + inside), f((from + to) / 2), f(to - inside), MAX_BISECTION_DEPTH);
}

/** The maximum number of bisections, which ends the refinement at a discontinuity. */
const MAX_BISECTION_DEPTH = 50;

// If the delay distribution is unknown, only bounds can be computed.

/** Returns worst-case bounds for NFD-S over all delay distributions with the given mean and variance. */
export function computeWorstCaseNfdQuality(
  { interval, delta }: NfdSettings,
  moments: LossAndDelayMoments,
): Pick<NfdQuality, 'recurrence' | 'duration' | 'accuracy'> {
  const detection = interval + delta;
  const missing = createNonArrivalProbability(cantelliTailBound(moments), moments.loss);
  const recurrence = interval / probabilityNoHeartbeatArrived(interval, detection, missing);
  const duration = interval / (1 - missing(detection));
  return { recurrence, duration, accuracy: Math.max(0, 1 - duration / recurrence) };
}

/**
 * Returns the probability that, at a heartbeat's deadline, neither that heartbeat nor a later one has
 * arrived. The probability never decreases as the interval grows, because fewer heartbeats were sent and each
 * has had less time to arrive.
 */
export function probabilityNoHeartbeatArrived(
  interval: Ms,
  detection: Ms,
  missing: (after: Ms) => number,
): number {
  let probability = 1;
  for (
    let after = detection - interval, j = 1;
    after > 1e-9 * detection && probability > 0;
    after = detection - ++j * interval
  ) {
    probability *= missing(after);
  }
  return probability;
}

/**
 * Returns a function that gives the probability that a heartbeat is lost or still in transit after some time.
 */
export function createNonArrivalProbability(tail: (x: Ms) => number, loss: number): (after: Ms) => number {
  return (after) => loss + (1 - loss) * tail(after);
}

/** Returns Cantelli's upper bound on Pr(D > x), as a function of x. */
export function cantelliTailBound({ mean, variance }: LossAndDelayMoments): (x: Ms) => number {
  return (x) => (x <= mean ? 1 : variance / (variance + (x - mean) ** 2));
}
