/** The scenario `idle-timeout` warns of a silence of 60 s or more, and says why. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestConfigFile, writeTestFiles } from '../../dev/testing/projects.ts';

const BOTH_BEAT = readFileSync(new URL('../../app/cli/templates/heartbeat.mjs', import.meta.url), 'utf8');
const STYLES = readFileSync(new URL('../../dev/testing/subjects/correct-styles.js', import.meta.url), 'utf8');

test('heartbeats every 60 s or less often get a warning with its cause', async () => {
  const cwd = createTestFolder();
  const systems = {
    'beats-59': './beats.mjs:interval=59900ms',
    'beats-60': './beats.mjs:interval=60s',
    'beats-90': './beats.mjs:interval=90s',
    'pings-59': './pings.mjs:serverOnly=true,interval=59900ms',
    'pings-60': './pings.mjs:serverOnly=true,interval=60s',
  };
  const projects = Object.entries(systems).map(([name, system]) => ({
    name,
    system,
    scenarios: ['idle-timeout'],
  }));
  writeTestFiles(cwd, { 'beats.mjs': BOTH_BEAT, 'pings.mjs': STYLES });
  writeTestConfigFile(cwd, { projects });
  const args = ['run', '--simulate', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBe(0);

  const { scenarios, failures } = readLatestResult(cwd);
  const verdicts = scenarios.map(({ project, checks }) => [
    project,
    checks.map(({ verdict }) => verdict).join(),
  ]);
  expect(Object.fromEntries(verdicts)).toEqual({
    'beats-59': 'pass',
    'beats-60': 'fail',
    'beats-90': 'fail',
    'pings-59': 'pass',
    'pings-60': 'fail',
  });
  expect(
    failures.map(({ level, location, diagnosis }) => [level, location, diagnosis?.cause]).sort(),
  ).toEqual(
    [60, 60, 90].map((interval) => [
      'warn',
      undefined,
      `The other end closed the connection after 60 s of silence; heartbeats come every ${interval} s.`,
    ]),
  );
});
