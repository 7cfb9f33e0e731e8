import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { type ImportFormat, SIMULATED_SENDER } from './define.ts';
import { forEachLogLine, type LineFieldParser } from './lines.ts';
import { type ProbeSeries, requireProbeCountWithinLimit } from './probes/collector.ts';
import { DEFAULT_SENDER_NAME } from './probes/prepare.ts';

const DEFAULT_DELAY_MS = 1;

/**
 * Matches a pause in the HotSpot format up to Java 8, such as `1.221: [GC … 0.0166 secs]`. The uptime or date
 * marks the start of the pause. Concurrent collections are excluded, because they are not pauses.
 */
const CLASSIC =
  /(?:^|: )(?:(\d+[.,]\d+)|\d{4}-[\dT:.,-]+[+-]\d{4}): (?:#\d+: )?\[(?:Full )?GC(?! concurrent)/;
const CLASSIC_LENGTH = /.*\b(\d+[.,]\d+) secs\]/;
const TIMES = / \[Times: [^\]]*\]\s*$/;
/**
 * Matches a safepoint line up to Java 8, whose timestamp marks the end of the pause. Safepoints stop all
 * threads, for collections and for other reasons.
 */
const STOPPED = /^(?:.*: )?Total time for which application threads were stopped: (\d+[.,]\d+) seconds/;
const STAMP = /(?:^|: )(\d+[.,]\d+): /;
/** The maximum length, in characters, of a pause entry that spans several lines. */
const MAX_ENTRY_LENGTH = 65_536;

/**
 * Matches the unified logging of Java 9 and later, such as `[0.123s][info][gc] GC(0) Pause Young … 12.3ms`.
 * The timestamp marks the end of the pause.
 */
const UNIFIED = /^\[.*\]\s*(?:GC\(\d+\)|Safepoint|Total time for which) /;
/**
 * Captures the length and unit of a GC pause or a safepoint. A safepoint stops all threads, either for a
 * collection that is logged before it or for another reason. The last alternative is the safepoint format of
 * Java 9 to 12.
 */
const UNIFIED_LENGTH =
  /\bPause\b.* (\d+(?:[.,]\d+)?)(ms)\s*$|\bSafepoint ".*\bTotal: (\d+) (ns)|\bthreads were stopped: (\d+[.,]\d+) (s)econds/;
const UPTIME = /^(?:\[[^\]]*\])*?\[\s*(\d+(?:[.,]\d+)?)(s|ms|ns)\s*\]/;
const DATE = /^\[?(\d{4}-\d\d-\d\dT[\d:]+[.,]\d+(?:Z|[+-]\d{4}))/;
/** Matches the prefix that Docker and Kubernetes add to each log line. */
const CONTAINER_PREFIX = /^\d{4}-\d\d-\d\dT[\d:.]+Z (?:std(?:out|err) [FP] )?/;
/**
 * If a log's first timestamp is later than this JVM uptime, the log is taken to continue another file. The
 * trace then starts at that timestamp, not at 0. The value is a judgement call.
 */
const MAX_FIRST_UPTIME_MICROS = 60_000_000;

const gcLog: ImportFormat = {
  description:
    'a JVM log from -Xlog:gc*, -Xlog:safepoint or -Xloggc; flatline simulates a heartbeat sender that stops during each logged pause',
  options: ['stalled', 'delay'],
  recognize: (head) =>
    head
      .map((line) => line.replace(CONTAINER_PREFIX, ''))
      .some((line) => CLASSIC.test(line) || UNIFIED.test(line) || STOPPED.test(line)),
  async read(job) {
    const {
      interval = SIMULATED_SENDER.defaultInterval,
      peer: node = DEFAULT_SENDER_NAME,
      options,
      log,
    } = job;
    const delay = options.delay ?? DEFAULT_DELAY_MS;
    const skip = options.stalled === 'skip';
    const reader = new PauseReader();
    const pauses: Pause[] = [];
    const readLine = (text: string, fields: LineFieldParser): void => {
      const pause = reader.line(text, fields);
      if (pause) pauses.push(pause);
      requireProbeCountWithinLimit((reader.end - reader.start) / (1000 * interval), fields.where);
    };
    // A JVM writes paths and its own messages in the local code page.
    await forEachLogLine(log, readLine, { decoding: 'lenient' });
    if (reader.last) pauses.push(reader.last);
    if (reader.isCutOff) job.warn('ignored the last pause because its entry is truncated');
    if (pauses.length === 0) {
      throw new FlatlineError('not-enough-data', 'the log has no pauses with a timestamp', {
        where: log.file,
        fix: 'log with -Xlog:gc*:file=gc.log:time,uptime, or before Java 9 with -Xloggc:gc.log -XX:+PrintGCTimeStamps',
      });
    }
    const sender = { start: reader.start, interval: 1000 * interval, latency: 1000 * delay, skip };
    simulateSender(job.probes.of(), sender, pauses);
    const afterPause = skip
      ? 'after a pause, only the newest heartbeat is sent'
      : 'after a pause, all delayed heartbeats are sent at once';
    return {
      ...SIMULATED_SENDER,
      calendar: { epoch: reader.epoch, hasLocalTimes: false },
      clock: 'the JVM’s clock, shared by sender and observer',
      method: `a heartbeat is sent every ${interval} ms and takes ${delay} ms; ${pauses.length} pauses stall the sender; ${afterPause}`,
      truth: pauses.map(({ from, until }) => ({
        cause: 'stall',
        node,
        from: from / 1000,
        until: until / 1000,
      })),
    };
  },
};
export default gcLog;

/** A period in which the JVM was stopped. Times are in microseconds. */
interface Pause {
  readonly from: number;
  readonly until: number;
}

/**
 * Parses the pauses of a GC log in order. Times are microseconds of JVM uptime, or since 1970 if the log has
 * no uptimes.
 */
class PauseReader {
  /** The time at which the log starts. */
  start = 0;
  /** The end of the last pause so far. */
  end = 0;
  /** The latest pause, which is held back because the next line may extend it. */
  last: Pause | undefined;
  /** The Unix time, in ms, that a log time of 0 corresponds to. */
  epoch: Ms = 0;
  /** The end of the last pause that was returned. */
  #returnedUntil = 0;
  /** The accumulated text of a pre-Java 9 pause entry that continues on the next line. */
  #entry = '';
  #lastStamp: number | undefined;

  /** Whether the log ends in the middle of a pause entry. */
  get isCutOff(): boolean {
    return this.#entry !== '';
  }

  /** Parses one line. Returns the previous pause once this line shows that it is complete. */
  line(text: string, fields: LineFieldParser): Pause | undefined {
    const message = text.replace(CONTAINER_PREFIX, '');
    if (this.#entry !== '') return this.#parseClassic(message, fields);
    if (message.startsWith('[')) return this.#parseUnified(message, fields, parseDate(text));
    return this.#parseStopped(message, fields) ?? this.#parseClassic(message, fields);
  }

  #parseStopped(text: string, fields: LineFieldParser): Pause | undefined {
    const [, length] = STOPPED.exec(text) ?? [];
    const at = length === undefined ? undefined : parseStamp(text, fields);
    if (at === undefined) return undefined;
    this.#startAt(at, parseDate(text));
    const until = this.#requireInOrder(fields, at);
    return this.#add(until - fields.time(withDecimalPoint(length!), 's'), until);
  }

  #parseUnified(text: string, fields: LineFieldParser, date: Ms | undefined): Pause | undefined {
    const [, uptime, uptimeUnit] = UPTIME.exec(text) ?? [];
    if (uptime === undefined && date === undefined) return undefined;
    const stamp =
      uptime === undefined
        ? 1000 * date!
        : fields.time(withDecimalPoint(uptime), uptimeUnit as 's' | 'ms' | 'ns');
    this.#startAt(stamp, date);
    const [length, unit] = (UNIFIED_LENGTH.exec(text) ?? []).slice(1).filter(Boolean);
    if (length === undefined) return undefined;
    const until = this.#requireInOrder(fields, stamp);
    return this.#add(until - fields.time(withDecimalPoint(length), unit as 's' | 'ms' | 'ns'), until);
  }

  #parseClassic(text: string, fields: LineFieldParser): Pause | undefined {
    if (this.#entry === '' && !CLASSIC.test(text)) return undefined;
    this.#entry += text;
    // HotSpot may write other messages and line breaks into an entry, but it closes every bracket.
    if (hasOpenBracket(this.#entry) && this.#entry.length < MAX_ENTRY_LENGTH) return undefined;
    const entry = this.#entry.replace(TIMES, '');
    this.#entry = '';
    const [, length] = CLASSIC_LENGTH.exec(entry) ?? [];
    if (length === undefined) throw fields.error('the pause has no duration');
    const at = parseStamp(entry, fields)!;
    this.#startAt(at, parseDate(entry));
    const from = this.#requireInOrder(fields, at);
    return this.#add(from, from + fields.time(withDecimalPoint(length), 's'));
  }

  /** Sets the log's start and epoch from its first timestamp. Later calls do nothing. */
  #startAt(stamp: number, date: Ms | undefined): void {
    if (this.#lastStamp !== undefined) return;
    this.#lastStamp = stamp;
    if (date !== undefined) this.epoch = date - stamp / 1000;
    if (stamp > MAX_FIRST_UPTIME_MICROS) this.start = stamp;
    this.end = this.start;
    this.#returnedUntil = this.start;
  }

  #requireInOrder(fields: LineFieldParser, stamp: number): number {
    const before = this.#lastStamp!;
    if (stamp < before)
      throw fields.outOfOrder(before, stamp, 'import each run of the JVM from its own file');
    this.#lastStamp = stamp;
    return stamp;
  }

  /**
   * Adds a pause, and returns the previous pause if that is complete. Overlapping pauses are merged, because
   * a safepoint includes its collections and times are rounded.
   */
  #add(from: number, until: number): Pause | undefined {
    const { last } = this;
    if (until <= Math.max(from, this.#returnedUntil)) return undefined;
    this.end = Math.max(this.end, until);
    if (last && from < last.until) {
      this.last = { from: Math.max(this.#returnedUntil, Math.min(from, last.from)), until: this.end };
      return undefined;
    }
    this.#returnedUntil = last?.until ?? this.start;
    this.last = { from: Math.max(this.#returnedUntil, from), until };
    return last;
  }
}

/** A sender that keeps a fixed schedule, except during pauses. Times are in microseconds. */
interface PausedSender {
  readonly start: number;
  readonly interval: number;
  readonly latency: number;
  /** Whether it sends only the newest heartbeat after a pause. */
  readonly skip: boolean;
}

/** Sends every heartbeat that is due before the end of the last pause. */
function simulateSender(
  series: ProbeSeries,
  { start, interval, latency, skip }: PausedSender,
  pauses: readonly Pause[],
): void {
  let seq = 0;
  const findDueTime = (): number => start + Math.round(seq * interval);
  for (const { from, until } of pauses) {
    for (; findDueTime() < until; seq++) {
      const due = findDueTime();
      const isSkipped = skip && due >= from && due + interval < until;
      if (!isSkipped) series.add({ isLost: false, seq, time: due < from ? due : until, latency });
    }
  }
}

function hasOpenBracket(text: string): boolean {
  let depth = 0;
  for (const letter of text) depth += letter === '[' ? 1 : letter === ']' ? -1 : 0;
  return depth > 0;
}

/**
 * Parses a line's timestamp into microseconds since the JVM started, or since 1970 if the line has only a
 * date.
 */
function parseStamp(text: string, fields: LineFieldParser): number | undefined {
  const [, uptime] = STAMP.exec(text) ?? [];
  const date = parseDate(text);
  return uptime !== undefined ? fields.time(withDecimalPoint(uptime), 's') : date && 1000 * date;
}

/** Parses the date at the start of a line into Unix milliseconds. */
function parseDate(text: string): Ms | undefined {
  const [, date] = DATE.exec(text) ?? [];
  return date === undefined ? undefined : Date.parse(withDecimalPoint(date));
}

/** Replaces a decimal comma with a point, because HotSpot uses the locale's decimal separator. */
function withDecimalPoint(number: string): string {
  return number.replace(',', '.');
}
