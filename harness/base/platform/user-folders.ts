/** The user's home directory, and the cache directory that each operating system keeps there. */

import { mkdirSync } from 'node:fs';
import { devNull, homedir } from 'node:os';
import { dirname, join } from 'node:path';

/**
 * Returns the user's home directory. `homedir()` throws for users without a passwd entry (systemd's
 * DynamicUser, `docker run --user`). The fallback is /dev/null, where writes fail, because a shared directory
 * such as /tmp would let other users plant files.
 */
export function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return devNull;
  }
}

/** Returns the path of a per-user cache directory that persists between runs. */
export function userCacheFolder(name: string): string {
  const home = homeFolder();
  const base =
    // An empty variable counts as unset, because it would otherwise resolve to the working directory.
    process.env['XDG_CACHE_HOME'] ||
    {
      darwin: join(home, 'Library', 'Caches'),
      win32: process.env['LOCALAPPDATA'] || join(home, 'AppData', 'Local'),
    }[process.platform as string] ||
    join(home, '.cache');
  return join(base, 'flatline', name);
}

/**
 * Returns the directory for the compile cache of Node.js, which also holds the user's code. It is private, and
 * lies beside the directory that workflows cache.
 */
export function prepareCompileCacheFolder(): string {
  const folder = `${dirname(userCacheFolder('compiled'))}-compiled`;
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch {
    // Node.js then runs without the cache.
  }
  return folder;
}
