/** The export formats, and the export of a trace. */

import { existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Link, linkName } from '../../base/model.ts';
import { FlatlineError, writeFailed } from '../../base/util/errors.ts';
import { makeFolder } from '../../base/util/files.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { observationsIn, type Trace } from '../trace.ts';
import { isRecorded } from '../trial.ts';
import csv from './csv.ts';
import { type ExportFormat, trialNumber } from './define.ts';
import fltrace from './fltrace.ts';
import npy from './npy.ts';
import parquet from './parquet.ts';

export const exportFormats = { fltrace, csv, parquet, npy } satisfies Record<string, ExportFormat>;

export type ExportName = keyof typeof exportFormats;

/** No trace has this ending, so whatever has it is left over from an export that was killed. */
const TEMPORARY = '.exporting';

/**
 * Writes under a temporary name first, so that the export is complete or absent.
 * @param force replaces an existing file, or a folder that holds an export and nothing else
 */
export async function exportTrace(
  trace: Trace,
  format: ExportFormat,
  path: string,
  { force, stop }: { readonly force: boolean; readonly stop: AbortSignal },
): Promise<void> {
  checkPath(path, format, force);
  const temporary = `${path}${TEMPORARY}`;
  const removeTemporary = (): void => {
    // rmSync throws if a part of the path is a file
    if (existsSync(temporary)) rmSync(temporary, { recursive: true, force: true });
  };
  removeTemporary();
  try {
    makeFolder(dirname(path));
    await format.write(trace, temporary, stop);
    rmSync(path, { recursive: true, force: true });
    renameSync(temporary, path);
  } catch (error) {
    removeTemporary();
    if (error instanceof FlatlineError || (error as Error).name === 'AbortError') throw error;
    throw writeFailed('cannot export the trace', error, path, 'choose a writable directory with --out');
  }
}

/** Reduces a trace to one link. */
export function onlyLink(trace: Trace, name: string): Trace {
  const known = [...new Set(observationsIn(trace).map(({ link }) => linkName(link)))];
  const isMeant = ({ link }: { readonly link: Link }): boolean => linkName(link) === name;
  if (known.includes(name)) {
    const trials = trace.trials.map((trial) => ({
      ...trial,
      observations: trial.observations.filter(isMeant),
      ...(isRecorded(trial) && { unheard: trial.unheard.filter(isMeant) }),
    }));
    return { ...trace, trials };
  }
  throw new FlatlineError('unknown-name', `unknown link "${name}"${didYouMean(name, known)}`, {
    where: 'flag --link',
    fix: `use one of ${known.slice(0, 12).join(', ')}${known.length > 12 ? ' …' : ''}`,
  });
}

/** Reduces a trace to one trial. @param number from 1 */
export function onlyTrial(trace: Trace, number: number): Trace {
  const trials = trace.trials.filter((trial, i) => trialNumber(trial, i) === number);
  if (trials.length > 0) return { ...trace, trials };
  const known = trace.trials.map(trialNumber);
  throw new FlatlineError('unknown-name', `the trace has no trial ${number}`, {
    where: 'flag --trial',
    fix: `use a number from ${known[0]} to ${known.at(-1)}`,
  });
}

function checkPath(path: string, { folder, ending }: ExportFormat, force: boolean): void {
  const existing = statSync(path, { throwIfNoEntry: false });
  if (!existing) return;
  const where = resolve(path);
  if (existing.isDirectory() && !(folder && isExport(path))) {
    throw new FlatlineError('file-exists', 'this directory already exists and is not an export', {
      where,
      fix: `choose a path that ends in ${ending}`,
    });
  }
  if (!force)
    throw new FlatlineError('file-exists', 'the export already exists', {
      where,
      fix: 'overwrite it with --force, or choose another path with --out',
    });
}

/** Whether a folder holds nothing but an export. Only such a folder is ever removed. */
function isExport(folder: string): boolean {
  const names = readdirSync(folder, { recursive: true }).map(String);
  return (
    existsSync(join(folder, 'about.json')) &&
    names.every(
      (name) => name === 'about.json' || name.endsWith('.npy') || statSync(join(folder, name)).isDirectory(),
    )
  );
}
