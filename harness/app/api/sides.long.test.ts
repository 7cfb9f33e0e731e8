import { readdirSync } from 'node:fs';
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

test('runs a commit with its own detector, and the working tree with uncommitted changes', async () => {
  const { cwd, compare, leftovers } = await createRepository();
  writeTestFiles(cwd, { 'mine.ts': buildDetectorSource(450) });
  const { exitCode, stdout, stderr } = await compare('HEAD~1', '.', './mine.yaml', '--trials', '6', '--json');
  expect(exitCode, stderr).toBe(1);
  const [[committed, edited] = [], fixed] = detectionTimes(stdout);
  expect(edited! - committed!).toBe(150);
  expect(fixed).toEqual([committed, committed]);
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
