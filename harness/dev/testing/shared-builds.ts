/** Builds the package and the site once per test run, however many test files and processes read them. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { getErrorMessage } from '../../base/util/errors.ts';

const FOLDER_VARIABLE = 'FLATLINE_TEST_BUILDS';
const POLL_INTERVAL_MS = 200;
/** Far longer than any build takes. After this time, the process that was building has probably died. */
const MAX_WAIT_MS = 900_000;

/**
 * Creates the directory for the builds of this process and its children, unless a parent process already has.
 * @returns a function that removes the directory
 */
export function openSharedBuilds(): () => void {
  if (process.env[FOLDER_VARIABLE]) return () => undefined;
  const folder = mkdtempSync(join(tmpdir(), 'flatline-builds-'));
  process.env[FOLDER_VARIABLE] = folder;
  return () => rmSync(folder, { recursive: true, force: true });
}

/** The global setup of Vitest. */
export const setup: () => () => void = openSharedBuilds;

/**
 * Returns the directory of a build, which tests must not change. The first caller runs `build`, and the others
 * wait for it. If the build fails, all callers fail.
 */
export async function getSharedBuild(
  name: string,
  build: (folder: string) => Promise<unknown>,
): Promise<string> {
  const folder = join(process.env[FOLDER_VARIABLE]!, name);
  // The file holds the error message, and is empty after a successful build.
  const outcomePath = `${folder}.outcome`;
  if (claimFolder(folder)) {
    const message = await build(folder).then(() => '', getErrorMessage);
    writeFileSync(`${outcomePath}.part`, message);
    renameSync(`${outcomePath}.part`, outcomePath);
  }
  const signal = AbortSignal.timeout(MAX_WAIT_MS);
  while (!existsSync(outcomePath)) await sleep(POLL_INTERVAL_MS, undefined, { signal });
  const message = readFileSync(outcomePath, 'utf8');
  if (message !== '') throw new Error(`cannot build the ${name}: ${message}`);
  return folder;
}

/** Returns whether this call created the directory. Of several processes, exactly one does. */
function claimFolder(folder: string): boolean {
  try {
    mkdirSync(folder);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}
