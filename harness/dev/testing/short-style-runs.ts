/** A short run of correct connection systems, with a few scenarios and a small search. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from './cli.ts';
import { CORRECT_STYLES } from './correct-styles.ts';
import { writeTestConfigFile, writeTestFiles } from './projects.ts';

/** Cheap scenarios, chosen for the rules that they exercise. */
const SCENARIOS = [
  'idle',
  'silent',
  'reset-mid-ping',
  'server-restart',
  'nat',
  'many-clients',
  'client-close',
];
const SEARCH_TRIALS = 5;

/** A socket with a one-sided heartbeat, and a stream. Only the nightly tier runs the other styles. */
const SAMPLED_STYLES = ['server-only-pings', 'sse'];

export function defineShortStyleTests(tier: 'long' | 'nightly'): void {
  const styles = CORRECT_STYLES.filter(({ name }) => SAMPLED_STYLES.includes(name) === (tier === 'long'));
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-styles-'));
  let outcome: Awaited<ReturnType<typeof flatline>>;
  let result: Result;

  // All styles share one run, so that its child process starts and warms up only once.
  beforeAll(async () => {
    cpSync(new URL('subjects', import.meta.url), cwd, { recursive: true });
    const projects = styles.flatMap(({ name, system }) => [
      { name: `${name}-suite`, system: `./${system}`, scenarios: SCENARIOS },
      { name: `${name}-search`, system: `./${system}`, scenarios: ['chaos'], trials: SEARCH_TRIALS },
    ]);
    writeTestFiles(cwd, { 'package.json': { type: 'module' } });
    writeTestConfigFile(cwd, { projects });
    const args = ['run', '--simulate', '--out', 'out', ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS];
    outcome = await flatline(args, { cwd });
    result = readLatestResult(cwd);
  }, 900_000);
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));

  test('no style fails', () => {
    const failed = (result.failures ?? []).filter(({ level }) => level === 'fail');
    expect(failed.map(({ scenario, headline }) => `${scenario}: ${headline}`)).toEqual([]);
    expect(outcome.exitCode, outcome.stderr).toBe(0);
  });

  test.each(styles)('$name leaves no timer unjudged', ({ name }) => {
    const scenarios = result.scenarios.filter(
      ({ project }) => project === `${name}-suite` || project === `${name}-search`,
    );
    expect(scenarios.map((scenario) => scenario.name)).toEqual(expect.arrayContaining(['idle', 'chaos']));
    const warnings = scenarios.flatMap((scenario) => scenario.warnings);
    expect(warnings.filter(({ id }) => id === 'unfired-timer')).toEqual([]);
  });
}
