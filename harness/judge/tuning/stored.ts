/** Reads what `flatline tune` stored. */
import { readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { findResult } from '../../trace/run-folder.ts';
import { CURVE_SCHEMA, type CurveResult, TUNE_SCHEMA, type TuneResult } from './result.ts';

const FILE = 'tune.json';
/** All results of flatline begin with it. */
const SCHEMA =
  /^\s*\{\s*"schema":\s*"(flatline-(?:curve|tune|advice|answer|history|prometheus|systems|tune-analytic)\/\d+)"/;

/**
 * The settings of all detectors on recordings; undefined if this is no result of `tune`.
 * @param named its file or folder, also one in `out`
 */
export function readCurves(named: string, out: string): Pick<CurveResult, 'flatline' | 'traces'> | undefined {
  const places = [resolve(named), resolve(named, FILE)];
  // a run may have the same name
  if (findResult(named, out) === undefined) places.push(join(resolve(out), named, FILE));
  const file = places.find((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
  if (file === undefined) return undefined;
  const text = readFileSync(file, 'utf8');
  const [, schema] = SCHEMA.exec(text) ?? [];
  if (schema === undefined) return undefined;
  if (schema !== CURVE_SCHEMA && schema !== TUNE_SCHEMA)
    throw new FlatlineError('unsupported', 'this tune result has no detector configurations', {
      where: file,
      fix: 'compare detectors on a trace, without --system: flatline tune week.fltrace',
    });
  try {
    const found = JSON.parse(text) as CurveResult | TuneResult;
    return { flatline: found.flatline, traces: 'traces' in found ? found.traces : [found.chosenOn] };
  } catch (error) {
    throw new FlatlineError('invalid-file', `invalid result: ${messageOf(error)}`, {
      where: file,
      fix: 'run flatline tune again',
    });
  }
}
