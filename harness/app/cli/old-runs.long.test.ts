/** Tests how runs are named, and how old runs are deleted. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { flatline } from '../../dev/testing/cli.ts';
import {
  createTestFolder,
  SMALL_TEST_SCENARIO,
  writeTestConfigFile,
  writeTestFiles,
} from '../../dev/testing/projects.ts';

const RUN = ['run', './a.yaml', '--simulate', '--reporter', 'json'];

function folderWithScenario(): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'a.yaml': SMALL_TEST_SCENARIO });
  return folder;
}

const runsIn = (cwd: string): string[] => readdirSync(join(cwd, '.flatline', 'runs'));
const latestIn = (cwd: string): string => basename(realpathSync(join(cwd, '.flatline', 'latest')));

test('every command that takes a run accepts its name', async () => {
  const cwd = folderWithScenario();
  expect((await flatline([...RUN, '--name', 'v1.2'], { cwd })).exitCode).toBe(0);
  expect([runsIn(cwd), latestIn(cwd)]).toEqual([['v1.2'], 'v1.2']);
  for (const args of [
    ['report', 'v1.2'],
    ['compare', 'v1.2', 'latest'],
    ['tune', 'v1.2', '-d', 'fixed', '--points', '2'],
    ['trace', 'info', 'v1.2'],
    ['trace', 'export', 'v1.2', '--to', 'csv'],
  ]) {
    const { exitCode, stderr } = await flatline(args, { cwd });
    expect(exitCode, `${args.join(' ')}: ${stderr}`).toBe(0);
  }
});

test.each([
  ['a/b', 'invalid-value'],
  ['..', 'invalid-value'],
  ['', 'invalid-value'],
  ['latest', 'invalid-value'],
  ['2026-12-17-124932-637f', 'invalid-value'],
  ['taken', 'file-exists'],
])('rejects the name "%s" before anything runs', async (name, code) => {
  const cwd = folderWithScenario();
  writeTestFiles(cwd, { '.flatline/runs/taken/notes.md': '' });
  for (const args of [RUN, ['merge', '.']]) {
    const { exitCode, stderr } = await flatline([...args, '--name', name], { cwd });
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining(`[${code}]`)]);
  }
  expect(runsIn(cwd)).toEqual(['taken']);
});

test('deletes old runs, but none with a name', async () => {
  const cwd = folderWithScenario();
  await flatline([...RUN, '--name', 'kept'], { cwd });
  await flatline(RUN, { cwd });
  const first = latestIn(cwd);
  const second = await flatline([...RUN, '--keep', 'all'], { cwd });
  expect(second.stderr).not.toContain('deleted');
  expect(runsIn(cwd)).toHaveLength(3);
  const other = latestIn(cwd);
  writeTestConfigFile(cwd, { keep: 2 });
  const third = await flatline(RUN, { cwd });
  expect(third.stderr).toContain(`deleted old runs: ${first}; use --keep or --name to keep more`);
  expect(runsIn(cwd).sort()).toEqual([other, latestIn(cwd), 'kept'].sort());
  const merged = await flatline(['merge', '.flatline/latest/', '--keep', '1'], { cwd });
  expect(merged.exitCode, merged.stderr).toBe(0);
  expect(runsIn(cwd).sort()).toEqual([latestIn(cwd), 'kept'].sort());
  const result = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8')) as Result;
  expect(result.parts).toHaveLength(1);
  expect(existsSync(join(cwd, '.flatline/latest/running'))).toBe(false);
});

test('rejects other values of --keep', async () => {
  const cwd = folderWithScenario();
  for (const value of ['0', 'none', '1.5'])
    expect((await flatline([...RUN, '--keep', value], { cwd })).exitCode).toBe(64);
});
