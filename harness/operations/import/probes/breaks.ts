/**
 * Decides what a *long gap* is, in which no link has a row: an outage of all links, or a *break* in which the
 * logger was off. Times are in microseconds.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, findMin } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { formatTruncatedList, pluralize } from '../../../base/util/text.ts';
import { HOUR } from '../../../base/util/units.ts';
import { mergeSpans, subtractSpans, type TimeSpan, totalSpanDuration } from '../../../trace/timeline.ts';
import type { ConversionJob, LogDescription } from '../define.ts';
import { findProbes, LOST, type ProbeColumns, sliceProbes } from './columns.ts';
import { isNumberedInLog } from './numbering.ts';
import type { PreparedRun } from './prepare.ts';
import type { ImportedObservation } from './write.ts';

/**
 * A long gap exceeds both of these. They are judgement calls: few outages last so long, and few restarts of a
 * logger matter that are shorter.
 */
const MIN_LONG_GAP_MS: Ms = HOUR;
const MIN_LONG_GAP_INTERVALS = 100;
/** A link that has no rows for more intervals than this is absent, and not just out of step. A judgement call. */
const MIN_ABSENT_INTERVALS = 3;

/** The rows of one observation. It spans the time from the first to the last. */
export interface ObservedRows extends TimeSpan {
  /** The long times without a row of this link, in order. */
  readonly holes: readonly Hole[];
  readonly hasFailures: boolean;
}

interface Hole extends TimeSpan {
  /** The index of the probe that ends the hole. */
  readonly row: number;
  /** Whether the link may have been down: it failed just before or after, or its numbers went on. */
  readonly suggestsOutage: boolean;
  /** Whether the sender restarted in the hole, which is then no gap between its heartbeats. */
  readonly hasRestart: boolean;
}

export function surveyRows(probes: ProbeColumns, interval: Ms, log: LogDescription): ObservedRows {
  const { time, latency, seq, incarnation } = probes;
  const minLength = computeMinLongGap(interval);
  const countSkipped = (row: number): number => (isNumberedInLog(log) ? seq[row]! - seq[row - 1]! - 1 : 0);
  const everAnswers = latency.some((delay) => delay !== LOST);
  const holes = [...findProbes(probes, (row) => time[row]! - time[row - 1]! > minLength)].flatMap((row) => {
    const length = time[row]! - time[row - 1]!;
    const hasRestart = incarnation[row] !== incarnation[row - 1];
    const wentOn = !hasRestart && 1000 * interval * countSkipped(row) > length / 2;
    // The logger's sequence numbers advanced during this gap, so it was running and the gap is no break.
    if (wentOn && log.numbering === 'logger') return [];
    const hasSkipped = !hasRestart && countSkipped(row) > MIN_LONG_GAP_INTERVALS;
    const hasFailed = hasSkipped || (everAnswers && (latency[row - 1] === LOST || latency[row] === LOST));
    return [
      { from: time[row - 1]!, until: time[row]!, row, suggestsOutage: wentOn || hasFailed, hasRestart },
    ];
  });
  const hasUnlistedFailures = log.numbering === 'logger' && seq.some((_, row) => countSkipped(row) > 0);
  return {
    from: time.reduce((min, at) => Math.min(min, at)),
    until: time.reduce(
      (max, at, row) => Math.max(max, at + (latency[row] === LOST ? 0 : latency[row]!)),
      time[0]!,
    ),
    holes,
    hasFailures: hasUnlistedFailures || latency.includes(LOST),
  };
}

function computeMinLongGap(interval: Ms): number {
  return 1000 * Math.max(MIN_LONG_GAP_MS, MIN_LONG_GAP_INTERVALS * interval);
}

/**
 * Returns the long gaps that the user has declared as breaks. Otherwise a gap is an outage, or stops the import if
 * the log suggests a break: it has rows of failures, but none beside the gap.
 * @param describeTime names a time of the log for a message
 */
export function findBreaks(
  observations: readonly ObservedRows[],
  interval: Ms,
  job: ConversionJob,
  log: LogDescription,
  describeTime: (time: number) => string,
): TimeSpan[] {
  const watched = mergeSpans(observations);
  const otherRows = Array.from(job.probes.otherRows.values(), (time) => ({ from: time, until: time + 1 }));
  const withRows = observations.flatMap((rows) => listTimesWithRows(rows));
  const holes = observations.flatMap((rows) => rows.holes.filter(({ hasRestart }) => !hasRestart));
  const gaps = subtractSpans(watched, mergeSpans([...withRows, ...otherRows])).filter(
    (gap) => gap.until - gap.from > computeMinLongGap(interval) && holes.some((hole) => overlaps(hole, gap)),
  );
  if (job.longGaps !== undefined) return job.longGaps === 'breaks' ? gaps : [];
  if (gaps.length === 0) return [];
  const logsFailures = observations.some(({ hasFailures }) => hasFailures);
  const suspicious = holes.filter(({ suggestsOutage }) => suggestsOutage);
  const mayHaveBreak = logsFailures && gaps.some((gap) => !suspicious.some((hole) => overlaps(hole, gap)));
  const longest = gaps.reduce((a, b) => (b.until - b.from > a.until - a.from ? b : a));
  const others = gaps.length > 1 ? `, and in ${pluralize(gaps.length - 1, 'shorter gap')}` : '';
  const problem = `no link has a row for ${formatDuration((longest.until - longest.from) / 1000)} from ${describeTime(longest.from)}${others}`;
  const mayBeClockChange =
    log.calendar?.hasLocalTimes && !job.timeZone && longest.until - longest.from < 2000 * HOUR;
  const zoneHint = mayBeClockChange ? '; if the clocks changed, pass --time-zone' : '';
  const doubt = mayHaveBreak ? 'and the log does not show why' : 'which is most of the log';
  if (mayHaveBreak || 2 * totalSpanDuration(gaps) > totalSpanDuration(watched))
    throw new FlatlineError('missing-value', `${problem}, ${doubt}`, {
      where: job.file,
      fix: `pass --long-gaps breaks if the logger was off, or --long-gaps outages if the links were down${zoneHint}`,
    });
  job.warn(`${problem}. That counts as an outage; if the logger was off, pass --long-gaps breaks${zoneHint}`);
  return [];
}

function listTimesWithRows({ from, until, holes }: ObservedRows): TimeSpan[] {
  const starts = [from, ...holes.map((hole) => hole.until)];
  // A single row must be a span too.
  return starts.map((start, i) => ({ from: start, until: Math.max(start + 1, holes[i]?.from ?? until) }));
}

function overlaps(a: TimeSpan, b: TimeSpan): boolean {
  return a.from < b.until && b.from < a.until;
}

export function* cutOutBreaks(
  whole: ImportedObservation,
  { holes }: ObservedRows,
  breaks: readonly TimeSpan[],
  interval: Ms,
): Generator<ImportedObservation> {
  const minAbsence = MIN_ABSENT_INTERVALS * 1000 * interval;
  let rest = whole;
  let row = 0;
  for (const hole of holes) {
    const within = breaks.filter((span) => overlaps(span, hole));
    if (within.length === 0) continue;
    // A link that falls silent well before the others, or comes back well after them, keeps that silence.
    const until = within[0]!.from - hole.from > minAbsence ? within[0]!.from : undefined;
    const from = hole.until - within.at(-1)!.until > minAbsence ? within.at(-1)!.until : undefined;
    yield { ...rest, probes: sliceProbes(whole.probes, row, hole.row), endsAtBreak: true, until };
    rest = { ...whole, startsAtBreak: true, from };
    row = hole.row;
  }
  yield { ...rest, probes: sliceProbes(whole.probes, row, whole.probes.time.length) };
}

/** A link without rows at the start or the end of the log was either down or not monitored. */
export function warnAboutAbsentLinks(
  { probes, warn }: ConversionJob,
  byLink: readonly (readonly PreparedRun[])[],
  period: Ms,
): void {
  const first = findMin(byLink.map((runs) => runs[0]!.from));
  const last = findMax([...byLink.map((runs) => runs.at(-1)!.until), ...probes.otherRows.values()]);
  const absences = byLink.flatMap((runs) =>
    Object.entries({ first: runs[0]!.from - first, last: last - runs.at(-1)!.until })
      .filter(([, length]) => length > MIN_ABSENT_INTERVALS * 1000 * period)
      .map(([part, length]) => `${runs[0]!.link.from} in the ${part} ${formatDuration(length / 1000)}`),
  );
  if (absences.length > 0)
    warn(
      `no heartbeats from ${formatTruncatedList(absences)}; the trace excludes this time, although it may have been an outage`,
    );
}
