/**
 * Handles the hour that local times repeat when daylight saving time ends. Only the order of a link's rows can
 * tell its two passes apart. Times are in microseconds.
 */
import { sumBy } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { HOUR, MINUTE } from '../../../base/util/units.ts';
import type { ConversionJob, LogCalendar } from '../define.ts';
import { filterProbes, findProbes, listSteps, lowerMedian, type ProbeColumns } from './columns.ts';

/** Rows may be written this much too late without being out of order. A judgement call. */
const MAX_LATENESS_MICROS = 1000 * MINUTE;
/** A repeated hour makes time fall by an hour, less the gap at the change. These limits are judgement calls. */
const MIN_HOUR_FALL_MICROS = 30 * 1000 * MINUTE;
const MAX_HOUR_FALL_MICROS = 61 * 1000 * MINUTE;
/** Rows that are out of order more often than this come in no order, and show no change of the clock. */
const MAX_FALLS = 2;
const MAX_FALL_FRACTION = 0.01;
/** A sorted log has twice the usual number of rows in the repeated hour. This is halfway between the two. */
const MIN_DOUBLED_RATIO = 1.5;

/**
 * Moves each time in a repeated hour to its pass. Throws if an hour repeats that the time zone does not explain.
 * @param probes in the order of the log
 * @returns a warning, if the log is in order except for a few rows
 */
export function resolveRepeatedHours(
  probes: ProbeColumns,
  { file, timeZone }: ConversionJob,
  { epoch, hasLocalTimes }: LogCalendar,
): string | undefined {
  const rows = findProbes(probes, (row) => !Number.isNaN(probes.time[row]));
  const { time: times } = filterProbes(probes, (row) => !Number.isNaN(probes.time[row]));
  const isNewestFirst = sumBy(listSteps(times), Math.sign) < 0;
  const ordered = isNewestFirst ? times.toReversed() : times;
  if (isNewestFirst) rows.reverse();
  if (timeZone !== undefined && hasLocalTimes && rows.length > 0) {
    for (const change of listBackwardChanges(timeZone, ordered, epoch))
      splitRepeatedHour(ordered, change, file);
    for (const [i, row] of rows.entries()) probes.time[row] = ordered[i]!;
  }
  const falls = findFalls(ordered);
  if (falls.length === 0 || falls.length > Math.max(MAX_FALLS, MAX_FALL_FRACTION * rows.length))
    return undefined;
  const repeat = falls.find((i) => {
    const fall = ordered[i - 1]! - ordered[i]!;
    const isLateRow = ordered[i + 1]! > ordered[i - 1]!;
    return fall >= MIN_HOUR_FALL_MICROS && fall <= MAX_HOUR_FALL_MICROS && !isLateRow;
  });
  if (repeat === undefined || !hasLocalTimes)
    return `the time goes backwards at line ${probes.line[rows[falls[0]!]!]}, so the rows were sorted`;
  const cause = timeZone ? `, although the clocks of ${timeZone} did not change then` : '';
  throw new FlatlineError('missing-value', `the local times repeat about an hour${cause}`, {
    where: `${file}:${probes.line[rows[repeat]!]}`,
    fix: 'name their zone, as in --time-zone Europe/Berlin, or pass --time-zone UTC if the rows are only out of order',
  });
}

function findFalls(times: Float64Array): number[] {
  const falls: number[] = [];
  for (let i = 1; i < times.length; i++) if (times[i]! < times[i - 1]! - MAX_LATENESS_MICROS) falls.push(i);
  return falls;
}

/** The moment `at` which the clocks went back `by` some time. */
interface ClockChange {
  readonly at: number;
  readonly by: number;
}

function* listBackwardChanges(timeZone: string, times: Float64Array, epoch: number): Generator<ClockChange> {
  const toUnixMs = (time: number): number => Math.round(time / 1000 + epoch);
  const last = toUnixMs(times.reduce((max, time) => Math.max(max, time))) + HOUR;
  const first = toUnixMs(times.reduce((min, time) => Math.min(min, time))) - HOUR;
  let before = Temporal.Instant.fromEpochMilliseconds(first).toZonedDateTimeISO(timeZone);
  for (let next = before.getTimeZoneTransition('next'); next && next.epochMilliseconds <= last;) {
    const by = (before.offsetNanoseconds - next.offsetNanoseconds) / 1000;
    if (by > 0) yield { at: 1000 * (next.epochMilliseconds - epoch), by };
    before = next;
    next = before.getTimeZoneTransition('next');
  }
}

/**
 * Puts the times after the clock's fall into the second pass. If they never fall, the link was silent for one
 * of the two hours, which is added to its longest gap there.
 * @param times oldest first, with either reading of each ambiguous time
 */
function splitRepeatedHour(times: Float64Array, { at, by }: ClockChange, file: string): void {
  const rows = [...times.keys().filter((i) => Math.abs(times[i]! - at + 0.5) < by)];
  if (rows.length === 0) return;
  const firstPass = Float64Array.from(rows, (i) => (times[i]! < at ? times[i]! : times[i]! - by));
  const before = times[rows[0]! - 1] ?? Number.NEGATIVE_INFINITY;
  const after = (times[rows.at(-1)! + 1] ?? Number.POSITIVE_INFINITY) - by;
  const steps = listSteps(Float64Array.from([before, ...firstPass, after]));
  const falls = findFalls(firstPass);
  const usualCount =
    1 + by / lowerMedian(listSteps(times.filter((time) => Math.abs(time - at + 0.5) > by)).map(Math.abs));
  const isSorted = falls.length === 0 && rows.length > MIN_DOUBLED_RATIO * usualCount;
  if (isSorted || falls.length > 1 || rows.at(-1)! - rows[0]! >= rows.length)
    throw new FlatlineError(
      'invalid-file',
      'the order of the rows does not tell the two passes of a repeated hour apart',
      {
        where: file,
        fix: 'export the times in UTC, or with their offset',
      },
    );
  if (falls.length === 0 && rows.length === times.length) return;
  // A link that is probed once an hour shows the change as two equal times.
  const tie = rows.length === 2 && steps[1] === 0 ? 1 : undefined;
  const split = falls[0] ?? tie ?? steps.indexOf(steps.reduce((max, step) => Math.max(max, step)));
  for (const [k, i] of rows.entries()) times[i] = firstPass[k]! + (k < split ? 0 : by);
}
