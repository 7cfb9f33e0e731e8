/** Folders of the cache into which programs are installed: an incomplete one is never used, and leaves nothing. */
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { makeFolder } from './files.ts';

/** Written last, so a folder without it is incomplete. */
export const STAMP = 'installed.json';

/** Go on a busy machine with two cores needed 215 s. */
export const INSTALL_TIMEOUT_MS = 600_000;

/** Makes something in a new folder of the cache, which stays only if it has a stamp afterwards. */
export async function inNewFolder<T>(
  cache: string,
  name: string,
  make: (folder: string) => Promise<T>,
): Promise<T> {
  makeFolder(cache);
  await removeAbandoned(cache);
  const folder = await mkdtemp(join(cache, `${name}-`));
  try {
    return await make(folder);
  } finally {
    if (!isComplete(folder)) await rm(folder, { recursive: true, force: true });
  }
}

export function isComplete(folder: string): boolean {
  return existsSync(join(folder, STAMP));
}

/** Removes folders of installations that were killed. */
async function removeAbandoned(cache: string): Promise<void> {
  for (const entry of await readdir(cache, { withFileTypes: true })) {
    const folder = join(cache, entry.name);
    if (!entry.isDirectory() || isComplete(folder)) continue;
    const { mtimeMs } = await stat(folder).catch(() => ({ mtimeMs: Date.now() }));
    if (Date.now() - mtimeMs > 2 * INSTALL_TIMEOUT_MS) await rm(folder, { recursive: true, force: true });
  }
}
