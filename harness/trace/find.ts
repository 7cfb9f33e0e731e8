/** Finds traces by file or run. */
import { existsSync, statSync } from 'node:fs';
import { FlatlineError } from '../base/util/errors.ts';
import { oneLine } from '../base/util/text.ts';
import { PART } from './format.ts';
import { RecordingParts, readParts } from './parts.ts';
import { readTrace } from './read.ts';
import { runPlaces } from './run-folder.ts';
import { readScenarioTrace, tracesIn } from './run-traces.ts';
import type { Trace } from './trace.ts';

/** So many heartbeats of a large recording are unpacked at once, for one pass after the other. They take 160 MB. */
export const TOGETHER = 8_000_000;

/**
 * For one pass after the other over the heartbeats: a large recording stays compressed. Opens a `.fltrace` or `.part` file, the folder of a
 * recording in parts, or the traces of all scenarios of a run.
 * @param name a path, the id of a run, or `latest`
 * @param out where runs are kept
 */
export function openTraces(name: string, out: string): Trace[] {
  return findTraces(name, out).map((path) => openTrace(path, TOGETHER));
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
  const fix = 'pass a trace file, the folder of a run or of flatline watch, the id of a run, or latest';
  if (existsSync(path))
    throw new FlatlineError('invalid-file', 'the folder has no traces', { where: path, fix });
  throw new FlatlineError('unknown-name', `unknown trace "${oneLine(name)}"`, {
    where: `searched ${places.join(', ')}`,
    fix,
  });
}

/**
 * @param path of a file, of a recording in parts, or of the trace of a run that was killed
 * @param together see `readTrace`
 */
export function openTrace(path: string, together?: number): Trace {
  const kind = statSync(path, { throwIfNoEntry: false });
  if (kind?.isDirectory()) return readParts(path, TOGETHER);
  return kind ? readTrace(path, together) : readScenarioTrace(path);
}
