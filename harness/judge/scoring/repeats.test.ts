import { expect, test } from 'vitest';
import { buildRunReport } from '../../../reports/sections/run.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { renderReportFiles } from '../../dev/testing/reports.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { decideExitCode } from '../../run/exit-code.ts';
import { deriveFindings } from './conclusions/findings.ts';
import { groupScenarios } from './totals/summary.ts';

const [scenario] = SAMPLE_RUN_RESULT.scenarios as [ScenarioResult];
const valid = { ...scenario, invalid: [], checks: [], warnings: [] };
const simulated: ScenarioResult = { ...valid, cluster: 'simulated' };
const live: ScenarioResult = { ...valid, id: 'crash.live', title: 'crash, live', repeats: scenario.id };
const busy: ScenarioResult = { ...live, invalid: ['late timers: a quarter came late'] };

function judged(...scenarios: readonly ScenarioResult[]) {
  const changed = {
    ...SAMPLE_RUN_RESULT,
    scenarios,
    findings: deriveFindings({ ...SAMPLE_RUN_RESULT, scenarios }),
  };
  return { findings: changed.findings, exit: decideExitCode(changed, undefined) };
}

test('virtual time decides, and real processes are compared with it', () => {
  expect(groupScenarios([simulated, live])).toMatchObject([
    { scenarios: [simulated], repeated: { scenarios: [live] } },
  ]);
  const { findings, exit } = judged(simulated, live);
  expect(findings.at(-1)).toMatchObject({ kind: 'repeated live', scenarios: 1, planned: 1 });
  expect(exit).toBe(0);
});

test('on a busy machine, the answer stands, and says what does not count', () => {
  const { findings, exit } = judged(simulated, busy);
  const { findings: alone } = judged(simulated);
  expect(findings.slice(0, -1)).toEqual(alone);
  expect(findings.at(-1)).toMatchObject({ scenarios: 0, planned: 1, reason: busy.invalid[0], settings: [] });
  expect(exit).toBe(0);
});

test('CI servers see no error in what nobody needs', async () => {
  const given = buildRunReport({ ...SAMPLE_RUN_RESULT, scenarios: [simulated, busy], findings: [] });
  const files = await renderReportFiles(given, ['junit', 'github']);
  expect(files['junit.xml']).toMatch(/errors="0" skipped="1"/);
  expect(files['stdout'] ?? '').not.toContain('::error');
});

test('without virtual time, or with a check that needs it, an invalid run stays invalid', () => {
  expect(judged(busy)).toMatchObject({ findings: [{ kind: 'invalid' }], exit: 3 });
  expect(judged({ ...simulated, invalid: ['broken'] }, busy).exit).toBe(3);
  const checked = { ...busy, checks: [{ ...scenario.checks[0]!, verdict: 'invalid' as const }] };
  expect(judged(simulated, checked).exit).toBe(3);
});
