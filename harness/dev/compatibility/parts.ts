/**
 * Replays what users wrote and stored with each released version, with the package of today. The files and
 * the script that replays them are not in the repository, so the tests are skipped without them.
 *
 * The releases are dealt out to the test files of this directory, which can run side by side. Each file calls
 * the script once, because every call first reads the help of all commands.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { installPackedFlatline } from '../testing/package.ts';
import { getSharedBuild } from '../testing/shared-builds.ts';

const RELEASES_FOLDER = join(packageRoot(), '../shared/compat');
const CHECK = join(RELEASES_FOLDER, 'check');

function listReleases(): string[] {
  if (!existsSync(CHECK)) return [];
  return readdirSync(RELEASES_FOLDER, { withFileTypes: true })
    .filter((entry) => !entry.isFile() && !entry.name.startsWith('.'))
    .map(({ name }) => name)
    .sort();
}

/**
 * On one core, flatline starts no further jobs, which would only compete with the other tests. Each worker of
 * Vitest takes another core.
 */
async function pinToOneCore(command: readonly string[]): Promise<readonly string[]> {
  const options = ['--cpu-list', String(Number(process.env['VITEST_POOL_ID']) - 1)];
  const { failed } = await execa('taskset', [...options, 'true'], { reject: false });
  return failed ? command : ['taskset', ...options, ...command];
}

/** Defines the test of the releases that fall to a test file of this directory. */
export function defineCompatibilityTest(testFile: string): void {
  const parts = readdirSync(import.meta.dirname)
    .filter((name) => name.endsWith('.test.ts'))
    .sort();
  const releases = listReleases().filter((_, index) => parts[index % parts.length] === basename(testFile));

  test.skipIf(releases.length === 0)(
    `programs and files of released versions still work: ${releases.join(', ')}`,
    { timeout: 2_400_000 },
    async () => {
      // Node's compile cache goes by path, so all parts share one installation.
      const project = await getSharedBuild('installation', installPackedFlatline);
      const [command, ...args] = await pinToOneCore([
        'bash',
        CHECK,
        join(project, 'node_modules', 'flatline'),
      ]);
      const { exitCode, all } = await execa(command!, args, {
        env: { RELEASES: releases.join(' ') },
        all: true,
        reject: false,
        stdin: 'ignore',
      });
      expect(all).toMatch(/^0 things that worked no longer do$/m);
      expect(exitCode, all).toBe(0);
    },
  );
}
