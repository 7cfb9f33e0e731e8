/**
 * Tests whether a few observed trials differ from many reference trials in any of several statistics.
 *
 * If both come from one distribution, any trials could have been the observed ones. The test draws such sets,
 * and records the largest deviation of each over all statistics (single-step maxT: Westfall and Young,
 * Resampling-Based Multiple Testing, 1993). That limits the chance of any false alarm, however the statistics
 * are distributed or correlated, and even with a single observed trial.
 */
import { findMax, sum, sumBy } from './arrays.ts';
import type { Rng } from './random.ts';

/** The chance of one or more false alarms is at most this. */
const FAMILY_ERROR_RATE = 0.05;

/**
 * A significant deviation counts only if it is at least this many standard deviations, which makes false
 * alarms rarer. A judgement call.
 */
const MIN_DEVIATION = 3.5;

const DRAWS = 1999;

/** Trials that are interchangeable, such as those of one scenario. */
export interface TrialStratum {
  readonly observed: number;
  readonly reference: number;
}

/** A quantity that is summed over the observed trials of all strata. */
export interface TrialStatistic {
  /** The values by stratum and trial, the observed trials first. */
  readonly values: readonly (readonly number[])[];
  /** The smallest standard deviation to assume for a sum, so that a nearly constant one cannot dominate. */
  minSpread(expectedSum: number): number;
}

export type Deviation = 'higher' | 'lower' | 'none';

/** Returns the deviation of each statistic, or undefined if no outcome of so few trials could be significant. */
export function findDeviations(
  strata: readonly TrialStratum[],
  statistics: readonly TrialStatistic[],
  rng: Rng,
): Deviation[] | undefined {
  if (!canBeSignificant(strata)) return undefined;
  const scorers = statistics.map((statistic) => createScorer(strata, statistic));
  const drawnMaxima = Array.from({ length: DRAWS }, () => {
    const drawn = strata.map((stratum) => drawTrials(stratum, rng));
    return findMax(scorers.map((score) => Math.abs(score(drawn))));
  });
  const observedTrials = strata.map(({ observed }) => Array.from({ length: observed }, (_, i) => i));
  return scorers.map((score) => {
    const deviation = score(observedTrials);
    const size = Math.abs(deviation);
    const pValue = (1 + drawnMaxima.filter((maximum) => maximum >= size).length) / (1 + DRAWS);
    if (pValue > FAMILY_ERROR_RATE || size < MIN_DEVIATION) return 'none';
    return deviation > 0 ? 'higher' : 'lower';
  });
}

/**
 * Whether there are enough trials for a significant result. One trial among n has a p-value of 1/n at best.
 * The factor 1.5 leaves room for the sampling error of the draws.
 */
function canBeSignificant(strata: readonly TrialStratum[]): boolean {
  return sumBy(strata, ({ observed, reference }) => observed + reference) >= 1.5 / FAMILY_ERROR_RATE;
}

/** Returns a function that gives the distance of some trials' sum from its expectation, in standard deviations. */
function createScorer(
  strata: readonly TrialStratum[],
  statistic: TrialStatistic,
): (trials: readonly (readonly number[])[]) => number {
  const { values } = statistic;
  let expected = 0;
  let variance = 0;
  for (const [i, { observed, reference }] of strata.entries()) {
    const total = observed + reference;
    const mean = sum(values[i]!) / total;
    const squares = sumBy(values[i]!, (value) => (value - mean) ** 2);
    expected += observed * mean;
    variance += (observed * reference * squares) / (total * (total - 1));
  }
  const spread = Math.max(Math.sqrt(variance), statistic.minSpread(expected));
  return (trials) => {
    const actual = sum(trials.map((ofStratum, i) => sumBy(ofStratum, (trial) => values[i]![trial]!)));
    return spread > 0 ? (actual - expected) / spread : 0;
  };
}

function drawTrials({ observed, reference }: TrialStratum, rng: Rng): number[] {
  const drawn = new Set<number>();
  while (drawn.size < observed) drawn.add(rng.below(observed + reference));
  // A floating-point sum depends on its order. Sorting gives the same trials exactly the same sum.
  return [...drawn].sort((a, b) => a - b);
}
