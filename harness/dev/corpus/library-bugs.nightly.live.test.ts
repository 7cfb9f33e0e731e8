/** Runs the script of each bug in `current-releases.ts` on real sockets, with the releases of the survey. */
import { copyFileSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { test } from 'vitest';
import { CURRENT_RELEASES } from './current-releases.ts';
import { installPackages } from './packages.ts';

const MAX_SCRIPT_TIME_MS = 60_000;
/** Leaves time to install the packages. */
const MAX_TEST_TIME_MS = 300_000;

const BUGS = CURRENT_RELEASES.flatMap(({ packages, causes }) =>
  causes.filter((cause) => cause.kind === 'bug').map(({ script }) => ({ script, packages })),
);

test.concurrent.for(BUGS)(
  '$script shows its bug',
  { timeout: MAX_TEST_TIME_MS },
  async ({ script, packages }, { expect, onTestFinished }) => {
    const cwd = mkdtempSync(join(tmpdir(), 'flatline-bug-'));
    onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
    // The folder has only the script and its packages, which proves that the script stands alone.
    symlinkSync(join(await installPackages(packages), 'node_modules'), join(cwd, 'node_modules'));
    copyFileSync(new URL(`../testdata/libraries/${script}`, import.meta.url), join(cwd, 'script.mjs'));

    const { exitCode, stdout, stderr } = await execaNode('script.mjs', {
      cwd,
      nodeOptions: [],
      reject: false,
      timeout: MAX_SCRIPT_TIME_MS,
    });
    // A script that throws exits 1 too, so its output must also name the bug.
    expect(stdout, stderr).toMatch(/^BUG: /m);
    expect(exitCode).toBe(1);
  },
);
