import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pickReproducibleFields } from '../../base/result/reproducible.ts';
import type { Result } from '../../base/result.ts';
import { flatline, spawnFlatline } from '../../dev/testing/cli.ts';
import {
  createTestFolder,
  SMALL_TEST_SCENARIO,
  writeTestConfigFile,
  writeTestFiles,
} from '../../dev/testing/projects.ts';
import { parseNameListFlag, parseRegExpFlag, parseShardFlag } from './options.ts';

function folderWithProjects(): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'a.yaml': SMALL_TEST_SCENARIO, 'below/x.txt': '' });
  writeTestConfigFile(folder, {
    projects: [
      { name: 'virtual', cluster: 'simulated', scenarios: ['a.yaml'], trials: 3 },
      { name: 'real', scenarios: ['a.yaml'] },
    ],
    out: 'kept',
    reporters: ['csv'],
  });
  return folder;
}

const resultIn = (folder: string): Result =>
  JSON.parse(readFileSync(join(folder, 'latest', 'result.json'), 'utf8')) as Result;

test('--list shows what would run, and starts nothing', async () => {
  const cwd = folderWithProjects();
  const { stdout, exitCode } = await flatline(['run', '--list', '--shard', '1/2'], { cwd });
  expect(stdout).toMatchInlineSnapshot(`
    "virtual › a  2 of 3 × 6s of simulated time, about 240 heartbeats, 2 configurations, seed 42
    real › a     1 × 6s of real time, about 120 heartbeats, 2 configurations, seed 42

    live: 1 trial, 6s in total, about 120 heartbeats
    simulated: 2 trials, 12s in total, about 240 heartbeats"
  `);
  expect(exitCode).toBe(0);
  const json = await flatline(['run', 'a', '--list', '--json', '-g', 'virtual'], { cwd });
  expect(JSON.parse(json.stdout)).toEqual([
    {
      project: 'virtual',
      scenario: 'a',
      title: 'virtual › a',
      cluster: 'simulated',
      seed: 42,
      trials: 3,
      trialCount: 3,
      length: 6000,
      heartbeats: 360,
      candidates: 2,
    },
  ]);
  expect(existsSync(join(cwd, 'kept'))).toBe(false);
});

test('merges shards, from a subfolder of the configuration’s', async () => {
  const folder = folderWithProjects();
  const cwd = join(folder, 'below');
  const part = (shard: string) =>
    flatline(['run', '--project', 'virtual', '--shard', shard, '-o', shard[0]!], { cwd });
  const [one, two] = await Promise.all([part('1/2'), part('2/2')]);
  expect(one.stderr).toMatch(
    /finished shard 1 of 2 \(2 trials\); when all shards are done, run: .* merge <directory…>$/,
  );
  expect(two.exitCode).toBe(0);
  const merged = await flatline(['merge', '1', '2', '--json'], { cwd });
  expect(merged.stderr).toMatch(/saved in .*kept/);
  const result = JSON.parse(merged.stdout) as Result;
  expect(result).toEqual(resultIn(join(folder, 'kept')));
  expect(readdirSync(join(folder, 'kept', 'latest')).sort()).toEqual([
    'metrics.csv',
    'overhead.csv',
    'overhead.json',
    'result.json',
    'run.json',
    'traces',
  ]);
  await flatline(['run', '--project', 'virtual'], { cwd });
  expect(pickReproducibleFields(resultIn(join(folder, 'kept')))).toEqual(pickReproducibleFields(result));
  const [again, failed] = await Promise.all([
    flatline(['report', 'latest', '--json'], { cwd }),
    flatline(['run', '--project', 'virtual', '--last-failed'], { cwd }),
  ]);
  expect(JSON.parse(again.stdout)).toEqual(resultIn(join(folder, 'kept')));
  expect([failed.stdout, failed.stderr, failed.exitCode]).toEqual([
    '',
    'nothing to run: no scenario failed in the last run',
    0,
  ]);
});

test.each([
  [['run', '--repeat-each', '2', '--last-failed'], /cannot be used with/],
  [['run', '--last-failed', '-o', 'nowhere'], /\[unknown-name\]/],
])('rejects flatline %j before anything starts', async (args, says) => {
  const cwd = folderWithProjects();
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(stderr).toMatch(says);
  expect(exitCode).toBe(64);
  expect(existsSync(join(cwd, 'kept'))).toBe(false);
});

test('reads shards, patterns and lists of names', () => {
  expect(parseShardFlag('2/4')).toEqual({ index: 2, count: 4 });
  for (const text of ['0/4', '5/4', '1', '1/x', '1/2/3'])
    expect(() => parseShardFlag(text)).toThrow(/such as 1\/4/);
  expect(parseRegExpFlag('a › b$').test('x a › b')).toBe(true);
  expect(() => parseRegExpFlag('[')).toThrow(/Invalid regular expression/);
  expect(parseNameListFlag('a,b')).toEqual(['a', 'b']);
  expect(() => parseNameListFlag('a,')).toThrow(/separated by commas/);
});

test('keeps runs beside the configuration, and still finds those of a subfolder', async () => {
  const folder = createTestFolder();
  const cwd = join(folder, 'below');
  writeTestFiles(cwd, { 'a.yaml': SMALL_TEST_SCENARIO });
  const run = ['run', './a.yaml', '--simulate', '--reporter', 'json', '--quiet'];
  // Without a config file, runs are saved below the working directory.
  expect(await flatline([...run, '--name', 'first'], { cwd })).toEqual({
    exitCode: 0,
    stdout: '',
    stderr: '',
  });
  writeTestConfigFile(folder, { keep: 3 });
  const id = async (name: string): Promise<string> =>
    (JSON.parse((await flatline(['report', name, '--json'], { cwd })).stdout) as Result).id;
  expect([await id('latest'), await id('first')]).toEqual(['first', 'first']);
  await flatline([...run, '--name', 'second'], { cwd });
  expect(readdirSync(join(folder, '.flatline/runs'))).toEqual(['second']);
  expect([await id('latest'), await id('first')]).toEqual(['second', 'first']);
});

test('--simulate runs a named scenario once, although a live project has it too', async () => {
  const cwd = folderWithProjects();
  const { stdout } = await flatline(['run', './a.yaml', '--simulate', '--list', '--json'], { cwd });
  expect((JSON.parse(stdout) as { title: string }[]).map(({ title }) => title)).toEqual(['virtual › a']);
});

test('reads a scenario from standard input', async () => {
  const cwd = createTestFolder();
  const given = { cwd, input: JSON.stringify(SMALL_TEST_SCENARIO) };
  const { exitCode, stdout } = await spawnFlatline(['run', '-', '--simulate', '--json'], given);
  expect(exitCode).toBe(0);
  expect((JSON.parse(stdout as string) as Result).scenarios.map(({ name }) => name)).toEqual(['stdin']);
});

test('the network of a project: a table beside the configuration, or Azure', async () => {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'a.yaml': SMALL_TEST_SCENARIO,
    'sites.csv': 'from,to,ms\nberlin,paris,22',
    'below/x.txt': '',
  });
  const project = { cluster: 'simulated' as const, scenarios: ['a.yaml'], trials: 1 };
  writeTestConfigFile(folder, {
    projects: [
      { ...project, name: 'own', network: 'sites.csv:berlin,paris' },
      { ...project, name: 'cloud', network: 'azure:eastus,westeurope' },
    ],
  });
  await flatline(['run'], { cwd: join(folder, 'below') });
  const { scenarios } = resultIn(join(folder, '.flatline'));
  expect(scenarios.map(({ description }) => /regions is (\S+)/.exec(description)?.[1])).toEqual([
    '22ms',
    '87ms',
  ]);
});
