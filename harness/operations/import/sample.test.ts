import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { QuantileSampler } from './sample.ts';

prop.prop(
  [fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1, maxLength: 40 }), fc.constantFrom(0.05, 0.5, 1)],
  {
    numRuns: 30,
  },
)('returns the smallest value that is at least as large as the given share', (values, share) => {
  const sample = new QuantileSampler();
  for (const value of values) sample.push(value);
  const enough = values.filter(
    (candidate) => values.filter((other) => other <= candidate).length >= share * values.length - 1e-9,
  );
  expect(sample.quantile(share)).toBe(Math.min(...enough));
});

test('returns NaN without values', () => {
  expect(new QuantileSampler().quantile(0.5)).toBeNaN();
});

test('thins out evenly beyond a million values', () => {
  const sample = new QuantileSampler();
  const count = 3_000_000;
  for (let i = 0; i < count; i++) sample.push(i);
  for (const share of [0.05, 0.5, 0.95]) expect(sample.quantile(share) / count).toBeCloseTo(share, 5);
});
