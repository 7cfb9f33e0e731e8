import { chmodSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createTestFolder as testFolder } from '../../dev/testing/projects.ts';
import { createTemporaryFolder, removeTemporaryFolder } from './temporary.ts';

/** A process ID that is too large to exist. It stands for a process that was killed. */
const KILLED = '999999999';

function shared() {
  const folder = testFolder();
  vi.stubEnv('TMPDIR', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const own = createTemporaryFolder();
  const killed = join(folder, basename(own).replace(`-${process.pid}-`, `-${KILLED}-`));
  removeTemporaryFolder(own);
  return { folder, killed };
}

test('removes what a killed process has left, but nothing of other containers', () => {
  const { folder, killed } = shared();
  const elsewhere = `flatline-run-pid1-${KILLED}-abc`;
  mkdirSync(killed);
  mkdirSync(join(folder, elsewhere));
  const own = createTemporaryFolder();
  expect(readdirSync(folder).sort()).toEqual([basename(own), elsewhere].sort());
  removeTemporaryFolder(own);
});

test.skipIf(process.getuid?.() !== 0)('leaves alone what belongs to another user', () => {
  const { folder, killed } = shared();
  mkdirSync(killed, { mode: 0o700 });
  writeFileSync(join(killed, 'run.json'), '{}');
  chmodSync(folder, 0o1777);
  process.seteuid!(65_534);
  try {
    removeTemporaryFolder(createTemporaryFolder());
  } finally {
    process.seteuid!(0);
  }
  expect(readdirSync(folder)).toEqual([basename(killed)]);
});
