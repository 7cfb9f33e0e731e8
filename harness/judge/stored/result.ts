/** Reads the results of runs, also those of earlier versions. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { RESULT_SCHEMA, type Result } from '../../base/result.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { COPY_AGAIN, findResult, resultPlaces } from '../../trace/run-folder.ts';
import { rejectOtherOutput } from './other-output.ts';
import { withP99 } from './p99.ts';
import { recounted } from './recounted.ts';
import { canUpgrade, upgraded } from './upgrades.ts';

/** @param named the id, folder or result file of a run, or `latest` */
export function readResult(named: string, out: string): { result: Result; folder: string } {
  const found = findResult(named, out);
  rejectOtherOutput(found ?? named);
  if (found !== undefined) {
    const folder = resolve(found, '..');
    return { result: parseResult(readFileSync(found, 'utf8'), found), folder };
  }
  throw new FlatlineError('unknown-name', `unknown run "${named}"`, {
    where: `searched ${resultPlaces(named, out).slice(1).join(', ')}`,
    fix: 'pass a run id, a run directory, the path of a result.json, or latest',
  });
}

function parseResult(text: string, file: string): Result {
  const damaged = (problem: string): FlatlineError =>
    new FlatlineError('invalid-file', `invalid result: ${problem}`, { where: file, fix: COPY_AGAIN });
  let stored: Partial<Result> | null;
  try {
    stored = JSON.parse(text) as typeof stored;
  } catch (error) {
    throw damaged(messageOf(error));
  }
  const { schema = 'missing' } = stored ?? {};
  if (schema !== RESULT_SCHEMA && !canUpgrade(schema))
    throw new FlatlineError(
      'invalid-file',
      `cannot read this result: \`schema\` is ${schema}, expected ${RESULT_SCHEMA}`,
      { where: file, fix: 'use the flatline version that wrote it, or repeat the run' },
    );
  if (!Array.isArray(stored!.scenarios)) throw damaged('`scenarios` is missing');
  try {
    return recounted(withP99(upgraded(stored!) as Result));
  } catch (error) {
    throw damaged(`the file is incomplete (${messageOf(error)})`);
  }
}
