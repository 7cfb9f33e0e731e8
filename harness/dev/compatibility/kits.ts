/** Finds the kits: for each release, a directory with files that it stored. A kit never changes. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';

export interface ReleaseKit {
  readonly version: string;
  readonly folder: string;
}

export const KITS_FOLDER: string = join(packageRoot(), 'harness/dev/testdata/released');

/** Returns the kits, the oldest first. */
export function listKits(): ReleaseKit[] {
  return readdirSync(KITS_FOLDER)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((version) => ({ version, folder: join(KITS_FOLDER, version) }));
}
