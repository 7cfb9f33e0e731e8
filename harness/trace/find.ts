/** Resolves a file path, directory or run id to traces. */

import { existsSync, statSync } from 'node:fs';
import { FlatlineError } from '../base/util/errors.ts';
import { escapeToSingleLine } from '../base/util/escape.ts';
import { UNFINISHED_SUFFIX } from './format.ts';
import { withModelOrigin } from './model-heartbeats.ts';
import { readTraceParts, TracePartsFolder } from './parts.ts';
import { readTrace } from './read.ts';
import { listRunSearchPaths } from './run-folder.ts';
import { listRunTraces, readScenarioTrace } from './run-traces.ts';
import type { Trace } from './trace.ts';

/**
 * Opens a `.fltrace` or `.part` file, a directory of consecutive trace files, or the traces of all scenarios
 * of a run.
 * @param name a path, a run id, or `latest`
 * @param out the output directory that contains the runs
 */
export function openTraces(name: string, out: string): Trace[] {
  return resolveTracePaths(name, out).map(openTrace);
}

/** Like `openTraces`, but returns only the paths, for callers that open one trace at a time. */
export function resolveTracePaths(name: string, out: string): string[] {
  const searchPaths = listRunSearchPaths(name, out);
  for (const searchPath of searchPaths) {
    const stats = statSync(searchPath, { throwIfNoEntry: false });
    if (stats?.isFile()) return [searchPath];
    if (stats?.isDirectory()) {
      const runTraces = listRunTraces(searchPath);
      if (runTraces.length > 0) return runTraces;
      const { all: parts, problem } = new TracePartsFolder(searchPath);
      if (parts.length > 0 || problem) return [searchPath];
    }
  }
  const [path] = searchPaths as [string];
  if (existsSync(`${path}${UNFINISHED_SUFFIX}`)) {
    throw new FlatlineError('invalid-file', 'the trace is unfinished', {
      where: path,
      fix: `use ${name}${UNFINISHED_SUFFIX} to read what was written`,
    });
  }
  const fix = 'pass a trace file, a run or watch directory, a run id, or latest';
  if (existsSync(path))
    throw new FlatlineError('invalid-file', 'the directory contains no traces', { where: path, fix });
  throw new FlatlineError('unknown-name', `unknown trace "${escapeToSingleLine(name)}"`, {
    where: `searched ${searchPaths.join(', ')}`,
    fix,
  });
}

/** Reads a trace file, a directory of consecutive trace files, or the unfinished trace of a killed run. */
export function openTrace(path: string): Trace {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) return readTraceParts(path);
  const trace = stats ? readTrace(path) : readScenarioTrace(path);
  return { ...trace, about: withModelOrigin(trace.about, trace.run) };
}
