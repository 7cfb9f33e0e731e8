/** Tests what a terminal prints of a comparison of detectors, with and without `--verbose`. */
import { describe, expect, test } from 'vitest';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../harness/judge/scoring/findings.ts';
import type { RenderOptions } from '../define.ts';
import { formatRunHeadline } from '../findings.ts';
import { buildRunReport } from './run.ts';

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
    expect(stdout.split('\n\n').at(-1)!.replaceAll('\n', ' ')).toBe(formatRunHeadline(run));
    expect(stdout).toContain('Observed: 24 link-hours and 30 crashes.');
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
