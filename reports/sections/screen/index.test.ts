/** Tests what a terminal prints of a comparison of detectors, with and without `--verbose`. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { renderReportFiles } from '../../../harness/dev/testing/reports.ts';
import { buildTimeoutRun } from '../../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../../harness/judge/scoring/conclusions/findings.ts';
import type { RenderOptions } from '../../define.ts';
import { buildRunReport } from '../run.ts';

/** Builds a run in which `fixed 1s` is faster than `fixed 2s`, and neither has a false positive. */
function buildRun(changes: Partial<ScenarioResult> = {}, intervals?: number[]): Result {
  const run = buildTimeoutRun({ times: [100, 110, 120], hours: 24 }, { times: [200, 210, 220], hours: 24 });
  const scenario: ScenarioResult = { ...run.scenarios[0]!, cluster: 'simulated', warnings: [], ...changes };
  const scenarios = intervals?.map((interval) => ({
    ...scenario,
    id: `crash.${interval}`,
    interval,
    sweep: { intervals, written: 100 },
  })) ?? [scenario];
  return { ...run, scenarios, findings: deriveFindings({ ...run, scenarios }) };
}

async function print(run: Result, options: Partial<RenderOptions> = {}): Promise<string> {
  return (await renderReportFiles(buildRunReport(run), ['terminal'], options))['stdout']!;
}

describe.each([
  ['one interval', undefined],
  ['a sweep of intervals', [100, 200]],
])('with %s', (_, intervals) => {
  const run = buildRun({}, intervals);

  test('the conclusion comes once, and last', async () => {
    const stdout = await print(run);
    expect(stdout.match(/Best/g)).toHaveLength(1);
    expect(stdout.split('\n').slice(-2)).toEqual([
      expect.stringMatching(/^Best within 1 false positive per link-hour: fixed 1s[.,]/),
      'It is 48% faster than fixed 2s.',
    ]);
    expect(stdout.split('\n')[0]).toMatch(/^crash: 2 senders .* simulated for 24 link-hours$/);
  });

  test('a pipe gets what a terminal of 100 columns gets', async () => {
    expect(await print(run)).toBe(await print(run, { interactive: true, width: 100 }));
  });

  test('the method needs --verbose', async () => {
    const method = /Among|Transport:|Parameters:/g;
    expect(await print(run)).not.toMatch(method);
    expect((await print(run, { verbose: true })).match(method)).toHaveLength(3);
  });

  test('a warning stays, above the conclusion', async () => {
    const warnings = [{ id: 'few-blocks', message: 'too few blocks', advice: 'run more trials' }];
    expect(await print(buildRun({ warnings }, intervals))).toMatch(/^WARNING .*too few blocks.*^Best/ms);
  });
});

function buildCheck(row: string, changes: Partial<CheckResult> = {}): CheckResult {
  const check = { condition: 'detection_time p(50) < 1s', where: 'crash.yaml:8:24', phase: null } as const;
  return { ...check, row: `fixed timeout=${row}`, verdict: 'pass', why: '0.1 s', ...changes };
}

test.each([
  [{}, 'fail', 'PASS  2 checks', undefined],
  [{ verdict: 'fail' }, 'fail', 'FAIL  1 of 2 checks', 'FAIL'],
  [{ verdict: 'fail', level: 'warn' }, 'fail', 'PASS  2 checks (1 warned)', 'WARNING'],
  [{ verdict: 'inconclusive' }, 'fail', 'INCONCLUSIVE  1 of 2 checks', 'INCONCLUSIVE'],
  [{ verdict: 'inconclusive' }, 'warn', 'PASS  2 checks (1 inconclusive)', 'INCONCLUSIVE'],
  [{ verdict: 'inconclusive', level: 'warn' }, 'fail', 'PASS  2 checks (1 inconclusive)', 'INCONCLUSIVE'],
] as const)(
  'a check %j under the policy %s ends in %s, and is shown once',
  async (changes, inconclusive, line, label) => {
    const run = { ...buildRun({ checks: [buildCheck('1s', changes), buildCheck('2s')] }), inconclusive };
    const lines = (await print({ ...run, findings: deriveFindings(run) })).split('\n');
    expect(lines).toContain(line);
    expect(lines.filter((text) => text.includes('p(50) < 1s'))).toEqual(
      label ? [`${label}  crash › fixed 1s: detection_time p(50) < 1s  (crash.yaml:8:24)`] : [],
    );
  },
);

test('a sweep ends with its answer, also if a setting failed', async () => {
  const stdout = await print(buildRun({ checks: [buildCheck('1s', { verdict: 'fail' }), buildCheck('2s')] }));
  expect(stdout.split('\n').slice(-2)).toEqual([
    'FAIL  1 of 2 checks',
    'Only fixed 2s passed all checks, within 1 false positive per link-hour.',
  ]);
});

test.each([
  ['the user’s', '/project/crash.yaml', true],
  ['a built-in', fileURLToPath(new URL('../../../scenarios/detectors/crash.yaml', import.meta.url)), false],
])('advice to edit %s scenario is shown: %s, %s', async (_, file, isShown) => {
  const run = buildRun({
    file,
    warnings: [{ id: 'cold-start', message: 'still learning', advice: 'warm up' }],
  });
  expect((await print(run)).includes('still learning')).toBe(isShown);
  expect(await print(run, { verbose: true })).toContain('still learning');
});

test('rows without a false positive say why their bounds differ', async () => {
  const run = buildTimeoutRun({ times: [100, 110, 120], hours: 240 }, { times: [200, 210, 220], hours: 24 });
  expect(await print(run)).toContain('for less time has a higher bound');
  expect(await print(buildRun())).not.toContain('higher bound');
});
