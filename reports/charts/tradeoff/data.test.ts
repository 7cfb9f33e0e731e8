import { expect, test } from 'vitest';
import type { Row } from '../../../harness/base/result/row.ts';
import type { Result } from '../../../harness/base/result.ts';
import { poissonInterval } from '../../../harness/base/stats/intervals.ts';
import { replaceRowCrashes, SAMPLE_RUN_RESULT } from '../../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../../harness/judge/scoring/conclusions/findings.ts';
import { groupScenarios } from '../../../harness/judge/scoring/totals/summary.ts';
import { formatRunHeadline } from '../../findings/index.ts';
import { buildTradeoffData } from './data.ts';

const HOURS = 8;
const [scenario] = SAMPLE_RUN_RESULT.scenarios as [Result['scenarios'][0]];

function rowOf(timeout: number, falsePositives: number): Row {
  const { low, high } = poissonInterval(falsePositives);
  const metrics = {
    false_positives: { value: falsePositives },
    false_positive_rate: { value: falsePositives / HOURS, low: low / HOURS, high: high / HOURS },
    observed_time: { value: HOURS },
  };
  const row = { ...scenario.rows[0]!, label: `fixed timeout=${timeout}ms`, metrics, phases: [] };
  return replaceRowCrashes(
    row,
    Array.from({ length: 30 }, () => [timeout]),
  );
}

/**
 * Returns the headline and chart highlights for a run of two configurations. The slower configuration has no
 * false positives.
 */
function shown(falsePositivesOfFaster: number) {
  const rows = [rowOf(500, falsePositivesOfFaster), rowOf(900, 0)];
  const run = { ...SAMPLE_RUN_RESULT, scenarios: [{ ...scenario, invalid: [], rows }] };
  const group = groupScenarios(run.scenarios)[0]!;
  return {
    headline: formatRunHeadline({ ...run, findings: deriveFindings(run) }),
    view: buildTradeoffData(group).views[0]!,
  };
}

test('headline and ring are undecided while a faster configuration may be within the budget', () => {
  const { headline, view } = shown(8);
  expect(headline).toMatch(/^No winner yet/);
  expect(view).toMatchObject({
    isUndecided: true,
    choices: [{ id: 'fixed timeout=900ms', note: 'undecided' }],
    highlighted: [],
  });
});

test('headline and ring name the best once the faster configuration exceeds the budget', () => {
  const { headline, view } = shown(40);
  expect(headline).toMatch(/^Best: fixed 900ms/);
  expect(view).toMatchObject({
    isUndecided: false,
    choices: [{ id: 'fixed timeout=900ms' }],
    highlighted: ['fixed'],
  });
});
