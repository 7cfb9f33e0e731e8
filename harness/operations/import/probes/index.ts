import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, findMin } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDate, formatDuration } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { totalSpanDuration } from '../../../trace/timeline.ts';
import type { TraceMetadata } from '../../../trace/trace.ts';
import { TraceWriter } from '../../../trace/write.ts';
import type { ConversionJob, LogDescription } from '../define.ts';
import { cutOutBreaks, findBreaks, surveyRows, warnAboutAbsentLinks } from './breaks.ts';
import { unknownIntervalError } from './interval.ts';
import { decideOnLatencies } from './latency.ts';
import { loadJoined, mapInterruptibly, prepareRuns } from './prepare.ts';
import { joinRuns } from './runs.ts';
import type { SenderSilence } from './silences.ts';
import { ObservationWriter, type OpenEndedOutage } from './write.ts';

export interface ImportSummary {
  readonly path: string;
  readonly heard: number;
  readonly lost: number;
  readonly links: number;
  /** The time from the first heartbeat sent to the last that arrived or was lost, without the `breaks`. */
  readonly duration: Ms;
  /** The mean time between heartbeats, or null if there was only one heartbeat. */
  readonly measuredInterval: Ms | null;
  /** Where the nominal interval comes from: `--interval`, the log, or the format's default. */
  readonly intervalFrom: 'option' | 'log' | 'default';
  /** The longest gaps between two heartbeats of a sender, longest first. */
  readonly silences: readonly SenderSilence[];
  /** The outages that include the start or the end of the log, so that their full length is unknown. */
  readonly openOutages: readonly OpenEndedOutage[];
  /** The long times without any row that the trace leaves out, because the logger was off. */
  readonly breaks: readonly { readonly from: Ms; readonly length: Ms }[];
  /** Set if the log may have latencies that the trace lacks, so that the real gaps may have been longer. */
  readonly mayOmitLatency?: true;
  readonly about: TraceMetadata;
}

/** The trace to write. Its `origin` names the log, and gets the method appended. */
interface TraceTarget extends Pick<TraceMetadata, 'name' | 'origin' | 'licence'> {
  readonly path: string;
}

/** The longest time span of a trace, slightly over a year. A log that spans more has a clock that jumped. */
const MAX_SPAN_MICROS = 2 ** 45;
/** A time outside these years has an arbitrary origin, such as the machine's boot. */
const MIN_UNIX_TIME_MS = Date.UTC(2001);
const MAX_UNIX_TIME_MS = Date.UTC(2100);

export async function writeProbesAsTrace(
  job: ConversionJob,
  log: LogDescription,
  { path, ...target }: TraceTarget,
  stop: AbortSignal,
): Promise<ImportSummary> {
  // 1. Account for what the format did not use.
  job.probes.labels.requireSeparateLinks(job.file);
  const { role, sendTimes, clock, mayOmitLatency, method } = decideOnLatencies(job, log);
  const unusedWarning = job.unused.account(job.ignoreUnread ?? false);
  if (unusedWarning) job.warn(unusedWarning);

  // 2. Give every probe its link, its number and its send time.
  const { runs, loggedInterval } = await prepareRuns(job, log, role, stop);
  const byLink = [...Map.groupBy(runs, ({ link }) => `${link.from}\n${link.to}`).values()];
  const { observations, bursts } =
    log.numbering === 'logger' ? joinRuns(byLink, job.warn) : { observations: runs.map((run) => [run]) };
  const intervalInLog = bursts?.interval ?? loggedInterval;
  const interval = job.interval ?? intervalInLog ?? log.defaultInterval;
  if (interval === undefined) throw unknownIntervalError(job);

  // 3. Find the time that was watched.
  const surveys = await mapInterruptibly(observations, stop, (joined) =>
    surveyRows(loadJoined(joined), interval, log),
  );
  const first = findMin(surveys.map(({ from }) => from));
  const last = findMax(surveys.map(({ until }) => until));
  requireSpanWithinLimit(last - first, job);
  const origin = log.keepsOrigin && first >= 0 && last <= MAX_SPAN_MICROS ? 0 : first;
  const start = Math.round(origin / 1000 + (log.calendar?.epoch ?? 0));
  const startedAt = start >= MIN_UNIX_TIME_MS && start < MAX_UNIX_TIME_MS ? start : undefined;
  const breaks = findBreaks(surveys, interval, job, log, (time) =>
    formatTraceTime((time - origin) / 1000, startedAt),
  );
  if (log.numbering !== 'arrivals') warnAboutAbsentLinks(job, byLink, bursts?.period ?? interval);

  // 4. Write the trace.
  const leftOut = totalSpanDuration(breaks) / 1000;
  const breakNote =
    breaks.length > 0 && `${pluralize(breaks.length, 'break')} of ${formatDuration(leftOut)} in all left out`;
  const about: TraceMetadata = {
    ...target,
    interval,
    sendTimes,
    clock: log.unrelatedClocks ? SHIFTED_CLOCK_DESCRIPTION : clock,
    origin: `${target.origin}: ${[log.method, method, breakNote].filter(Boolean).join('; ')}`,
    ...(startedAt !== undefined && { startedAt }),
  };
  const file = new TraceWriter(path, about);
  const writer = new ObservationWriter(file, origin, job.file);
  try {
    await mapInterruptibly(observations, stop, (joined, i) => {
      const isSameLink = (other: number): boolean =>
        observations[other]?.[0]?.link.from === joined[0]!.link.from && log.numbering === 'logger';
      const edges = { startsAtBreak: isSameLink(i - 1), endsAtBreak: isSameLink(i + 1) };
      const whole = { link: joined[0]!.link, probes: loadJoined(joined), ...edges };
      for (const part of cutOutBreaks(whole, surveys[i]!, breaks, interval))
        writer.write(part, log.numbering !== 'simulated');
    });
    const shift = origin / 1000;
    const truth = log.truth?.map((fault) => ({
      ...fault,
      from: fault.from - shift,
      until: fault.until - shift,
    }));
    if (truth) file.events({ truth });
    file.finish();
  } catch (error) {
    file.discard();
    throw error;
  }
  return {
    path,
    heard: writer.heard,
    lost: writer.lost,
    links: byLink.length,
    duration: (last - first) / 1000 - leftOut,
    measuredInterval: writer.meanInterval,
    intervalFrom: job.interval !== undefined ? 'option' : intervalInLog === undefined ? 'default' : 'log',
    silences: writer.silences.found,
    openOutages: writer.openOutages.sort((a, b) => b.length - a.length),
    breaks: breaks.map(({ from, until }) => ({
      from: (from - origin) / 1000,
      length: (until - from) / 1000,
    })),
    ...(mayOmitLatency && { mayOmitLatency }),
    about,
  };
}

const SHIFTED_CLOCK_DESCRIPTION =
  'the observer’s clock; each sender’s times are shifted so that its fastest heartbeat has zero delay; clock drift is not corrected';

/** Names a time of a trace by its date, if the trace has one. */
export function formatTraceTime(at: Ms, startedAt: number | undefined): string {
  return startedAt === undefined
    ? `${formatDuration(at)} after the start`
    : formatDate(startedAt + at, { seconds: true });
}

function requireSpanWithinLimit(span: number, { file }: ConversionJob): void {
  if (span <= MAX_SPAN_MICROS) return;
  const limit = formatDuration(MAX_SPAN_MICROS / 1000);
  throw new FlatlineError(
    'too-large',
    `the log spans ${formatDuration(span / 1000)}, but a trace can span at most ${limit}`,
    {
      where: file,
      fix: 'check the unit of the times; some formats accept --unit',
    },
  );
}
