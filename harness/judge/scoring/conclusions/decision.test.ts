import { expect, test } from 'vitest';
import { buildTestRow, buildTestScenarioResult } from '../../../dev/testing/literal-rows.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../../dev/testing/results.ts';
import { buildTimeoutRun } from '../../../dev/testing/timeout-run.ts';
import { groupScenarios } from '../totals/summary.ts';
import { decide } from './decision.ts';

function judgeRowsOnCliffs(rate) {
  const perHour = { value: rate, low: rate / 2, high: rate * 2 };
  const rows = ['a', 'b'].map((label) => buildTestRow(label, { perHour, falsePositives: rate }));
  const warnings = rows.map(({ label }) => ({ id: 'cliff', candidate: label, message: '', advice: '' }));
  const [group] = groupScenarios([buildTestScenarioResult('pauses', rows, { warnings, budget: 10 })]);
  return decide(group).verdict;
}

test('settings on a cliff are reported as over the budget if they are, and never win', () => {
  expect(judgeRowsOnCliffs(100)).toBe('over budget');
  expect(judgeRowsOnCliffs(2)).toBe('none eligible');
});

/** Returns the labels of the winners if the configuration with the longest timeout fails a check. */
function listWinnersIfLastFails(...observed) {
  const [scenario] = buildTimeoutRun(...observed).scenarios;
  const [check] = SAMPLE_RESULT_WITH_CHECKS.scenarios[0].checks;
  const checks = scenario.rows.map(({ label }, i) => ({
    ...check,
    row: label,
    verdict: i === observed.length - 1 ? 'fail' : 'pass',
  }));
  return decide(groupScenarios([{ ...scenario, budget: 1, checks }])[0]).winners.map(({ label }) => label);
}

test('the only configuration that passes wins, even with false positives within the budget', () => {
  expect(listWinnersIfLastFails({ times: [500], falsePositives: 20 }, { times: [900] })).toEqual([
    'fixed timeout=1s',
  ]);
});

test('a configuration that fails a check does not win for lack of a rival', () => {
  expect(listWinnersIfLastFails({ times: [500] })).toEqual([]);
});
