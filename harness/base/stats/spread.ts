/**
 * The variance reduction that comes from spreading crashes evenly over the heartbeat period (systematic
 * sampling).
 */
import type { Ms } from '../model/cluster.ts';
import { CI_TAIL_PROBABILITY, kishEffectiveSampleSize, normalQuantile } from './intervals.ts';
import { memoizeWeak } from './memoize.ts';
import { type CrashOutcomeColumns, DETECTED_OUTCOME_CODE } from './restricted-mean.ts';

/**
 * Returns how many randomly timed crashes carry as much information as one evenly spread crash, for the
 * fraction of crashes detected within `time`. The result is at least 1.
 *
 * The later a crash falls in the heartbeat period, the sooner it is detected. Most of the variance of random
 * crashes therefore comes from their timing, which even spreading removes. The remaining error has two parts:
 *
 * - Variance, estimated from crashes that are adjacent in the period (successive differences: Wolter,
 *   Introduction to Variance Estimation, 2nd ed., ch. 8).
 * - Crash times that are less even than planned, which change the fraction by at most their discrepancy
 *   (Koksma's inequality).
 *
 * @param unseen the fraction of crashes that could hit an already suspected peer, if no crash in the sample
 * did
 */
export function estimateSystematicSamplingGain(crashes: CrashOutcomeColumns, time: Ms, unseen = 0): number {
  const { count, times, kinds, events, shares } = crashes;
  const seen = new Array<number>(count).fill(0);
  const detected = new Array<number>(count).fill(0);
  for (let view = 0; view < events.length; view++) {
    const event = events[view]!;
    const isDetected = kinds[view] === DETECTED_OUTCOME_CODE;
    // This observer stopped waiting before `time` without detecting the crash. Whether it would have detected
    // the crash by `time` is unknown, so it is skipped.
    if (!isDetected && times[view]! < time) continue;
    seen[event]!++;
    if (isDetected && times[view]! <= time) detected[event]!++;
  }
  const order = sortByShare(crashes).filter((event) => seen[event]! > 0);
  const n = order.length;
  let views = 0;
  let detections = 0;
  for (const event of order) {
    views = views + seen[event]!;
    detections = detections + detected[event]!;
  }
  const detectedFraction = detections / views;
  if (n < 2 || detectedFraction === 0 || detectedFraction === 1) return 1;
  // The sum of squared differences starts at 1 rather than 0. By chance, neighbouring crashes can switch
  // between detected and undetected once more or once less than they did in this sample.
  let squares = 1;
  let discrepancy = 0;
  let previousResidual = 0;
  order.forEach((event, i) => {
    const residual = detected[event]! - detectedFraction * seen[event]!;
    if (i > 0) squares += (residual - previousResidual) ** 2;
    previousResidual = residual;
    discrepancy = Math.max(discrepancy, Math.abs(shares[event]! - (i + 0.5) / n) - 0.5 / n);
  });
  const z = normalQuantile(1 - CI_TAIL_PROBABILITY);
  const halfWidth =
    (z * Math.sqrt((squares * n) / (2 * (n - 1)))) / views + discrepancy + unseen * (1 - detectedFraction);
  const effectiveSize = detectedFraction * (1 - detectedFraction) * (z / halfWidth) ** 2;
  return Math.max(1, effectiveSize / kishEffectiveSampleSize(seen));
}

/** Returns the indices of the crashes by their position in the heartbeat period. Each quantile needs them. */
const sortByShare = memoizeWeak(({ shares }: CrashOutcomeColumns): readonly number[] =>
  [...shares.keys()].sort((a, b) => shares[a]! - shares[b]!),
);
