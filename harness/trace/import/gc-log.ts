import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import type { Truth } from '../trace.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import { eachLine, type Fields } from './lines.ts';
import { DEFAULT_PEER } from './rows.ts';
import { limitGenerated } from './schedule.ts';
import { DiskList } from './scratch.ts';

const DEFAULT_INTERVAL = 100;
const DEFAULT_DELAY = 1;

/** HotSpot until Java 8: `1.221: [GC … 0.0166 secs]`, with the time or only the date of its start. Concurrent collections are no pauses. */
const CLASSIC =
  /(?:^|: )(?:(\d+[.,]\d+)|\d{4}-[\dT:.,-]+[+-]\d{4}): (?:#\d+: )?\[(?:Full )?GC(?! concurrent)/;
const CLASSIC_LENGTH = /.*\b(\d+[.,]\d+) secs\]/;
const TIMES = / \[Times: [^\]]*\]\s*$/;
/** Until Java 8, with the time of its end. A safepoint stops all threads, and not only for collections. */
const STOPPED = /^(?:.*: )?Total time for which application threads were stopped: (\d+[.,]\d+) seconds/;
const STAMP = /(?:^|: )(\d+[.,]\d+): /;
/** Characters of a pause that spans several lines. */
const MAX_ENTRY = 65_536;

/** Unified logging since Java 9, with the time of its end: `[0.123s][info][gc] GC(0) Pause Young … 12.3ms`. */
const UNIFIED = /^\[.*\]\s*(?:GC\(\d+\)|Safepoint|Total time for which) /;
/** A safepoint stops all threads: for a collection that is logged before it, or for something else. Its last form is that of Java 9 to 12. */
const UNIFIED_LENGTH =
  /\bPause\b.* (\d+(?:[.,]\d+)?)(ms)\s*$|\bSafepoint ".*\bTotal: (\d+) (ns)|\bthreads were stopped: (\d+[.,]\d+) (s)econds/;
const UPTIME = /^(?:\[[^\]]*\])*?\[\s*(\d+(?:[.,]\d+)?)(s|ms|ns)\s*\]/;
const DATE = /^\[?(\d{4}-\d\d-\d\dT[\d:]+[.,]\d+(?:Z|[+-]\d{4}))/;
/** What Docker and Kubernetes write before each line. */
const CONTAINER = /^\d{4}-\d\d-\d\dT[\d:.]+Z (?:std(?:out|err) [FP] )?/;
/** A log that starts later in the life of the JVM is the continuation of another file. */
const LATEST_START = 60_000_000;

const gcLog: ImportFormat = {
  description:
    'a JVM log from -Xlog:gc*, -Xlog:safepoint or -Xloggc; flatline simulates a heartbeat sender that stops during each logged pause',
  options: ['stalled', 'delay'],
  recognize: (head) =>
    head
      .map((line) => line.replace(CONTAINER, ''))
      .some((line) => CLASSIC.test(line) || UNIFIED.test(line) || STOPPED.test(line)),
  async read(job) {
    const { interval = DEFAULT_INTERVAL, options, scratch, log } = job;
    const delay = options.delay ?? DEFAULT_DELAY;
    const skip = options.stalled === 'skip';
    const reader = new PauseReader();
    const pauses = new DiskList(scratch);
    let sender: PausedSender | undefined;
    const add = (pause: Pause | undefined): void => {
      if (!pause) return;
      sender ??= new PausedSender(job, reader.start, 1000 * interval, 1000 * delay, skip);
      sender.pause(pause);
      pauses.push(pause.from);
      pauses.push(pause.until);
    };
    await eachLine(log, (text, fields) => {
      add(reader.line(text, fields));
      limitGenerated(fields, reader.end - reader.start, 1000 * interval);
    });
    add(reader.last);
    if (reader.isCutOff) job.warn('ignored the last pause because its entry is truncated');
    if (pauses.length === 0) {
      throw new FlatlineError('not-enough-data', 'the log has no pauses with a timestamp', {
        where: log.file,
        fix: 'log with -Xlog:gc*:file=gc.log:time,uptime, or before Java 9 with -Xloggc:gc.log -XX:+PrintGCTimeStamps',
      });
    }
    const afterPause = skip
      ? 'after a pause, only the newest heartbeat is sent'
      : 'after a pause, all delayed heartbeats are sent at once';
    return {
      interval,
      assumesInterval: true,
      sendTimes: 'scheduled',
      startAtZero: true,
      epoch: reader.epoch,
      clock: 'the JVM’s clock, shared by sender and observer',
      method: `a heartbeat is sent every ${interval} ms and takes ${delay} ms; ${pauses.length / 2} pauses stall the sender; ${afterPause}`,
      truth: stallsOf(pauses, job.peer ?? DEFAULT_PEER),
    };
  },
};
export default gcLog;

/** In microseconds. */
interface Pause {
  readonly from: number;
  readonly until: number;
}

/** Reads pauses in order, on the clock of the JVM or, if the log has no uptimes, in microseconds since 1970. */
class PauseReader {
  /** When the log starts. */
  start = 0;
  /** The end of the last pause so far. */
  end = 0;
  /** The last pause so far. It is not returned yet, because the next line may extend it. */
  last: Pause | undefined;
  /** Time 0 of its clock in milliseconds since 1970. */
  epoch: Ms = 0;
  /** The end of the last pause that was returned. */
  #returned = 0;
  /** The text so far of a classic pause that continues on the next line. */
  #entry = '';
  #lastStamp: number | undefined;

  /** Whether the log ends within a pause. */
  get isCutOff(): boolean {
    return this.#entry !== '';
  }

  /** Returns a pause when it is complete. */
  line(text: string, fields: Fields): Pause | undefined {
    const own = text.replace(CONTAINER, '');
    if (this.#entry !== '') return this.#classic(own, fields);
    if (own.startsWith('[')) return this.#unified(own, fields, dateIn(text));
    return this.#stopped(own, fields) ?? this.#classic(own, fields);
  }

  #stopped(text: string, fields: Fields): Pause | undefined {
    const [, length] = STOPPED.exec(text) ?? [];
    const at = length === undefined ? undefined : stampIn(text, fields);
    if (at === undefined) return undefined;
    this.#startAt(at, dateIn(text));
    const until = this.#inOrder(fields, at);
    return this.#add(until - fields.time(withPoint(length!), 's'), until);
  }

  #unified(text: string, fields: Fields, date: Ms | undefined): Pause | undefined {
    const [, uptime, uptimeUnit] = UPTIME.exec(text) ?? [];
    if (uptime === undefined && date === undefined) return undefined;
    const stamp =
      uptime === undefined ? 1000 * date! : fields.time(withPoint(uptime), uptimeUnit as 's' | 'ms' | 'ns');
    this.#startAt(stamp, date);
    const [length, unit] = (UNIFIED_LENGTH.exec(text) ?? []).slice(1).filter(Boolean);
    if (length === undefined) return undefined;
    const until = this.#inOrder(fields, stamp);
    return this.#add(until - fields.time(withPoint(length), unit as 's' | 'ms' | 'ns'), until);
  }

  #classic(text: string, fields: Fields): Pause | undefined {
    if (this.#entry === '' && !CLASSIC.test(text)) return undefined;
    this.#entry += text;
    // HotSpot may write other messages and line breaks into an entry, but it closes every bracket.
    if (hasOpenBracket(this.#entry) && this.#entry.length < MAX_ENTRY) return undefined;
    const entry = this.#entry.replace(TIMES, '');
    this.#entry = '';
    const [, length] = CLASSIC_LENGTH.exec(entry) ?? [];
    if (length === undefined) throw fields.problem('the pause has no duration');
    const at = stampIn(entry, fields)!;
    this.#startAt(at, dateIn(entry));
    const from = this.#inOrder(fields, at);
    return this.#add(from, from + fields.time(withPoint(length), 's'));
  }

  /** Only the first line with a time matters. */
  #startAt(stamp: number, date: Ms | undefined): void {
    if (this.#lastStamp !== undefined) return;
    this.#lastStamp = stamp;
    if (date !== undefined) this.epoch = date - stamp / 1000;
    if (stamp > LATEST_START) this.start = stamp;
    this.end = this.start;
    this.#returned = this.start;
  }

  #inOrder(fields: Fields, stamp: number): number {
    const before = this.#lastStamp!;
    if (stamp < before)
      throw fields.outOfOrder(before, stamp, 'import each run of the JVM from its own file');
    this.#lastStamp = stamp;
    return stamp;
  }

  /** Pauses that overlap are one: a safepoint includes its collections, and times are rounded. */
  #add(from: number, until: number): Pause | undefined {
    const { last } = this;
    if (until <= Math.max(from, this.#returned)) return undefined;
    this.end = Math.max(this.end, until);
    if (last && from < last.until) {
      this.last = { from: Math.max(this.#returned, Math.min(from, last.from)), until: this.end };
      return undefined;
    }
    this.#returned = last?.until ?? this.start;
    this.last = { from: Math.max(this.#returned, from), until };
    return last;
  }
}

/** Sends heartbeats on a fixed schedule, except during pauses. */
class PausedSender {
  readonly #job: ImportJob;
  readonly #peer: number;
  readonly #start: number;
  readonly #interval: number;
  readonly #delay: number;
  readonly #skip: boolean;
  #slot = 0;

  constructor(job: ImportJob, start: number, interval: number, delay: number, skip: boolean) {
    this.#job = job;
    this.#peer = job.rows.peerIndex(job.peer ?? DEFAULT_PEER);
    this.#start = start;
    this.#interval = interval;
    this.#delay = delay;
    this.#skip = skip;
  }

  /** Sends everything that is due before the end of this pause. Nothing is sent after the last one. */
  pause({ from, until }: Pause): void {
    for (; this.#due() < from; this.#slot++) this.#send(this.#due());
    for (; this.#due() < until; this.#slot++) {
      const isLast = this.#due() + this.#interval >= until;
      if (isLast || !this.#skip) this.#send(until);
    }
  }

  #due(): number {
    return this.#start + Math.round(this.#slot * this.#interval);
  }

  #send(at: number): void {
    this.#job.rows.heard(this.#peer, this.#slot, at, at + this.#delay);
  }
}

async function* stallsOf(pauses: DiskList, node: string): AsyncGenerator<Truth[]> {
  for await (const block of pauses.forwards()) {
    const truth: Truth[] = [];
    for (let i = 0; i < block.length; i += 2)
      truth.push({ cause: 'stall', node, from: block[i]! / 1000, until: block[i + 1]! / 1000 });
    if (truth.length > 0) yield truth;
  }
}

function hasOpenBracket(text: string): boolean {
  let depth = 0;
  for (const letter of text) depth += letter === '[' ? 1 : letter === ']' ? -1 : 0;
  return depth > 0;
}

/** In microseconds, since the start of the JVM or, without that, since 1970. */
function stampIn(text: string, fields: Fields): number | undefined {
  const [, uptime] = STAMP.exec(text) ?? [];
  const date = dateIn(text);
  return uptime !== undefined ? fields.time(withPoint(uptime), 's') : date && 1000 * date;
}

/** In milliseconds since 1970. */
function dateIn(text: string): Ms | undefined {
  const [, date] = DATE.exec(text) ?? [];
  return date === undefined ? undefined : Date.parse(withPoint(date));
}

/** HotSpot writes numbers with the decimal separator of the locale. */
function withPoint(number: string): string {
  return number.replace(',', '.');
}
