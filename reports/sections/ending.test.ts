import { expect, test } from 'vitest';
import {
  buildConnectionScenario,
  buildRunWithFailures,
  SAMPLE_FAILURE,
} from '../../harness/dev/testing/failures.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { BRIEF_FIXES } from '../programs/failures/brief-fix.ts';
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
  expect(lines.join('\n').match(/^(WARNING|FAIL|✗) +\w+/gm)).toEqual([
    'WARNING  minor',
    'FAIL  other',
    'FAIL  worst',
    '✗ other',
    '✗ worst',
  ]);
  expect(lines.indexOf('')).toBe(2);
  expect(lines.join('\n')).toMatch(/FAIL {2}worst.*cause.*evidence.*fix.*ws\.close.*reproduce/s);
  expect(lines.at(-1)).toBe('3 scenarios: 2 failed, 1 warned.');
});

test('a run of one scenario shows the timeline above the cause', async () => {
  expect((await renderScreen(buildRunWithFailures([SAMPLE_FAILURE]))).join()).toMatch(
    /sends ping.*cause.*fix.*reproduce/,
  );
});

test('the scenarios of an accepted cause share one row', async () => {
  const known = { level: 'warn', known: true };
  const byCause = { ...known, knownCauses: ['client:stale-timer:feed.ts'] };
  const run = buildRunWithFailures(
    [],
    [
      buildConnectionScenario('a', byCause),
      buildConnectionScenario('b', { ...known, knownCauses: ['client:no-backoff', ...byCause.knownCauses] }),
      buildConnectionScenario('c', { ...known, name: 'recovery' }),
    ],
  );
  expect(await renderScreen(run)).toEqual([
    'KNOWN  a, b: client:stale-timer:feed.ts',
    'KNOWN  b: client:no-backoff',
    'KNOWN  c: recovery',
    '3 scenarios: 3 known to fail.',
  ]);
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

const LONG_FIX = 'Do this. '.repeat(20);

test.each([
  ['stale-timer', 'Clear the timer.', 'Clear the timer.'],
  ['stale-timer', LONG_FIX, 'for the fix: '],
  ...Object.entries(BRIEF_FIXES).map(([rule, brief]) => [rule, LONG_FIX, brief]),
])('a warning of %s takes two rows with its fix', async (rule, fix, shown) => {
  const warning = { ...buildFailure('minor', 'warn'), diagnosis: { ...SAMPLE_FAILURE.diagnosis, rule, fix } };
  const run = buildRunWithFailures([warning], [IDLE, buildConnectionScenario('minor', { level: 'warn' })]);
  const rows = (await renderScreen(run)).slice(0, -1);
  expect(rows).toEqual([expect.stringMatching(/^WARN/), expect.stringContaining(shown)]);
  expect(rows[0]).toContain(`${warning.location.file}:${warning.location.line}`);
  expect(rows[1].length).toBeLessThanOrEqual(100);
});

test.each([
  ['complete', 'fail', 'fail'],
  ['interrupted', 'fail', 'fail'],
  ['interrupted', 'inconclusive', 'warning'],
  ['complete', 'pass', 'warning'],
])('an interrupted run whose %s scenario has the verdict %s ends as a %s', (state, verdict, tone) => {
  const run = buildRunWithFailures([], [IDLE, { ...buildConnectionScenario('b', { verdict }), state }]);
  expect(buildRunReport({ ...run, state: 'interrupted' }).buildEnding().verdict).toBe(tone);
});

test('the counts of skips add up to the tally, and every reason is named', async () => {
  const reasons = ['a', 'a', 'a; and b', 'b; and a', 'b', 'b', 'b; and c'];
  const skipped = reasons.map((reason, i) => ({ id: `s${i}`, name: `s${i}`, title: `s${i}`, reason }));
  expect(await renderScreen({ ...buildRunWithFailures([], [IDLE]), skipped })).toEqual([
    'Skipped 3: a',
    'Skipped 4: b',
    'Also because c',
    '8 scenarios: 1 passed, 7 skipped.',
  ]);
});
