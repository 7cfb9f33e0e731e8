/** Reads a stored measurement of `flatline outage`, even if the command was killed before it finished. */
import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { readTextFile } from '../../base/util/files.ts';
import { TRIES_FILE } from '../../trace/outage/format.ts';
import { computeOutageResult, type OutageMeasurement, type OutageResult } from './result.ts';

interface StoredOutage {
  readonly result: OutageResult;
  readonly recording: OutageMeasurement;
  readonly folder: string;
}

/**
 * Reads a stored outage measurement and computes its result.
 * @param path The measurement's directory, or a file in that directory.
 * @returns undefined if the path is not an outage measurement
 */
export function readOutageMeasurement(path: string): StoredOutage | undefined {
  const folder = [resolve(path), dirname(resolve(path))].find((directory) =>
    statSync(join(directory, TRIES_FILE), { throwIfNoEntry: false })?.isFile(),
  );
  if (folder === undefined) return undefined;
  const file = join(folder, TRIES_FILE);
  try {
    const recording = JSON.parse(readTextFile(file, 'recording').text) as OutageMeasurement;
    return { result: computeOutageResult(recording, folder), recording, folder };
  } catch (error) {
    if (error instanceof FlatlineError) throw error;
    throw new FlatlineError('invalid-file', `this outage measurement is corrupt: ${getErrorMessage(error)}`, {
      where: file,
      fix: 'measure again with flatline outage',
    });
  }
}
