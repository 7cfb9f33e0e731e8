/**
 * Splits the output of Windows ping into runs. It prints no sequence numbers and translates every word except
 * TTL. Each line between the header and the statistics therefore counts as one request. A line without a
 * round-trip time is an unanswered request.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { quoteInputLine } from '../../../base/unread.ts';
import { containsFailureWord } from '../cell-values.ts';
import type { ImportJob } from '../define.ts';
import { dropTranslatedMilliseconds, LEADING_MINUTES } from '../durations.ts';
import { LineClock } from '../line-time.ts';
import type { LineFieldParser } from '../lines.ts';
import { isPingError } from './lines.ts';
import type { PingLogLine, PingRun, PingRunCollector } from './runs.ts';

/**
 * Matches a reply such as `Reply from 10.0.0.1: bytes=32 time=11ms TTL=64`. IPv6 replies have no bytes or
 * TTL, and need the next pattern.
 */
const REPLY = new RegExp(String.raw`[=<]\s?(${LEADING_MINUTES}\d+(?:\.\d+)?\s?\D{0,8})\sTTL=\d+`);
const REPLY_V6 = /[:：]\s\S+\s?[=<]\s?(\d+\s?\D{1,4})$/;
/** Matches the headings `Pinging 10.0.0.1 with 32 bytes of data:` and `Ping statistics for 10.0.0.1:`. */
const HEADING = /^\D*\d.*[:：]\s*$/;
/** Tells the opening heading, which states the size of a packet, from the heading of the statistics. */
const PACKET_SIZE = /(?<![\w.:])\d+ ?\p{L}/u;
/** Matches a name with its address, as in `db1 [10.0.0.1]`, or an address alone. */
const TARGET = /(?:(\S+) \[)?(\d{1,3}(?:\.\d{1,3}){3}|[\da-f]*:[\da-f:]*:[\da-f]+(?:%\d+)?)/;
const ENGLISH_REPLY_START = /\bReply from /;
/** Matches the totals line, such as `Packets: Sent = 4, Received = 3, Lost = 1 (25% loss),`. */
const COUNTS = /=\s?(\d+)[^=]*=\s?(\d+)[^=]*=[^=]*%/;
/** Matches `Minimum = 1ms, Maximum = 9ms, Average = 4ms`, which ping prints only if the host itself replied. */
const ROUND_TRIPS = /=\s?\d+\s?[^\d=]+=\s?\d+\s?[^\d=]+=\s?(\d+)\s?[^\d=(%]{1,8}$/;
/**
 * Distinguishes an error reply, such as `Reply from 10.0.0.9: Destination host unreachable.`, from a timeout.
 */
const REFUSAL = /[:：]\s/;
/**
 * The time that a timed-out request takes: Windows ping waits 4 s for a reply, and sends the next request 1 s
 * later.
 */
export const WINDOWS_TIMED_OUT_REQUEST_MS = 5000;

export function isWindowsPingLog(head: readonly string[]): boolean {
  return (
    head.some((line) => REPLY.test(line)) ||
    (head.some((line) => COUNTS.test(line)) && head.some((line) => ROUND_TRIPS.test(line))) ||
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

export class WindowsPingReader {
  /**
   * Whether the intervals that ping spent waiting for a reply count as lost. That keeps the length of an
   * outage in one long run whose lines have no times.
   */
  readonly countsWaits: boolean;
  readonly #job: ImportJob;
  readonly #runs: PingRunCollector;
  readonly #interval: Ms;
  #part: 'start' | 'requests' | 'statistics' = 'start';
  #requestLines = 0;
  #unconfirmedReplies = 0;

  constructor(job: ImportJob, runs: PingRunCollector, interval: Ms) {
    this.#job = job;
    this.#runs = runs;
    this.#interval = interval;
    const { head } = job.log;
    const clock = new LineClock(head);
    const timed = head.filter((line) => clock.read(line) !== undefined);
    const headers = head.filter((line) => HEADING.test(line) && PACKET_SIZE.test(line));
    this.countsWaits = timed.length <= 2 && !timed.some(isWindowsPingReply) && headers.length <= 1;
  }

  addLine(rawText: string, fields: LineFieldParser, ended: boolean): void {
    const line = this.#runs.read(rawText, fields);
    const { text } = line;
    const [, time] = REPLY.exec(text) ?? REPLY_V6.exec(text) ?? [];
    const isRequestExpected = this.#part === 'requests' && !isPingError(text);
    if (time !== undefined) this.#addReply(line, fields.time(dropTranslatedMilliseconds(time), 'ms'));
    else if (HEADING.test(text)) this.#addHeading(line);
    else if (COUNTS.test(text)) this.#addSummary(line);
    else if (this.#part === 'statistics' && ROUND_TRIPS.test(text)) this.#addRoundTrips(line);
    else if (!ended)
      this.#job.warn(`ignored line ${fields.line} because it is truncated: ${quoteInputLine(text)}`);
    else if (isRequestExpected && this.#isRequest(line)) this.#addUnanswered(line);
    else this.#runs.addOtherLine(line);
  }

  /** Tells an unanswered request from a separator, and from a line on which a script wrote only the time. */
  #isRequest({ text, stamp }: PingLogLine): boolean {
    if (!/\p{L}/u.test(text) || text === 'Control-C' || text === '^C') return false;
    const { replies, lastStamped, start, source } = this.#runs.current!;
    const areLinesStamped = replies > 0 ? lastStamped !== undefined : start?.line === source.line;
    return stamp === undefined || areLinesStamped || containsFailureWord(text);
  }

  #addHeading(line: PingLogLine): void {
    const [, name, address] = TARGET.exec(line.text) ?? [];
    if (PACKET_SIZE.test(line.text.replace(TARGET, ''))) {
      this.#runs.beginAtHeader(line, name ?? address, address);
      this.#part = 'requests';
      this.#requestLines = 0;
    } else if (address !== undefined) {
      if (this.#part !== 'requests') this.#runs.beginWithoutHeader(line, address);
      this.#part = 'statistics';
    }
  }

  #addReply(line: PingLogLine, roundTrip: number): void {
    const runs = this.#runs;
    const start = ENGLISH_REPLY_START.exec(line.text)?.index ?? 0;
    const address = TARGET.exec(line.text.slice(start))?.[2];
    const run = this.#findRun(line, address);
    runs.addPrefix(run, line.text.slice(0, start), line);
    runs.addReply(run, getNextSeq(run), roundTrip, line);
    this.#addWait(run, roundTrip / 1000);
  }

  #addUnanswered(line: PingLogLine): void {
    const run = this.#findRun(line, undefined);
    this.#runs.addUnanswered(run, getNextSeq(run), line);
    this.#addWait(run, REFUSAL.test(line.text) ? this.#interval : WINDOWS_TIMED_OUT_REQUEST_MS);
  }

  #findRun(line: PingLogLine, address: string | undefined): PingRun {
    const runs = this.#runs;
    const open = this.#part === 'requests' ? runs.findOpenRun(address) : undefined;
    this.#part = 'requests';
    this.#requestLines++;
    const isNext = open !== undefined && !open.hasHeader && !line.stamp && runs.hasTimeAfter(open);
    return open && !isNext ? open : runs.beginWithoutHeader(line, address);
  }

  /** Ping sent nothing while it waited for a reply, so nothing could have arrived. */
  #addWait(run: PingRun, wait: Ms): void {
    const skipped = Math.round(wait / this.#interval) - 1;
    if (this.countsWaits && skipped > 0) this.#runs.addRequest(run, run.highest + skipped);
  }

  #addSummary({ text, fields }: PingLogLine): void {
    const [, sent, received] = COUNTS.exec(text)!;
    const transmitted = fields.seq(sent!);
    const run = this.#runs.current;
    if (run?.hasHeader && this.#requestLines > 0 && transmitted !== this.#requestLines)
      this.#job.warn(`the log has ${this.#requestLines} requests, but the ping summary reports ${sent}`);
    // Windows counts "Destination host unreachable" as received, so only a line of round trips confirms replies.
    if (run && !Number.isFinite(run.highest))
      this.#runs.addSummary(run, { transmitted, received: 0, total: undefined }, fields);
    this.#unconfirmedReplies = Number(received);
    this.#part = 'statistics';
  }

  #addRoundTrips({ text, fields }: PingLogLine): void {
    const run = this.#runs.current;
    if (!run?.summary) return;
    run.summary = { ...run.summary, received: this.#unconfirmedReplies };
    run.meanRoundTrip = fields.time(ROUND_TRIPS.exec(text)![1]!, 'ms');
  }
}

function getNextSeq({ highest }: PingRun): number {
  return Math.max(0, highest + 1);
}
