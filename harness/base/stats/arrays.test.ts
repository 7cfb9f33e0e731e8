import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import {
  findLastStartedSpanIndex,
  findMax,
  findMin,
  lowerBound,
  median,
  partitionPoint,
  sum,
  sumBy,
  upperBound,
} from './arrays.ts';

test('the extremes of a million are found, and of none there are none', () => {
  const many = Array.from({ length: 1_000_000 }, (_, i) => (i * 7919) % 1_000_003);
  expect([findMin(many), findMax(many)]).toEqual([0, 1_000_002]);
  expect([findMin([]), findMax([])]).toEqual([Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]);
});

prop.prop([fc.array(fc.integer({ min: -5, max: 5 }), { minLength: 1, maxLength: 40 })])(
  'it is the middle one when they are sorted',
  (values) => {
    expect(median(values)).toBe(values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]);
  },
);

test('of nothing there is none', () => {
  expect(median([])).toBeUndefined();
});

test.each([
  { value: 5, lower: 0, upper: 0 },
  { value: 10, lower: 0, upper: 1 },
  { value: 20, lower: 1, upper: 3 },
  { value: 25, lower: 3, upper: 3 },
  { value: 30, lower: 3, upper: 4 },
  { value: 35, lower: 4, upper: 4 },
])('binary search places $value between $lower and $upper', ({ value, lower, upper }) => {
  const sorted = [10, 20, 20, 30];
  const spans = sorted.map((from) => ({ from }));
  expect(lowerBound(sorted, value)).toBe(lower);
  expect(upperBound(sorted, value)).toBe(upper);
  expect(findLastStartedSpanIndex(spans, value)).toBe(upper - 1);
  expect(partitionPoint(sorted.length, (index) => sorted[index]! < value)).toBe(lower);
});

test('binary search accepts an empty array', () => {
  expect(lowerBound([], 1)).toBe(0);
  expect(upperBound([], 1)).toBe(0);
  expect(findLastStartedSpanIndex([], 1)).toBe(-1);
  expect(partitionPoint(0, () => true)).toBe(0);
});

test('lowerBound ignores values beyond the given length', () => {
  expect(lowerBound([10, 20, 0, 0], 25, 2)).toBe(2);
});

test('sum and sumBy accept any iterable, and give 0 for an empty one', () => {
  expect(sum(new Set([1, 2, 3]))).toBe(6);
  expect(sumBy(['a', 'node'], (word) => word.length)).toBe(5);
  expect(sum([])).toBe(0);
  expect(sumBy([], () => 1)).toBe(0);
});

test('sum and sumBy add from first to last, which decides the rounding', () => {
  expect(sum([0.1, 0.2, 0.3])).toBe(0.6000000000000001);
  expect(sumBy([0.3, 0.2, 0.1], (value) => value)).toBe(0.6);
});
