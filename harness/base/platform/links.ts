/** Links directories. Windows has junctions for that, and some file systems have no links at all. */
import { lstatSync, renameSync, symlinkSync, unlinkSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { isWindows } from './operating-system.ts';

/** Creates a link to a directory. Throws if the file system has no links. */
export function linkFolder(target: string, link: string): void {
  // A junction needs no privileges on Windows. Other systems ignore the link type.
  symlinkSync(target, link, 'junction');
}

/** Creates a symbolic link to a file or directory, which need not exist. */
export function createLink(target: string, link: string): void {
  symlinkSync(target, link);
}

export function isLink(path: string): boolean {
  try {
    return lstatSync(path).isSymbolicLink();
  } catch {
    return false;
  }
}

/**
 * Points a link at a directory, atomically except on Windows. If that fails, it removes the old link, which
 * would be out of date. A directory with the link's name is left alone.
 * @param target an absolute path
 * @returns whether the link was made
 * @throws if the old link can be neither replaced nor removed
 */
export function replaceOrRemoveLink(target: string, link: string): boolean {
  const temporaryLink = `${link}.${process.pid}`;
  try {
    // A relative link survives a move of the parent directory, but a junction cannot be relative.
    linkFolder(isWindows() ? target : relative(dirname(link), target), temporaryLink);
    // Windows cannot rename onto a junction.
    if (isWindows()) removeLink(link);
    renameSync(temporaryLink, link);
    return true;
  } catch {
    removeLink(temporaryLink);
    removeLink(link);
    return false;
  }
}

function removeLink(link: string): void {
  try {
    if (isLink(link)) unlinkSync(link);
  } catch (error) {
    // Another process may just have removed the link.
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
