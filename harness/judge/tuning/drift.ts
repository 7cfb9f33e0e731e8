/**
 * Removes clock drift from send times. The clocks of two machines drift apart by seconds per week, which a
 * system with a response timeout would mistake for slow responses.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { IncarnationHeartbeats } from '../../candidates/replay/replay.ts';

/** Clocks rarely drift by more than 200 ppm, so a faster change in delay is attributed to the network. */
const MAX_DRIFT_RATE = 200e-6;
/**
 * A total drift below this is too small to matter for a system's timeout, and is not corrected. The value is
 * a judgement call.
 */
const MIN_DRIFT_MS: Ms = 100;
/**
 * The fraction of a sender's heartbeats, at the start and again at the end, that is searched for the minimum
 * delay. The change in that delay is the clock drift.
 */
const SAMPLE_FRACTION = 0.1;
const MIN_SAMPLE_HEARTBEATS = 100;

/**
 * Converts send times to the observer's clock, estimating the drift from the minimum delay at both ends of
 * the incarnation. Returns the input unchanged if the drift is negligible, implausible or cannot be
 * estimated.
 */
export function removeClockDrift(life: IncarnationHeartbeats): IncarnationHeartbeats {
  const { at, sentAt } = life;
  const sampleSize = Math.floor(SAMPLE_FRACTION * at.length);
  if (sampleSize < MIN_SAMPLE_HEARTBEATS) return life;
  const first = findMinimumDelay(life, 0, sampleSize);
  const last = findMinimumDelay(life, at.length - sampleSize, at.length);
  const change = last.delay - first.delay;
  const rate = change / (last.at - first.at);
  if (Math.abs(change) < MIN_DRIFT_MS || Math.abs(rate) > MAX_DRIFT_RATE) return life;
  const corrected = new Float64Array(at.length);
  // Round to whole microseconds, the resolution of a trace.
  for (let i = 0; i < at.length; i++)
    corrected[i] = Math.round(1000 * (sentAt[i]! + rate * (at[i]! - at[0]!))) / 1000;
  return { ...life, sentAt: corrected };
}

function findMinimumDelay(
  { at, sentAt }: IncarnationHeartbeats,
  from: number,
  to: number,
): { delay: Ms; at: Ms } {
  let fastestRow = from;
  for (let i = from; i < to; i++)
    if (at[i]! - sentAt[i]! < at[fastestRow]! - sentAt[fastestRow]!) fastestRow = i;
  return { delay: at[fastestRow]! - sentAt[fastestRow]!, at: at[fastestRow]! };
}
