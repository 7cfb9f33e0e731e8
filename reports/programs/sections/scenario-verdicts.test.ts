/** Tests the report of a run that only asks which scenarios a system passes. */
import { expect, test } from 'vitest';
import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { renderReportFiles } from '../../../harness/dev/testing/reports.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../../harness/judge/scoring/conclusions/findings.ts';
import { redirectHints, voidDependentPasses } from '../../../harness/judge/scoring/programs/prerequisites.ts';
import { isPassFailRun } from '../../checks/scenario-verdicts.ts';
import { formatVerdictLines } from '../../checks/verdict-lines.ts';
import { formatRunHeadline } from '../../findings/index.ts';
import { buildRunReport } from '../../sections/run.ts';

const SAMPLE = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!;
const PREREQUISITES = {
  jitter: ['idle'],
  silent: ['idle'],
  reconnect: ['idle', 'silent'],
  'leader-crash': ['cluster-idle'],
};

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
    violation: { expected: 'suspect' },
  };
  return {
    ...SAMPLE,
    id: title,
    name: title,
    file: 'a.yaml',
    buildsOn: PREREQUISITES[title],
    faults: title.endsWith('idle') ? [] : [{ fault: 'partition', at: 0 }],
    title,
    cluster: 'real',
    testsConnections: true,
    hint: `Look at ${title}.`,
    again: `flatline run ${title}`,
    rows: [row],
    warnings: [],
    checks: checks.map((check) => ({ ...failed, ...check })),
  };
}

function buildRun(...scenarios: readonly ScenarioResult[]): Result {
  const run = { ...SAMPLE_RESULT_WITH_CHECKS, scenarios, pooled: [] };
  return { ...run, findings: deriveFindings(run) };
}

const IDLE = buildScenario('idle', { verdict: 'pass' });

test('in the suite for clusters, a rule that fails without faults voids the passes, and a model is no rival', () => {
  const rule = { name: 'leader-elected', within: 1000, exercised: 1, held: 0 } as const;
  const buildClusterScenario = (title: string, verdict: CheckResult['verdict']): ScenarioResult => {
    const scenario = buildScenario(title, { rule, verdict });
    const [row] = scenario.rows;
    return {
      ...scenario,
      isTimedForCluster: true,
      rows: [row!, { ...row!, label: 'model', modelOf: row!.label }],
    };
  };
  const crash = buildClusterScenario('leader-crash', 'pass');
  const judgeCrashAfter = (verdict: CheckResult['verdict']): CheckResult =>
    voidDependentPasses([buildClusterScenario('cluster-idle', verdict), crash])[1]!.checks[0]!;
  expect(judgeCrashAfter('pass').verdict).toBe('pass');
  expect(judgeCrashAfter('fail')).toMatchObject({
    verdict: 'inconclusive',
    why: 'a pass proves nothing while cluster-idle fails',
  });
  expect(buildRunReport(buildRun(crash)).title).toBe('1 scenario: 1 passed.');
});

test('lost writes lead the report, and stand next to the verdict of their scenario', async () => {
  const buildWithWrites = (title: string, lost: number, verdict: CheckResult['verdict']): ScenarioResult => {
    const scenario = buildScenario(title, { verdict });
    const row = scenario.rows[0]!;
    const metrics = { ...row.metrics, writes_lost: { value: lost, n: 808 } };
    return { ...scenario, isTimedForCluster: true, rows: [{ ...row, metrics }] };
  };
  const run = buildRun(
    buildWithWrites('calm', 0, 'pass'),
    buildWithWrites('late', 0, 'fail'),
    buildWithWrites('split', 361, 'pass'),
    buildWithWrites('crash', 2, 'fail'),
  );
  const files = await renderReportFiles(buildRunReport(run), ['terminal'], { verbose: true });
  expect(files['stdout']!.replaceAll(/\s+/g, ' ')).toContain(
    [
      '363 of 1616 acknowledged writes were lost in split and crash. 4 scenarios: 2 failed, 1 warned, 1 passed.',
      'FAIL crash 2 of 808 acknowledged writes were lost. it was late Look at crash.',
      'FAIL late it was late Look at late.',
      'WARNING split 361 of 808 acknowledged writes were lost.',
    ].join(' '),
  );
  expect(
    run.scenarios.map((scenario) =>
      formatVerdictLines({ kind: 'scored', scenario, failures: [], policy: run }),
    ),
  ).toEqual([
    ['PASS  calm'],
    ['FAIL  late: it was late'],
    ['WARNING  split: 361 of 808 acknowledged writes were lost.'],
    ['WARNING  crash: 2 of 808 acknowledged writes were lost.', 'FAIL  crash: it was late'],
  ]);
});

test('the scenarios that did not pass have their reason and hint, the worst last', async () => {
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
    'Skipped sends: it cannot send',
    'fixed passed: remove it from the known failures.',
    'KNOWN  slow: missed <= 0',
    '--verbose shows 1 more note.',
    '',
    'WARNING  stall',
    '  check      it was late',
    '  hint       Look at stall.',
    '  reproduce  flatline run stall',
    '',
    'INVALID  busy',
    '  reason     the host was busy',
    '  reproduce  flatline run busy',
    '',
    'FAIL  silent',
    '  check      it was late',
    '  hint       Look at silent.',
    '  reproduce  flatline run silent',
    '',
    'FAIL  3 causes in 7 scenarios: 1 failed, 1 invalid, 1 known to fail, 1 warned, 2 passed, 1 skipped.',
  ]);
});

test('a run that has something to compare, or ended with an error, keeps the usual report', () => {
  const silent = buildScenario('silent', {});
  expect(isPassFailRun(buildRun(IDLE, silent))).toBe(true);
  expect(isPassFailRun(buildRun(IDLE, { ...silent, rows: SAMPLE.rows }))).toBe(false);
  expect(isPassFailRun(buildRun(IDLE, { ...silent, checks: [] }))).toBe(false);
  expect(isPassFailRun({ ...buildRun(IDLE, silent), state: 'failed' })).toBe(false);
});

test('an interrupted suite keeps its summary', () => {
  const cutShort = { ...buildScenario('day', {}), state: 'interrupted', checks: [] };
  const run = { ...buildRun(IDLE, buildScenario('silent', {}), cutShort), state: 'interrupted' };
  expect(formatRunHeadline(run)).toMatch(
    /^This run was stopped early\. \d scenarios: 1 failed, 1 passed, 1 unfinished/,
  );
});

test('if idle fails, no other scenario of the suite passes or keeps its hint', async () => {
  const scenarios = redirectHints([
    buildScenario('idle', {}),
    buildScenario('jitter', {}),
    buildScenario('silent', { verdict: 'pass' }),
    buildScenario('mine', { verdict: 'pass' }),
  ]);
  const run = buildRun(...voidDependentPasses(scenarios));
  const files = await renderReportFiles(buildRunReport(run), ['terminal', 'junit', 'json']);
  const stored = JSON.parse(files['result.json']!) as Result;
  expect(stored.scenarios.map(({ checks }) => checks[0]!.verdict)).toEqual([
    'fail',
    'fail',
    'inconclusive',
    'pass',
  ]);
  expect(files['junit.xml']!.match(/<skipped message="[^"]*"/g)).toEqual([
    '<skipped message="INCONCLUSIVE: a pass proves nothing while idle fails"',
  ]);
  expect(files['stdout']!.match(/^(?:[A-Z]+ .*| {2}hint .*)$/gm)).toEqual([
    'INCONCLUSIVE  silent',
    'FAIL  jitter',
    '  hint       Fix idle first.',
    'FAIL  idle',
    '  hint       Look at idle.',
    'FAIL  3 causes in 4 scenarios: 2 failed, 1 inconclusive, 1 passed.',
  ]);
});

test.each<[Partial<CheckResult>, Partial<CheckResult>, string]>([
  [{}, {}, 'Fix silent first.'],
  [{ level: 'warn', known: true }, {}, 'Fix silent first.'],
  [{ level: 'warn' }, { level: 'warn' }, 'Fix silent first.'],
  [{ level: 'warn' }, {}, 'Look at reconnect.'],
  [{ verdict: 'pass' }, {}, 'Look at reconnect.'],
  [{ row: 'another configuration' }, {}, 'Look at reconnect.'],
  [{ shared: true }, {}, 'Look at reconnect.'],
  [{}, { violation: { expected: 'trust' } }, 'Look at reconnect.'],
  [
    { verdict: 'pass' },
    { violation: { expected: 'suspect', cause: 'unmatched-down' } },
    'Does down() get the same value as up(), such as the socket?',
  ],
])('with %j in silent and %j in reconnect, the hint is "%s"', (silent, reconnect, hint) => {
  const scenarios = redirectHints([buildScenario('silent', silent), buildScenario('reconnect', reconnect)]);
  expect(scenarios.map((scenario) => scenario.hint)).toEqual(['Look at silent.', hint]);
});

test('a project that all scenarios share is not repeated', async () => {
  const inProject = (name: string, project: string): ScenarioResult => ({
    ...buildScenario(name, { verdict: 'pass' }),
    project,
    title: `${project} › ${name}`,
  });
  const render = async (...scenarios: ScenarioResult[]): Promise<string[]> =>
    (await renderReportFiles(buildRunReport(buildRun(...scenarios)), ['terminal']))['stdout']!.split('\n');
  const warnings = [{ id: 'repeated-trials', message: '1 trial had to be repeated', advice: 'look' }];

  expect(await render(inProject('idle', 'chat'), { ...inProject('silent', 'chat'), warnings })).toEqual([
    'WARNING  in silent, 1 trial had to be repeated; look.',
    'detection time in idle  observer 300 ms',
    'PASS  2 scenarios: 2 passed.',
  ]);
  expect(await render(inProject('idle', 'chat'), inProject('idle', 'feed'))).toContain(
    'detection time in chat › idle  observer 300 ms',
  );
});

test('events and CSV list a skipped scenario', async () => {
  const skipped = [{ id: 'sends', title: 'sends', name: 'sends', reason: 'it cannot send' }];
  const run = { ...buildRun(IDLE), skipped };
  const files = await renderReportFiles(buildRunReport(run), ['jsonl', 'csv']);
  expect(JSON.parse(files['stdout']!.split('\n')[1]!)).toEqual({
    event: 'scenario-skipped',
    run: run.id,
    scenario: 'sends',
    why: 'it cannot send',
  });
  const lines = files['metrics.csv']!.trim().split('\n');
  const cells = lines.at(-1)!.split(',');
  expect(cells.slice(0, 6)).toEqual([run.id, 'real', '', '', 'sends', 'skipped']);
  expect(cells.slice(6)).toEqual(lines[0]!.split(',').slice(6).fill(''));
});

test.each([
  ['a built-in scenario', { file: 'flatline/idle.yaml', isBuiltIn: true }, 'inconclusive'],
  ['a namesake in another directory', { file: 'other/idle.yaml' }, 'pass'],
  ['a scenario that builds on it in turn', { buildsOn: ['silent'] }, 'pass'],
])('if its prerequisite is %s (%j) and fails, a pass counts as %s', (_, idle, verdict) => {
  const scenarios = [buildScenario('silent', { verdict: 'pass' }), { ...buildScenario('idle', {}), ...idle }];
  expect(voidDependentPasses(scenarios)[0].checks[0].verdict).toBe(verdict);
});
