/**
 * Manages the cache directories into which programs are installed. An incomplete installation is never used,
 * and is cleaned up.
 */
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureFolder } from './files.ts';

/** The marker file that an installation writes last. A directory without this file is incomplete. */
export const INSTALL_MARKER_FILE = 'installed.json';

/** The time limit for an installation. A Go build on a busy two-core machine took 215 s. */
export const INSTALL_TIMEOUT_MS = 600_000;

/**
 * Creates a new directory in the cache, and calls `make` to install a program there. Afterwards, the
 * directory is deleted unless `make` has written `INSTALL_MARKER_FILE` into it.
 */
export async function installInNewFolder<T>(
  cache: string,
  name: string,
  make: (folder: string) => Promise<T>,
): Promise<T> {
  ensureFolder(cache);
  await removeAbandoned(cache);
  const folder = await mkdtemp(join(cache, `${name}-`));
  try {
    return await make(folder);
  } finally {
    if (!isInstallComplete(folder)) await rm(folder, { recursive: true, force: true });
  }
}

export function isInstallComplete(folder: string): boolean {
  return existsSync(join(folder, INSTALL_MARKER_FILE));
}

/** Deletes the directories of installations that were killed before they finished. */
async function removeAbandoned(cache: string): Promise<void> {
  for (const entry of await readdir(cache, { withFileTypes: true })) {
    const folder = join(cache, entry.name);
    if (!entry.isDirectory() || isInstallComplete(folder)) continue;
    const { mtimeMs } = await stat(folder).catch(() => ({ mtimeMs: Date.now() }));
    if (Date.now() - mtimeMs > 2 * INSTALL_TIMEOUT_MS) await rm(folder, { recursive: true, force: true });
  }
}
