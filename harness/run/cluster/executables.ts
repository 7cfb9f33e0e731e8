/** Finds executables on this machine. */
import { access, constants } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { isWindows } from '../../base/platform/operating-system.ts';

/** The file extension of executables on this platform. */
export const EXECUTABLE_EXTENSION = isWindows() ? '.exe' : '';

/**
 * Returns the path of an executable, or undefined if it is not found.
 * @param folders The directories to search, in order. Defaults to the PATH.
 */
export async function which(
  program: string,
  folders: readonly string[] = (process.env['PATH'] ?? '').split(delimiter),
): Promise<string | undefined> {
  const file = `${program}${EXECUTABLE_EXTENSION}`;
  for (const folder of folders.filter(Boolean)) {
    const path = join(folder, file);
    const isExecutable = await access(path, constants.X_OK).then(
      () => true,
      () => false,
    );
    if (isExecutable) return path;
  }
  return undefined;
}
