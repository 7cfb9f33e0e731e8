/** Checks `flatline outage` with a full disk, and with two commands that fail. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  countRefusedWrites,
  REFUSED_WRITES,
  startRefusingCluster,
} from '../../dev/testing/across-tiers/outage-mishaps.ts';
import { flatline, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { fillDisk, mountSmallDisk } from '../../dev/testing/small-disk.ts';

test.for([1, 2])(
  'a disk that fills up in trial %i ends the measurement after that trial',
  async (trial, { skip }) => {
    const disk = join(createTestFolder(), 'disk');
    await mountSmallDisk(disk, '1m', skip);
    const { args, healCommand, changes } = await startRefusingCluster(({ length }) => {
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
  const { args, healCommand } = await startRefusingCluster(({ length }) => {
    if (length === 1) ballast = fillDisk(disk);
    else rmSync(ballast);
  });
  const run = await spawnFlatline([...args, '--heal', healCommand, '--times', '1', '-o', disk, '--json']);
  expect(run.exitCode, run.stderr).toBe(0);
  expect(countRefusedWrites(run.stdout)).toEqual([REFUSED_WRITES]);
  expect((await flatline(['report', disk, '--json'])).stdout).toBe(run.stdout);
});

test('if --break and --heal both fail, both are named', async () => {
  const { args } = await startRefusingCluster();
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
