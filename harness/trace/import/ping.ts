import { FlatlineError } from '../../base/util/errors.ts';
import { containsFailureWord } from './cell-values.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import { forEachLogLine, type LineFieldParser } from './lines.ts';
import { DEFAULT_SENDER_NAME } from './rows.ts';
import {
  addLostHeartbeatsBetween,
  type HeartbeatSendSlot,
  inferNominalInterval,
  LostHeartbeatFiller,
} from './schedule.ts';
import { ExternalRowSorter } from './sort.ts';
import type { NumberedLogLine } from './unused.ts';
import { importWindowsPingLog, isWindowsPingLog } from './windows-ping.ts';

// Linux ping translates its output, so these patterns rely only on the few words that stay recognizable.
const START = /^(?:PING|ПІНГ) (\S+)/;
const STAMP = /^\[(\d+\.\d+)\] /;
const SEQ = /(?:icmp_[rs]eq|\bseq)[= ](\d+)/;
/**
 * Matches a reply such as `icmp_seq=1 ttl=64 time=11.9 ms`. The unit may be translated, as in мс, 毫秒 or ミリ秒.
 */
const REPLY = /(?:icmp_[rs]eq|\bseq)=(\d+)\b.*[=<](\d+(?:[.,]\d+)?) ?\p{L}{2,3}(?!\p{L})/u;
/**
 * Identifies a reply that has no round-trip time, which happens if the packet is too small to carry a
 * timestamp.
 */
const UNTIMED = /\b(?:ttl|hlim)=\d+/;
/** Matches the summary line, such as `6 packets transmitted, 3 received, 50% packet loss, time 5004ms`. */
const SUMMARY = /^[^\d=]*(\d+)[^\d=]*[,，][^=]*\d\s?%/;
const TOTAL_TIME = /(\d+) ?\p{L}{2,3}$/u;
const STATISTICS = /^(rtt|round-trip) /;
const DEFAULT_INTERVAL_MS = 1000;
const MAX_UNCOUNTED_FAILURES = 1000;
/** ICMP sequence numbers have 16 bits, so they wrap around at this value. */
const SEQ_MODULUS = 65_536;
/**
 * A sequence number at most this far below the highest so far is a late reply. A lower number means that the
 * counter wrapped around. The value, an eighth of the counter's range, is a judgement call.
 */
const MAX_REORDER_DISTANCE = 8192;

/** Returns the target host from ping's opening `PING host` line, or undefined for any other line. */
export function parsePingTargetHost(line: string): string | undefined {
  return START.exec(line)?.[1];
}

/** Returns the sequence number of a reply line, or undefined if the line is not a reply. */
export function parsePingReplySequence(line: string): number | undefined {
  const [, seq] = REPLY.exec(line) ?? (UNTIMED.test(line) ? SEQ.exec(line) : undefined) ?? [];
  return seq === undefined ? undefined : Number(seq);
}

/**
 * Returns whether a line is ping's header, its closing statistics or a message about a numbered request.
 * Replies match too, so test for them first.
 */
export function isPingStatusLine(line: string): boolean {
  return (
    START.test(line) || SEQ.test(line) || SUMMARY.test(line) || STATISTICS.test(line) || /^--- /.test(line)
  );
}

/**
 * ICMP sequence numbers have 16 bits and wrap around. Returns the number without wrapping, so that 2 becomes
 * 65,538 if the highest so far is 65,535.
 */
export function unwrapIcmpSequence(icmpSeq: number, highestSoFar: number): number {
  return (
    highestSoFar +
    ((((icmpSeq - highestSoFar + MAX_REORDER_DISTANCE) % SEQ_MODULUS) + SEQ_MODULUS) % SEQ_MODULUS) -
    MAX_REORDER_DISTANCE
  );
}

const ping: ImportFormat = {
  description: 'output of ping on any system and in any language, with or without -D',
  options: [],
  recognize: (head) =>
    START.test(head[0] ?? '') || head.slice(0, 10).some((line) => REPLY.test(line)) || isWindowsPingLog(head),
  async read(job) {
    if (isWindowsPingLog(job.log.head)) return importWindowsPingLog(job);
    const replies = new PingReplies(job);
    await forEachLogLine(job.log, (text, fields, ended) => replies.line(text, fields, ended));
    // Report only the failure messages after the last line with a sequence number. Earlier failures are
    // already counted as lost, from later sequence numbers or from the summary.
    for (const source of replies.uncountedFailures) job.unused.addLine(source, true);
    if (replies.count === 0)
      throw new FlatlineError('not-enough-data', 'the log has no replies with a round-trip time', {
        where: job.log.file,
        ...(replies.untimed > 0 && { fix: 'run ping without -s, or with at least -s 16' }),
      });
    if (replies.untimed > 0)
      job.warn(
        `${replies.untimed} replies have no round-trip time, so each uses the time of the previous reply`,
      );
    return replies.hasStamps
      ? await convertFromTimestamps(job, replies)
      : await convertFromSchedule(job, replies);
  },
};
export default ping;

/** Collects the replies of a ping log by sequence number, and unwraps numbers past 65,535. */
class PingReplies {
  /**
   * One row per reply: a constant 0, sequence number, round trip and timestamp. Times are in microseconds.
   */
  readonly bySeq: ExternalRowSorter;
  count = 0;
  /** The number of replies without a round-trip time. */
  untimed = 0;
  hasStamps = false;
  /** The lowest and highest sequence numbers, whether or not the requests were answered. */
  lowest = Number.POSITIVE_INFINITY;
  highest = 0;
  /** The mean interval according to ping's summary, in ms. */
  summary: { readonly interval: number; readonly source: string } | undefined;
  /** The failure messages since the last line with a sequence number, up to a limit. */
  uncountedFailures: NumberedLogLine[] = [];
  readonly #job: ImportJob;
  #newest: number | undefined;
  #lastStamp = Number.NEGATIVE_INFINITY;
  #lastTime = '';
  #hasStarted = false;
  #hasEnded = false;

  constructor(job: ImportJob) {
    this.#job = job;
    this.bySeq = new ExternalRowSorter(job.scratch);
  }

  line(text: string, fields: LineFieldParser, ended: boolean): void {
    const [, seq, time] = REPLY.exec(text) ?? [];
    const [, transmitted] = SUMMARY.exec(text) ?? [];
    if (seq !== undefined) this.#reply(this.#unwrap(fields, seq), time!, text, fields);
    else if (START.test(text)) this.#start(fields);
    else if (transmitted !== undefined) this.#summarise(Number(transmitted), TOTAL_TIME.exec(text)?.[1]);
    else if (ended) this.#unanswered(text, fields);
    else if (!STATISTICS.test(text))
      this.#job.warn(`ignored line ${fields.line} because it is truncated: ${text}`);
  }

  /**
   * Handles a line without a round-trip time. After "no answer yet" or "Destination Host Unreachable", the
   * request counts as sent and lost.
   */
  #unanswered(text: string, fields: LineFieldParser): void {
    const [, seq] = SEQ.exec(text) ?? [];
    if (seq === undefined) {
      const isFailure = containsFailureWord(text) && !isPingStatusLine(text) && !this.#hasEnded;
      if (isFailure && this.uncountedFailures.length < MAX_UNCOUNTED_FAILURES)
        this.uncountedFailures.push({ line: fields.line, text });
      return;
    }
    const number = this.#unwrap(fields, seq);
    if (!UNTIMED.test(text)) return;
    this.untimed++;
    if (this.#lastTime !== '') this.#reply(number, this.#lastTime, text, fields);
  }

  #start(fields: LineFieldParser): void {
    if (this.#hasStarted)
      throw fields.error('a second run of ping starts here', { fix: 'import each run from its own file' });
    this.#hasStarted = true;
    // Assume that numbering starts at 1, unless a reply with number 0 turns up.
    this.lowest = 1;
  }

  #reply(seq: number, time: string, text: string, fields: LineFieldParser): void {
    const [, stamp] = STAMP.exec(text) ?? [];
    if (this.count > 0 && this.hasStamps !== (stamp !== undefined))
      throw fields.error('some replies have a timestamp and others do not');
    this.hasStamps = stamp !== undefined;
    const at = stamp === undefined ? 0 : fields.time(stamp, 's');
    if (this.hasStamps && at < this.#lastStamp) throw fields.error(`timestamps go backwards to ${stamp}`);
    this.#lastStamp = at;
    this.#lastTime = time;
    this.count++;
    this.bySeq.push(0, seq, fields.time(time.replace(',', '.'), 'ms'), at);
  }

  #unwrap(fields: LineFieldParser, text: string): number {
    this.uncountedFailures = [];
    const icmpSeq = fields.seq(text, 'icmp_seq');
    const highestSoFar = this.#newest ?? icmpSeq;
    const seq = unwrapIcmpSequence(icmpSeq, highestSoFar);
    this.#newest = Math.max(highestSoFar, seq);
    this.lowest = Math.min(this.lowest, seq);
    this.highest = Math.max(this.highest, seq);
    return seq;
  }

  /**
   * Handles ping's summary line.
   * @param total The time from the first request to the last, in ms.
   */
  #summarise(transmitted: number, total: string | undefined): void {
    this.#hasEnded = true;
    this.uncountedFailures = [];
    const intervals = transmitted - 1;
    if (this.#hasStarted) this.highest = Math.max(this.highest, this.lowest + intervals);
    if (total === undefined || intervals < 1) return;
    const interval = Number((Number(total) / intervals).toFixed(3));
    this.summary = { interval, source: `from its summary: ${total} ms for ${intervals} intervals` };
  }
}

/** Converts a log without timestamps, by deriving the send times from the interval. */
async function convertFromSchedule(job: ImportJob, replies: PingReplies) {
  const { interval, source } =
    job.interval !== undefined
      ? { interval: job.interval, source: 'from --interval' }
      : (replies.summary ?? { interval: DEFAULT_INTERVAL_MS, source: 'the default of ping' });
  const sentAt = (seq: number): number => Math.round(1000 * seq * interval);
  const range = await addReplies(job, replies, (seq, time) => [sentAt(seq), sentAt(seq) + time]);
  addLostAtEnds(job, replies, range, 1000 * interval);
  return {
    interval,
    assumesInterval: replies.summary === undefined,
    sendTimes: 'scheduled',
    clock: 'the clock of the host that ran ping; delays are round trips',
    method: `requests are sent every ${interval} ms (${source}) and arrive one round trip later; requests without a reply are lost`,
  } as const;
}

async function convertFromTimestamps(job: ImportJob, replies: PingReplies) {
  // The timestamp of a ping line is the time of the reply, not of the request.
  const range = await addReplies(job, replies, (_, time, at) => [at - time, at]);
  const interval = job.interval ?? replies.summary?.interval ?? inferNominalInterval(job);
  addLostAtEnds(job, replies, range, 1000 * interval);
  return {
    interval,
    sendTimes: 'stamped',
    startAtZero: true,
    clock: 'the clock of the host that ran ping; delays are round trips',
    method: 'send times are timestamps minus round trips; requests without a reply are lost, evenly spaced',
  } as const;
}

interface Range {
  readonly peer: number;
  readonly first: HeartbeatSendSlot;
  readonly last: HeartbeatSendSlot;
}

/** Adds the replies and the losses between them. */
async function addReplies(
  job: ImportJob,
  { bySeq }: PingReplies,
  computeTimes: (seq: number, time: number, stamp: number) => readonly [sent: number, at: number],
): Promise<Range> {
  const peer = job.rows.peerIndex(job.peer ?? DEFAULT_SENDER_NAME);
  const filler = new LostHeartbeatFiller(job);
  let first: HeartbeatSendSlot | undefined;
  let last: HeartbeatSendSlot = { seq: 0, sent: 0 };
  for await (const block of bySeq.blocks()) {
    for (let i = 0; i < block.length; i += 4) {
      const seq = block[i + 1]!;
      const [sent, at] = computeTimes(seq, block[i + 2]!, block[i + 3]!);
      filler.heard(peer, seq, sent, at);
      last = { seq, sent };
      first ??= last;
    }
  }
  return { peer, first: first ?? last, last };
}

/** Adds the losses before the first reply and after the last. */
function addLostAtEnds(
  job: ImportJob,
  { lowest, highest }: PingReplies,
  { peer, first, last }: Range,
  interval: number,
): void {
  const before = lowest - 1;
  const after = highest + 1;
  addLostHeartbeatsBetween(
    job,
    peer,
    { seq: before, sent: first.sent - (first.seq - before) * interval },
    first,
  );
  addLostHeartbeatsBetween(job, peer, last, { seq: after, sent: last.sent + (after - last.seq) * interval });
}
