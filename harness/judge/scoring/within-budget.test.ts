import { expect, test } from 'vitest';
import { buildTestRow, buildTestScenarioResult } from '../../dev/testing/literal-rows.ts';
import { groupScenarios } from './summary.ts';
import { findFastestWithinBudget } from './within-budget.ts';

function judgeRowsOnCliffs(rate) {
  const perHour = { value: rate, low: rate / 2, high: rate * 2 };
  const rows = ['a', 'b'].map((label) => buildTestRow(label, { perHour, falsePositives: rate }));
  const warnings = rows.map(({ label }) => ({ id: 'cliff', candidate: label, message: '', advice: '' }));
  const [group] = groupScenarios([buildTestScenarioResult('pauses', rows, { warnings })]);
  return findFastestWithinBudget(group, 10).verdict;
}

test('settings on a cliff are reported as over the budget if they are, and never win', () => {
  expect(judgeRowsOnCliffs(100)).toBe('over budget');
  expect(judgeRowsOnCliffs(2)).toBe('none eligible');
});
