import { expect, test } from 'vitest';
import { fc, prop } from '../../harness/dev/testing/scenarios.ts';
import { lnGamma, WeibullDistribution } from './weibull.ts';

test('ln Γ is the logarithm of the factorial, and of √π/2 in between', () => {
  let factorial = 1;
  for (let n = 1; n <= 20; n++) {
    expect(lnGamma(n)).toBeCloseTo(Math.log(factorial), 12);
    factorial *= n;
  }
  expect(lnGamma(1.5)).toBeCloseTo(Math.log(Math.sqrt(Math.PI) / 2), 13);
});

prop.prop([fc.integer({ min: 1, max: 2000 }), fc.integer({ min: 2, max: 400 })])(
  'the law has the mean and the deviation that were asked for',
  (mean, percent) => {
    const deviation = (mean * percent) / 100;
    const law = new WeibullDistribution();
    law.fit(mean, deviation);
    const { shape, scale } = law;
    const first = scale * Math.exp(lnGamma(1 + 1 / shape));
    const second = scale * scale * Math.exp(lnGamma(1 + 2 / shape));
    expect(first / mean).toBeCloseTo(1, 9);
    expect(Math.sqrt(Math.max(0, second - first * first)) / deviation).toBeCloseTo(1, 6);
  },
);

prop.prop([fc.integer({ min: 1, max: 400 }), fc.double({ min: 0.1, max: 16, noNaN: true })])(
  'the silence of a level has that level',
  (percent, level) => {
    const law = new WeibullDistribution();
    law.fit(100, percent);
    const silence = law.silenceOf(Math.log(level));
    expect(law.levelOf(silence)).toBeCloseTo(level, 9);
    expect((silence / law.scale) ** law.shape).toBeCloseTo(level, 9);
  },
);

/**
 * A fresh copy of the module. It builds its interpolation table during this test, whichever test files ran
 * before.
 */
const unsolved: typeof import('./weibull.ts') = await import(
  new URL('./weibull.ts?unsolved', import.meta.url).href
);

// With shape 1/n, the mean is n! · scale and the second moment (2n)! · scale².
test('solves for shapes whose moments have a closed form', () => {
  const law = new unsolved.WeibullDistribution();
  for (const { shape, variation, scalePerMean } of [
    { shape: 2, variation: Math.sqrt(4 / Math.PI - 1), scalePerMean: 2 / Math.sqrt(Math.PI) },
    { shape: 1, variation: 1, scalePerMean: 1 },
    { shape: 1 / 2, variation: Math.sqrt(24 / 2 ** 2 - 1), scalePerMean: 1 / 2 },
    { shape: 1 / 5, variation: Math.sqrt(3_628_800 / 120 ** 2 - 1), scalePerMean: 1 / 120 },
  ]) {
    law.fit(100, 100 * variation);
    expect(law.shape).toBeCloseTo(shape, 9);
    expect(law.scale).toBeCloseTo(100 * scalePerMean, 7);
  }
  // This deviation falls into the last cell of the interpolation table.
  law.fit(100, 5000);
  expect(lnGamma(1 + 2 / law.shape) - 2 * lnGamma(1 + 1 / law.shape)).toBeCloseTo(Math.log(1 + 50 ** 2), 6);
});

test.each([
  [0, 0.01],
  [1e6, 50],
])('a deviation of %d is limited to %d times the mean', (deviation, limit) => {
  const law = new WeibullDistribution();
  law.fit(100, deviation);
  const variation = Math.sqrt(Math.expm1(lnGamma(1 + 2 / law.shape) - 2 * lnGamma(1 + 1 / law.shape)));
  expect(variation / limit).toBeCloseTo(1, 6);
});
