/** Pools the traces of several scenarios into one trace, so that one recommendation covers them all. */
import { basename, parse, relative } from 'node:path';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { UNFINISHED_SUFFIX } from '../../trace/format.ts';
import { listHeartbeatTrials, listTrialsAtTraceInterval } from '../../trace/model-heartbeats.ts';
import { countHeartbeats, type Trace, type Trial } from '../../trace/trace.ts';

export interface OpenedTraceFile {
  readonly path: string;
  readonly trace: Trace;
}

interface PooledTrial extends Trial {
  readonly pooledFrom: string;
}

/** Returns the scenario from which a trial was pooled, or undefined if its trace was not pooled. */
export function getPooledScenario(trial: Trial | PooledTrial): string | undefined {
  return 'pooledFrom' in trial ? trial.pooledFrom : undefined;
}

export function countPooledScenarios({ trials }: Trace): number {
  return new Set(trials.map(getPooledScenario)).size;
}

/** Returns one trace with the trials of all files. Throws unless they are scenarios that ran alike. */
export function poolScenarioTraces(files: readonly OpenedTraceFile[]): Trace {
  const first = files[0]!.trace;
  if (files.length === 1) return first;
  if (!first.run || files.some(({ trace }) => !trace.run))
    throw new FlatlineError(
      'missing-value',
      `a recommendation needs a single trace, but found ${files.length}`,
      {
        fix: 'pass one .fltrace file, or only the traces of runs',
      },
    );
  rejectRepeatedScenarios(files);
  rejectUnlikeScenarios(files);
  const traces = files.map(({ trace }) => trace);
  const damaged = traces.flatMap((trace) => trace.damaged ?? []);
  // The pooled trials are reordered, so their times have no date.
  const { startedAt: _, ...about } = first.about;
  return {
    about: {
      ...about,
      name: `${files.map(getScenarioId).join(', ')} (pooled)`,
      origin: traces.map((trace) => trace.about.origin).join('; '),
    },
    run: { ...first.run, candidates: traces.flatMap(({ run }) => run?.candidates ?? []) },
    trials: interleaveTrials(files),
    unfinished: traces.some(({ unfinished }) => unfinished),
    ...(damaged.length > 0 && { damaged }),
  };
}

function getScenarioId({ path }: OpenedTraceFile): string {
  return parse(basename(path, UNFINISHED_SUFFIX)).name;
}

/** Throws if a scenario occurs twice with one seed, because the same heartbeats would select and test. */
export function rejectRepeatedScenarios(files: readonly OpenedTraceFile[]): void {
  const seen = new Set<string>();
  for (const file of files) {
    const { run, about } = file.trace;
    const id = getScenarioId(file);
    const key = JSON.stringify([id, about.seed, about.interval, run?.cluster]);
    if (seen.has(key))
      throw new FlatlineError('conflicting-options', `the scenario ${id} is given twice with the same seed`, {
        where: file.path,
        fix: 'pass it once, or run it again with another --seed',
      });
    seen.add(key);
  }
}

/**
 * Throws unless all scenarios can be replayed together. A configuration suits one heartbeat interval, and
 * hours of simulation would outweigh the minutes of a live run.
 */
function rejectUnlikeScenarios(files: readonly OpenedTraceFile[]): void {
  const replayable = files.filter(({ trace }) => !trace.about.clocksOff);
  const groups = Map.groupBy(
    replayable,
    ({ trace: { run, about } }) => `${run?.cluster}, every ${formatDurationExact(about.interval)}`,
  );
  // If all scenarios have clock faults, the replay reports that.
  if (groups.size === 0 || (groups.size === 1 && replayable.length === files.length)) return;
  const choices = [...groups].map(
    ([label, group]) => `\n    ${label}: ${group.map(formatTraceArgument).join(' ')}`,
  );
  throw new FlatlineError(
    'not-comparable',
    groups.size > 1
      ? 'a recommendation needs scenarios with one heartbeat interval, either all live or all simulated'
      : 'some of these scenarios have clock faults, which cannot be replayed',
    { fix: `pass the traces of one line instead:${choices.join('')}` },
  );
}

function formatTraceArgument({ path, trace }: OpenedTraceFile): string {
  const suffix = trace.unfinished && !path.endsWith(UNFINISHED_SUFFIX) ? UNFINISHED_SUFFIX : '';
  return quoteShellArgument(relative('.', `${path}${suffix}`));
}

/**
 * Spreads the trials of each scenario evenly over the time axis, so that both halves have the same mix. Among
 * trials at the same position, the smallest lies farthest from the middle, because the halves are divided
 * only to the nearest block of time.
 */
function interleaveTrials(files: readonly OpenedTraceFile[]): PooledTrial[] {
  const placed = files.flatMap((file) => {
    const { trace } = file;
    const trials = listTrialsAtTraceInterval({ about: trace.about, trials: listHeartbeatTrials(trace) });
    const size = countHeartbeats({ trials }).heard;
    const pooledFrom = getScenarioId(file);
    return trials.map((trial, i) => {
      const position = (i + 0.5) / trials.length;
      return { trial: { ...trial, pooledFrom }, position, tieBreak: position < 0.5 ? size : -size };
    });
  });
  return placed.sort((a, b) => a.position - b.position || a.tieBreak - b.tieBreak).map(({ trial }) => trial);
}
