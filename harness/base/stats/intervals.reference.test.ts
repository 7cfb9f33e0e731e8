// Reference values come from a closed form or from scipy.stats.
import { describe, expect, test } from 'vitest';
import { closeToSixDigits } from '../../dev/testing/six-digits.ts';
import {
  bootstrapInterval,
  chooseBootstrapGroupCount,
  clopperPearsonBounds,
  countEffectiveGroups,
  gammaQuantile,
  isProportionSignificantlyAbove,
  isProportionSignificantlyBelow,
  kishEffectiveSampleSize,
  minSampleSizeForQuantile,
  poissonBounds,
  poissonInterval,
  ruleOfThreeUpperBound,
  wilsonInterval,
} from './intervals.ts';
import { Rng } from './random.ts';

describe('counts', () => {
  test('Poisson bounds are gamma quantiles, also of an effective count', () => {
    expect(poissonInterval(2)).toEqual(closeToSixDigits({ low: 0.242209, high: 7.22469 }));
    expect(poissonInterval(0.687024)).toEqual(closeToSixDigits({ low: 0.00404506, high: 5.01766 }));
    expect(poissonBounds(4, 0.9)).toEqual(closeToSixDigits({ low: 1.74477, high: 7.99359 }));
  });

  test('without any event, the upper bound is −ln(chance of error)', () => {
    expect(poissonBounds(0, 0.9)).toEqual(closeToSixDigits({ low: 0, high: Math.LN10 }));
    expect(ruleOfThreeUpperBound(4)).toEqual(closeToSixDigits(Math.log(20) / 4));
  });

  test.each([
    [0.025, 10_000, 9804.95247],
    [0.975, 10_000, 10_196.94182],
    [0.975, 1_000_000, 1_001_960.91097],
  ])('the gamma quantile %d of the large shape %d is %d', (share, shape, expected) => {
    expect(gammaQuantile(share, shape)).toBeCloseTo(expected, 2);
  });
});

describe('proportions', () => {
  test('Wilson’s interval of 5 in 20', () => {
    expect(wilsonInterval(5, 20)).toEqual(closeToSixDigits({ low: 0.111862, high: 0.468701 }));
    // With z = 1, the Wilson interval is (5.5 ± √(5 · 15 / 20 + 1 / 4)) / 21.
    expect(wilsonInterval(5, 20, 1)).toEqual(closeToSixDigits({ low: 3.5 / 21, high: 7.5 / 21 }));
  });

  test('Wilson’s interval ends exactly at 0 without successes, and at 1 without failures', () => {
    expect(wilsonInterval(0, 0)).toEqual({ low: 0, high: 1 });
    expect(wilsonInterval(0, 20).high).toEqual(closeToSixDigits(0.161125));
    expect(wilsonInterval(20, 20).low).toEqual(closeToSixDigits(1 - 0.161125));
    // Rounding errors depend on the number of trials, so many numbers are tested.
    for (let trials = 1; trials <= 50; trials++) {
      expect([wilsonInterval(0, trials).low, wilsonInterval(trials, trials).high]).toEqual([0, 1]);
    }
  });

  test.each([
    [5, 20, undefined, 0.0865715, 0.491046],
    [5, 20, 0.9, 0.126926, 0.41489],
    [2.5, 7.5, undefined, 0.0600279, 0.734387],
    [0, 10, undefined, 0, 1 - 0.025 ** 0.1],
    [10, 10, undefined, 0.025 ** 0.1, 1],
  ])('Clopper–Pearson bounds of %d in %d at confidence %s', (successes, trials, confidence, low, high) => {
    expect(clopperPearsonBounds(successes, trials, confidence)).toEqual(closeToSixDigits({ low, high }));
  });

  test('the exact test changes its answer at the Clopper–Pearson bounds of 5 in 20', () => {
    expect([0.0865, 0.0866].map((p) => isProportionSignificantlyAbove(p, 0.25, 20))).toEqual([true, false]);
    expect([0.491, 0.4911].map((p) => isProportionSignificantlyBelow(p, 0.25, 20))).toEqual([false, true]);
    expect([0.1269, 0.127].map((p) => isProportionSignificantlyAbove(p, 0.25, 20, 0.1))).toEqual([
      true,
      false,
    ]);
    expect([0.4148, 0.4149].map((p) => isProportionSignificantlyBelow(p, 0.25, 20, 0.1))).toEqual([
      false,
      true,
    ]);
  });

  test('without a success, no proportion is sure', () => {
    expect([0, 1e-9].map((p) => isProportionSignificantlyAbove(p, 0, 20))).toEqual([false, false]);
  });

  test('an upper bound of a quantile needs the smallest n with quantile^n ≤ chance of error', () => {
    expect([
      minSampleSizeForQuantile(0.5),
      minSampleSizeForQuantile(0.9),
      minSampleSizeForQuantile(0.99),
      minSampleSizeForQuantile(0.99, 0.05),
    ]).toEqual([6, 36, 368, 299]);
  });
});

test('the effective sample size is (Σ size)² / Σ size²', () => {
  expect(kishEffectiveSampleSize([1, 3, 4])).toBe(64 / 26);
  expect(countEffectiveGroups([['a'], ['b', 'c', 'd']])).toBe(16 / 10);
  expect([kishEffectiveSampleSize([]), kishEffectiveSampleSize([0, 0])]).toEqual([0, 0]);
});

describe('the bootstrap', () => {
  test('draws from at most 500 groups, and from at least 10', () => {
    expect([499, 500, 501].map(chooseBootstrapGroupCount)).toEqual([499, 500, 500]);
    expect(bootstrapInterval(9, () => 7, new Rng(1))).toEqual({ low: null, high: null });
    expect(bootstrapInterval(10, () => 7, new Rng(1))).toEqual({ low: 7, high: 7 });
  });

  test('takes the percentiles 2.5 and 97.5 of 2000 resamples', () => {
    // The statistic counts down from 1999 to 0, so each resampled value equals its own rank.
    let rank = 2000;
    expect(bootstrapInterval(10, () => --rank, new Rng(1))).toEqual({ low: 50, high: 1950 });
    expect(rank).toBe(0);
  });

  test('draws as many groups as there are, with replacement', () => {
    const drawn = (counts: Uint32Array) => counts.reduce((sum, count) => sum + count);
    expect(bootstrapInterval(10, drawn, new Rng(1))).toEqual({ low: 10, high: 10 });
    // The number of times that a group is drawn is Binomial(10, 0.1). It is 0 in 35% of resamples, at most 2
    // in 93%, and at most 3 in 98.7%.
    expect(bootstrapInterval(10, (counts) => counts[9]!, new Rng(1))).toEqual({ low: 0, high: 3 });
  });
});
