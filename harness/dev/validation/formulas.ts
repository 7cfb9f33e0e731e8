/** Quality of service of detectors, from published formulas. */
import jstat from 'jstat';
import type { Ms } from '../../base/model.ts';
import { deviationsOfPhi, logUpperTail } from '../../base/stats/normal.ts';
import { type Delays, qualityOf } from '../../judge/tuning/chen-quality.ts';

// Chen's NFD-E with exponential delays. It is NFD-S with δ = margin + mean of the last `window` delays. That mean has a gamma
// distribution, and it is independent of the delays that decide whether the next freshness point is missed.

interface Estimated {
  readonly interval: Ms;
  readonly loss: number;
  readonly delays: Delays;
  readonly alpha: Ms;
  readonly window: number;
}

/** Steps of the integral between two kinks of the false positive rate. */
const PIECES = 1000;
/** The gamma distribution is negligible beyond so many standard deviations. */
const FAR = 25;

/** E(T_MR) of NFD-E. */
export function recurrenceOfEstimated({ interval, loss, delays, alpha, window }: Estimated): Ms {
  const density = gammaDensity(window, delays.mean / window);
  const rate = (mean: Ms): number =>
    density(mean) / qualityOf({ interval, delta: alpha + mean }, { loss, delays }).recurrence;
  const spread = delays.mean / Math.sqrt(window);
  const low = Math.max(0, delays.mean - FAR * spread);
  const high = delays.mean + FAR * spread;
  const next = interval * Math.ceil((alpha + low) / interval) - alpha;
  const kinks = Array.from(
    { length: Math.ceil((high - next) / interval) + 1 },
    (_, i) => next + i * interval,
  );
  const edges = [low, ...kinks.filter((at) => at > low && at < high), high];
  let falsePositives = 0;
  for (let i = 1; i < edges.length; i++) falsePositives += integral(rate, edges[i - 1]!, edges[i]!);
  return 1 / falsePositives;
}

/** Density of the sum of `shape` exponentially distributed times. */
function gammaDensity(shape: number, scale: Ms): (x: Ms) => number {
  let logFactorial = 0;
  for (let i = 2; i < shape; i++) logFactorial += Math.log(i);
  return (x) => {
    if (x <= 0) return shape === 1 && x === 0 ? 1 / scale : 0;
    return Math.exp((shape - 1) * Math.log(x / scale) - x / scale - logFactorial) / scale;
  };
}

/** Simpson's rule. Evaluates `f` just inside the ends, where it may jump. */
function integral(f: (x: number) => number, from: number, to: number): number {
  const inset = 1e-9 * (to - from);
  const step = (to - from) / PIECES;
  let sum = f(from + inset) + f(to - inset);
  for (let i = 1; i < PIECES; i++) sum += (i % 2 === 1 ? 4 : 2) * f(from + i * step);
  return (sum * step) / 3;
}

// The φ detector with independent, normally distributed gaps between heartbeats.

/**
 * Probability that a gap causes a false positive. The mean and the standard deviation (÷ W) are estimated from the W gaps before,
 * so this is a prediction interval with Student's t-distribution. It approaches 10^−Φ for large windows.
 */
export function falsePositiveChance(threshold: number, window: number): number {
  const deviations = deviationsOfPhi(threshold) * Math.sqrt((window - 1) / (window + 1));
  return 1 - jstat.jStat.studentt.cdf(deviations, window - 1);
}

/**
 * E(T_D) for a crash at a random instant, with heartbeats that have no delay. It is 0 if the sender is suspected already. Long gaps
 * contain more instants than short ones, so a crash comes (μ² + σ²) / 2μ after the last heartbeat on average.
 * @param window Infinity: mean and deviation are known exactly
 */
export function meanDetection(
  { mean, sd }: Readonly<Record<'mean' | 'sd', Ms>>,
  threshold: number,
  window: number,
): Ms {
  const deviations = deviationsOfPhi(threshold);
  const deadline = mean + deviations * sd * meanDeviation(window);
  return deadline - (mean ** 2 + sd ** 2) / (2 * mean) + suspectedAlready(deviations, sd, mean);
}

/** Expected standard deviation (÷ n) of a sample from a normal distribution with deviation 1. Slightly below 1. */
function meanDeviation(size: number): number {
  if (size === Number.POSITIVE_INFINITY) return 1;
  // Γ(n/2) / Γ((n−1)/2), from Γ(1)/Γ(1/2) or Γ(3/2)/Γ(1) up, two at a time
  let ratio = size % 2 === 0 ? 1 / Math.sqrt(Math.PI) : Math.sqrt(Math.PI) / 2;
  for (let n = size % 2 === 0 ? 2 : 3; n < size; n += 2) ratio *= n / (n - 1);
  return Math.sqrt(2 / size) * ratio;
}

/** E[(gap − deadline)⁺²] / 2μ: corrects the mean for detection times that would be below 0. */
function suspectedAlready(deviations: number, sd: Ms, mean: Ms): Ms {
  const density = Math.exp(-0.5 * deviations ** 2) / Math.sqrt(2 * Math.PI);
  const square = (1 + deviations ** 2) * Math.exp(logUpperTail(deviations)) - deviations * density;
  return (sd ** 2 * square) / (2 * mean);
}

// A plain timeout with exponential delays. It ignores heartbeats with a delay above `cutoff`, as if they were lost. Exact if the
// cutoff is below the interval.

interface PlainTimeout {
  readonly interval: Ms;
  readonly loss: number;
  /** Mean delay, before the cutoff. */
  readonly mean: Ms;
  readonly timeout: Ms;
  /** Infinity: none. The result is then exact only if no delay exceeds an interval. */
  readonly cutoff: Ms;
}

/** Smaller probabilities do not change the result. */
const NEGLIGIBLE = 1e-18;

/** E(T_MR) and E(T_M). Sums over the number of consecutive missing heartbeats, and over the difference of the delays around them. */
export function qualityOfTimeout({ interval, loss, mean, timeout, cutoff }: PlainTimeout): {
  recurrence: Ms;
  duration: Ms;
} {
  const missing = loss + (1 - loss) * Math.exp(-cutoff / mean);
  const difference = differenceOf(mean, cutoff);
  let late = 0;
  let length = 0;
  let chance = 1 - missing;
  for (let n = 1; chance > NEGLIGIBLE * (1 - missing) || n * interval <= timeout + interval; n++) {
    const room = timeout - n * interval;
    late += chance * difference.above(room);
    length += chance * difference.beyond(room);
    chance *= missing;
  }
  return { recurrence: interval / ((1 - missing) * late), duration: length / late };
}

/** For the difference V of two exponential delays below the cutoff: Pr(V > v) and E[(V − v)⁺]. */
function differenceOf(mean: Ms, cutoff: Ms): { above(v: Ms): number; beyond(v: Ms): Ms } {
  const cut = Math.exp(-cutoff / mean);
  const all = (1 - cut) ** 2;
  // with an infinite cutoff, 0 · ∞ must be 0
  const timesCut = (time: Ms): Ms => (cut === 0 ? 0 : cut * time);
  const above = (v: Ms): number => {
    if (v < 0) return 1 - above(-v);
    if (v >= cutoff) return 0;
    const within = Math.exp(-v / mean);
    return ((within - cut * (cut / within)) / 2 - (cut - cut * (cut / within))) / all;
  };
  const beyond = (v: Ms): Ms => {
    if (v < 0) return -v + beyond(-v);
    if (v >= cutoff) return 0;
    const within = Math.exp(-v / mean);
    return ((mean / 2) * (within - cut * (cut / within)) - timesCut(cutoff - v)) / all;
  };
  return { above, beyond };
}
