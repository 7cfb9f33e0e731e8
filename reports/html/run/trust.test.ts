import { expect, test } from 'vitest';
import type { Result } from '../../../harness/base/result.ts';
import { replaceRowCrashes, SAMPLE_RUN_RESULT } from '../../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../../harness/judge/scoring/conclusions/findings.ts';
import { createRunPage } from './page.ts';
import { renderSampleSizeAndWarnings } from './trust.ts';

/** Renders the section for one link-hour without false positives, which bounds the rate at 3 per hour. */
function renderWithBudget(budget: number | undefined): string {
  const [scenario] = SAMPLE_RUN_RESULT.scenarios as [Result['scenarios'][0]];
  const metrics = {
    false_positives: { value: 0 },
    false_positive_rate: { value: 0, low: 0, high: 3 },
    query_accuracy: { value: 1 },
    observed_time: { value: 1 },
  };
  const rows = [replaceRowCrashes({ ...scenario.rows[0]!, metrics }, [[100], [200]])];
  const result = { ...SAMPLE_RUN_RESULT, scenarios: [{ ...scenario, invalid: [], rows, budget }] };
  const page = createRunPage({ ...result, findings: deriveFindings(result) });
  return renderSampleSizeAndWarnings({ ...page, budgets: [{ label: '', page: page.own }] }).text;
}

test.each([undefined, 2])('a run is short if its rate may exceed the budget: %s', (budget) => {
  const section = renderWithBudget(budget);
  expect(section).toContain('<h3>Short run</h3>');
  expect(section).toContain('not to choose one for production');
});

test('a run is long enough if its rate is within the budget', () => {
  const section = renderWithBudget(10);
  expect(section).toContain('<h3>Observed time: 1 link-hour</h3>');
  expect(section).not.toContain('not to choose one for production');
});
