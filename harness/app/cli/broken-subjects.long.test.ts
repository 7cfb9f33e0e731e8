/**
 * Checks that in a project with many thresholds, each detector and protocol with a planted bug fails the
 * right checks in simulation. The same subject without the bug must pass.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  defineBrokenSubjectTests,
  SIMULATED,
  SUBJECT_KINDS,
  selectSubject,
} from '../../dev/testing/broken-subjects.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { buildBuggySubjectSpec, createStrictProject } from '../../dev/testing/subjects/project.ts';

describe.each(SUBJECT_KINDS)('a %s', (kind) => {
  defineBrokenSubjectTests(kind, 'long');

  test('without a bug passes every check', async (context) => {
    const cwd = createStrictProject(context);
    const { exitCode, stderr } = await flatline(
      ['run', ...SIMULATED, ...JSON_REPORTER_ONLY_FLAGS, ...selectSubject(kind, 'none')],
      { cwd },
    );
    expect(exitCode, stderr).toBe(0);
    const { scenarios } = readLatestResult(cwd);
    expect(
      scenarios.map(({ title, checks }) => [title, [...new Set(checks.map(({ verdict }) => verdict))]]),
    ).toEqual([
      ['simulated › first', ['pass']],
      ['simulated › soak', ['pass']],
    ]);
  });
});

test('JUnit, annotations and the job summary blame the broken detectors, and not their healthy twin', async (context) => {
  const cwd = createStrictProject(context);
  const summaryFile = join(cwd, 'summary.md');
  const env = { CI: 'true', GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summaryFile };
  const detectors = buildBuggySubjectSpec('detector', 'none|never-suspects|grudge-after-partition');
  const { exitCode, stdout } = await flatline(['run', 'first', ...SIMULATED, '-d', detectors], { cwd, env });
  expect(exitCode).toBe(1);
  const expected = [
    'detector bug=grudge-after-partition: false_positive_rate',
    'detector bug=grudge-after-partition: query_accuracy',
    'detector bug=never-suspects: detection_time',
    'detector bug=never-suspects: missed',
    'detector bug=never-suspects: undetected',
  ];
  const found = (text: string, pattern: RegExp): string[] =>
    Array.from(text.matchAll(pattern), ({ groups }) => `${groups!['row']}: ${groups!['metric']}`).sort();

  const junit = readFileSync(join(cwd, 'out/latest/junit.xml'), 'utf8');
  expect(
    found(junit, /<testcase [^>]*name="(?<row>detector \S+): (?<metric>\w+)[^>]*>\s*<failure /g),
  ).toEqual(expected);
  expect(junit).toContain('tests="25" failures="5" errors="0" skipped="0"');

  const annotation =
    /^::error file=[^,]*flatline\.config\.ts,title=.*?(?<row>detector bug=[\w-]+)%3A (?<metric>\w+)/gm;
  expect(found(stdout, annotation)).toEqual(expected);

  const summary = readFileSync(summaryFile, 'utf8').replaceAll('\\', '');
  const failedRow = /^\| (?<metric>\w+) [^|]*\| ❌ fail \| (?<row>detector \S+) \|/gm;
  expect(found(summary, failedRow)).toEqual(expected);
});
