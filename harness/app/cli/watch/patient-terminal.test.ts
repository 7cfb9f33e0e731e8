import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { Terminal } from '../terminal.ts';
import { DiskFullTolerantTerminal } from './patient-terminal.ts';

test('a full disk keeps whole lines, and holds back nothing that goes to another disk', async ({ skip }) => {
  const folder = createTestFolder();
  const disk = join(folder, 'disk');
  mkdirSync(disk);
  const mounted = await execa('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', disk], { reject: false });
  if (mounted.failed) skip('needs the right to mount a small disk');
  onTestFinished(async () => void (await execa('umount', ['-l', disk], { reject: false })));
  const paths = [join(disk, 'log'), join(folder, 'errors')];
  const [stdout, stderr] = paths.map((path) => ({ fd: openSync(path, 'a'), write: () => undefined }));
  const terminal = new DiskFullTolerantTerminal(new Terminal({ stdout, stderr, env: {} }));
  for (let i = 0; i < 100; i++) terminal.print('x'.repeat(999));
  terminal.log('lost');
  terminal.close();
  for (const { fd } of [stdout, stderr]) closeSync(fd);
  expect(paths.map((path) => readFileSync(path).length)).toEqual([65_000, 5]);
});
