/** Imports the output of fping with -l, -c or -C. The line formats come from fping's src/fping.c. */
import { FlatlineError } from '../../base/util/errors.ts';
import { isTimeWithoutZone } from './daylight-saving.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import { forEachLogLine, type LineFieldParser } from './lines.ts';
import { LogTimestampParser } from './log-clock.ts';
import type { LogConversionMetadata } from './rows.ts';
import {
  addLostHeartbeatsBetween,
  type HeartbeatSendSlot,
  inferNominalInterval,
  LostHeartbeatFiller,
} from './schedule.ts';
import { ExternalRowSorter } from './sort.ts';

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
    if (job.peer !== undefined)
      throw new FlatlineError('unsupported', 'fping already names its hosts', {
        where: 'flag --peer',
        fix: 'remove --peer',
      });
    const probes = new FpingLogReader(job);
    job.unused.resolutionHint = 'remove the lines that fping did not write';
    await forEachLogLine(job.log, (text, fields, ended) => probes.addLine(text, fields, ended), {
      maxLength: MAX_LINE_LENGTH,
    });
    return await probes.convert();
  },
};
export default fping;

/**
 * The longest accepted line. The limit is high because the summary of `fping -C` lists all probes of a host
 * on one line.
 */
const MAX_LINE_LENGTH = 2 ** 20;

interface Host {
  readonly peer: number;
  /** The lowest and highest probe numbers, whether or not the probes were answered. */
  lowest: number;
  highest: number;
  hasProbeLines: boolean;
  hasRoundTrips: boolean;
  first?: HeartbeatSendSlot;
  last?: HeartbeatSendSlot;
}

class FpingLogReader {
  readonly #job: ImportJob;
  readonly #hosts = new Map<string, Host>();
  /** One row per reply: peer index, sequence number, round trip and timestamp. Times are in microseconds. */
  readonly #replies: ExternalRowSorter;
  readonly #clock = new LogTimestampParser();
  #replyCount = 0;
  #hasStamps: boolean | undefined;
  #hasLocalTimes = false;

  constructor(job: ImportJob) {
    this.#job = job;
    this.#replies = new ExternalRowSorter(job.scratch);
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
    const host = this.#hosts.get(name) ?? {
      peer: this.#job.rows.peerIndex(name),
      lowest: Number.POSITIVE_INFINITY,
      highest: -1,
      hasProbeLines: false,
      hasRoundTrips: false,
    };
    this.#hosts.set(name, host);
    return host;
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
    if (rtt !== undefined)
      this.#addReply(host, seq, rtt, stamp === undefined ? 0 : this.#parseStamp(stamp, fields));
  }

  #addReply({ peer }: Host, seq: number, rtt: string, at: number): void {
    this.#replyCount++;
    this.#replies.push(peer, seq, Math.round(1000 * Number(rtt)), at);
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
    this.#hasLocalTimes = isTimeWithoutZone(stamp);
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
      if (rtt !== '-') this.#addReply(host, seq, rtt, 0);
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
    if (!host.hasProbeLines) host.lowest = 0;
    host.highest = Math.max(host.highest, Number(sent) - 1);
  }

  async convert(): Promise<LogConversionMetadata> {
    const job = this.#job;
    if (this.#replyCount === 0)
      throw new FlatlineError(
        'not-enough-data',
        'the log has only totals or timeouts, and no individual replies',
        {
          where: job.log.file,
          fix: 'record with fping -D -l HOST…, without -q and -Q',
        },
      );
    const scheduled = job.interval ?? DEFAULT_INTERVAL_MS;
    const hosts = [...this.#hosts.values()];
    const filler = new LostHeartbeatFiller(job);
    for await (const block of this.#replies.blocks()) {
      for (let i = 0; i < block.length; i += 4) {
        const host = hosts[block[i]!]!;
        const seq = block[i + 1]!;
        const rtt = block[i + 2]!;
        const stamp = block[i + 3]!;
        if (seq === host.last?.seq) continue;
        // The timestamp of an fping line is the time of the reply, not of the request.
        const sent = this.#hasStamps ? stamp - rtt : Math.round(1000 * seq * scheduled);
        if (host.last && sent < host.last.sent - 1e6) throw this.#backwardsClockError(seq);
        filler.heard(host.peer, seq, sent, sent + rtt);
        host.last = { seq, sent };
        host.first ??= host.last;
      }
    }
    const interval = this.#hasStamps ? inferNominalInterval(job) : scheduled;
    // All hosts are probed in the same rounds, so any reply gives the schedule for a host that never replied.
    const anyReply = hosts.find(({ first }) => first)!.first!;
    for (const host of hosts) this.#addLostAtEnds(host, anyReply, 1000 * interval);
    const clock = 'the clock of the host that ran fping; delays are round trips';
    if (!this.#hasStamps) {
      const method = `probes are sent every ${interval} ms and arrive one round trip later; probes without a reply are lost`;
      return { interval, assumesInterval: true, sendTimes: 'scheduled', clock, method };
    }
    return {
      interval,
      sendTimes: 'stamped',
      startAtZero: true,
      epoch: this.#clock.epoch || 0,
      hasLocalTimes: this.#hasLocalTimes,
      clock,
      method: 'send times are timestamps minus round trips; probes without a reply are lost, evenly spaced',
    };
  }

  #addLostAtEnds(
    { peer, lowest, highest, first, last }: Host,
    anyReply: HeartbeatSendSlot,
    interval: number,
  ): void {
    const slotAt = (seq: number, reference: HeartbeatSendSlot): HeartbeatSendSlot => ({
      seq,
      sent: reference.sent + (seq - reference.seq) * interval,
    });
    if (first && last) {
      addLostHeartbeatsBetween(this.#job, peer, slotAt(lowest - 1, first), first);
      addLostHeartbeatsBetween(this.#job, peer, last, slotAt(highest + 1, last));
    } else {
      addLostHeartbeatsBetween(this.#job, peer, slotAt(lowest - 1, anyReply), slotAt(highest + 1, anyReply));
    }
  }

  #backwardsClockError(seq: number): FlatlineError {
    const cause = this.#hasLocalTimes ? '; the end of daylight saving time is the likely cause' : '';
    return new FlatlineError('invalid-file', `timestamps go backwards at probe ${seq}${cause}`, {
      where: this.#job.log.file,
      fix: 'split the log at that probe, and import each part separately',
    });
  }
}

function secondRunError(fields: LineFieldParser): FlatlineError {
  return fields.error('a second run of fping starts here', {
    fix: 'import each run from its own file, or record one run with fping -D -l',
  });
}
