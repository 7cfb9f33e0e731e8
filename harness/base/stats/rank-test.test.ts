import { expect, test } from 'vitest';
import { centredRankSum, wilcoxonRankSumTest } from './rank-test.ts';

test.each([
  // The expected p-values match Wilcoxon's tables: 2 / C(6, 3), 2 / C(8, 4) and 2 / C(10, 5).
  [[1, 2, 3], [4, 5, 6], 0.1],
  [[1, 2, 3, 4], [5, 6, 7, 8], 2 / 70],
  [[1, 2, 3, 4, 5], [6, 7, 8, 9, 10], 2 / 252],
  [[1, 4], [2, 3], 1],
  [[5, 5], [5, 5], 1],
])('%j against %j', (a, b, chance) => {
  expect(wilcoxonRankSumTest(a, b)).toBeCloseTo(chance, 10);
});

const from = (first: number, length: number): number[] => Array.from({ length }, (_, i) => first + i);

test('is exact for samples with too many splits to list', () => {
  // There are C(24, 12) = 2,704,156 ways to split the ranks, and only 2 are this extreme.
  expect(wilcoxonRankSumTest(new Array(12).fill(0), from(1, 12))! * 2_704_156).toBeCloseTo(2, 6);
});

test('uses the normal approximation for large samples', () => {
  // The Mann–Whitney U is 1250, and its expected value is 1800. With 50 tied pairs the standard deviation is
  // 190.49, so z = 2.885.
  expect(wilcoxonRankSumTest(from(0, 60), from(10, 60))).toBeCloseTo(0.0039, 4);
});

test('the shift has the sign of the difference, also with infinite values', () => {
  const never = Number.POSITIVE_INFINITY;
  expect(centredRankSum([1, 2], [never, never])).toBe(2);
  expect(centredRankSum([3, 4], [1, 2])).toBe(-2);
});
