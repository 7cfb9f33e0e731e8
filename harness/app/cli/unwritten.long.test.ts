/**
 * Checks that a command still prints its result, with only a warning, if it cannot write its report files.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestRunId } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

const LOG = `08:00:10.1 I | raft: raft.node: 8211f1d0f64f3269 lost leader 91bc3c398fb3c146 at term 8
08:00:14.1 I | raft: raft.node: 8211f1d0f64f3269 elected leader 91bc3c398fb3c146 at term 9
`;

/** Creates a project in which no user can create the directory `blocked/in`, because `blocked` is a file. */
async function project(): Promise<{ cwd: string; run: string }> {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'blocked'), '');
  writeFileSync(join(cwd, 'etcd.log'), LOG);
  await flatline(['run', 'crash', '--simulate', '--trials', '2', '-d', 'chen', '--reporter', 'json'], {
    cwd,
  });
  return { cwd, run: readLatestRunId(cwd) };
}

test('commands print the same answer, with the same exit code, if their files cannot be written', async () => {
  const { cwd, run } = await project();
  const commands: readonly (readonly string[])[] = [
    ['tune', '--system', 'kafka'],
    ['tune', '--system', 'kafka', '--json'],
    ['tune', 'etcd.log', '--system', 'etcd'],
    ['tune', run, '-d', 'fixed:timeout=200ms|400ms', '--points', '2'],
    ['compare', run, run],
  ];
  for (const command of commands) {
    const usual = await flatline(command, { cwd });
    const { exitCode, stdout, stderr } = await flatline([...command, '--out', 'blocked/in'], { cwd });
    expect(usual.stdout, usual.stderr).not.toBe('');
    expect({ command, exitCode, stdout }).toEqual({
      command,
      exitCode: usual.exitCode,
      stdout: usual.stdout,
    });
    expect(stderr).toMatch(/^warning: cannot write [\w.]+: .*\n {2}at: blocked\/in/m);
    expect(stderr).not.toContain('error:');
  }
});

test('a run keeps its answer too, and can be reported later', async () => {
  const cwd = createTestFolder();
  // This reporter makes report.html unwritable after scoring, as a disk that fills up at the last moment
  // would.
  const reporter = `import { mkdirSync } from 'node:fs';
export default { render: () => (mkdirSync('out/runs/mine/report.html/full', { recursive: true }), {}) };\n`;
  writeFileSync(join(cwd, 'fill.mjs'), reporter);
  const args = ['run', 'crash', '--simulate', '--trials', '2', '-d', 'chen', '-o', 'out', '--name', 'mine'];
  const run = await flatline([...args, '--reporter', './fill.mjs,html,terminal'], { cwd });
  expect(run.stdout).toMatch(/^chen /m);
  expect(run.stderr).toMatch(/^warning: cannot write report\.html/m);
  expect(run.exitCode).toBe(0);
  const later = await flatline(['report', 'out/runs/mine', '--json'], { cwd });
  expect(later.exitCode, later.stderr).toBe(0);
});

test('a job summary that cannot be written comes after the answer', async () => {
  const cwd = createTestFolder();
  mkdirSync(join(cwd, 'summary'));
  const args = ['run', 'crash', '--simulate', '--trials', '2', '-d', 'chen'];
  const env = { GITHUB_STEP_SUMMARY: join(cwd, 'summary'), GITHUB_ACTIONS: 'true', CI: 'true' };
  const { stdout, stderr, exitCode } = await flatline(args, { cwd, env });
  expect(stdout).toMatch(/^chen /m);
  expect(stderr).toMatch(/^warning: cannot write the job summary/m);
  expect(exitCode).toBe(0);
});
