/** Notices edits of the files that Node.js loads itself, which each trial reads from the disk again. */
import { existsSync, readFileSync } from 'node:fs';
import { readSharedEntry, toShortHash, writeSharedEntry } from './bundle-cache.ts';

/** Hashes, and not times, because a build step may write the same content again. */
type HashesByPath = Readonly<Record<string, string>>;

export function recordUncompiledFiles(
  folder: string | undefined,
  entry: string,
  files: readonly string[],
): void {
  const hashes = Object.fromEntries(files.map((file) => [file, hashContent(file)]));
  writeSharedEntry(folder, { uncompiled: entry }, hashes);
}

export function readUncompiledFiles(folder: string | undefined, entry: string): HashesByPath | undefined {
  return readSharedEntry(folder, { uncompiled: entry });
}

export function listEditedFiles(folder: string | undefined, entry: string): string[] {
  return Object.entries(readUncompiledFiles(folder, entry) ?? {})
    .filter(([file, hash]) => hashContent(file) !== hash)
    .map(([file]) => file);
}

function hashContent(file: string): string {
  return existsSync(file) ? toShortHash(readFileSync(file)) : 'missing';
}
