import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { fiellerRatioTest, holmAdjustPValues, moverRatioTest, quantileRatioTest } from './paired-tests.ts';
import { Rng } from './random.ts';

const paired = (a: readonly number[], b: readonly number[]) => fiellerRatioTest([{ a, b, paired: true }]);
const zeros = (count: number): number[] => Array.from({ length: count }, () => 0);
const ones = (count: number): number[] => Array.from({ length: count }, () => 1);

test('shared units are tested by Student’s paired t test', () => {
  // This is Student's own data (1908): the hours of sleep that ten patients gained with each of two drugs.
  // The paired test gives t = 4.06 and a two-sided p-value of 0.00283.
  const a = [0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2];
  const b = [1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4];
  expect(2 * (1 - paired(a, b).small(1))).toBeCloseTo(0.00283, 5);
  // All nine patients with a difference slept longer with the second drug. The p-value cannot be below that
  // of the sign test, which is 1 / 2⁹.
  expect(paired(a, b).large(1)).toBeCloseTo(1 / 512, 10);
  // Treated as independent groups, the same numbers give Welch's t = 1.86 with 17.8 degrees of freedom, and p
  // = 0.0794.
  expect(2 * fiellerRatioTest([{ a, b, paired: false }]).large(1)).toBeCloseTo(0.0794, 4);
});

test.each([
  [5, 1, 1 / 32],
  [10, 1, 1 / 1024],
  [10, 2, (2 / 3) ** 10],
])(
  '%d events that all fall on one side: as rare as the binomial law says for a ratio of %d',
  (count, ratio, chance) => {
    expect(paired(zeros(count), ones(count)).large(ratio)).toBeCloseTo(chance, 10);
    expect(paired(ones(count), zeros(count)).small(1 / ratio)).toBeCloseTo(chance, 10);
  },
);

test('one large cluster proves nothing, however many small ones there are', () => {
  expect(paired(zeros(101), [1000, ...zeros(100).map(() => 0.01)]).large(1)).toBeGreaterThan(0.1);
});

test('what both sides share cancels: paired units tell what independent ones cannot', () => {
  const shared = Array.from({ length: 40 }, (_, i) => 10 * (i % 7));
  const more = shared.map((falsePositives, i) => falsePositives + (i % 4 === 0 ? 3 : 0));
  expect(paired(shared, more).large(1)).toBeLessThan(0.002);
  expect(fiellerRatioTest([{ a: shared, b: more, paired: false }]).large(1)).toBeGreaterThan(0.2);
});

test('where a side has none the ratio has no upper bound, and the exact lower one', () => {
  const five = paired(zeros(5), ones(5));
  expect(five.ratio).toBe(Number.POSITIVE_INFINITY);
  expect(five.within(0.025).high).toBe(null);
  expect(five.within(0.025).low).toBeLessThan(1);
  // The Clopper–Pearson lower bound for 10 successes in 10 trials is 0.6915, which corresponds to a ratio of
  // 2.24.
  expect(paired(zeros(10), ones(10)).within(0.025).low).toBeCloseTo(2.24, 2);
});

test('of units that hang together the longer ones count', () => {
  const short = { a: zeros(16), b: zeros(16).map((_, i) => (i < 8 ? 1 : 0)), paired: true };
  const long = { a: zeros(8), b: zeros(8).map((_, i) => (i < 4 ? 2 : 0)), paired: true };
  expect(fiellerRatioTest([short]).large(1)).toBeLessThan(0.01);
  expect(fiellerRatioTest([short, long]).large(1)).toBeCloseTo(1 / 16, 10);
});

test.each([
  [60, 0.2, 1, 1],
  [24, 1, 3, 1],
  [10, 1, 1, 1],
  [60, 0.1, 1, 4],
])(
  '%d trials with %d clusters each of %d events, ratio %d: wrong no more often than promised',
  (n, mean, size, ratio) => {
    const random = new Rng(1, 'size', n, mean, size, ratio);
    const events = (expected: number): number => {
      let count = 0;
      for (let at = random.exponential(1); at < expected; at += random.exponential(1)) count += size;
      return count;
    };
    const rounds = 2000;
    let wrong = 0;
    for (let round = 0; round < rounds; round++) {
      const conditions = Array.from({ length: n }, () => mean * Math.exp(random.normal() - 0.5));
      const a = conditions.map((here) => events(here / Math.sqrt(ratio)));
      const b = conditions.map((here) => events(here * Math.sqrt(ratio)));
      if (paired(a, b).large(ratio) <= 0.025) wrong++;
    }
    // The limit is three standard errors above the nominal error rate of 0.025.
    expect(wrong / rounds).toBeLessThan(0.0355);
  },
);

test('by hand: 4 × 0.005, 3 × 0.01, then 2 × 0.03, and 0.04 not below that', () => {
  expect(holmAdjustPValues([0.01, 0.04, 0.03, 0.005])).toEqual([0.03, 0.06, 0.06, 0.02]);
});

prop.prop([fc.array(fc.integer({ min: 0, max: 100 }), { minLength: 1, maxLength: 12 })])(
  'no chance becomes smaller, none larger than by Bonferroni, and the order stays',
  (percents) => {
    const chances = percents.map((percent) => percent / 100);
    const adjusted = holmAdjustPValues(chances);
    for (const [i, chance] of chances.entries()) {
      expect(adjusted[i]).toBeGreaterThanOrEqual(chance);
      expect(adjusted[i]).toBeLessThanOrEqual(Math.min(1, chances.length * chance));
      for (const [j, other] of chances.entries()) {
        if (chance < other) expect(adjusted[i]).toBeLessThanOrEqual(adjusted[j]!);
      }
    }
  },
);

const crashes = (count: number, factor: number) =>
  Array.from({ length: count }, (_, i) => [
    { kind: 'detected' as const, time: factor * (200 + (100 * i) / count) },
  ]);

test('a tenth more is found in many crashes, and not in few', () => {
  const many = quantileRatioTest(crashes(800, 1), crashes(800, 1.1), 0.5)!;
  expect(many.ratio).toBeCloseTo(1.1, 3);
  expect(many.large(1.05)).toBeLessThan(0.001);
  expect(quantileRatioTest(crashes(20, 1), crashes(20, 1.1), 0.5)!.large(1.05)).toBeGreaterThan(0.1);
});

test('where a side has no upper bound the ratio has none', () => {
  const { low, high } = quantileRatioTest(crashes(50, 1), crashes(50, 1.1), 0.99)!.within(0.025);
  expect([low, high]).toEqual([null, null]);
});

test('what most crashes did not come to has no quantile', () => {
  const lost = Array.from({ length: 10 }, () => [{ kind: 'missed' as const, time: 500 }]);
  expect(quantileRatioTest(crashes(10, 1), lost, 0.5)).toBe(undefined);
});

test('estimates are compared by their intervals alone', () => {
  // Each estimate has a standard error of 5.10, so their difference of 30 is 4.16 standard errors. A normal
  // value exceeds that once in 62,700 draws.
  const a = { value: 100, low: 90, high: 110 };
  const b = { value: 130, low: 120, high: 140 };
  expect(1 / moverRatioTest(a, b).large(1)).toBeCloseTo(62_700, -3);
  expect(moverRatioTest(b, a).small(1)).toBeCloseTo(moverRatioTest(a, b).large(1), 12);
  const { low, high } = moverRatioTest(a, b).within(0.025);
  // The expected bounds are Fieller's interval for the ratio of two independent normal values.
  expect([low, high]).toEqual([expect.closeTo(1.147, 2), expect.closeTo(1.48, 2)]);
  // The test must also handle an estimate that lacks a bound, and an estimate of zero events.
  expect(moverRatioTest(a, { value: 130, low: null, high: 140 }).large(1)).toBe(0.5);
  const none = { value: 0, low: 0, high: 3 };
  expect(moverRatioTest(none, { value: 20, low: 12, high: 31 }).large(1)).toBeLessThan(1e-4);
  expect(moverRatioTest(none, none).within(0.025)).toEqual({ low: null, high: null });
});

// The exact probabilities of no event are 92% and 0.005%.
test.each([
  { expected: 0.08, differs: false },
  { expected: 10, differs: true },
])(
  'a short side without events, where $expected are expected: differs is $differs',
  ({ expected, differs }) => {
    const long = [...ones(80), ...zeros(920)];
    const scale = 80 / expected;
    const ofShortA = fiellerRatioTest([{ a: zeros(20), b: long, paired: false, scale }]).large(1);
    const shortB = { a: long.map((count) => count / scale), b: zeros(20), paired: false, scale: 1 / scale };
    expect(ofShortA < 0.025).toBe(differs);
    expect(fiellerRatioTest([shortB]).small(1)).toBeCloseTo(ofShortA, 8);
  },
);

test.each([0.5, 2, 5])('equal rates rarely differ if the short side expects %d events', (expected) => {
  const rng = new Rng(1, expected);
  const draw = (length) => Array.from({ length }, () => Number(rng.float() < expected / 20));
  const pValues = Array.from({ length: 400 }, () =>
    fiellerRatioTest([
      { a: draw(20).map((count) => 20 * count), b: draw(400), paired: false, scale: 20 },
    ]).large(1),
  );
  expect(pValues.filter((p) => p <= 0.05).length).toBeLessThanOrEqual(0.05 * 400);
});
