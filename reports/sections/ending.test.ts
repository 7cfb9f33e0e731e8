import { expect, test } from 'vitest';
import {
  buildConnectionScenario,
  buildRunWithFailures,
  SAMPLE_FAILURE,
} from '../../harness/dev/testing/failures.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { buildRunReport } from './run.ts';

async function renderScreen(run, options = {}) {
  const files = await renderReportFiles(buildRunReport(run), ['terminal'], {
    interactive: true,
    width: 100,
    ...options,
  });
  return files.stdout.split('\n');
}

function buildFailure(scenario, level = 'fail') {
  const checks = SAMPLE_FAILURE.checks.map((check) => ({ ...check, scenario }));
  return { ...SAMPLE_FAILURE, scenario, level, checks };
}

const IDLE = { ...buildConnectionScenario('idle', { verdict: 'pass' }), heldRules: [{ name: 'no-leak' }] };

test('a screen ends with the verdict, below the worst failure', async () => {
  const run = buildRunWithFailures(
    [buildFailure('worst'), buildFailure('other'), buildFailure('minor', 'warn')],
    [
      buildConnectionScenario('worst', {}),
      buildConnectionScenario('other', {}),
      buildConnectionScenario('minor', { level: 'warn' }),
    ],
  );
  const lines = await renderScreen(run);
  expect(lines.join('\n').match(/^(WARN|FAIL|✗) +\w+/gm)).toEqual([
    'WARN  minor',
    'FAIL  other',
    'FAIL  worst',
    '✗ other',
    '✗ worst',
  ]);
  expect(lines.indexOf('')).toBe(2);
  expect(lines.join('\n')).toMatch(/FAIL {2}worst.*cause.*evidence.*fix.*ws\.close.*reproduce/s);
  expect(lines.at(-1)).toBe('3 scenarios: 2 failed, 1 warned.');
});

test('a run of one scenario shows the timeline', async () => {
  expect((await renderScreen(buildRunWithFailures([SAMPLE_FAILURE]))).join()).toContain('sends ping');
});

test('only --verbose lists the passes and the rules that held', async () => {
  const run = buildRunWithFailures([], [IDLE]);
  expect(await renderScreen(run)).toEqual(['1 scenario: 1 passed.']);
  expect(await renderScreen(run, { verbose: true })).toEqual(
    expect.arrayContaining(['  PASS  idle', 'Rules that held: no-leak']),
  );
});

test.each([
  ['pass', [], 32, '2 passed'],
  ['inconclusive', [], 33, 'INCONCLUSIVE  b'],
  ['invalid', ['late timers'], 31, 'INVALID  b'],
  ['fail', [], 31, 'FAIL  b'],
])('the verdict %s has its own words and colour', async (verdict, invalid, colour, words) => {
  const run = buildRunWithFailures([], [IDLE, { ...buildConnectionScenario('b', { verdict }), invalid }]);
  const lines = await renderScreen({ ...run, inconclusive: 'warn' }, { color: true });
  expect(lines.join()).toContain(words);
  expect(lines.at(-1)).toContain(`\x1b[${colour}m2 scenarios`);
});
