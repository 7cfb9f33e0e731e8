/** Is one side larger than the other? Tests of ratios, and Holm's correction for many of them. */
import jstat from 'jstat';
import { sum } from './arrays.ts';
import { type Bounds, deviationsOf, type Estimate, TAIL } from './intervals.ts';
import { logUpperTail } from './normal.ts';
import { detectionCurve, detectionQuantile, type Outcome, quantileInterval, type Views } from './survival.ts';

export interface RatioTest {
  /** b by a; Infinity where a has none. */
  readonly ratio: number;
  /** One-sided p-value: the chance of a ratio as large as this one if the true one is `ratio`. */
  large(ratio: number): number;
  /** The same for a ratio as small as this one. */
  small(ratio: number): number;
  /** Confidence interval with this chance of error on each side; null: no bound. */
  within(tail: number): Bounds;
}

/**
 * The ratio of two sums over units such as trials, blocks of time or crashes (Fieller's theorem).
 *
 * If θ is the true ratio, Σb − θ·Σa is 0 on average, and Student's t test applies to it. Units that both sides share are
 * tested by their differences b − θ·a, so bad network conditions that hit both cancel out; others by Welch's test. The interval holds every θ
 * that the test does not reject.
 *
 * @param samples the same amounts in shorter and longer units. The least certain one counts, because events that belong
 * together can last longer than a unit.
 */
export function ratioTest(samples: readonly Amounts[]): RatioTest {
  const [{ a, b }] = samples as [Amounts];
  const ratio = sum(b) / sum(a);
  const large = (at: number): number => Math.max(...samples.map((one) => chanceOf(one, at, 1)));
  const small = (at: number): number => Math.max(...samples.map((one) => chanceOf(one, at, -1)));
  return testWith(ratio, large, small);
}

/** The interval holds every ratio that the test does not reject. */
function testWith(ratio: number, large: RatioTest['large'], small: RatioTest['small']): RatioTest {
  return {
    ratio,
    large,
    small,
    within(tail) {
      const centre = Math.min(FARTHEST, Math.max(-FARTHEST, Math.log(ratio)));
      return {
        low: edge(centre, -FARTHEST, (at) => large(at) <= tail),
        high: edge(centre, FARTHEST, (at) => small(at) <= tail),
      };
    },
  };
}

/** What each side came to, by unit. */
export interface Amounts {
  readonly a: readonly number[];
  readonly b: readonly number[];
  /** Whether a[i] and b[i] are of the same unit. */
  readonly paired: boolean;
}

/**
 * The t law is too optimistic where few units saw anything. An event falls on b with chance θ / (1 + θ), so m units that all
 * speak for b have the chance (θ / (1 + θ))^m, and no result of m units is less likely. With θ = 1 that is the sign test.
 */
function chanceOf({ a, b, paired }: Amounts, ratio: number, side: 1 | -1): number {
  const groups = paired ? [b.map((amount, i) => amount - ratio * a[i]!)] : [b, a.map((one) => -ratio * one)];
  if (groups.some(({ length }) => length < 2)) return 1;
  const speaking = groups.flat().filter((difference) => difference !== 0).length;
  const rarest = ((side === 1 ? ratio : 1) / (1 + ratio)) ** speaking;
  const variances = groups.map(varianceOfSum);
  const variance = sum(variances);
  const total = side * sum(groups.flat());
  if (variance === 0) return total > 0 ? rarest : 1;
  // Welch and Satterthwaite; of one group n − 1
  const freedom = variance ** 2 / sum(variances.map((one, i) => one ** 2 / (groups[i]!.length - 1)));
  return Math.max(rarest, jstat.jStat.studentt.cdf(-total / Math.sqrt(variance), freedom));
}

function varianceOfSum(values: readonly number[]): number {
  const mean = sum(values) / values.length;
  return (sum(values.map((value) => (value - mean) ** 2)) * values.length) / (values.length - 1);
}

/** Ratios are searched between 10^−9 and 10^9. */
const FARTHEST = Math.log(1e9);
const HALVINGS = 40;

/**
 * The end of an interval, by bisection between a plausible and the farthest ratio (logarithms); null if that one is plausible
 * too.
 */
function edge(possible: number, far: number, isExcluded: (ratio: number) => boolean): number | null {
  const excluded = (at: number): boolean => isExcluded(Math.exp(at));
  if (Number.isNaN(possible) || !excluded(far)) return null;
  return Math.exp(bisect(possible, far, HALVINGS, excluded));
}

/** Halves the range between an included and an excluded number `halvings` times, and returns its excluded end. */
function bisect(
  included: number,
  excluded: number,
  halvings: number,
  isExcluded: (value: number) => boolean,
): number {
  let inside = included;
  let outside = excluded;
  for (let i = 0; i < halvings; i++) {
    const middle = (inside + outside) / 2;
    if (isExcluded(middle)) outside = middle;
    else inside = middle;
  }
  return outside;
}

/** Half the width of a 95 % interval, in standard errors. */
const DEVIATIONS = deviationsOf(1 - TAIL);

const LEAST_TAIL = 1e-7;
const QUANTILE_HALVINGS = 30;

/**
 * The ratio of two quantiles of detection time, b by a: each side has an interval from its own crashes, and MOVER turns the two
 * into one of the ratio, on a log scale (Zou and Donner, Stat. Med. 27, 2008). It takes the sides as independent, which is wide
 * for pairs. A bootstrap would be too narrow for p99.
 * @returns undefined where either side has no such quantile, or it is 0
 */
export function quantileTest(
  a: readonly Views<Outcome>[],
  b: readonly Views<Outcome>[],
  share: number,
): (RatioTest & { readonly a: number; readonly b: number }) | undefined {
  const curveA = detectionCurve(a);
  const curveB = detectionCurve(b);
  const valueA = detectionQuantile(curveA, share);
  const valueB = detectionQuantile(curveB, share);
  if (!valueA || !valueB) return undefined;
  const ratio = valueB / valueA;
  const within = (tail: number): Bounds => {
    const boundsA = quantileInterval(curveA, share, tail);
    const boundsB = quantileInterval(curveB, share, tail);
    const bound = (side: 1 | -1, ofA: number | null, ofB: number | null): number | null =>
      ofA && ofB ? ratio * Math.exp(side * Math.hypot(Math.log(ofA / valueA), Math.log(ofB / valueB))) : null;
    return { low: bound(-1, boundsA.high, boundsB.low), high: bound(1, boundsA.low, boundsB.high) };
  };
  return {
    a: valueA,
    b: valueB,
    ratio,
    // the p-value is the smallest chance of error at which the interval leaves out `at`
    large: (at) => leastTail((tail) => (within(tail).low ?? 0) > at),
    small: (at) => leastTail((tail) => (within(tail).high ?? Number.POSITIVE_INFINITY) < at),
    within,
  };
}

/** An estimate whose value is known. */
export type Known = Estimate & { readonly value: number };

/**
 * The ratio of two values of which nothing is known but their intervals, b by a. MOVER turns these into the error of b − θ·a (Zou
 * and Donner, Stat. Med. 27, 2008). It takes the sides as independent, which is wide for pairs.
 */
export function estimateTest(a: Known, b: Known): RatioTest {
  const error = ({ value }: Known, bound: number | null | undefined): number =>
    bound === null ? Infinity : Math.abs((bound ?? value) - value) / DEVIATIONS;
  const chance = (difference: number, deviation: number): number => {
    if (deviation === 0) return difference > 0 ? 0 : 1;
    return Math.exp(logUpperTail(difference / deviation));
  };
  return testWith(
    b.value / a.value,
    (at) => chance(b.value - at * a.value, Math.hypot(error(b, b.low), at * error(a, a.high))),
    (at) => chance(at * a.value - b.value, Math.hypot(error(b, b.high), at * error(a, a.low))),
  );
}

/** The smallest tail up to 0.5 at which it holds, by bisection on a log scale; 1 if there is none. */
function leastTail(excludes: (tail: number) => boolean): number {
  if (!excludes(0.5)) return 1;
  if (excludes(LEAST_TAIL)) return LEAST_TAIL;
  const isExcluded = (logTail: number): boolean => excludes(Math.exp(logTail));
  return Math.exp(bisect(Math.log(LEAST_TAIL), Math.log(0.5), QUANTILE_HALVINGS, isExcluded));
}

/**
 * Holm's correction for many tests (Scand. J. Stat. 6, 1979): adjusted p-values, in the order given. If only those up to α
 * count, the chance of even one false alarm is at most α, however the tests depend on each other.
 */
export function holm(chances: readonly number[]): number[] {
  const order = chances.map((_, i) => i).sort((i, j) => chances[i]! - chances[j]!);
  const adjusted = new Array<number>(chances.length);
  let least = 0;
  for (const [rank, i] of order.entries()) {
    least = Math.max(least, Math.min(1, (chances.length - rank) * chances[i]!));
    adjusted[i] = least;
  }
  return adjusted;
}
