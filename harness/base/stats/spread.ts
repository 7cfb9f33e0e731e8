/** What is gained because crashes are spread evenly over the heartbeat period. */
import type { Ms } from '../model.ts';
import { deviationsOf, effectiveNumber, TAIL } from './intervals.ts';
import { DETECTED, type ViewList } from './restricted-mean.ts';

/**
 * How many random crashes tell as much as one of these about the share that is detected within `time`. The later a crash in the heartbeat
 * period, the sooner its detection. So most of the variation of random crashes is that of their instants, which even spreading removes.
 *
 * - What is left shows between crashes that follow one another in the period (successive differences: Wolter, Introduction to Variance
 *   Estimation, 2nd ed., ch. 8).
 * - Instants that are less even than planned can change the share by at most their discrepancy (Koksma's inequality).
 * @param unseen share of crashes that could have been detected at once, although none of these was
 */
export function gainBySpread(
  { count, times, kinds, events, shares }: ViewList,
  time: Ms,
  unseen = 0,
): number {
  const seen = new Float64Array(count);
  const detected = new Float64Array(count);
  events.forEach((event, view) => {
    const isDetected = kinds[view] === DETECTED;
    // nobody knows when the others would have been detected
    if (!isDetected && times[view]! < time) return;
    seen[event]!++;
    if (isDetected && times[view]! <= time) detected[event]!++;
  });
  const order = Uint32Array.from(seen.keys())
    .filter((event) => seen[event]! > 0)
    .sort((a, b) => shares[a]! - shares[b]!);
  const n = order.length;
  let views = 0;
  let found = 0;
  for (const event of order) {
    views = views + seen[event]!;
    found = found + detected[event]!;
  }
  const share = found / views;
  if (n < 2 || share === 0 || share === 1) return 1;
  // a single change more or less is chance
  let squares = 1;
  let unevenness = 0;
  let last = 0;
  order.forEach((event, i) => {
    const residual = detected[event]! - share * seen[event]!;
    if (i > 0) squares += (residual - last) ** 2;
    last = residual;
    unevenness = Math.max(unevenness, Math.abs(shares[event]! - (i + 0.5) / n) - 0.5 / n);
  });
  const deviations = deviationsOf(1 - TAIL);
  const half =
    (deviations * Math.sqrt((squares * n) / (2 * (n - 1)))) / views + unevenness + unseen * (1 - share);
  const worth = share * (1 - share) * (deviations / half) ** 2;
  return Math.max(1, worth / effectiveNumber([...seen]));
}
