/**
 * Tests flatline for a user without an account or a home directory, as with systemd's DynamicUser or `docker
 * run --user`.
 */
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';

test('a user without a home folder can start flatline', async ({ skip }) => {
  const asNobody = (...args: string[]) =>
    execa('unshare', ['--map-user=61234', process.execPath, ...args], {
      extendEnv: false,
      env: { PATH: process.env.PATH },
      reject: false,
    });
  const { stderr } = await asNobody('-e', 'os.homedir()');
  if (!stderr?.includes('uv_os_homedir')) skip('needs a user namespace');
  const bin = fileURLToPath(new URL('bin.ts', import.meta.url));
  const { exitCode, stdout } = await asNobody('--conditions=flatline-source', bin, '--version');
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/\d+\.\d+/)]);
});
