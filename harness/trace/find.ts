/** Finds traces by file or run. */
import { existsSync, statSync } from 'node:fs';
import { FlatlineError } from '../base/util/errors.ts';
import { oneLine } from '../base/util/escape.ts';
import { PART } from './format.ts';
import { RecordingParts, readParts } from './parts.ts';
import { readTrace } from './read.ts';
import { runPlaces } from './run-folder.ts';
import { readScenarioTrace, tracesIn } from './run-traces.ts';
import type { Trace } from './trace.ts';

/**
 * Opens a `.fltrace` or `.part` file, the folder of a recording in parts, or the traces of all scenarios of a run.
 * @param name a path, the id of a run, or `latest`
 * @param out where runs are kept
 */
export function openTraces(name: string, out: string): Trace[] {
  return findTraces(name, out).map(openTrace);
}

/** Paths of traces, for callers that open one at a time. Takes what `openTraces` takes. */
export function findTraces(name: string, out: string): string[] {
  const places = runPlaces(name, out);
  for (const place of places) {
    const kind = statSync(place, { throwIfNoEntry: false });
    if (kind?.isFile()) return [place];
    if (kind?.isDirectory()) {
      const found = tracesIn(place);
      if (found.length > 0) return found;
      const { all, problem } = new RecordingParts(place);
      if (all.length > 0 || problem) return [place];
    }
  }
  const [path] = places as [string];
  if (existsSync(`${path}${PART}`)) {
    throw new FlatlineError('invalid-file', 'the trace is unfinished', {
      where: path,
      fix: `use ${name}${PART} to read what was written`,
    });
  }
  const fix = 'pass a trace file, a run or watch directory, a run id, or latest';
  if (existsSync(path))
    throw new FlatlineError('invalid-file', 'the directory contains no traces', { where: path, fix });
  throw new FlatlineError('unknown-name', `unknown trace "${oneLine(name)}"`, {
    where: `searched ${places.join(', ')}`,
    fix,
  });
}

/** @param path of a file, of a recording in parts, or of the trace of a run that was killed */
export function openTrace(path: string): Trace {
  const kind = statSync(path, { throwIfNoEntry: false });
  if (kind?.isDirectory()) return readParts(path);
  return kind ? readTrace(path) : readScenarioTrace(path);
}
