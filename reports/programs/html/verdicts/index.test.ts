/** Tests the headline, the failure card and the list of scenarios on a page of verdicts. */
import { expect, test } from 'vitest';
import {
  buildConnectionScenario,
  buildRunWithFailures,
  SAMPLE_FAILURE,
} from '../../../../harness/dev/testing/failures.ts';
import { htmlOf } from '../../../../harness/dev/testing/html-results.ts';

const SILENT = buildConnectionScenario('silent', {});
const LATE = buildConnectionScenario('late', {});
const IDLE = buildConnectionScenario('idle', { verdict: 'pass' });

test.each([
  ['1 failure in src/client.js:10', 'fail', [SAMPLE_FAILURE], [SILENT, IDLE]],
  ['2 failed scenarios', 'fail', [SAMPLE_FAILURE], [SILENT, LATE]],
  ['Passed', 'pass', [], [IDLE]],
])('the headline is "%s"', async (headline, tone, failures, scenarios) => {
  const page = await htmlOf(buildRunWithFailures(failures, scenarios));
  expect(page).toContain(`<div class="result ${tone}"><h1>${headline}</h1>`);
});

test('lost writes stay in the headline, before a failure', async () => {
  const rows = IDLE.rows.map((row) => ({
    ...row,
    metrics: { ...row.metrics, writes_lost: { value: 361, n: 808 } },
  }));
  const page = await htmlOf(buildRunWithFailures([SAMPLE_FAILURE], [SILENT, { ...IDLE, rows }]));
  expect(page).toMatch(/<h1>[^<]*361/);
});

test('lists each scenario once without its project, folds the passes, and groups the skips', async () => {
  const place = (name: string) => ({ id: name, name, project: 'app', title: `app › ${name}` });
  const scenarios = [IDLE, SILENT].map((scenario) => ({ ...scenario, ...place(scenario.id) }));
  const skipped = ['a', 'b'].map((name) => ({ ...place(name), reason: 'it needs a server' }));
  const page = await htmlOf({ ...buildRunWithFailures([SAMPLE_FAILURE], scenarios), skipped });
  expect(page.match(/(?<=<b class="name">)[^<]*/g)).toEqual(['silent', '1 scenario', 'idle']);
  expect(page).toContain('Skipped a, b: it needs a server');
  expect(page).not.toContain('app ›');
});

test('a failure has its command beside the fix, and starts with the key rows', async () => {
  const page = await htmlOf(buildRunWithFailures([SAMPLE_FAILURE]));
  expect(page).toMatch(/Fix:.*Reproduce:.*class="source".*2 rows hidden/s);
});
