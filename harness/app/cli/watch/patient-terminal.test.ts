import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { mountSmallDisk } from '../../../dev/testing/small-disk.ts';
import { Terminal } from '../terminal.ts';
import { DiskFullTolerantTerminal } from './patient-terminal.ts';

test('a full disk keeps whole lines, and holds back nothing that goes to another disk', async ({ skip }) => {
  const folder = createTestFolder();
  const disk = join(folder, 'disk');
  await mountSmallDisk(disk, '64k', skip);
  const paths = [join(disk, 'log'), join(folder, 'errors')];
  const [stdout, stderr] = paths.map((path) => ({ fd: openSync(path, 'a'), write: () => undefined }));
  const terminal = new DiskFullTolerantTerminal(new Terminal({ stdout, stderr, env: {} }));
  for (let i = 0; i < 100; i++) terminal.print('x'.repeat(999));
  terminal.log('lost');
  terminal.close();
  for (const { fd } of [stdout, stderr]) closeSync(fd);
  expect(paths.map((path) => readFileSync(path).length)).toEqual([65_000, 5]);
});
