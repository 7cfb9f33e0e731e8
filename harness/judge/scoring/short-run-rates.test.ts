/** Thresholds on a rate, in a run with too few blocks of time to measure clustering. */
import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { estimateRateFromBlocks } from '../../base/stats/rates.ts';
import { HOUR } from '../../base/util/units.ts';
import { judgeThreshold } from './checks/verdict.ts';
import { estimateHourlyRateFromCount } from './totals/estimates.ts';

function judgeOneHour(count, confidence = 0.95) {
  const rate = estimateRateFromBlocks([{ count: [count], observedTime: [HOUR], suspected: [0] }]);
  return judgeThreshold(
    { op: '<', value: 5, unit: '1/h', confidence },
    estimateHourlyRateFromCount(rate, confidence),
  );
}

test.each([
  [0, 0.95, 'pass'],
  [1, 0.95, 'inconclusive'],
  [99, 0.95, 'inconclusive'],
  [101, 0.95, 'fail'],
  [499, 0.99, 'inconclusive'],
  [501, 0.99, 'fail'],
])('%d false positives where 5 are allowed, at a confidence of %d: %s', (count, confidence, verdict) => {
  expect(judgeOneHour(count, confidence).verdict).toBe(verdict);
});

test('an undecided check does not claim that no run could decide it', () => {
  expect(judgeOneHour(50).moreObservedTime).toBeUndefined();
});

test.each([10, 50, 100, 300])(
  'a rate just within its limit, in bursts of %d on average, fails in at most 50 of 1,000 runs',
  (size) => {
    const random = new Rng(1, 'bursts');
    const gap = size / 4.9;
    const verdicts = Array.from({ length: 1000 }, () => {
      let count = 0;
      for (let hour = random.exponential(gap); hour < 1; hour += random.exponential(gap))
        count += Math.round(random.exponential(size));
      return judgeOneHour(count).verdict;
    });
    expect(verdicts.filter((verdict) => verdict === 'fail').length).toBeLessThanOrEqual(50);
  },
);
