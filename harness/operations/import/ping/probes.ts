/** Adds what the header and the summary of each run of ping say to its replies. Times are in microseconds. */
import type { Ms } from '../../../base/model/cluster.ts';
import { quoteInputLine } from '../../../base/unread.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { ImportJob, LogDescription } from '../define.ts';
import { ProbeSeries } from '../probes/collector.ts';
import type { PingRun, PingRunCollector } from './runs.ts';
import { findPingRunStarts, pingRunError, type ScheduledPingRun, schedulePingRuns } from './schedule.ts';
import { countsUnansweredAsLost } from './summary.ts';

export const DEFAULT_PING_INTERVAL_MS = 1000;

export function addPingRuns(job: ImportJob, log: PingRunCollector): LogDescription {
  const byHost = schedulePingRuns(job, log);
  const runs = byHost.flat();
  const isSingle = runs.length === 1;
  for (const ofHost of byHost) addRunsOfHost(job, ofHost, isSingle);
  reportPrefixes(job, log, isSingle);
  const incomplete = runs.filter((run) => countUnlistedReplies(run) > 0).length;
  if (incomplete > 0)
    job.warn(
      `the log has only the summary for replies of ${pluralize(incomplete, 'run')}, so these replies come first and take the mean round trip`,
    );
  const stamps = log.runs.flatMap((run) => (hasTimedReplies(run) ? [run.firstStamped!.stamp] : []));
  const sendTimes = stamps.length > 0 ? 'timestamps minus round trips' : 'those of ping’s schedule';
  const hasUnixTimes = log.runs.some(({ firstStamped }) => firstStamped?.stamp.writer === 'ping');
  return {
    numbering: 'logger',
    times: {
      kind: 'complete',
      role: 'arrived',
      sendTimes: stamps.some(({ resolution }) => resolution === 0) ? 'stamped' : 'scheduled',
    },
    clock: 'the clock of the host that ran ping; delays are round trips',
    method: `${isSingle ? '' : `${runs.length} runs, with one sender per host; `}send times are ${sendTimes}; requests without a reply are lost`,
    defaultInterval: DEFAULT_PING_INTERVAL_MS,
    calendar: hasUnixTimes ? undefined : log.clock.calendar,
    keepsOrigin: isSingle && stamps.length === 0 && !runs[0]!.stamp,
  };
}

function addRunsOfHost(job: ImportJob, runs: readonly ScheduledPingRun[], isSingle: boolean): void {
  const starts = findPingRunStarts(job, runs);
  if (!starts && runs.length > 1 && job.interval === undefined)
    throw pingRunError(
      job,
      runs[1]!.source,
      'a second run of ping starts here, but the runs have no times',
      'call date before each run, or give the time between two requests with --interval to join the runs end to end',
    );
  // Between runs with times, `--interval` may include the idle time.
  const givenInterval = starts && runs.length > 1 ? undefined : job.interval;
  let next: number | undefined;
  for (const [i, scheduled] of runs.entries()) {
    const { run, lowest, count } = scheduled;
    const series = job.probes.start(
      isSingle ? undefined : runs[0]!.host,
      undefined,
      run?.series ?? new ProbeSeries(job.scratch),
    );
    series.interval =
      (run && hasTimedReplies(run) ? undefined : givenInterval) ?? (run && getSummaryInterval(run));
    const step = 1000 * (series.interval ?? DEFAULT_PING_INTERVAL_MS);
    // Runs without times, or with the same time, such as the same minute, follow each other.
    const start = starts && starts[i] !== starts[i - 1] ? starts[i]! : (next ?? lowest * step);
    next = start + count * step;
    if (!run || !hasTimedReplies(run)) series.schedule = { seq: lowest, time: start };
    if (starts) job.probes.labels.add(runs, 'the text before the output of ping', run?.prefix ?? '', start);
    addUnlistedReplies(scheduled, series);
    // The first and the last request are lost, unless they have a reply.
    for (const seq of count > 0 ? [lowest, lowest + count - 1] : []) series.add({ isLost: true, seq });
  }
}

function getSummaryInterval({ summary }: PingRun): Ms | undefined {
  if (!summary?.total || summary.transmitted < 2) return undefined;
  return Number((summary.total / (summary.transmitted - 1)).toFixed(3));
}

/** The times on a run's lines do not say when each reply arrived if a script called `date` only once. */
function hasTimedReplies({ firstStamped: first, lastStamped: last }: PingRun): boolean {
  return first !== undefined && (first === last || first.stamp.at !== last!.stamp.at);
}

/** Counts the replies that only the summary has, as with `ping -q`. */
function countUnlistedReplies({ run, lowest }: ScheduledPingRun): number {
  // A single run without its header starts at its first line, so its summary also counts earlier replies.
  const earlier = Math.max(0, lowest - 1);
  return Math.max(0, (run?.summary?.received ?? 0) - (run?.replies ?? 0) - earlier);
}

/** Gives those replies to the requests that have no line, and first to the ends, where lines are most often missing. */
function addUnlistedReplies(scheduled: ScheduledPingRun, series: ProbeSeries): void {
  const { run, lowest, count } = scheduled;
  const unlisted = countUnlistedReplies(scheduled);
  if (!run?.summary || unlisted === 0) return;
  const answered = new Set(series.load().seq);
  const lost = countsUnansweredAsLost(run, run.summary) ? run.unanswered : undefined;
  const open = Array.from({ length: count }, (_, i) => lowest + i).filter(
    (seq) => !answered.has(seq) && !lost?.has(seq),
  );
  const isInside = (seq: number): number => Number(seq > run.lowest && seq < run.highest);
  for (const seq of open.sort((a, b) => isInside(a) - isInside(b)).slice(0, unlisted))
    series.add({ isLost: false, seq, latency: run.meanRoundTrip });
}

/** Text that varies may name another source, whose runs must not be merged with the others. */
function reportPrefixes(job: ImportJob, log: PingRunCollector, isSingle: boolean): void {
  const { firstPrefixed, firstOtherPrefix } = log;
  if (firstOtherPrefix && !isSingle && !job.ignoreUnread)
    throw pingRunError(
      job,
      firstOtherPrefix,
      'the text before the output of ping is not a time, and differs from line to line',
      'write the time with date -Is, keep one source per file, or add --ignore-unread to ignore that text',
    );
  if (firstPrefixed)
    job.warn(
      `ignored the text before the output of ping, as in line ${firstPrefixed.line}: ${quoteInputLine(firstPrefixed.text)}`,
    );
}
