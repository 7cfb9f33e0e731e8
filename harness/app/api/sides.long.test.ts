import { chmodSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { buildDetectorSource, createRepository } from '../../dev/testing/compared-commits.ts';
import { writeTestFiles } from '../../dev/testing/projects.ts';
import type { CompareResult } from '../../judge/compare/result.ts';

/** Returns each configuration's mean detection time in the old and in the new run. */
function detectionTimes(stdout: string): number[][] {
  const { scenarios } = JSON.parse(stdout) as CompareResult;
  return scenarios[0]!.rows.map(({ comparisons }) => {
    const { a, b } = comparisons.find(({ metric }) => metric === 'detection_time_mean')!;
    return [Math.round(a!), Math.round(b!)];
  });
}

test('runs each commit with its own detector, and the working tree with uncommitted changes', async () => {
  const { cwd, compare, leftovers } = await createRepository();
  const args = ['./mine.yaml', '--trials', '6', '--json'];
  const commits = await compare('HEAD~1', 'HEAD', ...args);
  expect(commits.exitCode, commits.stderr).toBe(1);
  const [[first, second] = [], fixed] = detectionTimes(commits.stdout);
  expect(second! - first!).toBe(100);
  expect(fixed).toEqual([first, first]);

  writeTestFiles(cwd, { 'mine.ts': buildDetectorSource(350) });
  const changes = await compare('HEAD', '.', ...args);
  expect(changes.exitCode, changes.stderr).toBe(0);
  expect(detectionTimes(changes.stdout)).toEqual([[second, second! - 50], fixed]);
  expect(await leftovers()).toEqual([]);
});

test('gives the commands that compare two versions of a real system', async () => {
  const { commit, compare, leftovers } = await createRepository();
  await commit({ 'flatline.config.yaml': 'projects: [{ name: store, system: etcd, scenarios: [crash] }]' });
  const { exitCode, stderr } = await compare('HEAD', '.');
  expect(exitCode).toBe(64);
  expect(stderr).toContain(
    'fix: run `flatline run --project store --name before` on the old code and `flatline run --project store --name after` on the new code, then `flatline compare before after`',
  );
  expect(await leftovers()).toEqual([]);
});

test('removes the checkout when interrupted', async () => {
  const { compare, temporary, leftovers } = await createRepository();
  const running = compare('HEAD~1', '.', './mine.yaml', '--observe', '20h');
  onTestFinished(() => void running.kill('SIGKILL'));
  const files = () => readdirSync(temporary, { recursive: true }).map(String);
  await expect.poll(files).toContainEqual(expect.stringMatching(/out.runs$/));
  expect(await leftovers()).toHaveLength(2);
  running.kill('SIGINT');
  expect((await running).exitCode).toBe(130);
  expect(await leftovers()).toEqual([]);
});

test('ends detectors in other languages when interrupted', async () => {
  const { cwd, compare } = await createRepository();
  // This detector program keeps running even after its standard input is closed.
  const program = `#!${process.execPath}
const answer = (line) => line.includes('"flatline"') ? { name: 'slow', params: {} }
  : line.includes('"params"') ? {} : { deadline: JSON.parse(line).at + 300 };
require('readline').createInterface({ input: process.stdin }).on('line', (line) => console.log(JSON.stringify(answer(line))));
setInterval(() => undefined, 1000);
`;
  writeTestFiles(cwd, { 'slow.sh': program });
  chmodSync(join(cwd, 'slow.sh'), 0o755);
  const path = join(cwd, 'slow.sh');
  const left = async (): Promise<string[]> =>
    (await execa('ps', ['-A', '-o', 'args='])).stdout
      .split('\n')
      .filter((line) => line === `${process.execPath} ${path}`);
  const running = compare('.', '.', './mine.yaml', '--observe', '20h', '-d', path);
  onTestFinished(() => void running.kill('SIGKILL'));
  await expect.poll(left).not.toEqual([]);
  running.kill('SIGINT');
  expect((await running).exitCode).toBe(130);
  await expect.poll(left, { timeout: 5000 }).toEqual([]);
});
