/** Notices edits of the files that Node.js loads itself, which each trial reads from the disk again. */
import { existsSync, readFileSync } from 'node:fs';
import { readSharedEntry, toShortHash, writeSharedEntry } from './bundle-cache.ts';

/** Hashes, and not times, because a build step may write the same content again. */
export type HashesByPath = Readonly<Record<string, string>>;

export function recordUncompiledFiles(
  folder: string | undefined,
  entry: string,
  files: readonly string[],
): void {
  writeSharedEntry(folder, { uncompiled: entry }, hashFiles(files));
}

export function readUncompiledFiles(folder: string | undefined, entry: string): HashesByPath | undefined {
  return readSharedEntry(folder, { uncompiled: entry });
}

export function hashFiles(files: readonly string[]): HashesByPath {
  return Object.fromEntries(files.map((file) => [file, hashContent(file)]));
}

export function listEditedFiles(hashes: HashesByPath): string[] {
  return Object.entries(hashes)
    .filter(([file, hash]) => hashContent(file) !== hash)
    .map(([file]) => file);
}

function hashContent(file: string): string {
  return existsSync(file) ? toShortHash(readFileSync(file)) : 'missing';
}
