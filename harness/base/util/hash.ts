/** Content hashes of data and of flatline's own code. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { flatlineSourceFolders } from './host.ts';

/** Returns the SHA-256 of a value's JSON, in hexadecimal. */
export function hashJson(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}

let sourceHash: string | undefined;

/**
 * Returns a hash of all flatline code that can affect results. Unlike the version number, the hash differs
 * between two development builds of the same version.
 */
export function hashFlatlineSource(): string {
  if (sourceHash !== undefined) return sourceHash;
  const hasher = createHash('sha256');
  for (const folder of flatlineSourceFolders()) {
    for (const name of readdirSync(folder, { recursive: true }).map(String).sort()) {
      if (/\.test\.[jt]s$|\.d\.ts$/.test(name) || !/\.[jt]s$/.test(name)) continue;
      hasher.update(name).update(readFileSync(join(folder, name)));
    }
  }
  sourceHash = hasher.digest('hex');
  return sourceHash;
}

export function hashFile(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
