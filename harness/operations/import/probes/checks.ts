/** Refuses rows whose times cannot be those of one link's heartbeats. Times are in microseconds. */
import { median } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import type { ConversionJob } from '../define.ts';
import { findProbes, LOST, listSteps, lowerMedian, type ProbeColumns } from './columns.ts';

export const ROUND_TRIP_HINT =
  'if the times are round trips, keep only their column, without a header, and pass --from rtt. For probes on a schedule, add --conversion one-per-heartbeat and their --interval';

/** A single leap may be the seam of two files. */
const MIN_LEAPS = 2;
/** With longer gaps than this, shuffled rows can explain times that go up and down. A judgement call. */
const MAX_IMPOSSIBLE_GAP_MICROS = 1000;

/**
 * Throws if the times are probably round trips: they leap across half of their range, and lie close together.
 * @param probes in the order of the log
 */
export function requireRisingTimes({ time }: ProbeColumns, { file }: ConversionJob): void {
  const span = time.reduce((max, at) => Math.max(max, at)) - time.reduce((min, at) => Math.min(min, at));
  const leaps = listSteps(time).filter((step) => Math.abs(step) > span / 2).length;
  if (leaps < MIN_LEAPS || lowerMedian(listSteps(time.toSorted())) > MAX_IMPOSSIBLE_GAP_MICROS) return;
  throw new FlatlineError(
    'invalid-file',
    'the times go up and down, and would put heartbeats 1 ms apart or less',
    {
      where: file,
      fix: ROUND_TRIP_HINT,
    },
  );
}

/**
 * Throws if rows without numbers are not the periodic checks of one link.
 * @param probes sorted by time, with their duplicates
 * @returns a warning, if the rows may be of several links that always agree
 */
export function requireOneSchedule(probes: ProbeColumns, job: ConversionJob): string | undefined {
  if (listsOnlyStatusChanges(probes)) {
    const problem = 'the rows look like status changes, not periodic checks';
    if (job.ignoreUnread) return problem;
    throw new FlatlineError('unread-input', problem, {
      where: `${job.file}:${probes.line[0]}`,
      fix: 'log every check, or add --ignore-unread to count each row as one',
    });
  }
  const rounds = findRounds(probes);
  // An interval that is much shorter than a round says that one sender is checked several times in it.
  if (!rounds || 1000 * (job.interval ?? Number.NaN) < 0.75 * rounds.period) return undefined;
  const problem = 'the checks come in rounds, as if of several hosts';
  if (rounds.unevenRow === undefined)
    return rounds.areRepeats ? undefined : `${problem}, but count as one sender’s`;
  throw new FlatlineError('missing-value', `${problem}, which would hide each other's outages`, {
    where: `${job.file}:${probes.line[rounds.unevenRow]}`,
    fix: `name the host in every row; if all are of one host, pass --interval ${formatDuration(rounds.period / rounds.size / 1000)}`,
  });
}

/** In a list of incidents, more than this fraction of the rows change the status. A judgement call. */
const MIN_STATUS_FLIP_FRACTION = 0.7;
/** In such a list, the longest gap is over this many times the shortest. A judgement call. */
const MIN_IRREGULAR_GAP_RATIO = 5;

function listsOnlyStatusChanges(probes: ProbeColumns): boolean {
  const { time, latency } = probes;
  const flips = findProbes(
    probes,
    (row) => row > 0 && (latency[row] === LOST) !== (latency[row - 1] === LOST),
  );
  if (flips.length < 2 || flips.length <= MIN_STATUS_FLIP_FRACTION * (time.length - 1)) return false;
  const steps = listSteps(time).sort();
  return steps[0]! > 0 && steps.at(-1)! > MIN_IRREGULAR_GAP_RATIO * steps[0]!;
}

interface Rounds {
  readonly period: number;
  readonly size: number;
  /** Whether the rows of a round usually have one time, so that they may repeat one check. */
  readonly areRepeats: boolean;
  /** The first row that disagrees with its round, or whose round lacks a row. */
  readonly unevenRow: number | undefined;
}

/** A step is within a round if it is shorter than this fraction of the step before. A judgement call. */
const MAX_STEP_FRACTION = 0.2;
/** The checks come in rounds if more than this fraction of the long steps are followed by a short one. */
const MIN_ROUND_FRACTION = 0.6;

/** The checks of a loop over hosts come in rounds: a few close together, and a long pause. */
function findRounds({ time, latency }: ProbeColumns): Rounds | undefined {
  const starts: number[] = [];
  let longStep = 0;
  for (let row = 1; row < time.length; row++) {
    const step = time[row]! - time[row - 1]!;
    const isInRound = step < MAX_STEP_FRACTION * longStep || step === 0;
    if (!isInRound) starts.push(row);
    // After one long pause of the script, the usual steps must not all look short.
    longStep = isInRound ? longStep / 2 : step;
  }
  const sizes = starts.slice(1).map((start, i) => start - starts[i]!);
  if (sizes.filter((size) => size > 1).length <= Math.max(2, MIN_ROUND_FRACTION * sizes.length))
    return undefined;
  const size = median(sizes)!;
  const areRepeats = median(sizes.map((count, i) => time[starts[i]! + count - 1]! - time[starts[i]!]!)) === 0;
  const isStart = new Set([0, ...starts]);
  const disagreeing = latency.findIndex(
    (delay, row) => !isStart.has(row) && (delay === LOST) !== (latency[row - 1] === LOST),
  );
  const incomplete = areRepeats ? undefined : starts.find((_, i) => sizes[i]! < size);
  const period = lowerMedian(listSteps(Float64Array.from(starts, (start) => time[start]!)));
  return { period, size, areRepeats, unevenRow: disagreeing < 0 ? incomplete : disagreeing };
}
