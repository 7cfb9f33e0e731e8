import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import {
  createTestFolder,
  SMALL_TEST_SCENARIO,
  writeTestConfigFile,
  writeTestFiles,
} from '../../dev/testing/projects.ts';

const TARGET = ['--from', 'fixed:1s', '--target', 'false_positive_rate < 9999/h'];

test('every command finds `latest` in the folder that the configuration sets', async () => {
  const folder = createTestFolder();
  const cwd = join(folder, 'below');
  mkdirSync(cwd);
  writeTestFiles(folder, { 'a.yaml': SMALL_TEST_SCENARIO });
  writeTestConfigFile(folder, { out: 'outs' });
  const run = ['run', '../a.yaml', '--simulate', '--reporter', 'json'];
  const { exitCode, stderr } = await flatline(run, { cwd });
  expect(exitCode, stderr).toBe(0);
  const kept = join(folder, 'outs');
  // Put an unrelated run in the default directory. The commands must not use it.
  writeTestFiles(cwd, { '.flatline/latest/result.json': '{}', '.flatline/latest/run.json': '{}' });
  const commands: [args: string[], leaves?: string][] = [
    [['report', 'latest']],
    [['compare', 'latest', 'latest'], 'compare/compare.json'],
    [['tune', 'latest', '-d', 'fixed', '--points', '2'], 'tune/tune.csv'],
    [['tune', 'latest', '-d', 'fixed', '--points', '2', '--warmup', '1', ...TARGET], 'tune/tune.json'],
    [['trace', 'info', 'latest']],
    [['trace', 'export', 'latest', '--to', 'csv', '--force']],
  ];
  for (const [args, leaves = '.'] of commands) {
    const ended = await flatline(args, { cwd });
    expect([ended.exitCode, ended.stderr], args.join(' ')).toEqual([0, expect.not.stringContaining('error')]);
    expect(existsSync(join(kept, leaves)), leaves).toBe(true);
  }
  for (const args of [
    ['compare', 'latest', 'latest'],
    ['trace', 'info', 'latest'],
  ])
    expect((await flatline([...args, '--no-config'], { cwd })).exitCode, args.join(' ')).toBe(64);
  // --out changes only where a command writes, not where it looks for runs.
  const writing: [args: string[], writes: string][] = [
    [['run', '../a.yaml', '--simulate', '--reporter', 'json', '--last-failed'], ''],
    [['report', 'latest', '--reporter', 'csv'], 'metrics.csv'],
    [['compare', 'latest', 'latest'], 'compare/compare.json'],
    [['tune', 'latest', '-d', 'fixed', '--points', '2'], 'tune/tune.csv'],
  ];
  for (const [args, writes] of writing) {
    const ended = await flatline([...args, '--out', 'elsewhere'], { cwd });
    expect(ended.exitCode, `${args.join(' ')}: ${ended.stderr}`).toBe(0);
    expect(existsSync(join(cwd, 'elsewhere', writes))).toBe(writes !== '');
  }
  // A run in another directory can be selected by its path.
  cpSync(kept, join(folder, 'moved'), { recursive: true });
  const moved = '../moved/latest';
  for (const args of [
    ['report', moved],
    ['compare', moved, moved],
    ['trace', 'info', moved],
  ])
    expect((await flatline(args, { cwd })).exitCode, args.join(' ')).toBe(0);
  expect((await flatline(['compare', 'latest', 'latest', '--config', 'none.ts'], { cwd })).stderr).toMatch(
    /\[(unknown-name|file-not-found)\]/,
  );
});

test.each([
  ['3-nodes.yaml', 0],
  ['folder/10s.yaml', 0],
  ['100nodes', 0],
  ['7th', 0],
  ['10x', 64],
  ['0s', 64],
])('after --simulate, %s is a scenario if there is one, and otherwise a time', async (text, exits) => {
  const cwd = createTestFolder();
  const files = ['3-nodes.yaml', 'folder/10s.yaml', 'scenarios/100nodes.yaml', 'in-project/7th.yaml'];
  writeTestFiles(cwd, Object.fromEntries(files.map((file) => [file, SMALL_TEST_SCENARIO])));
  writeTestConfigFile(cwd, { projects: [{ name: 'p', scenarios: ['in-project/7th.yaml'] }] });
  const { exitCode, stdout, stderr } = await flatline(['run', '--simulate', text, '--list', '--json'], {
    cwd,
  });
  expect(exitCode, stderr).toBe(exits);
  if (exits === 0) expect(JSON.parse(stdout)).toMatchObject([{ cluster: 'simulated' }]);
  else expect(stderr).toMatch(/^error: expected a duration.*\[invalid-value\]\n {2}at: flag --simulate$/m);
});
