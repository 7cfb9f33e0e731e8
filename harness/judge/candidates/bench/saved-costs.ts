/** Keeps the measured cost of a built-in detector in the user's cache, so that later runs need not measure it. */
import { readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { ensureFolder, writeFilesAtomically } from '../../../base/util/files.ts';
import { hashJson } from '../../../base/util/hash.ts';
import { flatlineVersion, getMachineInfo, userCacheFolder } from '../../../base/util/host.ts';
import type { DetectorCpuAndMemoryCost } from './overhead-thread.ts';

/** In a clone of the repository, a detector can change while the version stays the same. */
const IS_BUILT_PACKAGE = import.meta.url.endsWith('.js');

function getFolder(): string {
  return userCacheFolder('detector-costs');
}

function getFileName(key: string): string {
  // Two builds can have the same version, too.
  const builtAt = statSync(new URL(import.meta.url)).mtimeMs;
  return `${hashJson([key, flatlineVersion(), builtAt, hostname(), getMachineInfo()])}.json`;
}

/** Returns undefined if nothing usable was saved on this host and for this version. */
export function readSavedCost(key: string): DetectorCpuAndMemoryCost | undefined {
  if (!IS_BUILT_PACKAGE) return undefined;
  try {
    return JSON.parse(readFileSync(join(getFolder(), getFileName(key)), 'utf8')) as DetectorCpuAndMemoryCost;
  } catch {
    return undefined;
  }
}

export function saveCost(key: string, cost: DetectorCpuAndMemoryCost): void {
  if (!IS_BUILT_PACKAGE || cost.notMeasured !== undefined) return;
  try {
    ensureFolder(getFolder());
    writeFilesAtomically(getFolder(), { [getFileName(key)]: JSON.stringify(cost) });
  } catch {
    // Without a cache, each run measures again.
  }
}
