/** Keeps what one process of a run has compiled in the run's private directory, for its other processes. */
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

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

/** Unlike `writeFilesAtomically`, this does not bring back the directory of a run that has ended. */
export function writeSharedEntry(folder: string | undefined, key: object, entry: object): void {
  if (folder === undefined) return;
  const path = join(folder, toEntryName(key));
  const part = `${path}.${process.pid}.part`;
  try {
    writeFileSync(part, JSON.stringify(entry));
    renameSync(part, path);
  } catch {
    // Each process then compiles for itself.
  }
}
