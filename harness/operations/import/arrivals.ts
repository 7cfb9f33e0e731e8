import { FlatlineError } from '../../base/util/errors.ts';
import { findPossibleDstChange, isTimeWithoutZone, USE_UTC_HINT } from './daylight-saving.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import {
  forEachLogLine,
  type LineFieldParser,
  type TextLogSource,
  TIME_UNITS,
  type TimeUnit,
} from './lines.ts';
import { LogTimestampParser } from './log-clock.ts';
import { DEFAULT_SENDER_NAME } from './rows.ts';
import { QuantileSampler } from './sample.ts';
import {
  addLostHeartbeatsBetween,
  type HeartbeatSendSlot,
  inferNominalInterval,
  unknownIntervalError,
} from './schedule.ts';
import { DiskBackedNumberList } from './scratch.ts';

/**
 * Matches a line of tcpdump output: a timestamp followed by the protocol. The timestamp is a time of day,
 * Unix seconds (`-tt`) or a date and time (`-tttt`).
 */
const TCPDUMP = /^(?:\d{9,}|(?:\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\d)\.\d{6,9} (IP6?|ARP)\b/;
const SEPARATOR = /[\s,;]/;
/** Matches the start of a line through the end of its time of day, or else the line's first field. */
const THROUGH_TIME = /^.{0,40}?\d:\d\d:\d\d(?:[.,]\d{3,})?[^\s,;]*(?: [AP]M\b)?[,;]?|^\s*[^\s,;]+[,;]?/;
const MAX_INSPECTED_WORDS = 20;

const arrivals: ImportFormat = {
  description:
    'one arrival per line, in order, starting with a time (see --unit) or a date; also reads the output of tcpdump -tt -n udp port N',
  options: ['unit', 'lost'],
  recognize: (head) => head.length > 0 && head.every((line) => TCPDUMP.test(line)),
  async read(job) {
    const { log, options } = job;
    const unit = options.unit ?? (TCPDUMP.test(log.head[0] ?? '') ? 's' : 'ms');
    const clock = detectLogClock(log);
    const parseTime = clock ? createDateParser(clock) : createNumberParser(job, unit);
    job.unused.resolutionHint = 'keep only the heartbeat lines, for example with grep';
    const numbering =
      options.lost === 'infer' ? await inferLosses(job, parseTime) : await assumeNoLoss(job, parseTime);
    return {
      interval: numbering.interval,
      sendTimes: 'unknown',
      startAtZero: true,
      epoch: clock?.epoch || 0,
      hasLocalTimes: clock !== undefined && isTimeWithoutZone(log.head[0]!),
      clock: 'the observer’s clock; send times are unknown and set to the arrival times',
      method: `arrival times ${clock ? 'from dates' : `in ${TIME_UNITS[unit][1]}`}, ${numbering.method}`,
    };
  },
};
export default arrivals;

/** Parses the arrival time of a line, in microseconds. */
type TimeParser = (line: string, fields: LineFieldParser) => number;

/**
 * Returns a timestamp parser for a log whose lines start with a date. Returns undefined if the first line
 * starts with a bare number or has no date.
 */
function detectLogClock({ head }: TextLogSource): LogTimestampParser | undefined {
  const [first = ''] = head;
  if (/^\s*\d+(?:[.,]\d+)?(?:[\s,;]|$)/.test(first)) return undefined;
  const clock = new LogTimestampParser();
  clock.recognize(head);
  return clock.read(first) === undefined ? undefined : clock;
}

function createDateParser(clock: LogTimestampParser): TimeParser {
  return (line, fields) => {
    const at = clock.read(line);
    if (at !== undefined) return 1000 * at;
    throw fields.error('the line has no date', { fix: 'remove lines that are not heartbeats' });
  };
}

function createNumberParser(job: ImportJob, unit: TimeUnit): TimeParser {
  let hasWarned = false;
  return (line, fields) => {
    const first = firstField(line);
    if (!hasWarned && /^\d+,\d+$/.test(line)) {
      hasWarned = true;
      job.warn(
        `read "${line}" as ${first} followed by a second column; if it is a single number, use a decimal point`,
      );
    }
    return fields.time(first, unit, undefined, buildBadTimeHint(fields, job));
  };
}

interface Numbering {
  readonly interval: number;
  readonly method: string;
}

async function assumeNoLoss(job: ImportJob, parseTime: TimeParser): Promise<Numbering> {
  const peer = job.rows.peerIndex(job.peer ?? DEFAULT_SENDER_NAME);
  let count = 0;
  await eachArrival(job, parseTime, (at) => job.rows.heard(peer, count++, at, at));
  return { interval: inferNominalInterval(job), method: 'numbered consecutively, assuming no loss' };
}

/**
 * Assigns sequence numbers and infers losses, working backwards from the last arrival. Each arrival gets the
 * number of the scheduled heartbeat nearest to its time, but always a lower number than the next arrival. As
 * a result, a gap followed by a burst counts as a stall, and a gap without a burst counts as loss.
 */
async function inferLosses(job: ImportJob, parseTime: TimeParser): Promise<Numbering> {
  const times = new DiskBackedNumberList(job.scratch);
  const gaps = new QuantileSampler();
  let first = Number.NaN;
  let last = Number.NaN;
  await eachArrival(job, parseTime, (at) => {
    if (times.length === 0) first = at;
    else gaps.push(at - last);
    last = at;
    times.push(at);
  });
  const interval = job.interval ?? (await meanTypicalGap(times, gaps.quantile(0.5))) / 1000;
  if (!(interval > 0)) throw unknownIntervalError(job.log);
  const nearest = (at: number): number => Math.floor((at - first) / (1000 * interval) + 0.5);
  // A burst of later arrivals can push the first arrival's number below 0. Find that number, so that all
  // numbers can be shifted to start at 0.
  let start = 0;
  let k = 0;
  for await (const block of times.forwards())
    for (const at of block) start = Math.min(start, nearest(at) - k++);
  const peer = job.rows.peerIndex(job.peer ?? DEFAULT_SENDER_NAME);
  let after: HeartbeatSendSlot | undefined;
  for await (const block of times.backwards()) {
    for (let i = block.length - 1; i >= 0; i--) {
      const sent = block[i]!;
      const seq = Math.min(nearest(sent) - start, after ? after.seq - 1 : Number.POSITIVE_INFINITY);
      const slot = { seq, sent };
      job.rows.heard(peer, seq, sent, sent);
      if (after) addLostHeartbeatsBetween(job, peer, slot, after);
      after = slot;
    }
  }
  const source = job.interval === undefined ? 'the mean of typical gaps' : 'from --interval';
  return { interval, method: `losses inferred with an interval of ${interval} ms (${source})` };
}

/**
 * Returns the mean of the gaps that are within 50% of the median, which excludes losses, stalls and bursts.
 * The median itself is too imprecise as an interval: an error of 0.1% adds up to a whole interval after a
 * thousand heartbeats.
 */
async function meanTypicalGap(times: DiskBackedNumberList, median: number): Promise<number> {
  let sum = 0;
  let count = 0;
  let last = Number.NaN;
  for await (const block of times.forwards()) {
    for (const at of block) {
      const gap = at - last;
      last = at;
      if (Math.abs(gap - median) > median / 2 || Number.isNaN(gap)) continue;
      sum += gap;
      count++;
    }
  }
  return Math.round(sum / count);
}

/**
 * Calls `each` with every arrival time in microseconds. Throws if the times go backwards or the log has none.
 */
async function eachArrival(job: ImportJob, parseTime: TimeParser, each: (at: number) => void): Promise<void> {
  let last = Number.NEGATIVE_INFINITY;
  await forEachLogLine(job.log, (text, fields) => {
    const at = parseTime(text, fields);
    if (at < last) {
      const isClockChange = isTimeWithoutZone(text) && findPossibleDstChange(at / 1000) === 'back';
      const fix = isClockChange
        ? `the end of daylight saving time is the likely cause; ${USE_UTC_HINT}`
        : 'sort the lines by time, for example with sort -g; if the numbers are round trips, pass --from rtt';
      throw fields.outOfOrder(last, at, fix);
    }
    addUnused(job, text, fields.line);
    last = at;
    each(at);
  });
  if (last === Number.NEGATIVE_INFINITY)
    throw new FlatlineError('not-enough-data', 'the log has no arrivals', { where: job.log.file });
}

/**
 * Records the text after a line's time as unused input, because words or numbers there might show that a
 * probe failed.
 */
function addUnused({ unused }: ImportJob, text: string, line: number): void {
  const source = { line, text };
  const rest = text.replace(THROUGH_TIME, '').trim();
  unused.addText(rest, source);
  if (rest === '' || TCPDUMP.test(text)) return;
  for (const [i, word] of rest.split(/[\s,;=]+/, MAX_INSPECTED_WORDS).entries())
    if (/\d/.test(word)) unused.addWord(i, word, source);
}

function firstField(line: string): string {
  const text = line.trimStart();
  const end = text.search(SEPARATOR);
  return end < 0 ? text : text.slice(0, end);
}

function buildBadTimeHint({ line }: LineFieldParser, { log }: ImportJob): string {
  return line === 1
    ? `if this is a header, skip it: tail -n +2 ${log.file} | flatline trace import - --from arrivals`
    : 'remove lines that do not start with a time';
}
