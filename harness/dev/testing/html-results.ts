/** Results with chosen figures, for tests of the HTML report. */

import { buildRunReport } from '../../../reports/sections/run.ts';
import type { Row } from '../../base/result/row.ts';
import type { Result, ScenarioResult } from '../../base/result.ts';
import { poissonInterval } from '../../base/stats/intervals.ts';
import { deriveFindings } from '../../judge/scoring/conclusions/findings.ts';
import { renderReportFiles } from './reports.ts';
import { replaceRowCrashes, SAMPLE_RUN_RESULT } from './results.ts';

export async function htmlOf(given: Result): Promise<string> {
  return (await renderReportFiles(buildRunReport(given), ['html']))['report.html']!;
}

export const [scenario] = SAMPLE_RUN_RESULT.scenarios as [ScenarioResult];
export const [fixed, patient] = scenario.rows as [Row, Row];

/** Builds a row that covers five link-hours, with ten crashes for each of the given detection times. */
export function rowWith(row: Row, times: readonly number[], falsePositives: number): Row {
  const { low, high } = poissonInterval(falsePositives);
  const metrics = {
    ...row.metrics,
    observed_time: { value: 5 },
    false_positives: { value: falsePositives },
    false_positives_partition: { value: 0 },
    false_positive_rate: { value: falsePositives / 5, low: low / 5, high: high / 5 },
  };
  const crashes = Array.from({ length: 10 }, () => times.map((time) => [time]));
  return replaceRowCrashes({ ...row, metrics }, crashes.flat());
}

export function withFindings(given: Result): Result {
  return { ...given, findings: deriveFindings(given) };
}

/** A valid run with two configurations: `patient` is slower than `fixed`, but has no false positives. */
export const valid = withFindings({
  ...SAMPLE_RUN_RESULT,
  scenarios: [
    { ...scenario, invalid: [], rows: [rowWith(fixed, [210, 290], 70), rowWith(patient, [2900, 3000], 0)] },
  ],
});

export function withSettings(count: number, scenarioCount = 1): Result {
  const rows = Array.from({ length: count }, (_, i) => {
    const row = { ...fixed, label: `fixed timeout=${i + 1}00ms` };
    return rowWith(row, [100 * (i + 1)], count - 1 - i);
  });
  const scenarios = Array.from({ length: scenarioCount }, (_, i) => ({
    ...valid.scenarios[0]!,
    id: `s${i}`,
    title: `scenario ${i}`,
    rows,
  }));
  return withFindings({ ...valid, scenarios });
}
