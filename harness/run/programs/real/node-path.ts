/** Builds the PATH of the nodes of a real system. */
import { delimiter } from 'node:path';
import type { InstalledProgram } from './install.ts';

/**
 * Returns the directories of the user's PATH in their order. Only a directory that flatline chose for one of the
 * programs comes before them. The other directories of the programs follow, so they hide nothing.
 */
export function listNodePathFolders(
  programs: readonly InstalledProgram[],
  userPath: string = process.env['PATH'] ?? '',
): string[] {
  return [
    ...new Set([
      ...programs.filter(({ isPreferred }) => isPreferred).map(({ folder }) => folder),
      ...(userPath === '' ? [] : userPath.split(delimiter)),
      ...programs.flatMap(({ folder, others = folder }) => [folder, others]),
    ]),
  ];
}
