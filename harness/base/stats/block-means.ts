/**
 * The 95% CI of a mean whose values depend on their neighbours in time, such as the detection times of crashes
 * in one outage. As in `rates.ts`, the samples are blocks of time. With the share of values up to a quantile as
 * the mean, it also gives the CI of that quantile (Woodruff, JASA 47, 1952).
 */
import { findMax, sumBy } from './arrays.ts';
import { listSumErrors } from './rates.ts';

/** The blocks into which the values of a run are divided. */
export const BLOCKS_PER_RUN = 64;

/**
 * Student's interval is too short on the side to which rare events move a mean. For one to ten events, the exact
 * Poisson bound lies about this many events further out.
 */
const EXTRA_EVENTS = 2.3;

export interface BlockTotal {
  readonly total: number;
  readonly count: number;
}

/** The distances from a mean to the bounds of its 95% CI. */
export interface MeanError {
  readonly below: number;
  readonly above: number;
}

/**
 * Returns the block of a moment. A few trials are each cut into consecutive blocks. Many trials take turns, so
 * that the first of them already fill every block.
 * @param fraction how much of the trial has passed, in [0, 1)
 */
export function findBlockOfRun(trialIndex: number, trials: number, fraction: number): number {
  return Math.floor((trialIndex + fraction) * Math.ceil(BLOCKS_PER_RUN / trials)) % BLOCKS_PER_RUN;
}

/** Returns undefined if too few blocks have values. */
export function estimateMeanError(blocks: readonly BlockTotal[]): MeanError | undefined {
  const filled = blocks.filter((block) => block.count > 0);
  const count = sumBy(filled, (block) => block.count);
  const mean = sumBy(filled, (block) => block.total) / count;
  const errors = listSumErrors([filled.map((block) => block.total - mean * block.count)]);
  if (errors.length === 0) return undefined;
  const findDistance = (side: 1 | -1): number =>
    findMax(errors.map(({ half, eventSize }) => half + EXTRA_EVENTS * Math.max(0, side * eventSize))) / count;
  return { below: findDistance(-1), above: findDistance(1) };
}
