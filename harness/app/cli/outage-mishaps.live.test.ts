/** Checks that `flatline outage` keeps what it measured if its disk fills up, --heal fails or it is killed. */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { flatline, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { fillDisk, mountSmallDisk } from '../../dev/testing/small-disk.ts';
import type { OutageResult } from '../../judge/outage/result.ts';
import { JournalReader } from '../../trace/journal.ts';
import { WRITES_JOURNAL_FILE } from '../../trace/outage/format.ts';

/** How many writes each fault refuses. Their records take more than a page of 4 kB, and so need new space. */
const REFUSED_WRITES = 150;

interface TestCluster {
  /** The arguments of `flatline outage` for this cluster. */
  readonly args: readonly string[];
  readonly healCommand: string;
  /** The requests of --break and --heal so far. */
  readonly changes: readonly string[];
}

/** Starts a server that refuses writes after each fault. `onChange` runs during --break and --heal. */
async function startCluster(
  onChange: (changes: readonly string[]) => void = () => undefined,
  refusedWrites = REFUSED_WRITES,
): Promise<TestCluster> {
  const changes: string[] = [];
  let toRefuse = 0;
  const server = createServer(({ url }, response) => {
    if (url === '/write') response.statusCode = toRefuse-- > 0 ? 503 : 200;
    else {
      toRefuse = url === '/break' ? refusedWrites : 0;
      changes.push(url!);
      onChange(changes);
    }
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const request = (path: string): string => `"${process.execPath}" -e "fetch('${address}${path}')"`;
  const timing = ['--calm', '300ms', '--pace', '10ms'];
  return {
    args: ['outage', '--write', `${address}/write`, '--break', request('/break'), ...timing],
    healCommand: request('/heal'),
    changes,
  };
}

function countRefusedWrites(json: string): number[] {
  return (JSON.parse(json) as OutageResult).settings[0]!.tries.map(({ refused }) => refused);
}

test.for([1, 2])(
  'a disk that fills up in trial %i ends the measurement after that trial',
  async (trial, { skip }) => {
    const disk = join(createTestFolder(), 'disk');
    await mountSmallDisk(disk, '1m', skip);
    const { args, healCommand, changes } = await startCluster(({ length }) => {
      if (length === 2 * trial - 1) fillDisk(disk);
    });
    const run = await spawnFlatline([...args, '--heal', healCommand, '--times', '3', '-o', disk, '--json']);
    expect(run.stderr).toContain('[disk-full]');
    expect(run.exitCode).toBe(69);
    expect(countRefusedWrites(run.stdout)).toEqual(Array(trial).fill(REFUSED_WRITES));
    expect(changes).toEqual(Array(trial).fill(['/break', '/heal']).flat());

    const later = await flatline(['report', disk, '--json']);
    expect(later.exitCode, later.stderr).toBe(0);
    expect(countRefusedWrites(later.stdout)).toEqual(Array(trial - 1).fill(REFUSED_WRITES));
    expect(JSON.parse(later.stdout).unfinished.number).toBe(trial);

    const compared = await flatline(['compare', disk, disk]);
    expect(compared.stderr).toContain(
      trial === 1 ? 'no trial' : 'trial 2 did not finish, and is not compared',
    );
  },
);

test('a disk that has space again before the trial ends loses nothing', async ({ skip }) => {
  const disk = join(createTestFolder(), 'disk');
  await mountSmallDisk(disk, '1m', skip);
  let ballast = '';
  const { args, healCommand } = await startCluster(({ length }) => {
    if (length === 1) ballast = fillDisk(disk);
    else rmSync(ballast);
  });
  const run = await spawnFlatline([...args, '--heal', healCommand, '--times', '1', '-o', disk, '--json']);
  expect(run.exitCode, run.stderr).toBe(0);
  expect(countRefusedWrites(run.stdout)).toEqual([REFUSED_WRITES]);
  expect((await flatline(['report', disk, '--json'])).stdout).toBe(run.stdout);
});

test('a report that cannot be written causes a warning, and the exit code is that of the result', async () => {
  const folder = createTestFolder();
  mkdirSync(join(folder, 'outage.html', 'blocked'), { recursive: true });
  const { args } = await startCluster();
  const run = await spawnFlatline([...args, '--times', '1', '--max', '300ms', '-o', folder]);
  expect(run.stdout).toMatch(/^Write downtime: /m);
  expect(run.stderr).toMatch(/^warning: cannot write outage\.html/m);
  expect(run.exitCode).toBe(1);
});

test('a failing --heal keeps its trial, and no further fault is injected', async () => {
  const folder = createTestFolder();
  const { args, changes } = await startCluster();
  const run = await spawnFlatline([...args, '--heal', 'exit 7', '-o', folder, '--json']);
  expect(run.stderr).toMatch(/^error: the --heal command failed, .*\[command-failed\]/m);
  expect(run.exitCode).toBe(69);
  expect(changes).toEqual(['/break']);
  expect(countRefusedWrites(run.stdout)).toEqual([REFUSED_WRITES]);
  expect((await flatline(['report', folder, '--json'])).stdout).toBe(run.stdout);
});

test('if --break and --heal both fail, both are named', async () => {
  const { args } = await startCluster();
  const run = await spawnFlatline([
    ...args,
    '--break',
    'exit 6',
    '--heal',
    'exit 7',
    '-o',
    createTestFolder(),
  ]);
  expect(run.stderr).toMatch(/the --heal command failed.*the --break command failed/s);
  expect(run.exitCode).toBe(69);
});

test('a measurement that is killed in its first trial can be reported, but not compared', async () => {
  const folder = createTestFolder();
  const { args } = await startCluster(undefined, Number.POSITIVE_INFINITY);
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
