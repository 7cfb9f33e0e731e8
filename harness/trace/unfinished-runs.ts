/** Finds the runs that are in progress or were killed. `latest` never stands for one of them. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { checkLiveness, type Liveness } from '../base/platform/liveness.ts';
import {
  findNewestRunId,
  findResultFile,
  MANIFEST_FILE,
  RUNNING_MARKER_FILE,
  type RunFolder,
  type RunManifest,
  readManifest,
} from './run-folder.ts';

interface UnfinishedRun extends RunFolder {
  readonly liveness: Liveness;
}

export function checkRunLiveness(folder: string): Liveness {
  const marker = join(folder, RUNNING_MARKER_FILE);
  return existsSync(marker) ? checkLiveness(marker, tryReadingManifest(folder)) : 'dead';
}

/** Lists the unfinished runs that started no earlier than the run that `latest` stands for. */
export function listNewerUnfinishedRuns(out: string): UnfinishedRun[] {
  const runs = resolve(out, 'runs');
  if (!existsSync(runs) || !statSync(runs).isDirectory()) return [];
  const latestResult = findResultFile('latest', out);
  const latestStart = latestResult === undefined ? 0 : readRunStart(dirname(latestResult));
  return readdirSync(runs)
    .map((id) => ({ id, folder: join(runs, id) }))
    .filter(({ folder }) => join(folder, 'result.json') !== latestResult)
    .filter(({ folder }) => isUnfinished(folder) && readRunStart(folder) >= latestStart)
    .map((run) => ({ ...run, liveness: checkRunLiveness(run.folder) }));
}

/**
 * Returns the ID of the most recent run if it was killed. A run that may still be in progress counts only if
 * there is no finished run to show instead, as in the downloaded artifact of a cancelled job.
 */
export function findLastKilledRun(out: string): string | undefined {
  const newestId = findNewestRunId(out);
  const liveness = listNewerUnfinishedRuns(out).find(({ id }) => id === newestId)?.liveness;
  if (liveness === 'unknown' && findResultFile('latest', out) === undefined) return newestId;
  return liveness === 'dead' ? newestId : undefined;
}

/** A killed run keeps its marker, even after `flatline report` has written a partial result for it. */
function isUnfinished(folder: string): boolean {
  const has = (name: string): boolean => existsSync(join(folder, name));
  return has(RUNNING_MARKER_FILE) || (has(MANIFEST_FILE) && !has('result.json'));
}

/** Returns when a run started, in ms since 1970. */
function readRunStart(folder: string): number {
  const manifest = tryReadingManifest(folder);
  if (manifest) return Date.parse(manifest.startedAt);
  return statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

function tryReadingManifest(folder: string): RunManifest | undefined {
  try {
    return readManifest(folder);
  } catch {
    // The run has not written its manifest yet, or a later version of flatline wrote it.
    return undefined;
  }
}
