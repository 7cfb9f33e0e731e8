/** Remembers the projects whose user has been told that flatline runs on the pinned Node.js. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/**
 * Returns whether the notice is due in the project of `cwd`, and records that it was shown. If the record
 * cannot be written, the notice is due every time.
 * @param cache the directory of the pinned Node.js, which is new for each of its versions
 */
export async function claimNodeNotice(cache: string, cwd: string): Promise<boolean> {
  const key = `${process.version} ${findProjectFolder(cwd)}`;
  const marker = join(cache, `notice-${createHash('sha256').update(key).digest('hex').slice(0, 16)}`);
  try {
    await writeFile(marker, '', { flag: 'wx' });
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'EEXIST';
  }
}

/** Returns the nearest directory with a package.json, or else `start`. */
function findProjectFolder(start: string): string {
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder;
  }
  return start;
}
