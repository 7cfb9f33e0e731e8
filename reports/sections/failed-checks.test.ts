/** Tests that every report format shows a failed check like a failed test, with a title and evidence. */
import { expect, test } from 'vitest';
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { Result } from '../../harness/base/result.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { listCheckEvidence, listReportedChecks } from '../checks/index.ts';
import { buildRunReport } from './run.ts';

const FAILING = 'patient timeout=3s';
const PASSING = 'fixed timeout=300ms';

const rate: CheckResult = {
  condition: 'false_positive_rate < 5/h',
  metric: 'false_positive_rate',
  kind: 'threshold',
  where: 'crash.yaml:8:24',
  level: 'fail',
  row: FAILING,
  phase: null,
  verdict: 'fail',
  why: '829 in 2.2 link-hours',
  likely: 'they followed a lost heartbeat. At a 100 ms interval, losing it takes 0.20 s, which is too long',
};

/**
 * Builds a run with the given failed checks, after one check that passes. Both configurations have false
 * positives.
 */
function runWith(...failed: readonly CheckResult[]): Result {
  const scenario = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!;
  const rows = scenario.rows.map((row) => ({ ...row, figures: { ...row.figures, falsePositives: 7 } }));
  const checks = [{ ...rate, row: PASSING, verdict: 'pass' as const }, ...failed];
  const run = {
    ...SAMPLE_RESULT_WITH_CHECKS,
    report: 'flatline report runs/a',
    scenarios: [{ ...scenario, rows, checks }],
  };
  return { ...run, findings: deriveFindings(run) };
}

async function printed(result: Result): Promise<string> {
  return (await renderReportFiles(buildRunReport(result), ['terminal']))['stdout']!;
}

test('the terminal aligns the evidence below the title', async () => {
  const lines = (await printed(runWith(rate))).split('\n');
  const start = lines.findIndex((line) => line.startsWith('FAIL'));
  expect(lines.slice(start, start + 7)).toEqual([
    'FAIL  crash › patient 3s: false_positive_rate < 5/h  (crash.yaml:8:24)',
    '  measured      829 in 2.2 link-hours',
    '  likely cause  they followed a lost heartbeat. At a 100 ms interval, losing it takes 0.20 s, which',
    '                is too long',
    '  explain       flatline explain runs/a -d "patient timeout=3s"',
    '',
    'FAIL  1 of 2 checks',
  ]);
  expect(lines.filter((line) => line.includes('< 5/h'))).toHaveLength(1);
});

test.each([
  ['terminal', 'stdout'],
  ['markdown', 'summary.md'],
  ['github', 'stdout'],
  ['junit', 'junit.xml'],
] as const)('%s explains the configuration that failed, never the one that passed', async (name, file) => {
  const text = (await renderReportFiles(buildRunReport(runWith(rate)), [name]))[file]!.replaceAll(
    '&#34;',
    '"',
  );
  const explained = [...text.matchAll(/flatline explain \S+ -d "(.*?)"/g)].map(([, label]) => label);
  expect(new Set(explained)).toEqual(new Set([FAILING]));
});

test('a further failure repeats no command, and a false positive does not explain a slow detection', async () => {
  const { likely: _, ...plain } = rate;
  const slow = {
    ...plain,
    condition: 'detection_time p(99) < 1s',
    metric: 'detection_time',
    why: '2 s in this run',
  };
  expect(await printed(runWith(rate, slow))).toContain(
    '\n\nFAIL  crash › patient 3s: detection_time p(99) < 1s  (crash.yaml:8:24)\n  measured  2 s in this run\n\n',
  );
  expect(await printed(runWith(slow))).not.toContain('flatline explain');
});

test('a line does not break between a number and its unit', async () => {
  const why = `${'x'.repeat(79)} 1.40 s`;
  const stdout = await printed(runWith({ ...rate, why }));
  expect(stdout).toContain('x\n                1.40 s\n');
  expect(stdout).not.toContain('\u00a0');
});

function withHint(result: Result, hint: string): Result {
  return { ...result, scenarios: result.scenarios.map((scenario) => ({ ...scenario, hint })) };
}

test.each(['fail', 'warn'] as const)('a hint is escaped below a check of level %s', async (level) => {
  const result = withHint(runWith({ ...rate, level }), 'Is <b>\u001b\n  late?\n');
  const files = await renderReportFiles(buildRunReport(result), ['terminal', 'markdown', 'junit']);
  expect(files['stdout']).toMatch(/\n {2}hint +Is <b>\\u001b late\?\n/);
  expect(files['summary.md']).toContain('Is \\<b\\>\\\\u001b late?');
  expect(files['junit.xml']).toContain('hint          Is &#60;b&#62;\\u001b late?');
});

test('a hint is not printed for a check that passed or is inconclusive', async () => {
  const result = withHint(runWith({ ...rate, verdict: 'inconclusive' }), 'Look at the timer.');
  const files = await renderReportFiles(buildRunReport(result), ['terminal', 'markdown', 'junit']);
  expect(Object.values(files).join()).not.toContain('Look at the timer.');
});

test('the hint of a chaos search is not given for a rule on leaders', () => {
  const rule = { name: 'single-leader', within: 1000, exercised: 1, held: 0 } as const;
  const run = runWith(rate, { ...rate, condition: 'one leader', rule });
  const scenarios = [{ ...run.scenarios[0]!, hint: 'Wait.', searchesLeadership: true as const }];
  const hinted = listReportedChecks({ ...run, scenarios }).filter((reported) =>
    listCheckEvidence(reported).some(([label]) => label === 'hint'),
  );
  expect(hinted.map(({ check }) => check.condition)).toEqual([rate.condition]);
});
