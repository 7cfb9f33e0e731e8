/** Runs a command whose output goes to a full or read-only disk. */
import { existsSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from './cli.ts';
import { writeOutageFixture } from './outage-recording.ts';
import { createTestFolder } from './projects.ts';
import { fillDisk, makeDiskReadOnly, mountSmallDisk } from './small-disk.ts';

export const RUN = 'run crash --simulate --trials 2 -d chen';
const PAGE_BYTES = 4096;

/** Creates a project with a run, a trace and a table of heartbeats. */
async function createProject(): Promise<string> {
  const cwd = createTestFolder();
  await flatline(`${RUN} --name mine`.split(' '), { cwd });
  await flatline('trace generate --count 2000 -o a.fltrace'.split(' '), { cwd });
  await flatline('trace export a.fltrace --to csv -o a.csv'.split(' '), { cwd });
  return cwd;
}

export function defineDiskMishapTests(command: string): void {
  const runCommand = (cwd: string) =>
    flatline(
      command.split(' ').map((arg) => (arg === 'OUTAGE' ? writeOutageFixture({}) : arg)),
      { cwd },
    );

  /** Expects either an error with exit code 69, or the result with a warning. */
  function expectReported(
    { exitCode, stdout, stderr }: Awaited<ReturnType<typeof flatline>>,
    cause: RegExp,
  ): void {
    const problem = stderr.split('\n').find((line) => cause.test(line));
    expect(problem, stderr).toMatch(/^(error|warning): /);
    if (problem!.startsWith('error')) expect(exitCode, stderr).toBe(69);
    else expect({ exitCode, hasResult: stdout !== '' }, stderr).toEqual({ exitCode: 0, hasResult: true });
  }

  test('reports a read-only disk, and a file in place of its directory', async ({ skip }) => {
    const cwd = await createProject();
    const disk = join(cwd, 'disk');
    writeFileSync(disk, '');
    expectReported(await runCommand(cwd), /ENOTDIR/);
    rmSync(disk);
    await mountSmallDisk(disk, '64k', skip);
    await makeDiskReadOnly(disk);
    expectReported(await runCommand(cwd), /EROFS/);
  });

  test('reports a disk that fills up at any point', async ({ skip }) => {
    const cwd = await createProject();
    const disk = join(cwd, 'disk');
    await mountSmallDisk(disk, '2m', skip);
    const ballast = fillDisk(disk);
    const { size } = statSync(ballast);
    for (let freePages = 0; ; freePages += 1 + Math.floor(freePages / 4)) {
      truncateSync(ballast, size - freePages * PAGE_BYTES);
      const outcome = await runCommand(cwd);
      if (outcome.exitCode === 0 && !outcome.stderr.includes('the disk is full')) {
        expect(freePages).toBeGreaterThan(0);
        return;
      }
      expectReported(outcome, /the disk is full/);
      const run = join(disk, 'out', 'runs', 'last');
      if (existsSync(run) && outcome.exitCode === 0) {
        const later = await flatline(['report', run, '--json'], { cwd });
        expect(later.exitCode, later.stderr).toBe(0);
      }
      for (const name of ['out', 'out.fltrace']) rmSync(join(disk, name), { recursive: true, force: true });
    }
  });
}
