/**
 * Hashes the source code behind each result in the standings, so that only outdated results are recomputed.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { hashJson } from '../../base/util/hash.ts';
import { packageRoot } from '../../base/util/host.ts';

const IMPORT = /^(?:import|export) (?!type\b)[^;]*?from '(\.[^']+)'/gm;

/**
 * Returns a file and all files that it imports, directly or indirectly.
 * @param isExcluded returns true for imports that should not be followed
 */
function collectImportedFiles(start: string, isExcluded: (path: string) => boolean): string[] {
  const root = packageRoot();
  const files = new Set([join(root, start)]);
  for (const file of files)
    for (const [, module] of readFileSync(file, 'utf8').matchAll(IMPORT)) {
      const path = join(dirname(file), module!);
      if (!isExcluded(relative(root, path).replaceAll('\\', '/'))) files.add(path);
    }
  return [...files].sort();
}

const readSources = (paths: readonly string[]): string =>
  paths.map((path) => readFileSync(path, 'utf8')).join('\n');

/** Returns whether a file only deals with error messages and text, and so cannot change a result. */
const isMessageHelper = (path: string): boolean => /^harness\/base\/util\/(errors|problems|text)/.test(path);

/** The entry files of the code that generates a trace and replays configurations on it. */
const REPLAY_ENTRY_FILES: readonly string[] = [
  'harness/judge/tuning/task.ts',
  'harness/trace/generate/generate.ts',
];
/** The entry files of the code that also chooses the configurations. */
export const SEARCH_ENTRY_FILES: readonly string[] = [
  ...REPLAY_ENTRY_FILES,
  'harness/dev/standings/choose.ts',
];
/** The entry files of the code that simulates scenarios and scores detectors. */
export const SIMULATION_ENTRY_FILES: readonly string[] = ['harness/run/run.ts'];

/** Returns the source of the entry files and their imports, except detectors, systems and message helpers. */
const readEngineSource = (starts: readonly string[]): string => {
  const isOutsideEngine = (path: string): boolean =>
    /^detectors\/|^harness\/catalogue\/systems\//.test(path) || isMessageHelper(path);
  return readSources(starts.flatMap((start) => collectImportedFiles(start, isOutsideEngine)));
};

/**
 * Returns a function that hashes everything that a result in the standings depends on: the source files
 * reachable from `starts`, the source of one detector, and any other inputs (`parts`).
 */
export function createSourceCodeHasher(
  starts = REPLAY_ENTRY_FILES,
): (detector: string, parts: unknown) => string {
  const engineHash = hashJson([readEngineSource(starts)]);
  const detectorHashes = new Map<string, string>();
  const readDetectorSource = (detector: string): string => {
    const file = `detectors/${detector}.ts`;
    if (!existsSync(join(packageRoot(), file))) throw new Error(`no file ${file}`);
    return readSources(collectImportedFiles(file, isMessageHelper));
  };
  return (detector, parts) => {
    const detectorHash = detectorHashes.get(detector) ?? hashJson([readDetectorSource(detector)]);
    detectorHashes.set(detector, detectorHash);
    return hashJson([engineHash, detectorHash, parts]).slice(0, 8);
  };
}
