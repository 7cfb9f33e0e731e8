import { describe, expect, test } from 'vitest';
import { RunResult } from '../../harness/app/api/result.ts';
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { decideExitCode } from '../../harness/run/exit-code.ts';
import { buildTradeoffData } from '../charts/tradeoff/data.ts';
import { buildRunReport } from '../sections/run.ts';
import { describeFindings, formatRunHeadline } from './index.ts';

const LONG_RUN = buildTimeoutRun({ times: [100] }, { times: [200] });
const SCENARIO = LONG_RUN.scenarios[0]!;
const INVALID: Partial<ScenarioResult> = { invalid: ['late timers: by 125ms'] };

function check(overrides: Partial<CheckResult> = {}): CheckResult {
  return {
    condition: 'missed <= 0',
    kind: 'threshold',
    where: 'a.yaml:1:1',
    level: 'fail',
    row: 'fixed timeout=1s',
    phase: null,
    verdict: 'pass',
    why: 'as measured',
    ...overrides,
  };
}

function runOf(parts: readonly Partial<ScenarioResult>[], overrides: Partial<Result> = {}): Result {
  const scenarios = parts.map((part, i) => ({ ...SCENARIO, id: `s${i}`, title: `s${i}`, ...part }));
  const run = { ...LONG_RUN, scenarios, ...overrides };
  return { ...run, findings: deriveFindings(run) };
}

describe('the headline agrees with the exit code', () => {
  const inconclusive = check({ verdict: 'inconclusive' });
  const failed = check({ verdict: 'fail', condition: 'undetected <= 0' });
  const bounds = { detection: 1000, recovery: 1000 };
  const rule = { name: 'recovery', bounds, exercised: 1, held: 0 } as const;
  const chaosWarning = check({ verdict: 'fail', level: 'warn', rule });
  const systemRows = SCENARIO.rows.map((row) => ({
    ...row,
    figures: { ...row.figures, cluster: { ...row.figures.cluster!, knownToAll: 900 } },
  }));

  test.each<[string, Result, number, string]>([
    ['passed checks', runOf([{ checks: [check()] }]), 0, 'fixed 1s passed all checks.'],
    [
      'an inconclusive check',
      runOf([{ checks: [inconclusive, check({ row: 'fixed timeout=2s' })] }]),
      0,
      'No check failed: 1 inconclusive (missed <= 0), 1 passed.',
    ],
    [
      'a warning',
      runOf([{ checks: [{ ...failed, level: 'warn' }, check()] }]),
      0,
      'No check failed: 1 warned, 1 passed.',
    ],
    [
      'a known failure',
      runOf([{ checks: [{ ...failed, level: 'warn', known: true }, check()] }]),
      0,
      'Accepted 1 known failure. No other check failed: 1 warned, 1 passed.',
    ],
    [
      'a warning in a chaos search',
      runOf([{ checks: [chaosWarning] }]),
      0,
      'No check failed the run in 1 trial, but 1 of 1 check warned.',
    ],
    [
      'passed checks of real systems',
      runOf([{ cluster: 'real', rows: systemRows, checks: [check()] }]),
      0,
      'fixed 1s passed all checks.',
    ],
    [
      'a failed check of real systems',
      runOf([{ cluster: 'real', rows: systemRows, checks: [failed] }]),
      1,
      'FAIL  s0 › fixed 1s: undetected <= 0  (a.yaml:1:1)',
    ],
    [
      'a failed check after an inconclusive one',
      runOf([{ checks: [inconclusive] }, { checks: [failed] }], { inconclusive: 'fail' }),
      1,
      'FAIL  s1 › fixed 1s: undetected <= 0  (a.yaml:1:1)',
    ],
    [
      'an invalid scenario beside passed checks',
      runOf([{ checks: [check()] }, INVALID]),
      3,
      'Scenario s1 is invalid: late timers.',
    ],
    [
      'an invalid live repeat with checks',
      runOf([{ checks: [check()] }, { ...INVALID, repeats: 's0', checks: [check({ verdict: 'invalid' })] }]),
      3,
      'Scenario s1 is invalid: late timers.',
    ],
  ])('%s', (_, run, exitCode, headline) => {
    expect(decideExitCode(run, undefined)).toBe(exitCode);
    expect(formatRunHeadline(run)).toBe(headline);
  });
});

test('the best configuration follows the verdict', async () => {
  const { stdout } = await renderReportFiles(buildRunReport(runOf([{ checks: [check()] }])), ['terminal']);
  expect(stdout).toMatch(/^PASS {2}1 check\nBest within 1 false positive per link-hour: fixed 1s\./m);
});

test.each([
  ['warn', 'got a warning from a check'],
  ['fail', 'failed a check'],
] as const)(
  'checks with the level %s that rule out everything are the only reason given',
  (level, reason) => {
    const checks = SCENARIO.rows.map(({ label }) => check({ verdict: 'fail', level, row: label }));
    expect(describeFindings(runOf([{ checks }])).map(({ text }) => text)).toContain(
      `No configuration can be chosen: each one ${reason}.`,
    );
  },
);

test.each([
  ['warn', 'got a warning from a check'],
  ['fail', 'failed a check'],
] as const)('the chart says of a check with the level %s that the point %s', (level, reason) => {
  const checks = [check({ verdict: 'fail', level, row: SCENARIO.rows[0].label })];
  const [group] = groupScenarios(runOf([{ checks }]).scenarios);
  expect(buildTradeoffData(group).points.map(({ flaw }) => flaw)).toEqual([reason, undefined]);
});

describe('two link-minutes', () => {
  const hours = 2 / 60;
  const { rows } = buildTimeoutRun({ times: [100], hours }, { times: [200], hours }).scenarios[0]!;

  test('name no best configuration, even if the budget is met', () => {
    const run = runOf([{ rows, budget: 1000 }]);
    expect(run.findings[0]).toMatchObject({ kind: 'unranked' });
    expect(formatRunHeadline(run)).toBe('Too little data to rank the configurations (2 link-minutes).');
  });

  test('beside scenarios with their own configurations leave only the verdict, in every report', async () => {
    const [first, second] = SCENARIO.rows;
    const secondCheck = check({ row: second!.label });
    const run = runOf([
      { project: 'simulated', rows: [first!], checks: [check()] },
      { project: 'simulated', rows: [second!], checks: [secondCheck] },
      { project: 'live', rows, budget: 1000, checks: [check(), secondCheck] },
    ]);
    const headline = 'fixed 1s and fixed 2s passed all checks.';
    const report = buildRunReport(run);
    const files = await renderReportFiles(report, ['terminal', 'html']);
    const github = await renderReportFiles(report, ['github']);
    expect(new RunResult(run).headline).toBe(headline);
    expect(files['stdout']!.split('\n').at(-1)).toBe('PASS  4 checks');
    expect(files['report.html']).toContain(`<h1>${headline}</h1>`);
    expect(github['summary']!.split('\n')[0]).toBe('# PASS  4 checks');
    expect(github['stdout']).toContain(`::notice title=flatline::${headline}`);
    for (const text of [files['stdout'], files['report.html'], github['summary']])
      expect(text).not.toMatch(/Best|cannot be compared|configuration is ruled out/);
  });
});
