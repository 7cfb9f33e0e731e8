/** Recognises output of flatline that is not a run, so that an error can say what it is instead of calling it damaged. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FlatlineError } from '../../base/util/errors.ts';
import { shellQuoted } from '../../base/util/escape.ts';
import { SIGNATURE } from '../../trace/format.ts';
import { TRIES_FILE } from '../../trace/outage/format.ts';

/** Results begin with their schema. */
const SCHEMA = /^\s*\{\s*"schema":\s*"flatline-([a-z-]+)\/\d+"/;
const TUNE_SCHEMAS = [
  'curve',
  'tune',
  'advice',
  'answer',
  'history',
  'prometheus',
  'systems',
  'tune-analytic',
];
const HEAD_BYTES = 200;

/** @throws `invalid-file` if the path is a trace, or what `outage` or `tune` wrote */
export function rejectOtherOutput(path: string): void {
  const head = readHead(path);
  const [, schema = ''] = SCHEMA.exec(head) ?? [];
  const notARun = (what: string, fix: string): FlatlineError =>
    new FlatlineError('invalid-file', `this is ${what}, not a run`, { where: path, fix });
  // the last byte of the signature is the version of the format
  if (head.startsWith(SIGNATURE.subarray(0, -1).toString('latin1')))
    throw notARun('a trace', `evaluate detectors on it with: flatline tune ${shellQuoted(path)}`);
  if (schema === 'outage' || isFile(join(path, TRIES_FILE)))
    throw notARun(
      'a result of flatline outage',
      'report it without --figure and --serve, or compare it with another result of flatline outage',
    );
  if (TUNE_SCHEMAS.includes(schema) || isFile(join(path, 'tune.json')))
    throw notARun('a result of flatline tune', 'open the reports that flatline tune wrote to that directory');
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    // also if a part of the path is a file
    return false;
  }
}

function readHead(path: string): string {
  if (!isFile(path)) return '';
  const head = Buffer.alloc(HEAD_BYTES);
  const file = openSync(path, 'r');
  try {
    return head.toString('latin1', 0, readSync(file, head, 0, head.length, 0));
  } finally {
    closeSync(file);
  }
}
