/**
 * The ping of Windows numbers nothing, and translates every word but TTL. So each line between its header and its statistics is a request,
 * and those without a time had no answer.
 */
import { FlatlineError } from '../../base/util/errors.ts';
import type { ImportJob } from './define.ts';
import { eachLine, type Fields } from './lines.ts';
import { type Conversion, DEFAULT_PEER } from './rows.ts';

/** `Reply from 10.0.0.1: bytes=32 time=11ms TTL=64`, or without bytes and TTL from an IPv6 address. */
const REPLY = /[=<]\s?(\d+)\s?\D{0,8}\sTTL=\d+/;
const REPLY_V6 = /[:：]\s\S+\s?[=<]\s?(\d+)\s?\D{1,4}$/;
/** `Pinging 10.0.0.1 with 32 bytes of data:`, and later `Ping statistics for 10.0.0.1:` */
const HEADING = /\d.*[:：]\s*$/;
/** `    Packets: Sent = 4, Received = 3, Lost = 1 (25% loss),` */
const COUNTS = /^\s.*?=\s?(\d+).*=.*%/;
/** `Reply from 10.0.0.9: Destination host unreachable.` */
const REFUSAL = /[:：]\s/;
const INTERVAL = 1000;
/** It waits 4 seconds for an answer, and sends the next request a second later. */
const TIMEOUT = 5000;

export function isWindowsPing(head: readonly string[]): boolean {
  return (
    head.some((line) => REPLY.test(line)) ||
    (HEADING.test(head[0] ?? '') && head.some((line) => REPLY_V6.test(line)))
  );
}

/** Whether this line is an answer. */
export function isWindowsReply(line: string): boolean {
  return REPLY.test(line);
}

/** Whether answers follow. All languages keep the word. */
export function isWindowsHeading(line: string): boolean {
  return HEADING.test(line) && /ping/i.test(line);
}

export async function readWindowsPing(job: ImportJob): Promise<Conversion> {
  const { interval = INTERVAL } = job;
  const requests = new Requests(job, interval);
  await eachLine(job.log, (text, fields, ended) => requests.line(text, fields, ended));
  if (requests.answered === 0)
    throw new FlatlineError('not-enough-data', 'the log has no replies with a round-trip time', {
      where: job.log.file,
    });
  return {
    interval,
    assumesInterval: true,
    sendTimes: 'scheduled',
    clock: 'the clock of the host that ran ping; delays are round trips',
    method: `requests are sent every ${interval} ms and arrive one round trip later; one that timed out takes ${TIMEOUT} ms, as is usual on Windows`,
  };
}

class Requests {
  answered = 0;
  readonly #job: ImportJob;
  readonly #peer: number;
  readonly #interval: number;
  #count = 0;
  /** Of the next request, in intervals. */
  #slot = 0;
  #part: 'start' | 'requests' | 'statistics' = 'start';

  constructor(job: ImportJob, interval: number) {
    this.#job = job;
    this.#interval = interval;
    this.#peer = job.rows.peerIndex(job.peer ?? DEFAULT_PEER);
  }

  line(text: string, fields: Fields, ended: boolean): void {
    const [, time] = REPLY.exec(text) ?? REPLY_V6.exec(text) ?? [];
    if (this.#part === 'statistics') {
      if (time !== undefined)
        throw fields.problem('a second run of ping starts here', {
          fix: 'import each run from its own file',
        });
      this.#check(text);
    } else if (time !== undefined) {
      this.#part = 'requests';
      this.#reply(fields.time(time, 'ms'));
    } else if (HEADING.test(text)) {
      this.#part = this.#count > 0 ? 'statistics' : 'requests';
    } else if (this.#part === 'requests' && ended) {
      this.#lost(REFUSAL.test(text) ? this.#interval : TIMEOUT);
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

  /** In microseconds. */
  #next(): number {
    this.#count++;
    return Math.round(1000 * this.#interval * this.#slot++);
  }

  /** While it waits for an answer, it sends nothing, and nothing could have arrived. */
  #skip(wait: number): void {
    for (let left = Math.round(wait / this.#interval) - 1; left > 0; left--) {
      this.#job.rows.lost(this.#peer, this.#slot, Math.round(1000 * this.#interval * this.#slot));
      this.#slot++;
    }
  }

  #check(text: string): void {
    const [, sent] = COUNTS.exec(text) ?? [];
    if (sent !== undefined && Number(sent) !== this.#count)
      this.#job.warn(`the log has ${this.#count} requests, but the ping summary reports ${sent}`);
  }
}
