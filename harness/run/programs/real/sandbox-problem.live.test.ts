import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const problem = await checkSandboxSupport();

test.skipIf(problem)('a run with real systems says at once why this machine cannot do it', async () => {
  const folder = createTestFolder();
  const bin = fileURLToPath(new URL('../../../app/cli/bin.ts', import.meta.url));
  const command = ['--conditions=flatline-source', bin, 'run', 'crash', '--system', 'redis-sentinel'];
  // A nested environment stands in for a host that forbids namespaces.
  const forbid = 'echo 0 > /proc/sys/user/max_user_namespaces && exec "$@"';
  const { exitCode, stderr } = await execa(
    'unshare',
    ['--user', '--map-root-user', 'sh', '-c', forbid, 'sh', process.execPath, ...command],
    { cwd: folder, reject: false },
  );
  expect(exitCode).toBe(69);
  expect(stderr).toContain('sudo sysctl -w user.max_user_namespaces=10000');
  expect(existsSync(join(folder, '.flatline'))).toBe(false);
});
