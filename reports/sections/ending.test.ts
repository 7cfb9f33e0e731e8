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
  expect(lines.join('\n').match(/^(WARNING|FAIL) .*/gm)).toEqual([
    'WARNING  A close waits.  (minor)',
    'FAIL  A close waits.  (other)',
    'FAIL  A close waits.  (worst)',
    'FAIL  3 causes in 3 scenarios: 2 failed, 1 warned.',
  ]);
  expect(lines.slice(-8, -1)).toEqual([
    'FAIL  A close waits.  (worst)',
    '  evidence   Nobody answered.',
    '  fix        Destroy the socket.',
    '  line       src/client.js:10:5',
    '             10| ws.close();',
    '  reproduce  flatline run silent',
    '',
  ]);
});

test.each(['fail', 'warn'])('a run of one scenario shows the timeline above the cause: %s', async (level) => {
  expect((await renderScreen(buildRunWithFailures([{ ...SAMPLE_FAILURE, level }]))).join()).toMatch(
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
    'PASS  3 scenarios: 3 known to fail.',
  ]);
});

test('only --verbose lists the passes and the rules that held', async () => {
  const run = buildRunWithFailures([], [IDLE]);
  expect(await renderScreen(run)).toEqual(['PASS  1 scenario: 1 passed.']);
  expect(await renderScreen(run, { verbose: true })).toEqual(
    expect.arrayContaining(['  PASS  idle', 'Rules that held: no-leak']),
  );
});

test.each([
  ['pass', [], 32, '2 passed', 'PASS'],
  ['inconclusive', [], 33, 'INCONCLUSIVE  b', 'PASS'],
  ['invalid', ['late timers'], 31, 'INVALID  b', 'INVALID'],
  ['fail', [], 31, 'FAIL  b', 'FAIL'],
])('the verdict %s has its own words and colour', async (verdict, invalid, colour, words, outcome) => {
  const run = buildRunWithFailures([], [IDLE, { ...buildConnectionScenario('b', { verdict }), invalid }]);
  const lines = await renderScreen({ ...run, inconclusive: 'warn' }, { color: true });
  expect(lines.join()).toContain(words);
  expect(lines.at(-1)).toContain(`\x1b[${colour}m${outcome}  `);
});

test('an undecided check that fails the run is no pass', async () => {
  const run = buildRunWithFailures([], [IDLE, buildConnectionScenario('b', { verdict: 'inconclusive' })]);
  expect((await renderScreen({ ...run, inconclusive: 'fail' })).at(-1)).toMatch(/^INCONCLUSIVE {2}/);
});

test('a cause that is too long loses its evidence, and keeps its fix, its line and its command', async () => {
  const diagnosis = {
    ...SAMPLE_FAILURE.diagnosis,
    evidence: 'It did that. '.repeat(60),
    fix: 'Do this. '.repeat(30),
  };
  const scenarios = [IDLE, buildConnectionScenario('b', {})];
  const lines = await renderScreen(buildRunWithFailures([{ ...buildFailure('b'), diagnosis }], scenarios));
  expect(lines.join('\n').match(/^ {2}\w+/gm)).toEqual(['  fix', '  line', '  reproduce']);
});

test('a shrunk failure is reproduced by its scenario, which needs no file of the run', async () => {
  const failure = { ...buildFailure('b'), shrunk: 0, reproduce: 'flatline run shrunk-1.yaml' };
  const run = buildRunWithFailures([failure], [IDLE, buildConnectionScenario('b', {})]);
  expect(await renderScreen({ ...run, shrunk: [{ faults: [] }] })).toContain('  reproduce  flatline run b');
});

test('scenarios that are invalid for one reason share a block', async () => {
  const scenarios = ['a', 'b', 'c'].map((name) => ({
    ...buildConnectionScenario(name, { verdict: 'invalid' }),
    invalid: ['late timers'],
  }));
  const lines = await renderScreen(buildRunWithFailures([], [IDLE, ...scenarios]));
  expect(lines.filter((line) => line.startsWith('INVALID'))).toEqual([
    'INVALID  a and 2 more scenarios',
    'INVALID  4 scenarios: 3 invalid, 1 passed.',
  ]);
});

test.each([
  ['pass', 5, undefined],
  ['fail', 3, '--verbose shows 2 more notes.'],
])('a suite that ends in a %s shows %d of its 5 warnings', async (verdict, shown, hint) => {
  const warnings = [...'abcde'].map((id) => ({ id, message: id, advice: 'look' }));
  const run = buildRunWithFailures([], [IDLE, { ...buildConnectionScenario('b', { verdict }), warnings }]);
  const lines = await renderScreen(run);
  expect(lines.filter((line) => line.startsWith('WARNING'))).toHaveLength(shown);
  expect(lines.find((line) => line.startsWith('--verbose'))).toBe(hint);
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

test('many skips are only counted, but a scenario that did not run is explained', async () => {
  const skipped = [...'abcd'].map((name) => ({ id: name, name, title: name, reason: 'it cannot send' }));
  const notRun = { id: 'e', name: 'e', title: 'e', reason: '--bail', notRun: {} };
  const run = { ...buildRunWithFailures([], [IDLE]), skipped: [...skipped, notRun] };
  expect(await renderScreen(run)).toEqual([
    'Did not run 1 scenario: --bail',
    '--verbose shows why scenarios were skipped.',
    'PASS  6 scenarios: 1 passed, 4 skipped, 1 not run.',
  ]);
  expect(await renderScreen(run, { verbose: true })).toContain('Skipped a, b, c, d: it cannot send');
});
