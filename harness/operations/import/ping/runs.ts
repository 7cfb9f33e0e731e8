/**
 * Collects the runs of ping in a log, with the times that a script wrote on their lines or between them. Times
 * are in microseconds.
 */

import { containsFailureWord } from '../cell-values.ts';
import type { ImportJob } from '../define.ts';
import { LineClock } from '../line-time.ts';
import type { LineFieldParser, NumberedLogLine } from '../lines.ts';
import { ProbeSeries, requireProbeCountWithinLimit } from '../probes/collector.ts';
import type { ScratchFile } from '../scratch.ts';
import { isPingError } from './lines.ts';

export interface PingStamp {
  readonly at: number;
  readonly resolution: number;
  /** `ping -D` writes Unix time, whereas a script usually writes local time. */
  readonly writer: 'ping' | 'script';
  /** The number of the line that has the time. */
  readonly line: number;
}

export interface PingLogLine {
  readonly source: NumberedLogLine;
  /** The line without its time. */
  readonly text: string;
  readonly stamp: PingStamp | undefined;
  readonly fields: LineFieldParser;
}

interface StampedReply {
  readonly seq: number;
  readonly stamp: PingStamp;
}

/** One invocation of ping. */
export interface PingRun {
  /** The replies. */
  readonly series: ProbeSeries;
  readonly source: NumberedLogLine;
  readonly hasHeader: boolean;
  /** The time on the run's first line, or else on the nearest line above that is not ping's. */
  readonly start: PingStamp | undefined;
  /** The first time below the run, for scripts that call `date` after ping. */
  end?: PingStamp;
  host: string | undefined;
  /** The text before ping's own, other than a time. */
  prefix?: string;
  /** The lowest and highest sequence numbers, whether or not the requests were answered. */
  lowest: number;
  highest: number;
  replies: number;
  /** The requests that a line reports as unanswered, and that no later line answers. */
  unanswered?: Set<number>;
  firstStamped?: StampedReply;
  lastStamped?: StampedReply;
  summary?: PingRunSummary;
  meanRoundTrip?: number;
  /** The failure messages after the run's last request. Neither a sequence number nor a summary counts them. */
  failures: PingFailure[];
}

export interface PingRunSummary {
  readonly transmitted: number;
  readonly received: number;
  /** The time from the first request to the last, in ms. */
  readonly total: number | undefined;
}

export interface PingFailure {
  /** An `error` is ping's own, and a `remark` is a script's. A `silence` is a time with no output after it. */
  readonly kind: 'error' | 'remark' | 'silence';
  readonly source: NumberedLogLine;
  readonly text: string;
  readonly stamp: PingStamp | undefined;
}

/** The longest time from a heading to the first line of its run, which includes a name lookup. */
const MAX_HEADING_LEAD = 20_000_000;
/** Bounds the memory for the unanswered requests of one run. */
const MAX_REMEMBERED_UNANSWERED = 1_000_000;
const PING_STAMP = /^\[(\d+\.\d+)\] /;
/** Matches the process id in a syslog tag, as in `ping[412]:`, which differs from run to run. */
const PROCESS_ID = /\[\d+\]/;

export class PingRunCollector {
  readonly runs: PingRun[] = [];
  readonly clock: LineClock;
  /** The failure messages before the first run. */
  readonly earlyFailures: PingFailure[] = [];
  /** The first line with text before ping's own, other than a time. */
  firstPrefixed: NumberedLogLine | undefined;
  /** The first line whose prefix differs from an earlier prefix of the same host. */
  firstOtherPrefix: NumberedLogLine | undefined;
  /** The first unanswered request that no header assigns to a host. */
  firstUnaddressed: NumberedLogLine | undefined;
  /** Whether any two runs have only one line with a time between them, so that each such line starts a run. */
  hasOneTimePerRun = false;
  /** The run that the latest line of ping belongs to. */
  current: PingRun | undefined;
  readonly #scratch: ScratchFile;
  readonly #latestByAddress = new Map<string, PingRun>();
  readonly #prefixByHost = new Map<string | undefined, string>();
  #timeAbove: PingStamp | undefined;
  /** The lines with a time since the latest run began: how many, and the last if nothing has followed it. */
  #timeLines = 0;
  #unusedTime: PingLogLine | undefined;
  #transmitted = 0;

  constructor(job: ImportJob) {
    this.#scratch = job.scratch;
    this.clock = new LineClock(job.log.head, job.timeZone);
  }

  /** Separates a line from its time. */
  read(line: string, fields: LineFieldParser): PingLogLine {
    const source = { line: fields.line, text: line };
    const time = PING_STAMP.test(line) ? undefined : this.clock.read(line);
    const text = time?.rest ?? line;
    const [prefix, seconds] = PING_STAMP.exec(text) ?? [];
    if (seconds !== undefined) {
      const stamp: PingStamp = {
        at: fields.time(seconds, 's'),
        resolution: 0,
        writer: 'ping',
        line: fields.line,
      };
      return { source, text: text.slice(prefix!.length), stamp, fields };
    }
    const stamp: PingStamp | undefined = time && {
      at: 1000 * time.at,
      resolution: 1000 * time.resolution,
      writer: 'script',
      line: fields.line,
    };
    return { source, text, stamp, fields };
  }

  /** Whether a script has written a time since the start of this run. */
  hasTimeAfter(run: PingRun): boolean {
    return this.#timeAbove !== undefined && this.#timeAbove.line > run.source.line;
  }

  /** Notes a line that is neither a request nor a part of ping's header or statistics. */
  addOtherLine(line: PingLogLine): void {
    const { text, stamp } = line;
    if (isPingError(text)) this.#addFailure('error', line);
    else if (containsFailureWord(text) || /\b100(?:\.0)?% /.test(text)) this.#addFailure('remark', line);
    else if (stamp) {
      if (this.#unusedTime) this.#addFailure('silence', this.#unusedTime);
      this.#unusedTime = line;
      this.#timeLines++;
      this.addScriptTime(stamp);
    }
  }

  addScriptTime(stamp: PingStamp): void {
    this.#timeAbove = stamp;
    if (this.current) this.current.end ??= stamp;
  }

  /** Notes that the log ends. A last time without output is a failed run if one has just failed that way. */
  end(): void {
    const isDown = this.current?.failures.at(-1)?.kind === 'silence';
    if (this.#unusedTime && isDown) this.#addFailure('silence', this.#unusedTime);
  }

  /** Starts a run at its header. */
  beginAtHeader(line: PingLogLine, host: string | undefined, address: string | undefined): PingRun {
    // A heading such as `10:00:00 ping db1 (timeout 2s)` only sounds like a failure.
    const failures = this.current?.failures ?? this.earlyFailures;
    const last = failures.at(-1);
    if (
      !line.stamp &&
      last?.kind === 'remark' &&
      last.stamp?.line === line.source.line - 1 &&
      this.#isHeading(last)
    )
      this.addScriptTime(failures.pop()!.stamp!);
    const run = this.#begin(line, host, true);
    for (const name of [host, address]) if (name !== undefined) this.#latestByAddress.set(name, run);
    return run;
  }

  #isHeading({ source }: PingFailure): boolean {
    return (this.#timeAbove?.line ?? 0) < (this.current?.source.line ?? source.line);
  }

  /** Starts a run whose header is not in the log. */
  beginWithoutHeader(line: PingLogLine, address: string | undefined): PingRun {
    const host = this.findLatest(address)?.host ?? address;
    const run = this.#begin(line, host, false);
    if (address !== undefined) this.#latestByAddress.set(address, run);
    return run;
  }

  #begin({ source, stamp }: PingLogLine, host: string | undefined, hasHeader: boolean): PingRun {
    const unused = this.#unusedTime;
    // A run with its own time leaves the time above it without output, unless that is its heading.
    if (unused && stamp?.writer === 'script' && stamp.at - unused.stamp!.at > MAX_HEADING_LEAD)
      this.#addFailure('silence', unused);
    this.hasOneTimePerRun ||= this.current !== undefined && this.#timeLines === (stamp ? 0 : 1);
    this.#timeLines = 0;
    this.#unusedTime = undefined;
    this.current = {
      series: new ProbeSeries(this.#scratch),
      source,
      hasHeader,
      start: stamp ?? this.#timeAbove,
      host,
      lowest: Number.POSITIVE_INFINITY,
      highest: Number.NEGATIVE_INFINITY,
      replies: 0,
      failures: [],
    };
    this.runs.push(this.current);
    return this.current;
  }

  findLatest(address: string | undefined): PingRun | undefined {
    return address === undefined ? undefined : this.#latestByAddress.get(address);
  }

  /**
   * Returns the unfinished run that a reply from this address continues. Several pings may write to one log
   * at once, and a broadcast is answered from other addresses.
   */
  findOpenRun(address: string | undefined): PingRun | undefined {
    const { current } = this;
    const known = this.findLatest(address);
    if (known && !known.summary) return known;
    if (!current || current.summary) return undefined;
    if (current.host === undefined && address !== undefined) {
      current.host = address;
      this.#latestByAddress.set(address, current);
    }
    return current.hasHeader || address === undefined || current.host === address ? current : undefined;
  }

  /** Notes a request, whether or not it was answered. */
  addRequest(run: PingRun, seq: number): void {
    this.current = run;
    this.#unusedTime = undefined;
    run.lowest = Math.min(run.lowest, seq);
    run.highest = Math.max(run.highest, seq);
    run.unanswered?.delete(seq);
    // The sequence numbers count the requests that failed before this one.
    if (run.failures.length > 0) run.failures = [];
  }

  addUnanswered(run: PingRun, seq: number, { source }: PingLogLine): void {
    if (!run.hasHeader) this.firstUnaddressed ??= source;
    this.addRequest(run, seq);
    run.unanswered ??= new Set();
    if (run.unanswered.size < MAX_REMEMBERED_UNANSWERED) run.unanswered.add(seq);
  }

  addReply(run: PingRun, seq: number, roundTrip: number, { stamp, fields }: PingLogLine): void {
    const { lastStamped } = run;
    if (run.replies > 0 && lastStamped?.stamp.writer !== stamp?.writer)
      throw fields.error('some replies have a timestamp and others do not');
    this.addRequest(run, seq);
    run.replies++;
    if (stamp) {
      run.lastStamped = { seq, stamp };
      run.firstStamped ??= run.lastStamped;
    }
    const { at: time, resolution } = stamp ?? {};
    run.series.add({ isLost: false, seq, time, resolution, latency: roundTrip, line: fields.line });
  }

  addSummary(run: PingRun, summary: PingRunSummary, fields: LineFieldParser): void {
    this.#transmitted += summary.transmitted;
    requireProbeCountWithinLimit(this.#transmitted, fields.where);
    run.summary = summary;
    run.failures = [];
    this.current = run;
  }

  #addFailure(kind: PingFailure['kind'], { source, text, stamp }: PingLogLine): void {
    const failures = this.current?.failures ?? this.earlyFailures;
    failures.push({ kind, source, text, stamp: stamp ?? this.#timeAbove });
    this.#unusedTime = undefined;
  }

  /** Notes the text before ping's own on a line of this run. */
  addPrefix(run: PingRun, prefix: string, { source }: PingLogLine): void {
    if (!/[\p{L}\d]/u.test(prefix)) return;
    const label = prefix.replace(PROCESS_ID, '').trim();
    run.prefix = label;
    this.firstPrefixed ??= source;
    if (this.#prefixByHost.getOrInsert(run.host, label) !== label) this.firstOtherPrefix ??= source;
  }
}
