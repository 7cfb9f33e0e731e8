/**
 * Imports the output of Windows ping, which prints no sequence numbers and translates every word except TTL.
 * Each line between the header and the statistics therefore counts as one request. A line without a
 * round-trip time is an unanswered request.
 */
import { FlatlineError } from '../../base/util/errors.ts';
import type { ImportJob } from './define.ts';
import { forEachLogLine, type LineFieldParser } from './lines.ts';
import { DEFAULT_SENDER_NAME, type LogConversionMetadata } from './rows.ts';

/**
 * Matches a reply such as `Reply from 10.0.0.1: bytes=32 time=11ms TTL=64`. IPv6 replies have no bytes or
 * TTL, and need the next pattern.
 */
const REPLY = /[=<]\s?(\d+)\s?\D{0,8}\sTTL=\d+/;
const REPLY_V6 = /[:：]\s\S+\s?[=<]\s?(\d+)\s?\D{1,4}$/;
/** Matches the headings `Pinging 10.0.0.1 with 32 bytes of data:` and `Ping statistics for 10.0.0.1:`. */
const HEADING = /\d.*[:：]\s*$/;
/** Matches the indented totals line, such as `Packets: Sent = 4, Received = 3, Lost = 1 (25% loss),`. */
const COUNTS = /^\s.*?=\s?(\d+).*=.*%/;
/**
 * Distinguishes an error reply, such as `Reply from 10.0.0.9: Destination host unreachable.`, from a timeout.
 */
const REFUSAL = /[:：]\s/;
const DEFAULT_INTERVAL_MS = 1000;
/**
 * The time that a timed-out request takes: Windows ping waits 4 s for a reply, and sends the next request 1 s
 * later.
 */
const TIMED_OUT_REQUEST_MS = 5000;

export function isWindowsPingLog(head: readonly string[]): boolean {
  return (
    head.some((line) => REPLY.test(line)) ||
    (HEADING.test(head[0] ?? '') && head.some((line) => REPLY_V6.test(line)))
  );
}

/** Returns whether a line is an IPv4 reply of Windows ping. */
export function isWindowsPingReply(line: string): boolean {
  return REPLY.test(line);
}

/** Returns whether a line is a heading of Windows ping. The word "ping" appears in it in every language. */
export function isWindowsPingHeading(line: string): boolean {
  return HEADING.test(line) && /ping/i.test(line);
}

export async function importWindowsPingLog(job: ImportJob): Promise<LogConversionMetadata> {
  const { interval = DEFAULT_INTERVAL_MS } = job;
  const requests = new WindowsPingReader(job, interval);
  await forEachLogLine(job.log, (text, fields, ended) => requests.line(text, fields, ended));
  if (requests.answered === 0)
    throw new FlatlineError('not-enough-data', 'the log has no replies with a round-trip time', {
      where: job.log.file,
    });
  return {
    interval,
    assumesInterval: true,
    sendTimes: 'scheduled',
    clock: 'the clock of the host that ran ping; delays are round trips',
    method: `requests are sent every ${interval} ms and arrive one round trip later; one that timed out takes ${TIMED_OUT_REQUEST_MS} ms, as is usual on Windows`,
  };
}

class WindowsPingReader {
  answered = 0;
  readonly #job: ImportJob;
  readonly #peer: number;
  readonly #interval: number;
  #count = 0;
  /** The position of the next request on the schedule, in intervals since the start. */
  #slot = 0;
  #part: 'start' | 'requests' | 'statistics' = 'start';

  constructor(job: ImportJob, interval: number) {
    this.#job = job;
    this.#interval = interval;
    this.#peer = job.rows.peerIndex(job.peer ?? DEFAULT_SENDER_NAME);
  }

  line(text: string, fields: LineFieldParser, ended: boolean): void {
    const [, time] = REPLY.exec(text) ?? REPLY_V6.exec(text) ?? [];
    if (this.#part === 'statistics') {
      if (time !== undefined)
        throw fields.error('a second run of ping starts here', {
          fix: 'import each run from its own file',
        });
      this.#checkSummary(text);
    } else if (time !== undefined) {
      this.#part = 'requests';
      this.#reply(fields.time(time, 'ms'));
    } else if (HEADING.test(text)) {
      this.#part = this.#count > 0 ? 'statistics' : 'requests';
    } else if (this.#part === 'requests' && ended) {
      this.#lost(REFUSAL.test(text) ? this.#interval : TIMED_OUT_REQUEST_MS);
    } else if (!ended) {
      this.#job.warn(`ignored line ${fields.line} because it is truncated: ${text}`);
    }
  }

  #reply(time: number): void {
    const sent = this.#next();
    this.#job.rows.heard(this.#peer, this.#slot - 1, sent, sent + time);
    this.answered++;
    this.#skip(time / 1000);
  }

  #lost(wait: number): void {
    this.#job.rows.lost(this.#peer, this.#slot, this.#next());
    this.#skip(wait);
  }

  /** Advances to the next request, and returns its send time in microseconds. */
  #next(): number {
    this.#count++;
    return Math.round(1000 * this.#interval * this.#slot++);
  }

  /**
   * Marks the intervals that ping spent waiting for a reply as lost. It sent nothing during that time, and
   * nothing could have arrived.
   */
  #skip(wait: number): void {
    for (let left = Math.round(wait / this.#interval) - 1; left > 0; left--) {
      this.#job.rows.lost(this.#peer, this.#slot, Math.round(1000 * this.#interval * this.#slot));
      this.#slot++;
    }
  }

  #checkSummary(text: string): void {
    const [, sent] = COUNTS.exec(text) ?? [];
    if (sent !== undefined && Number(sent) !== this.#count)
      this.#job.warn(`the log has ${this.#count} requests, but the ping summary reports ${sent}`);
  }
}
