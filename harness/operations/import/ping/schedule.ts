/**
 * Decides, for each run of ping in a log, which host it belongs to, when it started and which requests it
 * sent. Times are in microseconds.
 */
import { median } from '../../../base/stats/arrays.ts';
import { quoteInputLine } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { pluralize } from '../../../base/util/text.ts';
import { MINUTE } from '../../../base/util/units.ts';
import type { ImportJob } from '../define.ts';
import type { NumberedLogLine } from '../lines.ts';
import { parseUnknownPingHost } from './lines.ts';
import type { PingFailure, PingRun, PingRunCollector, PingStamp } from './runs.ts';

export interface ScheduledPingRun {
  readonly source: NumberedLogLine;
  readonly host: string | undefined;
  /** Undefined if ping failed before it printed its header. */
  readonly run: PingRun | undefined;
  /** The sequence number of the first request. */
  readonly lowest: number;
  readonly count: number;
  /** The time that the log gives for the run, if any. */
  readonly stamp: PingStamp | undefined;
}

/** Every time zone differs from UTC by a multiple of this. */
const ZONE_STEP = 15 * MINUTE * 1000;

/**
 * Returns the runs by host, in the order of the log, with the runs that only an error message shows. Error
 * messages that fit no host are reported as unused.
 */
export function schedulePingRuns(job: ImportJob, log: PingRunCollector): ScheduledPingRun[][] {
  return new PingRunScheduler(job, log).schedule();
}

class PingRunScheduler {
  readonly #job: ImportJob;
  readonly #log: PingRunCollector;
  readonly #isRepeated: boolean;
  /** A script that calls `date` after ping leaves the first run without a time above it. */
  readonly #isTimeBelow: boolean;
  readonly #hosts: ReadonlySet<string>;
  readonly #onlyHost: string | undefined;
  readonly #usualCount: number;
  /** Whether most runs have the usual number of requests, as with `ping -c`. */
  readonly #haveEqualCounts: boolean;
  readonly #toLogClock: (stamp?: PingStamp) => PingStamp | undefined;
  readonly #byHost = new Map<string | undefined, ScheduledPingRun[]>();
  #failedRuns = 0;

  constructor(job: ImportJob, log: PingRunCollector) {
    const { runs } = log;
    this.#job = job;
    this.#log = log;
    this.#isRepeated = runs.length > 1;
    this.#isTimeBelow = this.#isRepeated && !runs[0]!.start && runs.at(-1)!.end !== undefined;
    this.#hosts = new Set(runs.flatMap(({ host }) => host ?? []));
    this.#onlyHost = this.#hosts.size === 1 ? [...this.#hosts][0] : undefined;
    this.#usualCount = Math.floor(median(runs.map((run) => countRequests(run, true)).filter(Boolean)) ?? 1);
    const usualRuns = runs.filter((run) => countRequests(run, true) === this.#usualCount);
    this.#haveEqualCounts = usualRuns.length > Math.max(1, runs.length / 2);
    this.#toLogClock = createClockConversion(runs);
  }

  schedule(): ScheduledPingRun[][] {
    const { earlyFailures, runs, firstUnaddressed } = this.#log;
    for (const failure of earlyFailures) this.#addFailure(failure, undefined);
    for (const run of runs) {
      this.#addRun(run);
      for (const failure of run.failures) this.#addFailure(failure, run);
    }
    if (firstUnaddressed && this.#hosts.size > 1) this.#job.unused.addLine(firstUnaddressed, true);
    if (this.#failedRuns > 0)
      this.#job.warn(
        `${pluralize(this.#failedRuns, 'run')} of ping left only an error or a time; each counts as ${pluralize(this.#usualCount, 'lost request')}`,
      );
    return [...this.#byHost.values()];
  }

  #addRun(run: PingRun): void {
    const { source, start } = run;
    const host = run.host ?? this.#onlyHost;
    const stamp = this.#toLogClock(this.#isTimeBelow && start?.line !== source.line ? run.end : start);
    // A header alone is a run that was killed before its first reply, unless the log ends there.
    const isKilled = !run.summary && run !== this.#log.runs.at(-1);
    const count = countRequests(run, this.#isRepeated) || (isKilled ? this.#usualCount : 0);
    if (host === undefined && this.#hosts.size > 1) this.#job.unused.addLine(source, true);
    else if (this.#isPartOfUsualRun(run))
      this.#add({ source, host, run, lowest: Math.min(run.lowest, 1), count: this.#usualCount, stamp });
    else if (count > 0 || this.#byHost.has(host))
      this.#add({ source, host, run, lowest: findLowest(run, this.#isRepeated), count, stamp });
  }

  /** Without header and summary, only the other runs show that the first or the last requests were lost. */
  #isPartOfUsualRun(run: PingRun): boolean {
    const isBare = !run.hasHeader && !run.summary && run !== this.#log.runs.at(-1);
    return (
      isBare &&
      this.#haveEqualCounts &&
      run.highest <= this.#usualCount &&
      countRequests(run, true) < this.#usualCount
    );
  }

  /** @param before The run above the failure. */
  #addFailure(failure: PingFailure, before: PingRun | undefined): void {
    const { kind, source, text } = failure;
    const { unused } = this.#job;
    if (!this.#isRepeated) {
      if (kind !== 'silence' && before && !before.summary) unused.addLine(source, true);
      return;
    }
    if (kind === 'silence' && (!this.#log.hasOneTimePerRun || !before)) return;
    if (kind === 'remark' && before && (before.summary || before.hasHeader)) {
      // A script may comment on a run whose losses have already been counted.
      if (hasAnsweredAll(before)) unused.addLine(source, true);
      return;
    }
    const named = text.split(/[\s:]+/).find((word) => this.#hosts.has(word));
    const host = named ?? parseUnknownPingHost(text) ?? this.#onlyHost;
    // With several hosts, a time without output is still a gap for all of them.
    if (host === undefined && this.#hosts.size > 0) unused.addLine(source, kind !== 'silence');
    else this.#addFailedRun(failure, host);
  }

  #addFailedRun({ source, stamp, kind }: PingFailure, host: string | undefined): void {
    const previous = this.#byHost.get(host)?.at(-1);
    const isNewTime = stamp !== undefined && stamp.line !== previous?.stamp?.line;
    // One failed run can print several errors.
    if (stamp && !isNewTime && !previous?.run?.replies && !this.#isTimeBelow) return;
    const isOwnTime = isNewTime && (!this.#isTimeBelow || kind === 'silence');
    const time = isOwnTime ? this.#toLogClock(stamp) : undefined;
    this.#add({ source, host, run: undefined, lowest: 1, count: this.#usualCount, stamp: time });
    this.#failedRuns++;
  }

  #add(scheduled: ScheduledPingRun): void {
    this.#byHost.getOrInsert(scheduled.host, []).push(scheduled);
  }
}

function hasAnsweredAll(run: PingRun): boolean {
  return Math.max(run.replies, run.summary?.received ?? 0) >= countRequests(run, true);
}

/** Numbering starts at 1, unless a request with number 0 turns up. A single run may lack its start. */
function findLowest({ lowest, hasHeader, summary }: PingRun, isRepeated: boolean): number {
  const isComplete = hasHeader || (isRepeated && summary !== undefined) || !Number.isFinite(lowest);
  return isComplete ? Math.min(lowest, 1) : lowest;
}

function countRequests(run: PingRun, isRepeated: boolean): number {
  const listed = Math.max(0, run.highest - findLowest(run, isRepeated) + 1);
  return run.hasHeader || isRepeated ? Math.max(listed, run.summary?.transmitted ?? 0) : listed;
}

/**
 * Returns a function that puts a script's time on the clock of `ping -D`, if the log has both. The script's
 * time zone is derived from a run that has a time from each.
 */
function createClockConversion(runs: readonly PingRun[]): (stamp?: PingStamp) => PingStamp | undefined {
  const stamped = runs.filter(({ firstStamped }) => firstStamped?.stamp.writer === 'ping');
  if (stamped.length === 0) return (stamp) => stamp;
  const both = stamped.find(({ start }) => start?.writer === 'script');
  return (stamp) => {
    if (stamp?.writer !== 'script') return stamp;
    if (!both) return undefined;
    const zone = Math.round((both.firstStamped!.stamp.at - both.start!.at) / ZONE_STEP) * ZONE_STEP;
    return { ...stamp, at: stamp.at + zone };
  };
}

/**
 * Returns the start of each run of one host, or undefined if the log has no times. A run that got no reply
 * may lack a time, and is then placed evenly between its neighbours.
 */
export function findPingRunStarts(job: ImportJob, runs: readonly ScheduledPingRun[]): number[] | undefined {
  const timed = runs.flatMap(({ stamp, run }, position) => {
    const isOwn = stamp !== undefined && stamp.line !== runs[position - 1]?.stamp?.line;
    const at = isOwn ? stamp.at : run?.firstStamped?.stamp.at;
    return at === undefined ? [] : [{ position, at }];
  });
  if (timed.length < Math.min(2, runs.length)) return undefined;
  let next = 0;
  return runs.map(({ source, run }, position) => {
    if (timed[next]?.position === position) {
      const { at } = timed[next++]!;
      if (next > 1 && at < timed[next - 2]!.at)
        throw pingRunError(
          job,
          source,
          'this run starts before the previous one',
          'sort the runs by time; if the clocks went back, name their zone with --time-zone',
        );
      return at;
    }
    if (run && run.replies > 0)
      throw pingRunError(job, source, 'this run of ping has no time', 'remove the runs without a time');
    const pair = Math.min(Math.max(next, 1), timed.length - 1);
    const before = timed[pair - 1]!;
    const after = timed[pair]!;
    const period = (after.at - before.at) / (after.position - before.position);
    return Math.round(before.at + (position - before.position) * period);
  });
}

export function pingRunError(
  { log }: ImportJob,
  source: NumberedLogLine,
  message: string,
  fix: string,
): FlatlineError {
  return new FlatlineError('invalid-file', `${message}\n  ${quoteInputLine(source.text)}`, {
    where: `${log.file}:${source.line}`,
    fix,
  });
}
