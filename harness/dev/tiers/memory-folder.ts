/** Keeps the temporary files of tests in memory, because a disk costs the kernel more CPU time. */
import { accessSync, constants, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const MEMORY_FOLDER = '/dev/shm';
/** Several times what the long tier holds at once. Docker gives a container only 64 MB by default. */
const MIN_FREE_BYTES = 4e9;

/** Points `TMPDIR` to a directory in memory until this process exits, unless the user has set it. */
export function moveTemporaryFilesToMemory(): void {
  if (process.env['TMPDIR']) return;
  const folder = createScratchFolder(MEMORY_FOLDER, MIN_FREE_BYTES);
  if (folder === undefined) return;
  process.env['TMPDIR'] = folder;
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
}

/** Creates an empty directory in `parent`. Returns undefined if that lacks room or cannot run programs. */
export function createScratchFolder(parent: string, minFreeBytes: number): string | undefined {
  let folder: string | undefined;
  try {
    const { bavail, bsize } = statfsSync(parent);
    if (bavail * bsize < minFreeBytes) return undefined;
    folder = mkdtempSync(join(parent, 'flatline-'));
    requireExecutableFiles(folder);
    return folder;
  } catch {
    if (folder !== undefined) rmSync(folder, { recursive: true });
    return undefined;
  }
}

/** Throws if the directory is mounted `noexec`. */
function requireExecutableFiles(folder: string): void {
  const probe = join(folder, 'probe');
  writeFileSync(probe, '', { mode: 0o700 });
  accessSync(probe, constants.X_OK);
  rmSync(probe);
}
