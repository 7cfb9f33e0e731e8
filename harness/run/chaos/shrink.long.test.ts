import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { splitShellArguments } from '../../dev/testing/guides.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import buggyDetector from '../../dev/testing/subjects/detector.ts';
import { buildBuggySubjectSpec } from '../../dev/testing/subjects/project.ts';
import { run } from '../../index.ts';

const GRUDGE = buildBuggySubjectSpec('detector', 'grudge-after-partition');
const FLAGS = ['--simulate', '--out', 'out'];

async function search(cwd: string, ...args: string[]): Promise<Result> {
  const { exitCode, stderr } = await flatline(['run', ...args, ...FLAGS, ...JSON_REPORTER_ONLY_FLAGS], {
    cwd,
  });
  expect(exitCode, stderr).toBe(1);
  return readLatestResult(cwd);
}

/** Runs a printed command, and returns the reasons of its failed checks. */
async function replay(cwd: string, command: string): Promise<string[]> {
  const args = splitShellArguments(command.slice(command.indexOf(' run ') + 1));
  const { stdout } = await flatline([...args, '--json', ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  const { scenarios } = JSON.parse(stdout) as Result;
  expect(scenarios[0]!.rows).toHaveLength(1);
  return scenarios[0]!.checks.filter(({ verdict }) => verdict === 'fail').map(({ why }) => why);
}

test('reduces the failures of a detector to one fault each, and reports commands that replay them', async () => {
  const cwd = createTestFolder();
  const { stdout } = await flatline(['run', 'chaos', '-d', GRUDGE, 'fixed', '--trials', '12', ...FLAGS], {
    cwd,
  });
  const shrunk = readLatestResult(cwd).shrunk!;

  expect(shrunk.map(({ row, rule, faults }) => [row, rule, faults.length])).toEqual(
    Array(2).fill(['detector bug=grudge-after-partition', 'recovery', 1]),
  );
  expect(new Set(shrunk.map(({ faults }) => faults[0]!['fault'])).size).toBe(2);
  const reports = ['summary.md', 'report.html'].map((name) =>
    readFileSync(join(cwd, 'out/latest', name), 'utf8'),
  );
  for (const { file, yaml, why, replay: command } of shrunk) {
    expect(readFileSync(join(cwd, file!), 'utf8')).toBe(yaml);
    expect(await replay(cwd, command!)).toEqual([expect.stringContaining(why)]);
    expect(stdout).toContain(command);
    for (const report of reports) expect(report).toContain(file);
  }
  expect(shrunk[0]!.replayLive).toBe(shrunk[0]!.replay!.replace(' --simulate', ''));
});

test('keeps the background and the protocol, and says why the faults cannot run live', async () => {
  const cwd = createTestFolder();
  const background = [{ fault: 'clock-drift', node: 'n1', ppm: 50 }];
  const topology = { shape: 'all-to-all', nodes: 3 };
  writeTestFiles(cwd, { 'mine.yaml': { chaos: { kinds: ['pause'] }, background, topology, trials: 4 } });
  const { shrunk } = await search(cwd, './mine.yaml', '-p', 'push', '-d', GRUDGE);

  expect(shrunk).toHaveLength(1);
  const [{ yaml, why, replay: command, replayLive, whyNotLive }] = shrunk as [
    NonNullable<typeof shrunk>[number],
  ];
  expect(yaml).toMatch(/^background:\n {2}- \{ fault: clock-drift, .*ppm: 50/m);
  expect(command).toContain('-p push');
  expect(await replay(cwd, command!)).toEqual([expect.stringContaining(why)]);
  expect(replayLive).toBeUndefined();
  expect(whyNotLive).toContain('a live process cannot have its own clock');
});

test('merge keeps the shrunk failures of shards, with files of its own', async () => {
  const cwd = createTestFolder();
  const args = ['chaos', '-d', GRUDGE, '--trials', '12'];
  const whole = await search(cwd, ...args);
  for (const shard of [1, 2]) await search(cwd, ...args, '--shard', `${shard}/2`, '--name', `part${shard}`);
  await flatline(['merge', 'out/runs/part1', 'out/runs/part2', '--out', 'out', '--name', 'all'], { cwd });
  const merged = readLatestResult(cwd).shrunk!;

  expect(merged[0]!.yaml).toBe(whole.shrunk![0]!.yaml);
  expect(merged.map(({ file }) => file)).toEqual([1, 2].map((n) => `out/runs/all/shrunk-${n}.yaml`));
  for (const { file, replay: command } of merged) {
    expect(existsSync(join(cwd, file!))).toBe(true);
    expect(command).toContain(file);
  }
});

test('run() returns the scenario of a detector object, and nothing for a healthy one', async () => {
  const options = { scenario: 'chaos', simulate: true, trials: 4 } as const;
  const detector = { ...buggyDetector, name: 'mine' };
  const broken = await run({
    ...options,
    detectors: [{ detector, params: { bug: 'grudge-after-partition' } }],
  });
  expect(broken.shrunk[0]).toMatchObject({ rule: 'recovery', yaml: expect.stringContaining('kinds: []') });
  expect(broken.shrunk[0]).not.toHaveProperty('file');
  expect((await run({ ...options, detectors: [detector] })).shrunk).toEqual([]);
});

test('an interrupt ends the shrinking, and the run keeps its result', async () => {
  const out = createTestFolder();
  const stop = new AbortController();
  const log = (line: string): void => {
    if (line.startsWith('shrinking')) stop.abort();
  };
  const options = { scenario: 'chaos', simulate: true, trials: 4, detectors: [GRUDGE] };
  await expect(run({ ...options, out, log, signal: stop.signal })).rejects.toThrow();

  const files = readdirSync(join(out, 'latest'));
  expect(files).toContain('result.json');
  expect(files.filter((name) => name.startsWith('shrunk'))).toEqual([]);
});
