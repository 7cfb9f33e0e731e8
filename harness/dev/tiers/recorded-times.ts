/** The time that each test file took on two cores, which decides the order of the files and their shards. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';
import { SLOW_TEST_GLOBS } from '../testing/vitest-settings.ts';
import type { TestFileResult } from './results.ts';

/** Seconds by the path of the test file. */
export type RecordedTimes = Readonly<Record<string, number>>;

const TIMES_PATH = join(import.meta.dirname, 'recorded-times.json');
/** Faster unit tests are not recorded, because their order does not matter. */
const MIN_RECORDED_SECONDS = 2;
/** The guesses for files without a recorded time: about the mean of their kind. */
const NEW_NIGHTLY_FILE_SECONDS = 120;
const NEW_SLOW_FILE_SECONDS = 20;
const FAST_FILE_SECONDS = 0.3;

function isSlowTest(path: string): boolean {
  return SLOW_TEST_GLOBS.some((glob) => posix.matchesGlob(path, glob));
}

export function readRecordedTimes(): RecordedTimes {
  return JSON.parse(readFileSync(TIMES_PATH, 'utf8')) as RecordedTimes;
}

export function estimateTestSeconds(path: string, times: RecordedTimes): number {
  if (path.includes('.nightly.')) return times[path] ?? NEW_NIGHTLY_FILE_SECONDS;
  return times[path] ?? (isSlowTest(path) ? NEW_SLOW_FILE_SECONDS : FAST_FILE_SECONDS);
}

/** Returns `times` with the times of `results`. A file that failed or skipped tests keeps its old time. */
export function mergeRecordedTimes(times: RecordedTimes, results: readonly TestFileResult[]): RecordedTimes {
  const merged = new Map(Object.entries(times));
  for (const { path, seconds, failures, skipped } of results) {
    if (failures.length > 0 || (skipped > 0 && merged.has(path))) continue;
    if (seconds < MIN_RECORDED_SECONDS && !isSlowTest(path)) merged.delete(path);
    else merged.set(path, Math.ceil(seconds));
  }
  return Object.fromEntries([...merged.keys()].sort().map((path) => [path, merged.get(path)!]));
}

/** Saves the times of the files that still exist. */
export function saveRecordedTimes(times: RecordedTimes): void {
  const current = Object.entries(times).filter(([path]) => existsSync(join(packageRoot(), path)));
  writeFileSync(TIMES_PATH, `${JSON.stringify(Object.fromEntries(current), null, 2)}\n`);
}
