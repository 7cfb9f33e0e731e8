/** What Chen's detector NFD-S achieves on a network: exactly if the distribution of delays is known, or at the worst. */
import type { Ms } from '../../base/model.ts';

/** Distribution of network delays. */
export interface Delays {
  readonly mean: Ms;
  /** In ms². */
  readonly variance: number;
  /** Pr(D > x), which is 1 below 0 and never rises. */
  tail(x: Ms): number;
}

export interface Network {
  /** Probability that a heartbeat is lost, independent of the others. */
  readonly loss: number;
  readonly delays: Delays;
}

/** A network with an unknown distribution of delays. */
export interface Moments extends Pick<Delays, 'mean' | 'variance'> {
  readonly loss: number;
}

/** NFD-S: a heartbeat every `interval`, and suspicion `delta` after each was due to be sent if neither it nor a later one came. */
export interface NfdSettings {
  readonly interval: Ms;
  readonly delta: Ms;
}

// The theorem: what NFD-S achieves if heartbeats are lost independently and the distribution of delays is known.

export interface NfdQuality {
  /** Upper bound of the detection time, T_D^U. */
  readonly detectionBound: Ms;
  /** E(T_D) for a crash at a random instant. It is 0 if the peer is suspected already. */
  readonly detectionMean: Ms;
  /** Mean time from one false positive to the next, E(T_MR); Infinity without any. */
  readonly recurrence: Ms;
  /** Mean duration of a false positive, E(T_M); 0 without any. */
  readonly duration: Ms;
  /** Query accuracy, P_A; 0 if it never trusts. */
  readonly accuracy: number;
}

/** Tolerance of the integrated suspected time, relative to an interval. */
const PRECISION = 1e-11;

export function qualityOf({ interval, delta }: NfdSettings, { loss, delays }: Network): NfdQuality {
  const missing = (silence: Ms): number => loss + (1 - loss) * (silence < 0 ? 1 : delays.tail(silence));
  const last = Math.ceil(delta / interval);
  /** Probability of being suspected x after a freshness point. It never rises. */
  const suspected = (x: Ms): number => {
    let all = 1;
    for (let j = 0; j <= last && all > 0; j++) all *= missing(delta + x - j * interval);
    return all;
  };
  /** Probability that the previous heartbeat arrived in time, so that a suspicion now is a new one. */
  const before = 1 - missing(delta + interval);
  const falsePositive = before * suspected(0);
  // from here on, the last heartbeat that counts can have arrived
  const kink = last * interval - delta;
  const time = areaUnder(suspected, 0, kink, interval) + areaUnder(suspected, kink, interval, interval);
  return {
    detectionBound: delta + interval,
    detectionMean: meanDetection({ interval, delta }, before),
    recurrence: falsePositive > 0 ? interval / falsePositive : Number.POSITIVE_INFINITY,
    duration: falsePositive > 0 ? time / falsePositive : 0,
    accuracy: 1 - time / interval,
  };
}

/** Sums over the last heartbeat that arrived in time, and integrates over the instant of the crash. */
function meanDetection({ interval, delta }: NfdSettings, before: number): Ms {
  let mean = 0;
  let chance = before;
  for (let left = delta + interval; left > 0 && chance > 0; left -= interval) {
    mean += chance * (left >= interval ? left - interval / 2 : left ** 2 / (2 * interval));
    chance *= 1 - before;
  }
  return mean;
}

/** For a function that never rises: it is constant between equal values, so this finds every step. */
function areaUnder(f: (x: number) => number, from: number, to: number, scale: number): number {
  if (!(to > from)) return 0;
  const tolerance = PRECISION * scale * f(0);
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
  // the function may jump at the ends, so this takes the values just inside
  const inside = 1e-12 * scale;
  return refine(from, to, f(from + inside), f((from + to) / 2), f(to - inside), MAX_DEPTH);
}

/** Limits the width of a step after bisection. */
const MAX_DEPTH = 50;

// Without a distribution, only bounds are known.

/** Bounds for NFD-S over all distributions with this mean and variance. */
export function worstQuality(
  { interval, delta }: NfdSettings,
  moments: Moments,
): Pick<NfdQuality, 'recurrence' | 'duration' | 'accuracy'> {
  const detection = interval + delta;
  const missing = missingBy(cantelli(moments), moments.loss);
  const recurrence = interval / noneThere(interval, detection, missing);
  const duration = interval / (1 - missing(detection));
  return { recurrence, duration, accuracy: Math.max(0, 1 - duration / recurrence) };
}

/**
 * Probability that none of the heartbeats that count has arrived at a freshness point. It never falls when the interval grows,
 * because fewer heartbeats count and each has had less time to arrive.
 */
export function noneThere(interval: Ms, detection: Ms, missing: (after: Ms) => number): number {
  let all = 1;
  for (
    let after = detection - interval, j = 1;
    after > 1e-9 * detection && all > 0;
    after = detection - ++j * interval
  ) {
    all *= missing(after);
  }
  return all;
}

export function missingBy(tail: (x: Ms) => number, loss: number): (after: Ms) => number {
  return (after) => loss + (1 - loss) * tail(after);
}

/** Upper bound of Pr(D > x). */
export function cantelli({ mean, variance }: Moments): (x: Ms) => number {
  return (x) => (x <= mean ? 1 : variance / (variance + (x - mean) ** 2));
}
