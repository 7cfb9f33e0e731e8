/** Keeps what one process of a run has compiled in the run's private directory, for its other processes. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { writeFilesAtomically } from '../files.ts';

export const BUNDLE_FOLDER_VARIABLE = 'FLATLINE_BUNDLE_FOLDER';

/** Returns a text that changes whenever the file does. */
export function readFileStamp(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats ? `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}` : 'missing';
}

export function toShortHash(content: string | Buffer): string {
  return process.getBuiltinModule('node:crypto').hash('sha256', content).slice(0, 32);
}

function toEntryName(key: object): string {
  return `${toShortHash(JSON.stringify(key))}.json`;
}

export function readSharedEntry<Entry>(folder: string | undefined, key: object): Entry | undefined {
  if (folder === undefined) return undefined;
  const path = join(folder, toEntryName(key));
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Entry) : undefined;
}

export function writeSharedEntry(folder: string | undefined, key: object, entry: object): void {
  // The directory of a run that has ended must not come back.
  if (folder === undefined || !existsSync(folder)) return;
  try {
    writeFilesAtomically(folder, { [toEntryName(key)]: JSON.stringify(entry) });
  } catch {
    // The disk is full, so each process compiles for itself.
  }
}
