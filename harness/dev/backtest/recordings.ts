/**
 * Backtests `flatline tune -d fixed` on recordings of real links. tune sees one half of a recording, and its
 * timeout is held to the gaps of the other half, which are counted here without tune's replay.
 */
import { createReadStream, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, extname, join } from 'node:path';
import { tuneFromTraces } from '../../app/api/tune.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { median } from '../../base/stats/arrays.ts';
import { poissonBounds } from '../../base/stats/intervals.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { HOUR, MINUTE } from '../../base/util/units.ts';
import { dropStaleHeartbeats } from '../../candidates/replay/fresh.ts';
import { importLog } from '../../operations/import/index.ts';
import { openTrace } from '../../trace/find.ts';
import type { Trace } from '../../trace/trace.ts';
import { writeTestTrace } from '../testing/traces.ts';
import { splitTraceInHalf } from './networks.ts';

/** How a timeout did on heartbeats that tune had not seen. */
export interface TimeoutScore {
  readonly timeout: Ms;
  readonly falsePositives: number;
  /** The number of false positives that the budget allows. */
  readonly allowed: number;
  /** Whether the false positives are significantly over the budget (Poisson, p < 0.05). */
  readonly isBroken: boolean;
  /** The mean detection time, divided by that of the shortest timeout that kept the budget in hindsight. */
  readonly slowdown: number;
}

/** The scores of one recording. A score is undefined if tune proved no timeout. */
export interface RecordingOutcome {
  /** The file's name without its extension. It starts with the source and an underscore. */
  readonly name: string;
  /** The score on the second half, of the timeout from the first. */
  readonly forwards: TimeoutScore | undefined;
  readonly backwards: TimeoutScore | undefined;
}

const RECORDING_EXTENSIONS = ['.fltrace', '.csv'];

/** Returns the paths of the recordings in a directory, and reports its other files. */
export function listRecordings(folder: string, report: (line: string) => void): string[] {
  const names = statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder).sort() : [];
  const { recordings = [], others = [] } = Object.groupBy(names, (name) =>
    RECORDING_EXTENSIONS.includes(extname(name).toLowerCase()) ? 'recordings' : 'others',
  );
  if (recordings.length === 0)
    throw new FlatlineError('missing-value', `found no recordings in ${folder}`, {
      where: 'flag --recordings',
      fix: 'pass a directory with a .fltrace or .csv file for each link',
    });
  for (const name of others) report(`skipping ${name}, which is neither a .fltrace nor a .csv file`);
  return recordings.map((name) => join(folder, name));
}

export async function backtestRecording(
  path: string,
  report: (line: string) => void,
  stop: AbortSignal,
): Promise<RecordingOutcome> {
  const name = basename(path, extname(path));
  const folder = mkdtempSync(join(tmpdir(), 'flatline-backtest-'));
  try {
    const imported = join(folder, 'whole.fltrace');
    const isLog = extname(path).toLowerCase() === '.csv';
    const request = { from: 'csv', out: imported, name, options: {} };
    if (isLog)
      await importLog(createReadStream(path), path, request, (line) => report(`${name}: ${line}`), stop);
    const [first, second] = splitRecording(openTrace(isLog ? imported : path), path);
    const hoursPerFalsePositive = chooseHoursPerFalsePositive(first.about.interval);
    const predict = async (seen: Trace, unseen: Trace, file: string): Promise<TimeoutScore | undefined> => {
      const trace = join(folder, file);
      writeTestTrace(trace, seen);
      const targets = [`false_positive_rate < ${1 / hoursPerFalsePositive}/h`];
      const tuned = await tuneFromTraces({ trace, targets, detectors: ['fixed'], jobs: 1, signal: stop });
      if (tuned.recommended === undefined) return undefined;
      const timeout = tuned.rows[tuned.recommended]!.point.params['timeout'] as Ms;
      return scoreTimeout(timeout, unseen, hoursPerFalsePositive);
    };
    const forwards = await predict(first, second, 'first.fltrace');
    const backwards = await predict(second, first, 'second.fltrace');
    return { name, forwards, backwards };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A false positive per hour is no useful budget for a link with only a few heartbeats per hour. */
function chooseHoursPerFalsePositive(interval: Ms): number {
  return interval > MINUTE ? 24 : 1;
}

function splitRecording({ about, trials }: Trace, path: string): [Trace, Trace] {
  const [observation, ...others] = trials.flatMap(({ observations }) => observations);
  const fresh = observation && dropStaleHeartbeats(observation);
  if (!fresh || others.length > 0 || fresh.starts.length !== 1)
    throw new FlatlineError(
      'conflicting-options',
      'the backtest needs one link whose sender never restarts',
      {
        where: path,
        fix: 'put each link into a file of its own',
      },
    );
  return splitTraceInHalf(observation.link, fresh, observation.until, about);
}

export function scoreTimeout(
  timeout: Ms,
  { about, trials }: Trace,
  hoursPerFalsePositive: number,
): TimeoutScore {
  const { at, sentAt } = trials[0]!.observations[0]!.heard;
  const gaps = Array.from(at.subarray(1), (time, i) => time - at[i]!).sort((a, b) => b - a);
  const falsePositives = gaps.filter((gap) => gap > timeout).length;
  const allowed = (at.at(-1)! - at[0]!) / HOUR / hoursPerFalsePositive;
  const delay = median(Array.from(at, (time, i) => time - sentAt[i]!))!;
  // On average, a crash comes half an interval after the last heartbeat was sent.
  const meanDetectionTime = (wait: Ms): Ms => delay + wait - about.interval / 2;
  const bestTimeout = gaps[Math.min(Math.floor(allowed), gaps.length - 1)]!;
  return {
    timeout,
    falsePositives,
    allowed,
    isBroken: poissonBounds(falsePositives, 0.95).low > allowed,
    slowdown: meanDetectionTime(timeout) / meanDetectionTime(bestTimeout),
  };
}
