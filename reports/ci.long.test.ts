/**
 * Tests the reporters for CI servers and other programs, with checks of every verdict and names that need
 * escaping.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { validateXML } from 'xmllint-wasm';
import type { CheckResult, InconclusivePolicy } from '../harness/base/result/checks.ts';
import { decideCheckOutcome } from '../harness/base/result/outcome.ts';
import type { Result } from '../harness/base/result.ts';
import { renderReportFiles } from '../harness/dev/testing/reports.ts';
import {
  MARKUP_INJECTION_STRING,
  SAMPLE_RESULT_WITH_CHECKS,
  SAMPLE_RUN_RESULT,
} from '../harness/dev/testing/results.ts';
import { listCheckEvidence, listReportedChecks } from './checks/index.ts';
import { runEventSchema } from './jsonl.ts';
import { buildRunReport } from './sections/run.ts';

const schema = readFileSync(new URL('../harness/dev/testing/junit.xsd', import.meta.url), 'utf8');

async function junitOf(given: Result): Promise<string> {
  const { 'junit.xml': contents = '' } = await renderReportFiles(buildRunReport(given), ['junit']);
  const { errors } = await validateXML({ xml: { fileName: 'junit.xml', contents }, schema });
  expect(errors.map(({ message }) => message)).toEqual([]);
  return contents;
}

/** Returns the outcome of each JUnit test case: the tag of its child element, or `pass` if it has none. */
const outcomes = (xml: string): string[] =>
  [...xml.matchAll(/<testcase [^>]*(?:\/>|(?<!\/)>\s*<([\w-]+))/g)].map(([, tag]) => tag ?? 'pass');

describe('junit', () => {
  test('matches the schema even with hostile names', async () => {
    const xml = await junitOf(SAMPLE_RESULT_WITH_CHECKS);
    expect(xml).not.toContain(MARKUP_INJECTION_STRING);
    expect(outcomes(xml).length).toBe(6 + 2 + 1);
  });

  test('reports invalid checks as errors, failures with all their evidence, and no empty suite', async () => {
    const xml = await junitOf(SAMPLE_RESULT_WITH_CHECKS);
    const suites = xml.split('<testsuite ').slice(1);
    expect(outcomes(suites[0]!)).toEqual([
      'system-out',
      'failure',
      'system-out',
      'failure',
      'skipped',
      'pass',
    ]);
    expect(outcomes(suites[1]!)).toEqual(['error', 'error']);
    expect(outcomes(suites[2]!)).toEqual(['system-out']);
    // The three scenarios share the 28.4 s of the run.
    expect(suites[0]).toMatch(
      /^name="crash \(live\)" tests="6" failures="2" errors="0" skipped="1" time="9.467" timestamp="2026-01-02T03:04:05">/,
    );
    expect(suites[0]).toContain(
      '<testcase classname="live.crash" name="fixed timeout=300ms: detection_time{detector:fixed} p(99) &#60; 250ms" time="0.000">',
    );
    const evidence = listCheckEvidence(listReportedChecks(SAMPLE_RESULT_WITH_CHECKS)[0]!);
    expect(evidence.map(([name]) => name)).toEqual(['measured', 'baseline', 'likely cause', 'reproduce']);
    for (const [, text] of evidence) expect(suites[0]).toContain(text.replaceAll('<', '&#60;'));
    expect(suites[0]).toContain('(scenarios/crash.yaml:12:5)');
    expect(suites[0]).toMatch(/report {2,}.* --reporter html\n +page {2,}report\.html#\S/);
  });

  test('reports inconclusive checks by the policy, and never fails because of a warning', async () => {
    const of = async (inconclusive: InconclusivePolicy): Promise<string | undefined> =>
      outcomes(await junitOf({ ...SAMPLE_RESULT_WITH_CHECKS, inconclusive }))[4];
    expect([await of('fail'), await of('warn'), await of('pass')]).toEqual([
      'failure',
      'skipped',
      'system-out',
    ]);
    const warning = { level: 'warn' } as const;
    for (const verdict of ['fail', 'inconclusive'] as const)
      expect(decideCheckOutcome({ ...warning, verdict }, { inconclusive: 'fail' })).toBe('warned');
    // An inconclusive check does not fail a single shard, because only the merged shards can decide it.
    const shard = { index: 1, count: 2 };
    const undecided = { level: 'fail', verdict: 'inconclusive' } as const;
    expect(decideCheckOutcome(undecided, { inconclusive: 'fail', shard })).toBe('warned');
  });

  test('reports failed and interrupted scenarios, and detectors that threw', async () => {
    const [scenario] = SAMPLE_RESULT_WITH_CHECKS.scenarios;
    const of = async (given: Partial<Result['scenarios'][number]>): Promise<string> =>
      junitOf({ ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [{ ...scenario!, checks: [], ...given }] });
    expect(outcomes(await of({ state: 'interrupted' }))).toEqual(['skipped']);
    expect(outcomes(await of({ state: 'failed' }))).toEqual(['error']);
    const broken = await of({ rows: [{ ...scenario!.rows[0]!, error: 'no' }] });
    expect(broken).toContain('<error message="fixed timeout=300ms threw an error: no"');
  });
});

describe('github', () => {
  const linesOf = async (given: Result): Promise<string[]> =>
    (await renderReportFiles(buildRunReport(given), ['github']))['stdout']!.split('\n');

  test('annotates the line that defines each check', async () => {
    const lines = await linesOf(SAMPLE_RESULT_WITH_CHECKS);
    expect(lines.map((line) => /^::(\w+) /.exec(line)?.[1])).toEqual([
      'error',
      'error',
      'error',
      'warning',
      'warning',
      'notice',
    ]);
    expect(lines[0]).toMatch(
      /^::error file=crash.yaml,title=INVALID stalled::delivery, phase calm, all links: loss: 0 of/,
    );
    expect(lines[1]).toMatch(
      /^::error file=scenarios\/crash.yaml,line=12,col=5,title=FAIL crash › fixed timeout=300ms%3A detection_time\{detector%3Afixed\} p\(99\) < 250ms::FAIL {2}crash › .* {2}\(scenarios\/crash.yaml:12:5\)%0A {2}measured .*95 ?%25 .*%0A {2}likely cause .*%0A {2}reproduce .*%0A {2}report /,
    );
    expect(lines[3]).toMatch(/^::warning file=a.ts,title=WARNING /);
    expect(lines.at(-1)).toBe(
      '::notice title=flatline::Scenario crash is invalid: a fault was not delivered.%0AChecks: 2 failed, 1 invalid, 1 inconclusive, 1 warned, 1 passed',
    );
  });

  test('escapes control characters, and names no file for a check from a flag', async () => {
    const scenarios = SAMPLE_RESULT_WITH_CHECKS.scenarios.map((scenario) => ({
      ...scenario,
      checks: scenario.checks.map((check) => ({ ...check, where: 'flag --threshold', why: '\u001b[31mred' })),
    }));
    const text = (await linesOf({ ...SAMPLE_RESULT_WITH_CHECKS, scenarios })).join('\n');
    expect(text).toContain('::error title=FAIL crash');
    expect(text).toContain('\\u001b[31mred');
    expect(text).not.toContain('\u001b');
  });

  test('converts paths of a project in a subfolder of the repository', async () => {
    const { stdout } = await renderReportFiles(buildRunReport(SAMPLE_RESULT_WITH_CHECKS), ['github'], {
      pathOf: (file) => `packages/a/${file}`,
    });
    expect(stdout).toContain('::error file=packages/a/crash.yaml,title=INVALID');
    expect(stdout).toContain('file=packages/a/scenarios/crash.yaml,line=12');
  });

  test('escapes names that contain commands or properties', async () => {
    const lines = await linesOf(SAMPLE_RESULT_WITH_CHECKS);
    const evil = lines.find((line) => line.includes('n1 suspected'))!;
    expect(evil).toMatch(/^::error file=C%3A\\mine%2C yours\\crash.yaml,line=14,col=5,title=/);
    const [, properties, message] = /^::error (.*?)::(.*)$/.exec(evil)!;
    expect(properties!.split(',').map((property) => property.split('=')[0])).toEqual([
      'file',
      'line',
      'col',
      'title',
    ]);
    expect(message).toContain('%0D%0A::error::%250A');
    expect(evil).not.toMatch(/[\r\n]/);
  });

  test('lists the annotations above GitHub’s limit in the last one', async () => {
    const [scenario] = SAMPLE_RESULT_WITH_CHECKS.scenarios;
    const checks = Array.from(
      { length: 25 },
      (_, i): CheckResult => ({ ...scenario!.checks[0]!, condition: `limit ${i}` }),
    );
    const lines = await linesOf({ ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [{ ...scenario!, checks }] });
    const errors = lines.filter((line) => line.startsWith('::error'));
    expect(errors.length).toBe(10);
    expect(errors[9]).toMatch(
      /^::error title=and 16 more::FAIL crash › fixed timeout=300ms: limit 9%0A.*limit 24$/,
    );
  });

  test('says how much it leaves out of a message that GitHub would cut', async () => {
    const [scenario] = SAMPLE_RESULT_WITH_CHECKS.scenarios;
    const checks = Array.from(
      { length: 300 },
      (_, i): CheckResult => ({ ...scenario!.checks[0]!, condition: `limit ${i}` }),
    );
    const lines = await linesOf({ ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [{ ...scenario!, checks }] });
    const last = lines.findLast((line) => line.startsWith('::error'))!;
    const message = last.split('::')[2]!.replaceAll('%0A', '\n');
    expect(message.length).toBeLessThanOrEqual(4096);
    const [, more] = /\n… and (\d+) more lines$/.exec(message)!;
    expect(message.split('\n').length - 1 + Number(more)).toBe(291);
  });

  test('prints nothing for a valid run without checks', async () => {
    const { scenarios } = SAMPLE_RUN_RESULT;
    const sound = { ...SAMPLE_RUN_RESULT, scenarios: [{ ...scenarios[0]!, invalid: [] }] };
    expect(await renderReportFiles(buildRunReport(sound), ['github'])).toMatchObject({ stdout: '' });
  });
});

describe('job summary', () => {
  test('has a table of checks with bars, which hostile names cannot break', async () => {
    const { summary } = await renderReportFiles(buildRunReport(SAMPLE_RESULT_WITH_CHECKS), ['github']);
    const table = summary!
      .split('\n\n')
      .find((part) => part.startsWith('| check |'))!
      .split('\n');
    expect(new Set(table.map((line) => line.split(/(?<!\\)\|/).length)).size).toBe(1);
    expect(table[2]).toBe(
      '| detection\\_time\\{detector:fixed\\} p(99) \\< 250ms in crash | ❌ fail | fixed timeout=300ms | 290 ms | 280 – ? | ████████┃█─── 250 ms | 12 crashes, 1 link-minute |',
    );
    expect(summary).toContain('Checks: 2 failed, 1 invalid, 1 inconclusive, 1 warned, 1 passed');
    expect(summary).not.toContain(MARKUP_INJECTION_STRING);
    expect(summary).toContain('likely cause: the deadline was 300ms after a heartbeat');
  });

  test('leaves room for what other commands of the step wrote', async () => {
    const of = async (summaryRoom: number) =>
      (await renderReportFiles(buildRunReport(SAMPLE_RESULT_WITH_CHECKS), ['github'], { summaryRoom }))[
        'summary'
      ];
    expect(Buffer.byteLength((await of(6000))!)).toBeLessThanOrEqual(6000);
    expect(await of(100)).toBeUndefined();
  });

  test('keeps only the checks if it would exceed GitHub’s limit', async () => {
    const [scenario] = SAMPLE_RESULT_WITH_CHECKS.scenarios;
    const many = {
      ...SAMPLE_RESULT_WITH_CHECKS,
      scenarios: Array.from({ length: 1500 }, () => ({ ...scenario!, checks: [] })),
    };
    const long = { ...many, scenarios: [...SAMPLE_RESULT_WITH_CHECKS.scenarios, ...many.scenarios] };
    const { summary } = await renderReportFiles(buildRunReport(long), ['github']);
    expect(Buffer.byteLength(summary!)).toBeLessThan(1_000_000);
    expect(summary).toContain('Checks: 2 failed');
    expect(summary).toContain('See summary.md');
  });
});

test('jsonl: every line matches the schema', async () => {
  const { stdout } = await renderReportFiles(
    buildRunReport({ ...SAMPLE_RESULT_WITH_CHECKS, failure: 'no Toxiproxy' }),
    ['jsonl'],
  );
  const lines = stdout!.split('\n').map((line) => runEventSchema.parse(JSON.parse(line)));
  expect(lines.map(({ event }) => event)).toEqual([
    ...Array.from({ length: 3 }, () => 'scenario'),
    ...Array.from({ length: 6 }, () => 'check'),
    'run-ended',
  ]);
  expect(lines.at(-1)).toMatchObject({
    checks: { pass: 1, warning: 1, fail: 2, inconclusive: 1, invalid: 1 },
  });
});
