import { expect, test } from 'vitest';
import { findDeviations } from './permutation-test.ts';
import { Rng } from './random.ts';

function testFirstTrial(columns) {
  const statistics = columns.map((values) => ({ values: [values], minSpread: () => 0 }));
  return findDeviations([{ observed: 1, reference: columns[0].length - 1 }], statistics, new Rng(1));
}

test('at most 5% of interchangeable trials raise an alarm, however skewed the statistics are', () => {
  const rng = new Rng(2);
  const columns = Array.from({ length: 8 }, () => Array.from({ length: 60 }, () => 1 / (1 + rng.below(500))));
  const alarms = columns[0].filter((_, first) =>
    testFirstTrial(columns.map((values) => [values[first], ...values.toSpliced(first, 1)])).some(
      (deviation) => deviation !== 'none',
    ),
  );
  expect(alarms.length).toBeLessThanOrEqual(3);
});

test('names the statistics that deviate, and their direction', () => {
  const reference = Array.from({ length: 99 }, (_, i) => 95 + (i % 11));
  const columns = [150, 104, 50].map((observed) => [observed, ...reference]);
  expect(testFirstTrial(columns)).toEqual(['higher', 'none', 'lower']);
});

test('gives no answer if no outcome could be significant', () => {
  expect(testFirstTrial([[1000, 1, 2, 3]])).toBeUndefined();
});
