/** Imports the output of fping with -l, -c or -C. The line formats come from fping's src/fping.c. */

import { FlatlineError } from '../../base/util/errors.ts';
import type { ImportFormat, ImportJob, LogDescription } from './define.ts';
import { forEachLogLine, type LineFieldParser } from './lines.ts';
import { LogTimestampParser } from './log-clock.ts';
import { type ProbeSeries, requireProbeCountWithinLimit } from './probes/collector.ts';

/**
 * Matches the result of one probe: `[1790000000.01050] db1 : [0], 64 bytes, 0.50 ms (0.52 avg, 0% loss)` or
 * `db1 : [1], timed out (…)`.
 */
const PROBE =
  /^(?:\[(?<stamp>[^\]]+)\] )?(?<host>\S+(?: \(\S+\))?) +: \[(?<seq>\d+)\], (?:\d+ bytes, (?<rtt>[\d.e+]+) ms|timed out)/;
/** Matches the summary of -C, which lists every round trip, as in `db1 : 0.51 - 0.49`. */
const ROUND_TRIPS = /^(?<host>\S+(?: \(\S+\))?) +:(?<list>(?: (?:\d[\d.e+]*|-))+)$/;
/** Matches the summary of -c and -l, and the periodic reports of -Q. */
const TOTALS = /^(?<host>\S+(?: \(\S+\))?) +: xmt\/rcv\/%(?:loss|return) = (?<sent>\d+)\/(?<received>\d+)\//;
/**
 * Matches diagnostics and statistics that can be ignored. Any probe that they mention has its own line, or
 * leaves a gap in the sequence numbers.
 */
const REMARK =
  /for ICMP Echo sent to |: duplicate for \[|: error while sending ping|^\[\d\d:\d\d:\d\d\]$|^ *[\d.]+ (?:targets|alive|unreachable|unknown addresses|timeouts \(|ICMP Echo|other ICMP|ms \(|sec \()/;
const SINGLE_CHECK = /^\S+ is (?:alive|unreachable)\b/;
/** The default of fping's -p option. */
const DEFAULT_INTERVAL_MS = 1000;
/**
 * A probe number below all earlier ones starts a new run of fping if it is more than this far below the
 * highest. The value is a judgement call.
 */
const MAX_REORDERED_PROBES = 10;
const MAX_RECOGNITION_LINES = 20;

const fping: ImportFormat = {
  description: 'output of fping -l, -c or -C for any number of hosts, with or without -D',
  options: [],
  recognize: (head) =>
    head.slice(0, MAX_RECOGNITION_LINES).some((line) => PROBE.test(line) || TOTALS.test(line)) ||
    (head.length > 0 && head.every((line) => SINGLE_CHECK.test(line))) ||
    (ROUND_TRIPS.test(head[0] ?? '') && !/^[\d.]+ /.test(head[0]!.replace(/^\d+(?:\.\d+){3}/, 'host'))),
  async read(job) {
    const probes = new FpingLogReader(job);
    job.unused.describeFix = () => 'remove the lines that fping did not write';
    await forEachLogLine(job.log, (text, fields, ended) => probes.addLine(text, fields, ended), {
      maxLength: MAX_LINE_LENGTH,
    });
    return probes.end();
  },
};
export default fping;

/**
 * The longest accepted line. The limit is high because the summary of `fping -C` lists all probes of a host
 * on one line.
 */
const MAX_LINE_LENGTH = 2 ** 20;

interface Host {
  readonly series: ProbeSeries;
  /** The lowest and highest probe numbers, whether or not the probes were answered. */
  lowest: number;
  highest: number;
  hasProbeLines: boolean;
  hasRoundTrips: boolean;
}

class FpingLogReader {
  readonly #job: ImportJob;
  readonly #hosts = new Map<string, Host>();
  readonly #clock: LogTimestampParser;
  /** The number and the send time of the first reply. All hosts are probed in the same rounds. */
  #firstReply: ProbeSeries['schedule'];
  #hasStamps: boolean | undefined;
  #hasDates = false;

  constructor(job: ImportJob) {
    this.#job = job;
    this.#clock = new LogTimestampParser(job.timeZone);
    this.#clock.recognize(job.log.head.flatMap((line) => PROBE.exec(line)?.[1] ?? []));
  }

  addLine(text: string, fields: LineFieldParser, ended: boolean): void {
    const probe = PROBE.exec(text)?.groups;
    const roundTrips = probe ? undefined : ROUND_TRIPS.exec(text)?.groups;
    const totals = probe ? undefined : TOTALS.exec(text)?.groups;
    if (probe) this.#addProbe(probe, fields);
    else if (roundTrips) this.#addRoundTrips(roundTrips, fields);
    else if (totals) this.#addTotals(totals, text, fields);
    else if (!REMARK.test(text)) this.#job.unused.addLine({ line: fields.line, text }, ended);
  }

  #host(name: string): Host {
    return this.#hosts.getOrInsertComputed(name, () => ({
      series: this.#job.probes.start(name),
      lowest: Number.POSITIVE_INFINITY,
      highest: -1,
      hasProbeLines: false,
      hasRoundTrips: false,
    }));
  }

  #addProbe(
    { stamp, host: name, seq: number, rtt }: Record<string, string | undefined>,
    fields: LineFieldParser,
  ): void {
    const host = this.#host(name!);
    const seq = fields.seq(number!);
    // Detect a second run of fping. A lower probe number alone does not show that, because a reply can be
    // printed before the timeout of an earlier probe.
    const isRestart =
      host.hasProbeLines &&
      (seq === host.lowest || (seq < host.lowest && host.highest > seq + MAX_REORDERED_PROBES));
    if (host.hasRoundTrips || isRestart) throw secondRunError(fields);
    this.#hasStamps ??= stamp !== undefined;
    if (this.#hasStamps !== (stamp !== undefined))
      throw fields.error('some probes have a timestamp and others do not');
    host.hasProbeLines = true;
    host.lowest = Math.min(host.lowest, seq);
    host.highest = Math.max(host.highest, seq);
    if (rtt !== undefined) this.#addReply(host, seq, rtt, fields, stamp);
  }

  #addReply({ series }: Host, seq: number, rtt: string, fields: LineFieldParser, stamp?: string): void {
    const latency = Math.round(1000 * Number(rtt));
    const time = stamp === undefined ? undefined : this.#parseStamp(stamp, fields);
    const resolution = this.#hasDates && this.#clock.precision > 1 ? 1000 * this.#clock.precision : 0;
    series.add({ isLost: false, seq, time, resolution, latency, line: fields.line });
    this.#firstReply ??= time === undefined ? { seq: 0, time: 0 } : { seq, time: time - latency };
  }

  /**
   * Parses a timestamp into microseconds. It is in Unix seconds, or a date if fping ran with
   * --timestamp-format.
   */
  #parseStamp(stamp: string, fields: LineFieldParser): number {
    if (/^[\d.]+$/.test(stamp)) return fields.time(stamp, 's');
    const at = this.#clock.read(stamp);
    if (at === undefined)
      throw fields.error(`expected a time, not "${stamp}"`, {
        fix: 'run fping with -D and without --timestamp-format',
      });
    this.#hasDates = true;
    return 1000 * at;
  }

  #addRoundTrips(
    { host: name, list = '' }: Record<string, string | undefined>,
    fields: LineFieldParser,
  ): void {
    const host = this.#host(name!);
    if (host.hasRoundTrips) throw secondRunError(fields);
    const roundTrips = list.trim().split(' ');
    host.hasRoundTrips = true;
    host.highest = Math.max(host.highest, roundTrips.length - 1);
    if (host.hasProbeLines) return;
    host.lowest = 0;
    roundTrips.forEach((rtt, seq) => {
      if (rtt !== '-') this.#addReply(host, seq, rtt, fields);
    });
  }

  /**
   * Handles a line of totals. Before fping 5, only the totals reveal probes that timed out after the last
   * reply.
   */
  #addTotals(
    { host: name, sent, received }: Record<string, string | undefined>,
    text: string,
    fields: LineFieldParser,
  ): void {
    if (Number(received) > 0 && !this.#hosts.has(name!)) {
      this.#job.unused.addLine({ line: fields.line, text }, true);
      return;
    }
    const host = this.#host(name!);
    requireProbeCountWithinLimit(Number(sent), fields.where);
    if (!host.hasProbeLines) host.lowest = 0;
    host.highest = Math.max(host.highest, Number(sent) - 1);
  }

  end(): LogDescription {
    if (!this.#firstReply)
      throw new FlatlineError(
        'not-enough-data',
        'the log has only totals or timeouts, and no individual replies',
        {
          where: this.#job.file,
          fix: 'record with fping -D -l HOST…, without -q and -Q',
        },
      );
    for (const { series, lowest, highest } of this.#hosts.values()) {
      if (series.count === 0) series.schedule = this.#firstReply;
      if (!this.#hasStamps) series.interval = this.#job.interval;
      // The first and the last probe are lost, unless they have a reply.
      for (const seq of highest >= lowest ? [lowest, highest] : []) series.add({ isLost: true, seq });
    }
    return {
      numbering: 'logger',
      times: { kind: 'complete', role: 'arrived', sendTimes: this.#hasStamps ? 'stamped' : 'scheduled' },
      clock: 'the clock of the host that ran fping; delays are round trips',
      method: `send times are ${this.#hasStamps ? 'timestamps minus round trips' : 'those of fping’s schedule'}; probes without a reply are lost`,
      defaultInterval: DEFAULT_INTERVAL_MS,
      calendar: this.#hasDates ? this.#clock : undefined,
      keepsOrigin: !this.#hasStamps,
    };
  }
}

function secondRunError(fields: LineFieldParser): FlatlineError {
  return fields.error('a second run of fping starts here', {
    fix: 'import each run from its own file, or record one run with fping -D -l',
  });
}
