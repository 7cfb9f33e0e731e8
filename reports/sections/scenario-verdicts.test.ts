/** Tests the report of a run that only asks which scenarios a system passes. */
import { expect, test } from 'vitest';
import type { CheckResult } from '../../harness/base/result/checks.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../harness/judge/scoring/findings.ts';
import { isPassFailRun } from '../scenario-verdicts.ts';
import { buildRunReport } from './run.ts';

const SAMPLE = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!;

function buildScenario(title: string, ...checks: readonly Partial<CheckResult>[]): ScenarioResult {
  const row = SAMPLE.rows[0]!;
  const failed: CheckResult = {
    condition: 'server suspected by client',
    kind: 'expectation',
    where: 'a.yaml:1:1',
    level: 'fail',
    row: row.label,
    phase: null,
    verdict: 'fail',
    why: 'held in 0 of 1 trials; in trial 1, it was late',
  };
  return {
    ...SAMPLE,
    id: title,
    title,
    cluster: 'real',
    hint: `Look at ${title}.`,
    again: `flatline run ${title}`,
    rows: [row],
    checks: checks.map((check) => ({ ...failed, ...check })),
  };
}

function buildRun(...scenarios: readonly ScenarioResult[]): Result {
  const run = { ...SAMPLE_RESULT_WITH_CHECKS, scenarios, pooled: [] };
  return { ...run, findings: deriveFindings(run) };
}

const IDLE = buildScenario('idle', { verdict: 'pass' });

test('failures come first with their reason and hint, and passes share a line', async () => {
  const run = buildRun(
    IDLE,
    buildScenario('stall', { verdict: 'pass' }, { level: 'warn' }),
    buildScenario('slow', {
      level: 'warn',
      known: true,
      kind: 'threshold',
      condition: 'missed <= 0',
      why: '1',
    }),
    { ...buildScenario('busy', { verdict: 'invalid' }), invalid: ['the host was busy'] },
    buildScenario('silent', { level: 'warn', why: 'a little late' }, {}),
    buildScenario('fixed', { level: 'warn', known: true, verdict: 'pass' }),
  );
  const skipped = [{ id: 'sends', title: 'sends', name: 'sends', reason: 'it cannot send' }];
  const files = await renderReportFiles(buildRunReport({ ...run, skipped }), ['terminal']);
  expect(files['stdout']!.split('\n')).toEqual([
    '7 scenarios: 1 failed, 1 invalid, 1 known to fail, 1 warned, 2 passed, 1 skipped.',
    '  FAIL     silent  it was late',
    '                   Look at silent.',
    '  INVALID  busy    the host was busy',
    '  KNOWN    slow    missed <= 0: 1',
    '                   Look at slow.',
    '  WARNING  stall   it was late',
    '                   Look at stall.',
    '  PASS             idle, fixed',
    '',
    'fixed passed: remove it from the known failures.',
    '',
    'Skipped sends: it cannot send',
    '',
    'reproduce  flatline run silent',
  ]);
});

test('a run that has something to compare, or is incomplete, keeps the usual report', () => {
  const silent = buildScenario('silent', {});
  expect(isPassFailRun(buildRun(IDLE, silent))).toBe(true);
  expect(isPassFailRun(buildRun(IDLE, { ...silent, rows: SAMPLE.rows }))).toBe(false);
  expect(isPassFailRun(buildRun(IDLE, { ...silent, checks: [] }))).toBe(false);
  expect(isPassFailRun({ ...buildRun(IDLE, silent), state: 'interrupted' })).toBe(false);
});
