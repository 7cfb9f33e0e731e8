import { expect, test } from 'vitest';
import type { PersistentSuspicions } from '../../base/result/row.ts';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { compareSides } from './compare.ts';
import type { ComparisonSide } from './result.ts';

const NONE = { count: 0, endless: 0, longest: 0 };
const SLOW = { count: 3, endless: 0, longest: 2000 };
const ENDLESS = { count: 3, endless: 3, longest: 16_000 };
const TRIALS = 40;

/**
 * Builds one of the two compared results.
 * @param falsePositives The number of false positives per trial.
 */
function side(
  detectionTime: number,
  falsePositives: number,
  persistent?: PersistentSuspicions,
): ComparisonSide {
  const columns = {
    detection: Array.from({ length: TRIALS }, (_, trial) => [detectionTime + (trial % 5)]),
    falsePositives: Array.from({ length: TRIALS }, () => [falsePositives]),
  };
  const plain = buildComparisonSide({ mine: columns });
  const scenarios = plain.scenarios.map((scenario) => ({
    ...scenario,
    rows: scenario.rows.map((row) => ({ ...row, ...(persistent && { persistent }) })),
  }));
  return { ...plain, scenarios };
}

function compare(a: ComparisonSide, b: ComparisonSide) {
  const { scenarios, verdicts } = compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS);
  const row = scenarios[0]!.rows[0]!;
  const byMetric = Object.fromEntries(row.comparisons.map(({ metric, verdict }) => [metric, verdict]));
  return { row, verdicts, byMetric };
}

test('faster with more false positives is a trade-off without persistent suspicions', () => {
  const { row, byMetric } = compare(side(300, 5, NONE), side(200, 20, NONE));
  expect(row.trade).toBe(true);
  expect(byMetric).toMatchObject({ detection_time_mean: 'better', false_positive_rate: 'worse' });
  expect(byMetric).not.toHaveProperty('false_positives_persistent');
});

test.each([20, 5, 1])('new persistent suspicions are a regression with %d false positives for 5', (count) => {
  for (const persistent of [SLOW, ENDLESS]) {
    const { row, verdicts, byMetric } = compare(side(300, 5, NONE), side(200, count, persistent));
    expect(byMetric).toMatchObject({
      false_positives_persistent: 'worse',
      detection_time_mean: 'inconclusive',
    });
    expect(verdicts.better).toBe(0);
    expect(row).toMatchObject({ trade: false, persistent: { a: NONE, b: persistent } });
  }
});

test('suspicions that no longer end are a regression', () => {
  const { byMetric } = compare(side(300, 5, SLOW), side(300, 5, ENDLESS));
  expect(byMetric).toMatchObject({ false_positives_endless: 'worse' });
});

test('the same persistent suspicions on both sides are no regression', () => {
  expect(compare(side(300, 5, ENDLESS), side(300, 5, ENDLESS)).verdicts.worse).toBe(0);
});

test('getting rid of them is better, and no trade-off', () => {
  const { row, byMetric } = compare(side(200, 20, ENDLESS), side(300, 5, NONE));
  expect(byMetric).toMatchObject({ false_positives_persistent: 'better' });
  expect(row.trade).toBe(false);
});
