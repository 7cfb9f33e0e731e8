/** Keeps the measured cost of a built-in detector in the user's cache, so that later runs need not measure it. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { userCacheFolder } from '../../base/platform/user-folders.ts';
import { ensureFolder, writeFilesAtomically } from '../../base/util/files.ts';
import { hashJson } from '../../base/util/hash.ts';
import { flatlineVersion, getMachineInfo, packageRoot } from '../../base/util/host.ts';
import type { DetectorCpuAndMemoryCost } from './overhead-thread.ts';

const NEGLIGIBLE_CPU_TIME_NS = 100;
const IS_BUILT_PACKAGE = import.meta.url.endsWith('.js');
/** The source directories whose code a built-in detector or its measurement runs. */
const MEASURED_FOLDERS = [
  'detectors',
  'harness/base',
  'harness/catalogue',
  'harness/candidates',
  'harness/judge/bench',
];

let codeIdentity: string | undefined;

/**
 * Returns a value that changes with the measured code. The version is not enough: two builds can have the same
 * one, and in a clone of the repository any file can be edited.
 */
function identifyCode(): string {
  codeIdentity ??= IS_BUILT_PACKAGE
    ? String(statSync(new URL(import.meta.url)).mtimeMs)
    : hashJson(MEASURED_FOLDERS.map(listModificationTimes));
  return codeIdentity;
}

function listModificationTimes(folder: string): number[] {
  const path = join(packageRoot(), folder);
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' });
  return names.map((name) => statSync(join(path, name)).mtimeMs);
}

function getFolder(): string {
  return userCacheFolder('detector-costs');
}

function getFileName(key: string): string {
  return `${hashJson([key, flatlineVersion(), identifyCode(), hostname(), getMachineInfo()])}.json`;
}

/** Returns undefined if nothing usable was saved on this host and for this code. */
export function readSavedCost(key: string): DetectorCpuAndMemoryCost | undefined {
  try {
    return JSON.parse(readFileSync(join(getFolder(), getFileName(key)), 'utf8')) as DetectorCpuAndMemoryCost;
  } catch {
    return undefined;
  }
}

export function saveCost(key: string, cost: DetectorCpuAndMemoryCost): void {
  // Only a negligible CPU time is saved. Noise can only add time, so a longer one may be due to a busy host.
  if ((cost.cpuPerHeartbeat?.value ?? Number.POSITIVE_INFINITY) >= NEGLIGIBLE_CPU_TIME_NS) return;
  try {
    ensureFolder(getFolder());
    writeFilesAtomically(getFolder(), { [getFileName(key)]: JSON.stringify(cost) });
  } catch {
    // Without a cache, each run measures again.
  }
}
