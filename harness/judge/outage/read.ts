/** Reads what `flatline outage` has recorded, also if it was killed. */
import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { readText } from '../../base/util/files.ts';
import { TRIES_FILE } from '../../trace/outage/format.ts';
import { type OutageResult, outageResult, type StopwatchRecording } from './result.ts';

interface StoredOutage {
  readonly result: OutageResult;
  readonly recording: StopwatchRecording;
  readonly folder: string;
}

/**
 * @param named its folder, or a file in it
 * @returns undefined if it is something else
 */
export function readOutage(named: string): StoredOutage | undefined {
  const folder = [resolve(named), dirname(resolve(named))].find((one) =>
    statSync(join(one, TRIES_FILE), { throwIfNoEntry: false })?.isFile(),
  );
  if (folder === undefined) return undefined;
  const file = join(folder, TRIES_FILE);
  try {
    const recording = JSON.parse(readText(file, 'recording').text) as StopwatchRecording;
    return { result: outageResult(recording, folder), recording, folder };
  } catch (error) {
    if (error instanceof FlatlineError) throw error;
    throw new FlatlineError('invalid-file', `this outage measurement is corrupt: ${messageOf(error)}`, {
      where: file,
      fix: 'measure again with flatline outage',
    });
  }
}
