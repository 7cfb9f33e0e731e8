/** The registry of export formats, and the functions that filter and export a trace. */

import { existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Link, linkName } from '../../base/model/cluster.ts';
import { FlatlineError, writeFailedError } from '../../base/util/errors.ts';
import { ensureFolder } from '../../base/util/files.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { listObservations, type Trace } from '../trace.ts';
import { isRecordedTrial } from '../trial.ts';
import csv from './csv.ts';
import { type ExportFormat, getExportedTrialNumber } from './define.ts';
import fltrace from './fltrace.ts';
import npy from './npy.ts';
import parquet from './parquet.ts';

export const exportFormats = { fltrace, csv, parquet, npy } satisfies Record<string, ExportFormat>;

export type ExportFormatName = keyof typeof exportFormats;

/**
 * The suffix of an export in progress. No trace uses it, so an existing file with this suffix was left by a
 * killed export and is safe to remove.
 */
const TEMPORARY_SUFFIX = '.exporting';

/**
 * Exports a trace to `path`. The output is written under a temporary name and then renamed, so the export is
 * either complete or absent.
 * @param force Whether to replace an existing file, or a directory that contains only an earlier export.
 */
export async function exportTrace(
  trace: Trace,
  format: ExportFormat,
  path: string,
  { force, stop }: { readonly force: boolean; readonly stop: AbortSignal },
): Promise<void> {
  requireReplaceablePath(path, format, force);
  const temporary = `${path}${TEMPORARY_SUFFIX}`;
  const removeTemporary = (): void => {
    // `rmSync` throws if a parent in the path is a regular file.
    if (existsSync(temporary)) rmSync(temporary, { recursive: true, force: true });
  };
  removeTemporary();
  try {
    ensureFolder(dirname(path));
    await format.write(trace, temporary, stop);
    rmSync(path, { recursive: true, force: true });
    renameSync(temporary, path);
  } catch (error) {
    removeTemporary();
    if (error instanceof FlatlineError || (error as Error).name === 'AbortError') throw error;
    throw writeFailedError('cannot export the trace', error, path, 'choose a writable directory with --out');
  }
}

/** Returns a copy of the trace that contains only the named link. Throws if the trace has no such link. */
export function filterTraceToLink(trace: Trace, name: string): Trace {
  const linkNames = [...new Set(listObservations(trace).map(({ link }) => linkName(link)))];
  const isSelectedLink = ({ link }: { readonly link: Link }): boolean => linkName(link) === name;
  if (linkNames.includes(name)) {
    const trials = trace.trials.map((trial) => ({
      ...trial,
      observations: trial.observations.filter(isSelectedLink),
      ...(isRecordedTrial(trial) && { unheard: trial.unheard.filter(isSelectedLink) }),
    }));
    return { ...trace, trials };
  }
  throw new FlatlineError('unknown-name', `unknown link "${name}"${didYouMean(name, linkNames)}`, {
    where: 'flag --link',
    fix: `use one of ${linkNames.slice(0, 12).join(', ')}${linkNames.length > 12 ? ' …' : ''}`,
  });
}

/** Returns a copy of the trace that contains only the trial with this 1-based number. */
export function filterTraceToTrial(trace: Trace, number: number): Trace {
  const trials = trace.trials.filter((trial, i) => getExportedTrialNumber(trace, trial, i) === number);
  if (trials.length > 0) return { ...trace, trials };
  const trialNumbers = trace.trials.map((trial, i) => getExportedTrialNumber(trace, trial, i));
  throw new FlatlineError('unknown-name', `the trace has no trial ${number}`, {
    where: 'flag --trial',
    fix: `use a number from ${trialNumbers[0]} to ${trialNumbers.at(-1)}`,
  });
}

function requireReplaceablePath(path: string, { folder, ending }: ExportFormat, force: boolean): void {
  const existing = statSync(path, { throwIfNoEntry: false });
  if (!existing) return;
  const where = resolve(path);
  if (existing.isDirectory() && !(folder && isExportFolder(path))) {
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

/** Returns whether a directory contains nothing but an export. No other directory is ever removed. */
function isExportFolder(folder: string): boolean {
  const names = readdirSync(folder, { recursive: true }).map(String);
  return (
    existsSync(join(folder, 'about.json')) &&
    names.every(
      (name) => name === 'about.json' || name.endsWith('.npy') || statSync(join(folder, name)).isDirectory(),
    )
  );
}
