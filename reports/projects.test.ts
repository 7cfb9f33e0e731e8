import { expect, test } from 'vitest';
import type { Result } from '../harness/base/result.ts';
import { renderReportFiles } from '../harness/dev/testing/reports.ts';
import { SAMPLE_RUN_RESULT } from '../harness/dev/testing/results.ts';
import { buildRunReport } from './sections/run.ts';

test('every report distinguishes the same scenario in two projects or with two seeds', async () => {
  const [one] = SAMPLE_RUN_RESULT.scenarios as [Result['scenarios'][number]];
  const simulated = {
    id: 'v.crash.s7',
    title: 'v › crash, seed 7',
    project: 'v',
    seed: 7,
    cluster: 'simulated',
  } as const;
  const engine = { name: 'models of links', origin: 'virtual time' };
  const part = {
    id: 'x',
    startedAt: SAMPLE_RUN_RESULT.startedAt,
    tookMs: 1,
    machine: { ...SAMPLE_RUN_RESULT.machine, cpu: 'Other CPU' },
  };
  const pooled = SAMPLE_RUN_RESULT.pooled.flatMap((all) => [
    all,
    { ...all, project: 'v', cluster: 'simulated' as const },
  ]);
  const both: Result = {
    ...SAMPLE_RUN_RESULT,
    scenarios: [one, { ...one, ...simulated, engine }],
    parts: [part],
    pooled,
  };
  const files = await renderReportFiles(buildRunReport(both), ['terminal', 'markdown', 'csv', 'html'], {
    verbose: true,
  });
  expect(files['stdout']).toMatch(/^v › crash, seed 7$/m);
  expect(files['stdout']).toMatch(/network +toxiproxy [\d.]+; simulated/);
  expect(files['stdout']).toMatch(/merged from 1 run\n[\s\S]*Test CPU[\s\S]*Other CPU/);
  expect(files['summary.md']).toContain('<summary>v › crash, seed 7</summary>');
  expect(files['metrics.csv']).toMatch(/,simulated,models of links,v,crash,/);
  expect(files['report.html']).toContain('<details id="v.crash.s7"><summary><b>v › crash, seed 7</b>');
});
