/** Tests that a run fails only on the failures that the user does not list as known. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestConfigFile, writeTestFiles } from '../../dev/testing/projects.ts';
import { run } from '../../index.ts';

function buildScenario(rate: string) {
  return {
    duration: '5s',
    trials: 2,
    faults: [{ fault: 'loss', rate }],
    detectors: ['fixed:timeout=150ms'],
    thresholds: { false_positives: '<= 0' },
  };
}

function createFolder(): string {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'scenarios/old.yaml': buildScenario('50%'),
    'scenarios/new.yaml': buildScenario('50%'),
    'scenarios/fixed.yaml': buildScenario('0.0001%'),
  });
  return folder;
}

test('a known failure stays visible, one that passes is reported, and a new one fails the run', async () => {
  const cwd = createFolder();
  const flags = ['--simulate', '--known-failures', 'old,fixed'];
  const accepted = await flatline(['run', 'old', 'fixed', ...flags], { cwd });
  expect(accepted.exitCode).toBe(0);
  const page = readFileSync(join(cwd, '.flatline/latest/report.html'), 'utf8');
  for (const report of [accepted.stdout, page]) {
    expect(report).toContain('Accepted 1 known failure.');
    expect(report).toContain('Known failure: old');
    expect(report).toContain('fixed passed: remove it from the known failures.');
    expect(report).not.toContain('passed all checks');
  }
  const failed = await flatline(['run', 'old', 'new', ...flags], { cwd });
  expect(failed.exitCode).toBe(1);
  expect(failed.stdout).toMatch(/^FAIL {2}new › /m);
  expect(failed.stdout).toMatch(/^FAIL {2}1 of 2 checks .* Accepted 1 known failure\.$/m);
});

test('the known failures of a project apply to its merged shards, and to no other project', async () => {
  const cwd = createFolder();
  const project = { cluster: 'simulated' as const, scenarios: ['old'] };
  writeTestConfigFile(cwd, {
    projects: [
      { ...project, name: 'lenient', knownFailures: ['old'] },
      { ...project, name: 'strict' },
    ],
  });
  for (const shard of ['1/2', '2/2']) await flatline(['run', '--shard', shard], { cwd });
  const shards = readdirSync(join(cwd, '.flatline/runs')).map((id) => join('.flatline/runs', id));
  const { stdout, exitCode } = await flatline(['merge', ...shards, '--json'], { cwd });
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout).scenarios).toMatchObject([
    { id: 'lenient.old', checks: [{ verdict: 'fail', level: 'warn', known: true }] },
    { id: 'strict.old', checks: [{ verdict: 'fail', level: 'fail' }] },
  ]);
});

test('run() accepts a known failure, and rejects an unknown name', async () => {
  const options = { scenario: join(createFolder(), 'scenarios/old.yaml'), simulate: true };
  expect((await run(options)).passed).toBe(false);
  expect((await run({ ...options, knownFailures: ['old'] })).passed).toBe(true);
  await expect(run({ ...options, knownFailures: ['odl'] })).rejects.toMatchObject({ code: 'unknown-name' });
});
