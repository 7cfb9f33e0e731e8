/** The Wilcoxon rank-sum test, which compares two samples without assuming a distribution. */
import { sum } from './arrays.ts';
import { logNormalUpperTail } from './normal.ts';

/**
 * The largest combined sample size for which the p-value is exact. For larger samples, the exact distribution
 * would take seconds to compute.
 */
const MAX_EXACT_SIZE = 100;

/**
 * Returns the two-sided p-value of the Wilcoxon rank-sum test (Wilcoxon 1945). The p-value is exact for up to
 * 100 values in total, and uses the normal approximation for more. With three values on each side, it is
 * never below 0.1.
 * @returns undefined if either sample is empty
 */
export function wilcoxonRankSumTest(a: readonly number[], b: readonly number[]): number | undefined {
  if (a.length === 0 || b.length === 0) return undefined;
  const ranks = midRanks([...a, ...b]);
  const distance = Math.abs(centredRankSum(a, b));
  if (distance === 0) return 1;
  const size = Math.min(a.length, b.length);
  return ranks.length <= MAX_EXACT_SIZE
    ? exactPValue(ranks, size, distance)
    : normalPValue(ranks, size, distance);
}

/**
 * Returns the rank sum of `b` minus its expected value. The result is positive if the values of `b` tend to
 * be larger than those of `a`.
 */
export function centredRankSum(a: readonly number[], b: readonly number[]): number {
  const ranks = midRanks([...a, ...b]);
  return sum(ranks.slice(a.length)) - (b.length * (ranks.length + 1)) / 2;
}

/** Returns the rank of each value. Tied values get the mean of their ranks. */
function midRanks(values: readonly number[]): number[] {
  const sorted = values.toSorted((a, b) => (a === b ? 0 : a - b));
  return values.map((value) => (sorted.indexOf(value) + sorted.lastIndexOf(value)) / 2 + 1);
}

/**
 * Returns the fraction of all subsets of `size` ranks whose sum is at least `distance` from the expected sum.
 */
function exactPValue(ranks: readonly number[], size: number, distance: number): number {
  // `subsets[k][s]` counts the subsets of k ranks whose sum is s / 2. Sums are doubled so that tied ranks,
  // such as 2.5, become integers.
  const maxSum = 2 * size * ranks.length;
  const subsets = Array.from({ length: size + 1 }, () => new Float64Array(maxSum + 1));
  subsets[0]![0] = 1;
  for (const rank of ranks) {
    for (let k = size; k > 0; k--) {
      const larger = subsets[k]!;
      const smaller = subsets[k - 1]!;
      for (let s = 2 * rank; s <= maxSum; s++) larger[s]! += smaller[s - 2 * rank]!;
    }
  }
  const counts = [...subsets[size]!];
  const expected = size * (ranks.length + 1);
  return sum(counts.filter((_, s) => Math.abs(s - expected) >= 2 * distance)) / sum(counts);
}

/** Returns the p-value by the normal approximation, with tie and continuity corrections. */
function normalPValue(ranks: readonly number[], size: number, distance: number): number {
  const n = ranks.length;
  const squares = sum(ranks.map((rank) => (rank - (n + 1) / 2) ** 2));
  const deviation = Math.sqrt((size * (n - size) * squares) / (n * (n - 1)));
  return Math.min(1, 2 * Math.exp(logNormalUpperTail((distance - 0.5) / deviation)));
}
