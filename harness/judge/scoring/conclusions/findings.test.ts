import { expect, test } from 'vitest';
import { describeFindings } from '../../../../reports/findings/index.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { Row } from '../../../base/result/row.ts';
import type { Result, ResultWarning } from '../../../base/result.ts';
import { SAMPLE_RESULT_WITH_CHECKS, SAMPLE_RUN_RESULT } from '../../../dev/testing/results.ts';
import {
  buildTimeoutRun as run,
  type ObservedConfiguration as Seen,
} from '../../../dev/testing/timeout-run.ts';
import { groupScenarios } from '../totals/summary.ts';
import { deriveFindings } from './findings.ts';

/** Adds a row for the model of each configuration, as in a run of real systems that have one. */
function withModels(scenario: Result['scenarios'][0]): Result['scenarios'][0] {
  const rows = scenario.rows.flatMap((row) => [
    row,
    { ...row, label: `model ${row.label}`, modelOf: row.label },
  ]);
  return { ...scenario, rows };
}

function said(given: Result): string[] {
  return describeFindings(given).map(({ text, more, command }) =>
    [text, more, command].filter(Boolean).join(' '),
  );
}

test.each<[string, Seen[], string[]]>([
  [
    'the fastest without false positives; of two middle times, the lower one is typical',
    [{ times: [100, 200, 300, 400], falsePositives: 300 }, { times: [500, 600, 700, 800] }, { times: [900] }],
    [
      'Best: fixed 2s (live, heartbeat every 100 ms). fixed 1s detects crashes 62% sooner, but had 300 false positives instead of none. Among these 3 configurations, fixed 2s is the fastest with at most 1 false positive per link-hour. It detected all 40 crashes (p50 0.60 s, max 0.80 s), with no false positives in 100 link-hours.',
    ],
  ],
  [
    'the fastest within the budget',
    [{ times: [100], falsePositives: 300 }, { times: [200], falsePositives: 9 }, { times: [300] }],
    [
      'Best: fixed 2s (live, heartbeat every 100 ms). fixed 1s detects crashes 50% sooner, but had 33 times as many false positives. Among these 3 configurations, fixed 2s is the fastest with at most 1 false positive per link-hour. It detected all 10 crashes (p50 0.20 s, max 0.20 s), with 9 false positives in 100 link-hours.',
    ],
  ],
  [
    'settings that are equally fast, and one that may be wrong too often',
    [
      { times: [100, 200, 150], falsePositives: 100 },
      { times: [200, 300, 250] },
      { times: [201, 302, 249] },
      { times: [400, 500] },
    ],
    [
      'Fastest proven: fixed 2s and fixed 3s, which tie (live, heartbeat every 100 ms). fixed 1s is faster, but undecided. fixed 2s detected all 30 crashes (p50 0.25 s, max 0.30 s), with no false positives in 100 link-hours. The budget is 1 false positive per link-hour. Live, --observe 57s would decide it. A simulation lacks this host’s jitter, but is quick (up to 67 ms on this machine): flatline run crash --simulate 57s -d fixed:timeout=1s fixed:timeout=2s fixed:timeout=3s',
    ],
  ],
  [
    'a run that is too short for such a choice',
    [
      { times: [100], hours: 0.1 },
      { times: [200], hours: 0.1 },
      { times: [50], hours: 0.1, falsePositives: 9 },
    ],
    [
      'No winner yet: fixed 1s and fixed 2s could still be the best; fixed 3s had more false positives. The run is too short to tell which configuration detects crashes fastest with at most 1 false positive per link-hour. Live, --observe 2h would decide it. A simulation lacks this host’s jitter, but is quick (up to 6 s on this machine): flatline run crash --simulate 2h -d fixed:timeout=1s fixed:timeout=2s',
    ],
  ],
  [
    'a single setting that is not ruled out, for several reasons',
    [
      { times: [400], falsePositives: 2, hours: 1 },
      ...Array.from({ length: 4 }, () => ({ times: [100], falsePositives: 900, hours: 1 })),
      { times: [10], accuracy: 0.1, hours: 1 },
    ],
    [
      'Best so far: fixed 1s (live, heartbeat every 100 ms). fixed 5s detects crashes 75% sooner, but had 450 times as many false positives. Only fixed 1s is left, because 4 of 6 configurations had more false positives; fixed 6s suspected live peers most of the time. It detected all 10 crashes (p50 0.40 s, max 0.40 s), with 2 false positives in 1 link-hour. The true false-positive rate may be up to 7.2 per link-hour (95% confidence).',
    ],
  ],
  [
    'nobody without false positives',
    [
      { times: [100], falsePositives: 900 },
      { times: [300], falsePositives: 200 },
    ],
    [
      'Every configuration exceeds 1 false positive per link-hour; fixed 2s had the fewest false positives (200). It detected every crash (p50 0.30 s, max 0.30 s).',
    ],
  ],
  [
    'only settings that missed crashes had no false positives',
    [
      { times: [100, null, null] },
      { times: [300, 400, null] },
      { times: [200, 200, 200], falsePositives: 200 },
    ],
    [
      'Every configuration that detected all crashes exceeds 1 false positive per link-hour; fixed 3s had the fewest false positives (200). It detected every crash (p50 0.20 s, max 0.20 s).',
    ],
  ],
  [
    'a setting that noticed nothing does not count as quiet',
    [
      { times: [null, null] },
      { times: [100, 100], falsePositives: 400 },
      { times: [200, 200], falsePositives: 300 },
    ],
    [
      'Every configuration that detected all crashes exceeds 1 false positive per link-hour; fixed 3s had the fewest false positives (300). It detected every crash (p50 0.20 s, max 0.20 s).',
    ],
  ],
  [
    'no crashes',
    [{ falsePositives: 5 }, {}],
    [
      'No node crashed, so there are only false positives to compare. 1 of 2 configurations had no false positives.',
    ],
  ],
  [
    'nodes that were back before anybody could notice',
    [{ times: [null, null, 100] }, { times: [null, null] }],
    [
      'Nodes restarted 5.00 s after a crash, before fixed 1s or fixed 2s had detected it. Use a shorter timeout, or keep the nodes down longer: raise or remove the crash’s "for" in the scenario.',
    ],
  ],
  [
    'live peers were always suspected',
    [{ times: [0], accuracy: 0.1 }],
    [
      'Every configuration suspected live peers most of the time. Detection times are therefore meaningless. The table shows no false positives, because these suspicions began during the warm-up or a fault and were still within the time allowed for trusting a peer again.',
    ],
  ],
  [
    'a detector that needs longer after its first crashes',
    [
      { times: [100, 900], phases: [100, 900] },
      { times: [200, 200], phases: [200, 200] },
    ],
    [
      'Best: fixed 2s (live, heartbeat every 100 ms). It detects crashes 60% sooner than fixed 1s. Among these 2 configurations, fixed 2s is the fastest with at most 1 false positive per link-hour. It detected all 20 crashes (p50 0.20 s, max 0.20 s), with no false positives in 100 link-hours.',
      'fixed 1s took 0.90 s to detect later crashes in crash. For the first crashes, detection took 0.10 s.',
    ],
  ],
  [
    'a detector that notices nothing after its first crashes',
    [{ times: [100, null], phases: [100, null] }, { times: [200, 200] }],
    [
      'Best: fixed 2s (live, heartbeat every 100 ms). It detects crashes in 0.20 s on average. Among these 2 configurations, fixed 2s is the fastest with at most 1 false positive per link-hour. It detected all 20 crashes (p50 0.20 s, max 0.20 s), with no false positives in 100 link-hours.',
      'fixed 1s missed most crashes after the first ones in crash. For the first crashes, detection took 0.10 s.',
    ],
  ],
])('%s', (_, settings, statements) => {
  expect(said(run(...settings))).toEqual(statements);
});

/** Builds a run of three configurations, of which the fastest is ruled out, for example by a failed check. */
function flawed(flaw: {
  readonly checks?: readonly Partial<CheckResult>[];
  readonly warnings?: readonly ResultWarning[];
}) {
  const given = run({ times: [100] }, { times: [200] }, { times: [300] });
  const [scenario] = given.scenarios as [Result['scenarios'][0]];
  const [check] = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!.checks as [CheckResult];
  const checks = (flaw.checks ?? []).map((overrides) => ({ ...check, ...overrides }));
  const changed = { ...given, scenarios: [{ ...scenario, checks, warnings: flaw.warnings ?? [] }] };
  return { ...changed, findings: deriveFindings(changed) };
}

test('a setting that fails a check never wins, and one that passes all is named', () => {
  const given = flawed({
    checks: [
      { row: 'fixed timeout=1s', verdict: 'fail' },
      { row: 'fixed timeout=2s', verdict: 'pass' },
    ],
  });
  const [failed, best] = said(given);
  expect(failed).toMatch(/^FAIL {2}crash › fixed 1s: detection_time.* fixed 2s passed all checks\.$/);
  expect(best).toMatch(/^Best: fixed 2s .* fixed 1s detects crashes 50% sooner, but failed a check/);
  const [group] = groupScenarios(given.scenarios);
  expect(group!.configurations.map(({ isParetoOptimal }) => isParetoOptimal)).toEqual([false, true, false]);
});

test('a setting that fails a check in one project has not passed all of them', () => {
  const [of, pass] = ['fail', 'pass'].map((verdict) =>
    flawed({
      checks: [
        { row: 'fixed timeout=1s', verdict: verdict as CheckResult['verdict'] },
        { row: 'fixed timeout=2s', verdict: 'pass' },
      ],
    }),
  );
  const other = { ...pass!.scenarios[0]!, project: 'other', title: 'other › crash' };
  const [failed] = said({
    ...of!,
    findings: deriveFindings({ ...of!, scenarios: [...of!.scenarios, other] }),
  });
  expect(failed).toMatch(/^FAIL {2}crash › fixed 1s: detection_time.* fixed 2s passed all checks\.$/);
});

test('who passed all checks is named first, also if the run says which setting is best', () => {
  const pass = { row: 'fixed timeout=2s', verdict: 'pass' } as const;
  expect(said(flawed({ checks: [pass] })).slice(0, 2)).toEqual([
    'fixed 2s passed all checks.',
    expect.stringMatching(/^Best: fixed 1s .* Among these 3 configurations, fixed 1s is the fastest /),
  ]);
  const short = run({ times: [100], hours: 0.1 }, { times: [200], hours: 0.1 });
  const scenarios = short.scenarios.map((scenario) => ({
    ...scenario,
    checks: [{ ...SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!.checks[0]!, ...pass }],
  }));
  expect(deriveFindings({ ...short, scenarios })).toMatchObject([
    { kind: 'passed all checks' },
    { kind: 'too short to choose' },
  ]);
});

test('a run that ended with an error does not say that all checks passed', () => {
  const given = flawed({ checks: [{ row: 'fixed timeout=2s', verdict: 'pass' }] });
  const kinds = deriveFindings({ ...given, state: 'failed' }).map(({ kind }) => kind);
  expect(kinds).toContain('failed');
  expect(kinds).not.toContain('passed all checks');
});

test('a setting on a cliff never wins', () => {
  const cliff = { id: 'cliff', message: '', advice: '', candidate: 'fixed timeout=1s' };
  const given = flawed({ warnings: [cliff] });
  expect(said(given)[0]).toMatch(
    /^Best: fixed 2s .* fixed 1s detects crashes 50% sooner, but proved too sensitive/,
  );
  const all = [1, 2, 3].map((seconds) => ({ ...cliff, candidate: `fixed timeout=${seconds}s` }));
  expect(flawed({ warnings: all }).findings).toMatchObject([{ reason: 'all ruled out' }]);
});

test('the observed time is that of a detector that did not throw', () => {
  const { findings } = run({ error: 'oops' }, { times: [100] });
  expect(findings).toMatchObject([
    { kind: 'detector failed', reason: 'oops' },
    { kind: 'fastest without false positives', observedTime: 360_000_000 },
  ]);
});

test('a detector that threw in one scenario has not passed, and is blamed for nothing else', () => {
  const [sound] = run({ times: [100] }).scenarios as [Result['scenarios'][0]];
  const [broken] = run({ error: 'oops' }).scenarios as [Result['scenarios'][0]];
  const check = {
    ...SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!.checks[0]!,
    row: 'fixed timeout=1s',
    level: 'fail',
  } as const;
  const scenarios = [
    { ...sound, checks: [{ ...check, verdict: 'pass' }] },
    { ...broken, id: 'other', title: 'other', checks: [{ ...check, verdict: 'fail' }] },
  ] as const;
  const kinds = deriveFindings({ ...SAMPLE_RUN_RESULT, scenarios }).map(({ kind }) => kind);
  expect(kinds).toEqual(['detector failed', 'fastest without false positives']);
});

test('scenarios that had not begun when a run was stopped say nothing about settings', () => {
  const given = run({ times: [100] }, { times: [200] });
  const [first] = given.scenarios as [Result['scenarios'][0]];
  const idle = run({ hours: 0 }, { hours: 0 }).scenarios[0]!;
  const scenarios = [first, { ...idle, id: 'next', title: 'next' }];
  expect(deriveFindings({ ...given, scenarios })).toMatchObject([
    { kind: 'fastest without false positives', candidate: 'fixed timeout=1s' },
  ]);
});

test('failed checks come before those that the run is too short for', () => {
  const [scenario] = SAMPLE_RESULT_WITH_CHECKS.scenarios as [Result['scenarios'][0]];
  const [first] = scenario.checks as [(typeof scenario.checks)[0]];
  const checks = [
    { ...first, verdict: 'inconclusive' as const, row: 'fixed timeout=1s' },
    { ...first, verdict: 'fail' as const, row: 'fixed timeout=2s' },
  ];
  const found = deriveFindings({
    ...SAMPLE_RESULT_WITH_CHECKS,
    inconclusive: 'fail',
    scenarios: [{ ...scenario, checks }],
  });
  expect(found.slice(0, 2)).toMatchObject([
    { kind: 'failed check', candidates: ['fixed timeout=2s'], checked: 2 },
    { kind: 'inconclusive check', candidates: ['fixed timeout=1s'], checked: 2 },
  ]);
});

test.each([
  './mine.ts:timeout=1s --system ./mine.ts:timeout=2s',
  "'./mine.ts:timeout=1s|2s'",
  '"./mine.ts:timeout=1s|2s"',
  "'./mine.ts@1.0|2.0'",
])('another run of a real system would not tell which timeout suits a network: %s', (systems) => {
  const short = run({ times: [100], hours: 0.1 }, { times: [200], hours: 0.1 });
  const again = `npx flatline run crash --system ${systems}`;
  const scenarios = short.scenarios.map((scenario) => ({
    ...withModels(scenario),
    cluster: 'real' as const,
    again,
  }));
  const real = { ...short, scenarios };
  const [answer] = describeFindings({ ...real, findings: deriveFindings(real) });
  expect(answer!.command).toBe('npx flatline tune --system ./mine.ts --settings <your file>');
});

test('a crash that several observers notice counts once', () => {
  expect(said(run({ times: [[100, 200], 300] }))).toEqual([
    'fixed 1s had no false positives in 100 link-hours (live, heartbeat every 100 ms). It detected all 20 crashes (p50 0.20 s, max 0.30 s).',
  ]);
});

test('a node that was suspected before it crashed was not noticed at once', () => {
  expect(said(run({ times: [0] }))[0]).toMatch(/^fixed 1s already suspected most nodes that crashed\./);
});

test('a real run that was stopped before its first crash gets no advice about crashes', () => {
  const { scenarios, ...rest } = run({ times: [null, null] });
  const [scenario] = scenarios as [Result['scenarios'][0]];
  const rows = scenario.rows.map((row) => ({
    ...row,
    trials: { ...row.trials!, outcomes: row.trials!.outcomes.map((letters) => letters.replace(/./g, 'o')) },
  }));
  const stopped = {
    ...rest,
    state: 'interrupted' as const,
    scenarios: [{ ...scenario, cluster: 'real' as const, rows }],
  };
  expect(deriveFindings(stopped).map(({ kind }) => kind)).toEqual(['interrupted']);
});

test.each([
  ['crashes_discarded', 'No crash was scored: this machine was too busy to time the crashes accurately.'],
  [
    'crashes_unobserved',
    'No crash was scored: no observer had received a heartbeat from the nodes that crashed.',
  ],
])('%s: says why there is nothing to compare', (metric, text) => {
  const given = run({});
  const [scenario] = given.scenarios as [Result['scenarios'][0]];
  const rows = scenario.rows.map((row) => ({ ...row, metrics: { ...row.metrics, [metric]: { value: 1 } } }));
  const changed = { ...given, scenarios: [{ ...scenario, rows }] };
  expect(describeFindings({ ...changed, findings: deriveFindings(changed) })[0]!.text).toBe(text);
});

test('a run with real systems begins with how long nobody could write, or until all members agreed', () => {
  const given = run({ times: [100] }, { times: [200] });
  const [scenario] = given.scenarios as [Result['scenarios'][0]];
  const [etcd, serf] = scenario.rows as [Row, Row];
  const writes = { failed: [3000, 9000, 9500], unended: [9000, 9500], faults: 4, lost: null };
  const rows = [
    { ...etcd, figures: { ...etcd.figures, writes } },
    { ...serf, figures: { ...serf.figures, cluster: { knownToAll: 5000, traffic: null } } },
    { ...serf, label: 'model', modelOf: serf.label },
  ];
  const scenarios = [{ ...scenario, cluster: 'real' as const, rows }];
  expect(groupScenarios(scenarios)[0]!.configurations.map(({ name }) => name)).toContain('model of fixed 2s');
  expect(deriveFindings({ ...given, scenarios }).slice(0, 2)).toMatchObject([
    { kind: 'writes failed', systems: [{ candidate: etcd.label, typical: 9000, isLonger: true }] },
    { kind: 'known to all', systems: [{ candidate: serf.label, typical: 5000, crashes: 10 }] },
  ]);
});

test('a setting whose crashes were all discarded was not measured, and missed none', () => {
  const given = run({ times: [100], hours: 0.1 }, { times: [200], hours: 0.1 }, { hours: 0.1 });
  expect(given.findings).toMatchObject([
    { kind: 'too short to choose', ruledOut: [{ why: 'not measured', candidates: ['fixed timeout=3s'] }] },
  ]);
  expect(said(given)[0]).toMatch(
    /^No winner yet: .*; fixed 3s had no measurable detection time \(add trials/,
  );
});

test('a setting that was not measured does not hide that the others missed every crash', () => {
  expect(run({ times: [null] }, {}).findings).toMatchObject([{ kind: 'nothing to compare', crashes: 10 }]);
});

/** Builds the result of a run of real systems, with one row for each function in `changes`. */
function realRun(...changes: readonly ((row: Row) => Partial<Row>)[]): Result {
  const given = run(...changes.map(() => ({})));
  const scenarios = given.scenarios.map((scenario) => ({
    ...scenario,
    cluster: 'real' as const,
    rows: scenario.rows.map((row, i) => ({ ...row, ...changes[i]!(row) })),
  }));
  return { ...given, scenarios, findings: deriveFindings({ ...given, scenarios }) };
}

/** Builds the result of a short sweep of a real system without a model, fastest configuration first. */
function realSweep(...falsePositives: readonly number[]): Result {
  const given = run(
    ...falsePositives.map((count, i) => ({ times: [500 * (i + 1)], hours: 0.05, falsePositives: count })),
  );
  const scenarios = given.scenarios.map((scenario) => ({
    ...scenario,
    cluster: 'real' as const,
    rows: scenario.rows.map((row) => ({
      ...row,
      figures: { ...row.figures, cluster: { knownToAll: row.figures.typical, traffic: null } },
    })),
  }));
  return { ...given, scenarios, findings: deriveFindings({ ...given, scenarios }) };
}

test('a sweep of a real system begins with the fastest configuration that had no false positives', () => {
  const sweep = realSweep(8, 2, 0, 0);
  expect(sweep.findings.map(({ kind }) => kind)).toEqual(['too short to choose', 'known to all']);
  expect(describeFindings(sweep)[0]!.text).toBe(
    'Too little data to rank the configurations (3 link-minutes). So far, fixed 3s is the fastest with no false positives (p50 1.50 s). Faster configurations had false positives: 8 with fixed 1s and 2 with fixed 2s.',
  );
});

test('a sweep of a real system names no best configuration if all had false positives', () => {
  expect(said(realSweep(3, 2))[0]).toMatch(/^Every configuration exceeds 1 false positive per link-hour/);
});

test('a sweep of a real system without false positives begins with its detection times', () => {
  expect(said(realSweep(0, 0))[0]).toMatch(
    /^Time until all nodes detected a crash: p50 0.50 s with fixed 1s/,
  );
});

test('a sweep suggests flatline tune only if the system has a model', () => {
  const sweep = realSweep(2, 0);
  expect(said(sweep)[0]).toMatch(/To decide, rerun with --observe \w+\.$/);
  const scenarios = sweep.scenarios.map(withModels);
  expect(describeFindings({ ...sweep, scenarios })[0]!.command).toMatch(/ tune --settings <your file>$/);
});

test('a graceful handover is neither a missed crash nor a run without faults', () => {
  const failovers = [{ trial: 0, at: 1000, kind: 'stopped', fault: 'shutdown' }] as const;
  expect(realRun(() => ({ failovers })).findings).toMatchObject([{ reason: 'crashes unwatched' }]);
});

test.each([
  [[0], 'No write downtime.'],
  [[7], '7 acknowledged writes were lost.'],
  [[null], 'No write downtime, but acknowledged writes could not be read back.'],
  [[0, 7], '7 acknowledged writes were lost (fixed 2s).'],
])('the headline names lost writes, and those that were not read back: %j', (losses, headline) => {
  const given = realRun(
    ...losses.map((lost) => ({ figures }: Row) => ({
      figures: { ...figures, writes: { failed: [], unended: [], faults: 1, lost } },
    })),
  );
  expect(describeFindings(given)[0]!.text).toBe(headline);
});

/**
 * Splits a result into two scenarios. Each scenario keeps only the configurations at the indexes in its list.
 */
function inTwoScenarios(given: Result, ...kept: readonly [number[], number[]]): Result {
  const [scenario] = given.scenarios as [Result['scenarios'][0]];
  const scenarios = kept.map((indexes, i) => ({
    ...scenario,
    id: `scenario-${i}`,
    rows: indexes.map((index) => scenario.rows[index]!),
  }));
  return { ...given, scenarios, findings: deriveFindings({ ...given, scenarios }) };
}

test('a configuration that skipped a scenario is not said to have suspected live peers', () => {
  const short = { times: [100], hours: 0.1 };
  const given = run(short, short, short, { ...short, accuracy: 0.1 });
  expect(describeFindings(inTwoScenarios(given, [0, 1, 2, 3], [0, 1, 3]))[0]!.text).toBe(
    'No winner yet: fixed 1s and fixed 2s could still be the best; fixed 3s had no results in some scenarios; fixed 4s suspected live peers most of the time in at least one scenario.',
  );
});

test('configurations that share no scenario are not said to have suspected live peers', () => {
  const given = run({ times: [100] }, { times: [200] });
  expect(describeFindings(inTwoScenarios(given, [0], [1]))[0]!.text).toBe(
    'The configurations cannot be compared: fixed 1s and fixed 2s had no results in some scenarios.',
  );
});
