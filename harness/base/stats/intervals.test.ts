import { expect, test } from 'vitest';
import {
  bootstrapInterval,
  chooseBootstrapGroupCount,
  countEffectiveGroups,
  MIN_BOOTSTRAP_SAMPLE_SIZE,
  normalQuantile,
  poissonBounds,
  poissonInterval,
  ruleOfThreeUpperBound,
  wilsonInterval,
} from './intervals.ts';
import { Rng } from './random.ts';

test.each([
  [0, 100, 0, 0.037],
  [100, 100, 0.963, 1],
  [5, 100, 0.0215, 0.1118],
])('%d of %d: between %d and %d', (successes, trials, low, high) => {
  const interval = wilsonInterval(successes, trials);
  expect(interval.low).toBeCloseTo(low, 3);
  expect(interval.high).toBeCloseTo(high, 3);
});

// The expected values are the exact (Garwood) 95% intervals of a Poisson count.
test.each([
  [0, 0, 3.689],
  [1, 0.0253, 5.572],
  [5, 1.623, 11.668],
  [10, 4.795, 18.39],
  [20, 12.217, 30.888],
  [100, 81.364, 121.627],
])('%d events: between %d and %d were to be expected', (count, low, high) => {
  const interval = poissonInterval(count);
  expect(interval.low).toBeCloseTo(low, 3);
  expect(interval.high).toBeCloseTo(high, 2);
});

// The expected one-sided bounds come from χ² tables: χ²(0.05, 2n) / 2 and χ²(0.95, 2n + 2) / 2.
test.each([
  [0, 0.95, 0, 2.9957],
  [2, 0.95, 0.3554, 6.2958],
  [10, 0.95, 5.4254, 16.9622],
  [10, 0.99, 4.1302, 20.1447],
])('%d events: each bound by itself, %d sure', (count, confidence, low, high) => {
  const bounds = poissonBounds(count, confidence);
  expect(bounds.low).toBeCloseTo(low, 4);
  expect(bounds.high).toBeCloseTo(high, 4);
});

test('bounds of many events go on where those of fewer end', () => {
  for (const confidence of [0.9, 0.999]) {
    const [few, many] = [9990, 10_010].map((count) => poissonBounds(count, confidence));
    // For a count near 10,000, each bound lies about z standard deviations from the count, and one standard
    // deviation is 100.
    const far = normalQuantile(confidence) * 100;
    expect((9990 - few!.low) / far).toBeCloseTo((10_010 - many!.low) / far, 2);
    expect((few!.high - 9990) / far).toBeCloseTo((many!.high - 10_010) / far, 2);
  }
});

test.each([
  [0.5, 0],
  [0.95, 1.644854],
  [0.975, 1.959964],
  [0.05, -1.644854],
])('%d of a normal law ends %d deviations above its mean', (share, deviations) => {
  expect(normalQuantile(share)).toBeCloseTo(deviations, 5);
});

test('nothing seen bounds the rate by three over the observed time', () => {
  expect(ruleOfThreeUpperBound(1)).toBeCloseTo(2.996, 3);
  expect(ruleOfThreeUpperBound(30)).toBeCloseTo(2.9957 / 30, 5);
});

test.each([200, 1500, 12_500])(
  'a bootstrap of the mean of %d items is as wide as the standard error says',
  (n) => {
    const random = new Rng(3, 'bootstrap');
    const items = Array.from({ length: n }, () => random.exponential(10));
    const groups = chooseBootstrapGroupCount(n);
    const mean = (counts: Uint32Array): number => {
      let drawn = 0;
      let total = 0;
      for (const [i, item] of items.entries()) {
        const count = counts[i % groups]!;
        drawn += count;
        total += count * item;
      }
      return total / drawn;
    };
    const { low, high } = bootstrapInterval(groups, mean, random);
    const m = mean(new Uint32Array(groups).fill(1));
    const error = Math.sqrt(items.reduce((a, b) => a + (b - m) ** 2, 0)) / n;
    expect((high! - low!) / (2 * 1.96 * error)).toBeGreaterThan(0.85);
    expect((high! - low!) / (2 * 1.96 * error)).toBeLessThan(1.15);
  },
);

test('too few items are not resampled: they know no spread but their own', () => {
  const first = (counts: Uint32Array): number => counts[0]!;
  const few = MIN_BOOTSTRAP_SAMPLE_SIZE - 1;
  expect(bootstrapInterval(few, first, new Rng(1, 'few'))).toEqual({ low: null, high: null });
  expect(bootstrapInterval(MIN_BOOTSTRAP_SAMPLE_SIZE, first, new Rng(1, 'few')).low).not.toBeNull();
});

test('groups of one size are worth their number, and uneven ones less', () => {
  expect(countEffectiveGroups([[1], [2], [3]])).toBe(3);
  expect(
    countEffectiveGroups([
      [1, 1],
      [2, 2],
      [3, 3],
    ]),
  ).toBe(3);
  expect(countEffectiveGroups([[1], [2, 2, 2, 2, 2]])).toBeLessThan(1.5);
});
