/** Checks that `flatline outage` keeps what it measured if a report or --heal fails, or if it is killed. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  countRefusedWrites,
  REFUSED_WRITES,
  startRefusingCluster,
} from '../../dev/testing/across-tiers/outage-mishaps.ts';
import { flatline, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import type { OutageResult } from '../../operations/outage/judge/result.ts';
import { WRITES_JOURNAL_FILE } from '../../operations/outage/trace/format.ts';
import { JournalReader } from '../../trace/journal.ts';

test('a report that cannot be written causes a warning, and the exit code is that of the result', async () => {
  const folder = createTestFolder();
  mkdirSync(join(folder, 'outage.html', 'blocked'), { recursive: true });
  const { args } = await startRefusingCluster();
  const run = await flatline([...args, '--times', '1', '--max', '300ms', '-o', folder]);
  expect(run.stdout).toMatch(/^Write downtime: /m);
  expect(run.stderr).toMatch(/^warning: cannot write outage\.html/m);
  expect(run.exitCode).toBe(1);
});

test('a failing --heal keeps its trial, and no further fault is injected', async () => {
  const folder = createTestFolder();
  const { args, changes } = await startRefusingCluster();
  const run = await flatline([...args, '--heal', 'exit 7', '-o', folder, '--json']);
  expect(run.stderr).toMatch(/^error: the --heal command failed, .*\[command-failed\]/m);
  expect(run.exitCode).toBe(69);
  expect(changes).toEqual(['/break']);
  expect(countRefusedWrites(run.stdout)).toEqual([REFUSED_WRITES]);
  expect((await flatline(['report', folder, '--json'])).stdout).toBe(run.stdout);
});

test('a measurement that is killed in its first trial can be reported, but not compared', async () => {
  const folder = createTestFolder();
  const { args } = await startRefusingCluster(undefined, Number.POSITIVE_INFINITY);
  const run = spawnFlatline([...args, '--max', '1m', '--threshold', 'p(50) < 1m', '-o', folder]);
  onTestFinished(() => void run.kill('SIGKILL'));
  const path = join(folder, WRITES_JOURNAL_FILE);
  const measureRecordedOutage = (): number => {
    if (!existsSync(path)) return 0;
    const journal = new JournalReader(path);
    const refusals = Array.from({ length: journal.length }, (_, i) => i).filter((i) => journal.flag(i) === 0);
    return refusals.length < REFUSED_WRITES ? 0 : journal.at(refusals.at(-1)!) - journal.at(refusals[0]!);
  };
  await expect.poll(measureRecordedOutage, { timeout: 60_000 }).toBeGreaterThan(0);
  run.kill('SIGKILL');
  await run;

  const result = JSON.parse((await flatline(['report', folder, '--json'])).stdout) as OutageResult;
  expect(result.settings[0]!.tries).toEqual([]);
  expect(result.checks.map(({ verdict }) => verdict)).toEqual(['inconclusive', 'inconclusive']);
  expect(result.unfinished!.failed).toBeGreaterThan(0.9 * measureRecordedOutage());
  for (const command of ['report', 'explain'])
    expect(await flatline([command, folder])).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^No trial finished\.\s+Trial 1 did not finish.* at least \d/),
    });
  expect(await flatline(['compare', folder, folder])).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('[not-enough-data]'),
  });
});
