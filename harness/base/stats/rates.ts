/**
 * Rates, shares of time and durations with 95 % intervals, from blocks of time.
 *
 * False positives come in clusters: one outage causes many. So blocks of time are the independent observations, not events.
 * Every figure is a ratio R = Σx / Σy over n blocks, and all of them get their error in the same way:
 *
 * 1. The residuals x − R·y add up to 0. Their sum has the variance n / (n − 1) · Σ(x − R·y)², however events depend on each
 *    other within a block (cluster-robust variance of a ratio: Cochran, Sampling Techniques, 3rd ed., ch. 6).
 * 2. A variance from few blocks is uncertain, so intervals use Student's t with n − 1 degrees of freedom (batch means).
 * 3. Clusters can be longer than a block. So neighbouring blocks are joined, again and again, and the largest error counts
 *    (blocking: Flyvbjerg and Petersen, J. Chem. Phys. 91, 1989).
 */

import jstat from 'jstat';
import { observedBlocks, type Stretch } from './blocks.ts';
import {
  type Bounds,
  deviationsOf,
  gammaQuantile,
  poissonInterval,
  shareBounds,
  TAIL,
  UNBOUNDED,
  unseenBound,
} from './intervals.ts';
import { oncePer } from './once.ts';

/** With fewer blocks there is no interval. */
export const FEWEST_BLOCKS = 8;
/** With fewer blocks reports add a warning. */
export const ENOUGH_BLOCKS = 30;

/** How far a sum of residuals can be from 0. */
interface SumError {
  /** Half the width of its 95 % interval. */
  readonly half: number;
  readonly variance: number;
  /** How many blocks there are at the length that has the largest error. */
  readonly blocks: number;
}

/**
 * Steps 1 to 3 above; undefined if there are too few blocks.
 * @param stretches residuals by block, for each uninterrupted stretch of time
 */
export function errorOfSum(stretches: readonly (readonly number[])[]): SumError | undefined {
  let worst: SumError | undefined;
  for (let now = stretches; ; now = now.map(joinNeighbours)) {
    let blocks = 0;
    let squares = 0;
    for (const residuals of now) {
      blocks += residuals.length;
      for (const residual of residuals) squares += residual * residual;
    }
    if (blocks < FEWEST_BLOCKS) return worst;
    const variance = (squares * blocks) / (blocks - 1);
    const half = studentQuantile(blocks - 1) * Math.sqrt(variance);
    if (!worst || half > worst.half) worst = { half, variance, blocks };
    if (now.every(({ length }) => length < 2)) return worst;
  }
}

/** Amounts of blocks that are twice as long. */
export function joinNeighbours(amounts: readonly number[]): number[] {
  const joined: number[] = [];
  for (let i = 0; i < amounts.length; i += 2) joined.push(amounts[i]! + (amounts[i + 1] ?? 0));
  return joined;
}

/** A trade-off curve asks for the same few quantiles thousands of times. */
const quantiles = new Map<number, number>();

function studentQuantile(freedom: number): number {
  const known = quantiles.get(freedom) ?? jstat.jStat.studentt.inv(1 - TAIL, freedom);
  quantiles.set(freedom, known);
  return known;
}

export interface RateEstimate extends Bounds {
  readonly value: number;
  readonly count: number;
  /** The time in which events were counted. If there were none, only the trusted time. */
  readonly observedTime: number;
  /** How many events carry as much information as one independent event; null if there are too few blocks to tell. */
  readonly clustering: number | null;
  readonly method: 'unseen' | 'poisson' | 'clustered' | 'too few blocks';
  /** Variance of the count divided by its mean: 1 for independent events. */
  readonly dispersion: number;
  readonly blocks: number;
}

/** Below this dispersion events pass as independent, and the exact Poisson interval is used. */
const DISPERSION_LIMIT = 1.3;
const NORMAL_QUANTILE = deviationsOf(1 - TAIL);

/**
 * False positives per unit of observed time. If they cluster, the interval is that of an overdispersed Poisson count: the exact
 * interval of count / clustering independent events, scaled back.
 */
export const rateEstimate: (stretches: readonly Stretch[]) => RateEstimate = oncePer(estimateRate);

function estimateRate(stretches: readonly Stretch[]): RateEstimate {
  const { count, observedTime, suspected } = totalsOf(stretches);
  const value = count / observedTime;
  const blocks = observedBlocks(stretches);
  const plain = { value, count, observedTime, clustering: 1, dispersion: 1, blocks };
  if (count === 0) {
    // a detector that already suspects cannot make a new false positive, so that time proves nothing
    const trusted = observedTime - suspected;
    const high = trusted > 0 ? unseenBound(trusted) : null;
    return { ...plain, observedTime: trusted, low: 0, high, method: 'unseen' };
  }
  const error = errorOfSum(residualsOf(stretches, 'count', 'observedTime'));
  if (!error) return { ...plain, clustering: null, ...UNBOUNDED, method: 'too few blocks' };
  const dispersion = error.variance / count;
  const clustered = dispersion > DISPERSION_LIMIT;
  // the dispersion, raised by as much as Student's t is wider than the normal distribution
  const clustering = clustered ? (error.half / NORMAL_QUANTILE) ** 2 / count : 1;
  const { low, high } = poissonInterval(count / clustering);
  return {
    value,
    count,
    observedTime,
    clustering,
    dispersion,
    blocks: error.blocks,
    low: (low * clustering) / observedTime,
    high: (high * clustering) / observedTime,
    method: clustered ? 'clustered' : 'poisson',
  };
}

type Suspected = 'suspected' | 'suspectedReachable';

/**
 * The share of observed time that was spent in suspicion: the rate of false positives times their mean duration. Its interval follows from
 * theirs, on a log scale (MOVER: Zou and Donner, Stat. Med. 27, 2008).
 * @param what all suspicions, or only the time outside partitions
 */
export function suspectedShare(stretches: readonly Stretch[], what: Suspected = 'suspected'): Bounds {
  const blocks = observedBlocks(stretches);
  if (blocks < FEWEST_BLOCKS) return UNBOUNDED;
  const { count, observedTime, [what]: amount } = totalsOf(stretches);
  const share = amount / observedTime;
  const length = amount / count;
  const rate = rateEstimate(stretches);
  const duration = durationBounds(stretches, what);
  const factor = (rateFactor: number, durationFactor: number): number =>
    Math.exp(Math.hypot(Math.log(rateFactor), Math.log(durationFactor)));
  return {
    low: rate.low && duration.low ? share / factor(rate.value / rate.low, length / duration.low) : 0,
    high:
      rate.high === null || duration.high === null
        ? // at worst, a suspicion fills its block
          shareBounds(blocksWith(what, stretches), blocks).high
        : Math.min(1, share * factor(rate.high / rate.value, duration.high / length)),
  };
}

function blocksWith(what: Suspected, stretches: readonly Stretch[]): number {
  let blocks = 0;
  for (const stretch of stretches) for (const amount of amountsOf(stretch, what)) if (amount > 0) blocks++;
  return blocks;
}

/** Fewer independent false positives do not tell how long others last. */
const FEWEST_LENGTHS = 3;
/** Nor do a few more tell how much their lengths vary. So this many of exponential length count too. */
const ASSUMED = 10;

/** The mean duration of a false positive: that of as many exponential times as vary as much. */
export function durationBounds(stretches: readonly Stretch[], what: Suspected = 'suspected'): Bounds {
  const { count, [what]: amount } = totalsOf(stretches);
  const { clustering } = rateEstimate(stretches);
  if (clustering === null || count === 0) return UNBOUNDED;
  if (amount === 0) return { low: 0, high: null };
  const error = errorOfSum(residualsOf(stretches, what, 'count'))!;
  const events = Math.max(1, count / clustering);
  // squared relative errors
  const measured = (error.half / NORMAL_QUANTILE / amount) ** 2;
  const worth = 1 / Math.max(measured, (events * measured + ASSUMED / events) / (events + ASSUMED));
  const total = (worth * amount) / count;
  return {
    low: total / gammaQuantile(1 - TAIL, worth),
    high: events < FEWEST_LENGTHS ? null : total / gammaQuantile(TAIL, worth),
  };
}

/**
 * The lowest share of trusted time that is plausible if no suspicion was seen. At worst one suspicion fills its block, so this
 * is the exact lower bound of a proportion when n of n blocks are good: tail^(1/n) (Clopper and Pearson).
 * @param tail the chance of error
 */
export function accuracyAfter(blocks: number, tail: number): number | null {
  return blocks < FEWEST_BLOCKS ? null : tail ** (1 / blocks);
}

type Amount = Exclude<keyof Stretch, 'sharedTime'>;

/** Blocks without observed time are left out. */
function residualsOf(stretches: readonly Stretch[], x: Amount, y: Amount): number[][] {
  const totals = totalsOf(stretches);
  const ratio = totals[x] / totals[y];
  return stretches.map((stretch) => {
    const own = amountsOf(stretch, x);
    const other = amountsOf(stretch, y);
    const { observedTime } = stretch;
    const residuals: number[] = [];
    for (let i = 0; i < observedTime.length; i++)
      if (observedTime[i]! > 0) residuals.push(own[i]! - ratio * other[i]!);
    return residuals;
  });
}

/** Without partitions, all suspicions are outside them. */
export function amountsOf(stretch: Stretch, what: keyof Stretch): readonly number[] {
  return stretch[what] ?? (what === 'sharedTime' ? stretch.observedTime : stretch.suspected);
}

const totalsOf = oncePer((stretches: readonly Stretch[]): Readonly<Record<Amount, number>> => {
  const totals = { count: 0, observedTime: 0, suspected: 0, suspectedReachable: 0 };
  for (const { count, observedTime, suspected, suspectedReachable = suspected } of stretches) {
    for (let i = 0; i < count.length; i++) {
      totals.count += count[i]!;
      totals.observedTime += observedTime[i]!;
      totals.suspected += suspected[i]!;
      totals.suspectedReachable += suspectedReachable[i]!;
    }
  }
  return totals;
});
