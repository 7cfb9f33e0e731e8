/** Keeps bundles on disk, so that the processes of a run share one compilation. */
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { userCacheFolder } from '../../platform/user-folders.ts';
import type { Bundle, BundleRequest } from './bundle.ts';

/** A run that lasts longer only compiles its files again. */
const MAX_CACHE_AGE_MS = 24 * 3_600_000;

/** Returns a text that changes whenever the file does. */
export function readFileStamp(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats ? `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}` : 'missing';
}

export function areStampsCurrent(stamps: readonly (readonly [path: string, stamp: string])[]): boolean {
  return stamps.every(([path, stamp]) => readFileStamp(path) === stamp);
}

function toShortHash(text: string): string {
  return process.getBuiltinModule('node:crypto').hash('sha256', text).slice(0, 32);
}

function getCacheFolder(file: string): string {
  return join(userCacheFolder('bundles'), toShortHash(`${import.meta.url}\n${file}`));
}

export function getBundleCachePath(request: BundleRequest): string {
  const folder = getCacheFolder(request.optionsFile ?? request.file);
  return join(folder, `${toShortHash(JSON.stringify(request))}.json`);
}

export function readCachedBundle(request: BundleRequest): Bundle | undefined {
  try {
    const bundle = JSON.parse(readFileSync(getBundleCachePath(request), 'utf8')) as Bundle;
    return areStampsCurrent(Object.entries(bundle.stamps)) ? bundle : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Each run starts with this, because stamps do not show everything that changes a bundle: a new file can take
 * the place of the one that an import led to.
 */
export function removeCachedBundles(file: string): void {
  try {
    rmSync(getCacheFolder(file), { recursive: true, force: true });
  } catch {
    // Another run is writing new bundles there, or the cache is not usable at all.
  }
}

/** Removes the bundles of past runs, because their files may never be loaded again. */
export function removeOldBundles(newest: string): void {
  const root = userCacheFolder('bundles');
  const limit = statSync(newest).mtimeMs - MAX_CACHE_AGE_MS;
  for (const folder of readdirSync(root).map((name) => join(root, name)))
    if (statSync(folder).mtimeMs < limit) rmSync(folder, { recursive: true, force: true });
}
