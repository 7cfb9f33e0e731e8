import { expect, test } from 'vitest';
import type { CalculatedFalsePositiveRate } from '../../../base/result/calculation.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { decideCheckByCalculation } from './verdicts.ts';

const perLink: CheckResult = {
  condition: 'false_positive_rate < 1/h',
  kind: 'threshold',
  metric: 'false_positive_rate',
  where: 'here',
  level: 'fail',
  row: 'fixed',
  phase: null,
  verdict: 'inconclusive',
  why: 'too few',
  measured: { unit: '1/h', limit: 1, confidence: 0.95, value: 0, low: 0, high: 3 },
};
const perCluster: CheckResult = { ...perLink, measured: { ...perLink.measured!, clusterLinks: 10 } };

function bound(low: number, high: number): CalculatedFalsePositiveRate {
  const passes = high < 1 ? [{ limit: 1, maxLoss: 0.02, reserve: 'ample' as const }] : [];
  return { kind: 'consistent', low, high, toleratedOutage: 2000, passes };
}

test.each([
  [0.5, 0.99, 'pass'],
  [0.5, 1, 'inconclusive'],
  [0.99, 5, 'inconclusive'],
  [1.01, 5, 'fail'],
])('bounds of %d and %d times the limit give: %s', (low, high, verdict) => {
  expect(decideCheckByCalculation(perCluster, bound(low, high)).verdict).toBe(verdict);
  expect(decideCheckByCalculation(perLink, bound(low, high)).verdict).toBe(verdict);
  const count = { ...perLink, metric: 'false_positives' };
  expect(decideCheckByCalculation(count, bound(low, high))).toBe(count);
});

test('a pass states its conditions', () => {
  expect(decideCheckByCalculation(perCluster, bound(0.5, 0.5)).why).toMatch(
    /^5 per cluster-hour \(10 links\) by calculation.* loss of 2%.* above 2.00 s .* each link one false positive in /,
  );
});

test.each(['pass', 'fail'] as const)('a contradiction voids a counted %s', (verdict) => {
  const check = decideCheckByCalculation(
    { ...perCluster, verdict },
    { kind: 'contradicted', low: 0, high: 0 },
  );
  expect(check.verdict).toBe('inconclusive');
});
