/**
 * Checks that a replay agrees with the original run. A trace contains heartbeats but no detector code, so
 * `explain` uses the current code, which may have changed since the run.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import * as z from 'zod';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Result } from '../../base/result.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { isObjectDetector } from '../../candidates/loading/kinds.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { readStoredResult } from '../stored/result.ts';
import type { ReplayMismatch, RunErrorCounts } from './explain.ts';

/**
 * Reads the result of the run that a trace belongs to. Returns undefined if there is no readable result,
 * because a trace can also be explained on its own.
 */
export function readRunResultForTrace(trace: string): Result | undefined {
  const folder = dirname(dirname(trace));
  const file = join(folder, 'result.json');
  if (!existsSync(file)) return undefined;
  try {
    return readStoredResult(file, folder).result;
  } catch (error) {
    if (error instanceof FlatlineError) return undefined;
    throw error;
  }
}

/**
 * Compares replayed counts with the stored result. Returns undefined if they agree or the result has no such
 * row.
 */
export function findReplayMismatch(
  result: Result | undefined,
  trace: string,
  { label, file }: Candidate,
  replayed: RunErrorCounts,
): ReplayMismatch | undefined {
  const scenario = result?.scenarios.find(({ id }) => id === basename(trace, extname(trace)));
  const row = scenario?.rows.find((candidate) => candidate.label === label);
  if (!result || !scenario || !row) return undefined;
  const stored = {
    falsePositives: row.figures.falsePositives,
    missedCrashes: row.metrics['missed']?.value ?? replayed.missedCrashes,
  };
  if (stored.falsePositives === replayed.falsePositives && stored.missedCrashes === replayed.missedCrashes)
    return undefined;
  return {
    scenario: scenario.name,
    label,
    ...(file !== undefined && !isObjectDetector(file) && { file }),
    flatline: result.flatline,
    stored,
    replayed,
  };
}

/** Runs `replay`, and reports anything that a custom detector throws as a failure of that detector. */
export async function withDetectorErrorContext<T>(
  candidate: Candidate,
  replay: () => T | Promise<T>,
): Promise<T> {
  try {
    return await replay();
  } catch (error) {
    const { label, file } = candidate;
    if (file === undefined || error instanceof FlatlineError) throw error;
    const changes = await describeChangedParams(candidate);
    const cause =
      changes.length > 0
        ? `Its parameters have changed since the run: ${changes.join(', and ')}`
        : 'explain uses the current detector code, which may have changed since the run';
    throw new FlatlineError(
      'detector-failed',
      `cannot replay ${label}: ${getErrorMessage(error)}. ${cause}`,
      {
        where: isObjectDetector(file) ? undefined : file,
        fix: 'repeat the run and explain the new result, or restore the original detector',
      },
    );
  }
}

async function describeChangedParams(candidate: Candidate): Promise<string[]> {
  // Loading can fail, for example if the file has stopped exporting a detector.
  const shape = await loadDetector(candidate).then(
    (definition) => definition?.params?.shape,
    () => undefined,
  );
  if (!shape) return [];
  const removed = Object.keys(candidate.params).filter((name) => !(name in shape));
  const added = Object.entries(shape)
    .filter(([name, field]) => {
      const { success, data } = z.safeParse(field, undefined);
      const isOptional = success && data === undefined;
      return !isOptional && !(name in candidate.params);
    })
    .map(([name]) => name);
  return [
    ...(removed.length > 0 ? [`it no longer has ${removed.join(', ')}`] : []),
    ...(added.length > 0 ? [`the run has no value for ${added.join(', ')}`] : []),
  ];
}
