import { expect, test } from 'vitest';
import type { Row } from '../../../harness/base/result/row.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { renderReportFiles } from '../../../harness/dev/testing/reports.ts';
import { SAMPLE_LONGEST_FALSE_POSITIVE, SAMPLE_RUN_RESULT } from '../../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../../harness/judge/scoring/conclusions/findings.ts';
import { buildRunReport } from '../../sections/run.ts';

async function pageWith(settings: number, scenarios: number): Promise<string> {
  const [scenario] = SAMPLE_RUN_RESULT.scenarios as [ScenarioResult];
  const [fixed] = scenario.rows as [Row];
  const rows = Array.from({ length: settings }, (_, i): Row => {
    const longest = { ...SAMPLE_LONGEST_FALSE_POSITIVE, lasted: 200 + i };
    return { ...fixed, label: `fixed timeout=${i + 1}00ms`, longest };
  });
  const all = Array.from({ length: scenarios }, (_, i) => {
    const name = `s${i}`;
    return { ...scenario, id: name, title: name, name, invalid: [], rows };
  });
  const given: Result = { ...SAMPLE_RUN_RESULT, report: 'npx flatline report x', scenarios: all };
  const report = buildRunReport({ ...given, findings: deriveFindings(given) });
  return (await renderReportFiles(report, ['html']))['report.html']!;
}

function sectionIn(html: string): string {
  return /<section class="mistakes".*?<\/section>/s.exec(html)?.[0] ?? '';
}

test('explains the longest false positives of each setting, with the command for the rest', async () => {
  const section = sectionIn(await pageWith(2, 1));
  expect(section.match(/<summary>(?!<h2)/g)).toHaveLength(2);
  expect(section).toContain('four heartbeats in a row were lost');
  expect(section).toContain('npx flatline explain x -d &#34;fixed timeout=100ms&#34; --peer n1 --at 14.3s');
});

test('stays within 12 events and 45 kB', async () => {
  const section = sectionIn(await pageWith(30, 8));
  expect(section.match(/<summary>(?!<h2)/g)).toHaveLength(12);
  expect(section.length).toBeLessThan(45_000);
  expect(section.match(/class="next" d="/g)).toHaveLength(12);
});
