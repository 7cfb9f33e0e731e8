/**
 * Replays what users wrote and stored with each released version, with the package of today. The files and
 * the script that replays them are not in the repository, so the test is skipped without them.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import { installPackedFlatline } from './testing/package.ts';

const CHECK = join(packageRoot(), '../shared/compat/check');

test.skipIf(!existsSync(CHECK))(
  'programs and files of released versions still work',
  { timeout: 2_400_000 },
  async () => {
    const { modules } = await installPackedFlatline();
    const { exitCode, all } = await execa('bash', [CHECK, join(modules, 'flatline')], {
      all: true,
      reject: false,
      stdin: 'ignore',
    });
    expect(all).toMatch(/^0 things that worked no longer do$/m);
    expect(exitCode, all).toBe(0);
  },
);
