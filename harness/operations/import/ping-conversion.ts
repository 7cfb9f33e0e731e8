/** Turns the runs of ping in a log into heartbeats, with one sender per host. Times are in microseconds. */

import type { Ms } from '../../base/model/cluster.ts';
import { median, sum } from '../../base/stats/arrays.ts';
import { quoteInputLine } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import type { ImportJob } from './define.ts';
import { warnAboutAbsentSenders } from './outages.ts';
import { findPingBursts, measurePingBreak, type PingBursts, type PingRunExtent } from './ping-breaks.ts';
import type { PingRun, PingRunCollector } from './ping-runs.ts';
import { findPingRunStarts, pingRunError, type ScheduledPingRun, schedulePingRuns } from './ping-schedule.ts';
import { countsUnansweredAsLost } from './ping-summary.ts';
import { DEFAULT_SENDER_NAME, type LogConversionMetadata } from './rows.ts';
import { addLostHeartbeatsBetween, type HeartbeatSendSlot, inferNominalInterval } from './schedule.ts';

export const DEFAULT_PING_INTERVAL_MS = 1000;
const ONE_SECOND = 1_000_000;
const CLOCK = 'the clock of the host that ran ping; delays are round trips';
/**
 * Times in whole seconds or minutes give the interval of a run only if it lasts this many of their steps. The
 * value keeps the error within 10%.
 */
const MIN_MEASURED_STEPS = 10;

/** A run with its place in the trace. */
interface PlacedRun extends ScheduledPingRun {
  readonly peer: number;
  /** Adding this to ping's sequence number gives the one in the trace. */
  readonly seqOffset: number;
  /** The send time of the first request, unless the replies have their own times. */
  readonly start: number;
  /** The time between two requests, in ms. */
  readonly interval: Ms;
  /** The time since the previous run of the same host. */
  readonly period: number | undefined;
  /** The replies that only the summary counts, as with `ping -q`, and that no request has got yet. */
  unlisted: number;
  first?: HeartbeatSendSlot;
  last?: HeartbeatSendSlot;
}

export async function convertPingRuns(job: ImportJob, log: PingRunCollector): Promise<LogConversionMetadata> {
  const byHost = schedulePingRuns(job, log);
  if (byHost.length > 1 && job.peer !== undefined)
    throw new FlatlineError('unsupported', 'the log names several hosts', {
      where: 'flag --peer',
      fix: 'remove --peer',
    });
  const isSingle = byHost.flat().length === 1;
  const placedByHost = byHost.map((runs) => placeRuns(job, runs, isSingle));
  const bursts = findPingBursts(placedByHost.flat(), listPeriods(placedByHost.flat()));
  const placed = bursts ? placedByHost.flat() : splitAtBreaks(job, placedByHost);
  reportPrefixes(job, log, isSingle);
  const jump = log.runs.find(({ clockJump }) => clockJump)?.clockJump;
  if (jump) job.warn(`the time jumps at line ${jump.line}, so the requests of that run keep ping’s schedule`);
  const incomplete = placed.filter(({ unlisted }) => unlisted > 0).length;
  if (incomplete > 0)
    job.warn(
      `the log has only the summary for replies of ${pluralize(incomplete, 'run')}, so these replies come first and take the mean round trip`,
    );
  await addReplies(job, log, placed);
  return isSingle ? finishSingleRun(job, log, placed[0]!) : finishRepeatedRuns(job, log, placed, bursts);
}

function placeRuns(job: ImportJob, runs: readonly ScheduledPingRun[], isSingle: boolean): PlacedRun[] {
  const name = job.peer ?? (isSingle ? undefined : runs[0]!.host) ?? DEFAULT_SENDER_NAME;
  const peer = job.rows.peerIndex(name);
  const starts = findPingRunStarts(job, runs);
  if (!starts && runs.length > 1 && job.interval === undefined)
    throw pingRunError(
      job,
      runs[1]!.source,
      'a second run of ping starts here, but the runs have no times',
      'call date before each run, or give the time between two requests with --interval to join the runs end to end',
    );
  const givenInterval = starts && runs.length > 1 ? undefined : job.interval;
  let nextSeq = runs[0]!.lowest;
  let earliest = Number.NEGATIVE_INFINITY;
  return runs.map((scheduled, i) => {
    const { run, lowest, count } = scheduled;
    const interval = givenInterval ?? (run && measureInterval(run)) ?? DEFAULT_PING_INTERVAL_MS;
    // Runs with the same time, such as the same minute, follow each other.
    const isTied = i > 0 && starts !== undefined && starts[i] === starts[i - 1];
    const start = isTied ? earliest : (starts?.[i] ?? 1000 * nextSeq * interval);
    const period = starts && i > 0 ? starts[i]! - starts[i - 1]! : undefined;
    const seqOffset = nextSeq - lowest;
    nextSeq += count;
    earliest = start + 1000 * (count - 1) * interval + 1;
    // A single run without its header starts at its first line, so its summary also counts earlier replies.
    const earlier = Math.max(0, lowest - 1);
    const unlisted = Math.max(0, (run?.summary?.received ?? 0) - (run?.replies ?? 0) - earlier);
    return { ...scheduled, peer, seqOffset, start, interval, period, unlisted };
  });
}

function listPeriods(placed: readonly PlacedRun[]): Ms[] {
  return placed.flatMap(({ period }) => (period === undefined ? [] : period / 1000));
}

/** Starts a new observation of a host after each break between its runs of ping, and warns of the breaks. */
function splitAtBreaks(job: ImportJob, placedByHost: readonly (readonly PlacedRun[])[]): PlacedRun[] {
  const breaks: Ms[] = [];
  const placed = placedByHost.flatMap((runs) => {
    let { peer } = runs[0]!;
    let earlier: PingRunExtent | undefined;
    return runs.map((placedRun) => {
      if (placedRun.count > 0) {
        const extent = measureExtent(placedRun);
        const length = earlier && measurePingBreak(earlier, extent);
        earlier = extent;
        if (length !== undefined) {
          breaks.push(length);
          peer = job.rows.resumePeer(peer);
        }
      }
      return { ...placedRun, peer };
    });
  });
  if (breaks.length > 0)
    job.warn(
      `the log has ${pluralize(breaks.length, 'break')} between runs of ping, ${formatDuration(sum(breaks))} in all; the trace excludes this time, although it may hide an outage`,
    );
  return placed;
}

function measureExtent(placed: PlacedRun): PingRunExtent {
  const { run, lowest, count, interval, seqOffset } = placed;
  const highest = lowest + count - 1;
  const findTime = (seq: number, nearest: PingRun['firstStamped']): number =>
    nearest && hasTimedReplies(run!)
      ? nearest.stamp.at + 1000 * (seq - nearest.seq) * interval
      : getScheduledTime(placed, seq + seqOffset);
  const hasReplies = (run?.replies ?? 0) > 0 || (run?.summary?.received ?? 0) > 0;
  return {
    from: findTime(lowest, run?.firstStamped),
    until: findTime(highest, run?.lastStamped),
    interval,
    isFirstLost: run?.firstStamped ? run.firstStamped.seq > lowest : !hasReplies,
    isLastLost: run?.lastStamped ? run.lastStamped.seq < highest : !hasReplies,
  };
}

function getSummaryInterval({ summary }: PingRun): Ms | undefined {
  if (summary?.total === undefined || summary.transmitted < 2 || summary.total === 0) return undefined;
  return Number((summary.total / (summary.transmitted - 1)).toFixed(3));
}

function measureInterval(run: PingRun): Ms | undefined {
  const { firstStamped: first, lastStamped: last } = run;
  const fromSummary = getSummaryInterval(run);
  if (fromSummary !== undefined || run.clockJump || !first || !last || last.seq <= first.seq)
    return fromSummary;
  const span = last.stamp.at - first.stamp.at;
  if (span <= MIN_MEASURED_STEPS * first.stamp.resolution) return undefined;
  return span / (last.seq - first.seq) / 1000;
}

/**
 * Returns whether the times on a run's lines say when each reply arrived. They do not if a script called `date`
 * only once, wrote no seconds for requests that are less than a minute apart, or has a clock that jumped.
 */
function hasTimedReplies({ firstStamped: first, lastStamped: last, clockJump }: PingRun): boolean {
  if (!first || !last || clockJump) return false;
  if (first === last) return true;
  const step = (last.stamp.at - first.stamp.at) / (last.seq - first.seq);
  return last.stamp.at > first.stamp.at && first.stamp.resolution <= Math.max(step, ONE_SECOND);
}

function hasExactTimes(run: PingRun | undefined): boolean {
  return run !== undefined && hasTimedReplies(run) && run.firstStamped!.stamp.resolution === 0;
}

/** Adds the replies, and the losses between the replies of a run. */
async function addReplies(
  job: ImportJob,
  log: PingRunCollector,
  placed: readonly PlacedRun[],
): Promise<void> {
  const byIndex = new Map(placed.map((placedRun) => [placedRun.run?.index, placedRun]));
  for await (const block of log.replies.blocks()) {
    for (let i = 0; i < block.length; i += 4) {
      const run = byIndex.get(block[i]!);
      if (!run) continue;
      const seq = block[i + 1]! + run.seqOffset;
      const roundTrip = block[i + 2]!;
      const slot = { seq, sent: computeSendTime(run, seq, block[i + 3]! - roundTrip) };
      if (run.last) addRequestsBetween(job, run, run.last, slot, countRequestsAtEnds(run));
      job.rows.heard(run.peer, seq, slot.sent, slot.sent + roundTrip);
      run.last = slot;
      run.first ??= slot;
    }
  }
}

/**
 * A time in whole seconds only narrows down when a request was sent. The request keeps ping's schedule
 * unless that is a second or more off, so that rounding does not look like jitter.
 * @param stamped The time of the reply's line, minus the round trip.
 */
function computeSendTime(placed: PlacedRun, seq: number, stamped: number): number {
  const { run, last, interval } = placed;
  if (!hasTimedReplies(run!)) return getScheduledTime(placed, seq);
  if (!last) return stamped;
  const scheduled = last.sent + Math.round(1000 * (seq - last.seq) * interval);
  return Math.abs(scheduled - stamped) < run!.firstStamped!.stamp.resolution ? scheduled : stamped;
}

function getScheduledTime({ start, lowest, seqOffset, interval }: PlacedRun, seq: number): number {
  return Math.round(start + 1000 * (seq - seqOffset - lowest) * interval);
}

function countRequestsAtEnds({ run, count }: PlacedRun): number {
  return count - (run!.highest - run!.lowest + 1);
}

/**
 * Adds the requests between two others. They are lost, unless the summary has replies left for them.
 * @param reserved The unlisted replies to keep for the ends of the run, where lines are most often missing.
 */
function addRequestsBetween(
  job: ImportJob,
  placed: PlacedRun,
  before: HeartbeatSendSlot,
  after: HeartbeatSendSlot,
  reserved = 0,
): void {
  const step = (after.sent - before.sent) / (after.seq - before.seq);
  let latest = before;
  for (let seq = before.seq + 1; seq < after.seq && placed.unlisted > reserved; seq++) {
    if (isReportedLost(placed, seq)) continue;
    const slot = { seq, sent: before.sent + (seq - before.seq) * step };
    addLostHeartbeatsBetween(job, placed.peer, latest, slot);
    latest = slot;
    const sent = Math.round(latest.sent);
    job.rows.heard(placed.peer, seq, sent, sent + (placed.run!.meanRoundTrip ?? 0));
    placed.unlisted--;
  }
  addLostHeartbeatsBetween(job, placed.peer, latest, after);
}

function isReportedLost({ run, seqOffset }: PlacedRun, seq: number): boolean {
  if (!run?.summary || !run.unanswered?.has(seq - seqOffset)) return false;
  return countsUnansweredAsLost(run, run.summary);
}

/** Adds the requests before the first reply and after the last. */
function addEnds(job: ImportJob, placed: PlacedRun, interval: Ms): void {
  const { first, last } = placed;
  const lowest = placed.lowest + placed.seqOffset;
  const end = lowest + placed.count;
  const getSlot = (seq: number, reply: HeartbeatSendSlot | undefined): HeartbeatSendSlot => ({
    seq,
    sent: reply ? reply.sent + 1000 * (seq - reply.seq) * interval : getScheduledTime(placed, seq),
  });
  const addRange = (from: number, until: number, reply: HeartbeatSendSlot | undefined): void =>
    addRequestsBetween(job, placed, getSlot(from - 1, reply), getSlot(until, reply));
  addRange(lowest, first?.seq ?? end, first);
  if (last) addRange(last.seq + 1, end, last);
}

function describeDates({
  clock,
  runs,
}: PingRunCollector): Pick<LogConversionMetadata, 'epoch' | 'hasLocalTimes'> {
  if (runs.some(({ firstStamped }) => firstStamped?.stamp.writer === 'ping')) return {};
  return { epoch: clock.epoch, hasLocalTimes: clock.hasLocalTimes };
}

function finishSingleRun(job: ImportJob, log: PingRunCollector, placed: PlacedRun): LogConversionMetadata {
  const run = placed.run!;
  const summaryInterval = getSummaryInterval(run);
  if (hasTimedReplies(run)) {
    const interval = job.interval ?? summaryInterval ?? inferNominalInterval(job);
    addEnds(job, placed, interval);
    return {
      ...describeDates(log),
      interval,
      sendTimes: hasExactTimes(run) ? 'stamped' : 'scheduled',
      startAtZero: true,
      clock: CLOCK,
      method: 'send times are timestamps minus round trips; requests without a reply are lost, evenly spaced',
    };
  }
  const { interval } = placed;
  addEnds(job, placed, interval);
  let source = 'the default of ping';
  if (job.interval !== undefined) source = 'from --interval';
  else if (summaryInterval !== undefined)
    source = `from its summary: ${run.summary!.total} ms for ${run.summary!.transmitted - 1} intervals`;
  return {
    ...describeDates(log),
    interval,
    assumesInterval: summaryInterval === undefined,
    sendTimes: 'scheduled',
    startAtZero: placed.stamp !== undefined,
    clock: CLOCK,
    method: `requests are sent every ${interval} ms (${source}) and arrive one round trip later; requests without a reply are lost`,
  };
}

function finishRepeatedRuns(
  job: ImportJob,
  log: PingRunCollector,
  placed: readonly PlacedRun[],
  bursts: PingBursts | undefined,
): LogConversionMetadata {
  for (const placedRun of placed) addEnds(job, placedRun, placedRun.interval);
  const burstInterval = bursts && measureBursts(job, bursts);
  const interval = job.interval ?? burstInterval ?? inferNominalInterval(job);
  const period = median(listPeriods(placed));
  if (period !== undefined) warnAboutAbsentSenders(job, Math.max(interval, period));
  return {
    ...describeDates(log),
    interval,
    sendTimes: placed.some(({ run }) => hasExactTimes(run)) ? 'stamped' : 'scheduled',
    startAtZero: true,
    clock: CLOCK,
    method: `${pluralize(placed.length, 'run')}, with one sender per host; each request is a heartbeat, and is lost if it got no reply`,
  };
}

/**
 * Returns the mean time between the requests of bursts, idle time included, and warns of that idle time.
 * Returns undefined for bursts of one request.
 */
function measureBursts(job: ImportJob, { count, interval, period }: PingBursts): Ms | undefined {
  if (count < 2) return undefined;
  const idle = formatDuration(period - (count - 1) * interval);
  job.warn(
    `ping sent ${count} requests every ${formatDuration(period)}, so gaps of about ${idle} are idle time and not outages; to judge a shorter timeout, record one long run with ping -D`,
  );
  return Number((period / count).toPrecision(3));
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
