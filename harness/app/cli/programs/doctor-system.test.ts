import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';

const doctor = (...args: string[]) => {
  const folder = createTestFolder();
  const env = { PATH: folder, XDG_CACHE_HOME: folder };
  const run = (): ReturnType<typeof flatline> => flatline(['doctor', ...args], { cwd: folder, env });
  return { folder, run };
};

test('says which program it would use', async () => {
  const { folder, run } = doctor('--system', 'etcd');
  const program = join(folder, 'etcd');
  writeFileSync(program, '#!/bin/sh\necho "etcd Version: 3.5.9"\n', { mode: 0o755 });
  expect((await run()).stdout).toContain(`✓ etcd        3.5.9, ${program}\n`);
});

test('says what it would install, and how large that is', async () => {
  const { folder, run } = doctor('--system', 'etcd');
  writeFileSync(join(folder, 'micromamba'), '', { mode: 0o755 });
  expect((await run()).stdout).toMatch(
    /✓ etcd .* 3\.4\.16 \(24 MB\)[\s\S]*doctor --system etcd --install[\s\S]*conda-forge/,
  );
});

test('says what is missing', async () => {
  const { exitCode, stdout } = await doctor('--system', 'etcd', '--install').run();
  expect(stdout).toMatch(/✗ etcd .*is missing\n.*sudo apt-get install etcd-server/);
  expect(stdout).toMatch(/✗ sandbox .*\n.*iproute2/);
  expect(exitCode).toBe(69);
});

test.each([
  [['--system', 'akka'], /cannot start Akka.*\n.*\n.*-d system:akka/],
  [['--install'], /--system etcd/],
])('refuses %s', async (args, message) => {
  const { exitCode, stderr } = await doctor(...args).run();
  expect(stderr).toMatch(message);
  expect(exitCode).toBe(64);
});
