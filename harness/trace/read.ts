/** Reads trace files, all at once or batch by batch. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import type { EarlyStop, Link } from '../base/model.ts';
import { FlatlineError } from '../base/util/errors.ts';
import { observationsIn, type Reading, type Section } from './decode.ts';
import { checksum, HEAD_BYTES, MAX_ROWS, PART, readHead, SECTION, SIGNATURE } from './format.ts';
import type { Span } from './timeline.ts';
import type { About, Gone, Mark, Trace, TracedRun, Trial, Truth } from './trace.ts';
import { restoreTrial, restoreTruth, type TrialDescription } from './trial.ts';

/** Throws if the file is no trace, damaged or truncated. Of a `.part` file, what is readable is used. */
export function readTrace(path: string, reading: Reading = {}): Trace {
  const file = new TraceFile(path, reading);
  try {
    const trials = [...file.batches()].flat();
    const { about, run, unfinished, damage } = file;
    const damaged = damage !== undefined && [{ file: basename(path), problem: damage }];
    return { about, ...(run && { run }), trials, unfinished, ...(damaged && { damaged }) };
  } finally {
    file.close();
  }
}

/** A trace that is read batch by batch, so that memory does not grow with the number of trials. */
export class TraceFile {
  readonly about: About;
  readonly run: TracedRun | undefined;
  /** The file has no end. Known when all batches have been read, like `earlyStop`. */
  unfinished = true;
  /** Why a scenario ended early, if it did. */
  earlyStop: EarlyStop | undefined;
  /** Why the rest of an unfinished recording is left out. */
  damage: string | undefined;
  readonly #path: string;
  readonly #reading: Reading;
  readonly #file: number;
  #offset = 0;
  readonly #links: Link[] = [];
  readonly #truth: Truth[] = [];
  readonly #marks: Mark[] = [];
  /** Of a recording that still goes on. At its end, it says for each observation when the observer did not run. */
  readonly #stalls: Span[] = [];
  /** Of a watch. */
  #listened: Span | undefined;
  readonly #gone: Gone[] = [];

  constructor(path: string, reading: Reading = {}) {
    this.#path = path;
    this.#reading = reading;
    this.#file = openFile(path);
    try {
      this.#checkSignature();
      const first = this.#next();
      if (first?.kind !== SECTION.about) throw path.endsWith(PART) ? this.#begun() : this.#truncated(0);
      const { about, run } = parseJson<{ about: About; run?: TracedRun }>(first);
      this.about = about;
      this.run = run;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** All complete trials, a few at a time. Call it once. */
  *batches(): Generator<Trial[]> {
    let sections: Section[] = [];
    let heard = 0;
    for (let section = this.#readable(); section; section = this.#readable()) {
      switch (section.kind) {
        case SECTION.links:
          this.#links.push(...parseJson<Link[]>(section));
          break;
        case SECTION.events: {
          const events = parseJson<Events>(section);
          const { truth = [], marks = [], stalls = [], gone = [] } = events;
          for (const one of restoreTruth(truth)) this.#truth.push(one);
          this.#marks.push(...marks);
          this.#stalls.push(...stalls);
          this.#gone.push(...gone);
          this.#listened = events.listened ?? this.#listened;
          break;
        }
        case SECTION.trials:
          yield this.#trialsIn(sections, parseJson<TrialDescription[]>(section)).map((one) =>
            this.#withLog(one),
          );
          sections = [];
          break;
        case SECTION.end:
          this.unfinished = false;
          this.earlyStop = parseJson<{ earlyStop?: EarlyStop }>(section).earlyStop;
          this.#rejectMore();
          return;
        default:
          if (section.kind === SECTION.heard || section.kind === SECTION.heardRestarted)
            heard += section.rows;
          sections.push(section);
      }
    }
    if (!this.#path.endsWith(PART)) throw this.#truncated(heard);
    // a recording that still goes on; a trial of a scenario is written as a whole
    if (this.run || (sections.length === 0 && !this.#listened)) return;
    const trials = this.#trialsIn(sections, [{}], this.#stalls);
    // it may have written heartbeats after its last note
    for (const { until } of trials[0]!.observations)
      if (this.#listened && until > this.#listened.until) this.#listened = { ...this.#listened, until };
    yield trials.map((trial) => this.#withLog(trial));
  }

  /** How many heartbeats arrived, without reading them. Call it instead of `batches`. */
  countHeard(): number {
    let heard = 0;
    for (;;) {
      const head = this.#bytes(HEAD_BYTES);
      if (head.length < HEAD_BYTES) return heard;
      const { kind, rows, bytes } = readHead(head);
      // a damaged head may name any number
      if (kind === SECTION.heard || kind === SECTION.heardRestarted) heard += Math.min(rows, MAX_ROWS);
      this.#offset += bytes;
    }
  }

  close(): void {
    closeSync(this.#file);
  }

  #begun(): FlatlineError {
    return new FlatlineError('not-enough-data', 'the trace has no data yet', { where: this.#path });
  }

  #truncated(heard: number): FlatlineError {
    return new FlatlineError('invalid-file', `the trace is truncated; ${heard} heartbeats are readable`, {
      where: this.#path,
      fix: heard > 0 ? COPY_OR_USE : COPY_AGAIN,
    });
  }

  #trialsIn(
    sections: readonly Section[],
    descriptions: readonly TrialDescription[],
    stalls: readonly Span[] = [],
  ): Trial[] {
    const from = { links: this.#links, interval: this.about.interval, stalls, ...this.#reading };
    const found = observationsIn(sections, from, descriptions);
    return descriptions.map((description, i) => {
      const { observations, others } = found[i] ?? { observations: [], others: [] };
      const trial = restoreTrial(description, this.run, observations, others);
      return this.run || description.events ? trial : { ...trial, truth: this.#truth, marks: this.#marks };
    });
  }

  #withLog(trial: Trial): Trial {
    if (!this.#listened) return trial;
    return { ...trial, watch: { listened: [this.#listened], pauses: this.#stalls, gone: this.#gone } };
  }

  /** Nobody has another copy of a recording that a power failure has damaged. */
  #readable(): Section | undefined {
    try {
      return this.#next();
    } catch (error) {
      if (this.run || !this.#path.endsWith(PART) || !(error instanceof FlatlineError)) throw error;
      this.damage = error.message;
      return undefined;
    }
  }

  /** The next complete section; undefined at the end of the file. */
  #next(): Section | undefined {
    const head = this.#bytes(HEAD_BYTES);
    if (head.length < HEAD_BYTES) return undefined;
    const { kind, rows, bytes, crc } = readHead(head);
    const start = this.#offset;
    const body = this.#bytes(bytes);
    if (body.length < bytes) return undefined;
    if (checksum(head, body) !== crc) {
      const message = `the trace is damaged: wrong checksum for bytes ${start - HEAD_BYTES} to ${start + bytes}`;
      const isFirst = start === SIGNATURE.length + HEAD_BYTES;
      throw new FlatlineError('invalid-file', message, {
        where: this.#path,
        fix: isFirst || this.run ? COPY_AGAIN : COPY_OR_USE,
      });
    }
    return { kind, rows, body };
  }

  /** Fewer at the end of the file. */
  #bytes(count: number): Buffer {
    // a damaged head may name any length
    const buffer = Buffer.allocUnsafe(Math.min(count, MAX_SECTION));
    let read = 0;
    while (read < buffer.length) {
      const more = readSync(this.#file, buffer, read, buffer.length - read, this.#offset + read);
      if (more === 0) break;
      read += more;
    }
    this.#offset += read;
    return buffer.subarray(0, read);
  }

  #checkSignature(): void {
    const start = this.#bytes(SIGNATURE.length);
    if (start.equals(SIGNATURE)) return;
    if (this.#path.endsWith(PART) && start.equals(SIGNATURE.subarray(0, start.length))) throw this.#begun();
    const [message, fix] = whyUnreadable(start);
    throw new FlatlineError('invalid-file', message, { where: this.#path, fix });
  }

  #rejectMore(): void {
    const end = this.#offset;
    if (this.#bytes(1).length === 0) return;
    throw new FlatlineError('invalid-file', 'the trace is damaged: extra bytes follow its end marker', {
      where: this.#path,
      fix: `truncate the file to ${end} bytes, or ${COPY_AGAIN}`,
    });
  }
}

const COPY_AGAIN = 'copy or download the file again';
const COPY_OR_USE = `${COPY_AGAIN}, or add ${PART} to its name to read the intact part`;
/** No section is longer: 2 GB, the limit of a buffer on some systems. */
const MAX_SECTION = 2 ** 31 - 1;

interface Events {
  readonly truth?: Truth[];
  readonly marks?: Mark[];
  readonly stalls?: Span[];
  readonly listened?: Span;
  readonly gone?: readonly Gone[];
}

function openFile(path: string): number {
  try {
    if (statSync(path).isDirectory()) throw new Error('it is a directory');
    return openSync(path, 'r');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT')
      throw new FlatlineError('file-not-found', 'the trace does not exist', { where: path });
    throw new FlatlineError('invalid-file', `cannot read the trace: ${message}`, {
      where: path,
      cause: error,
    });
  }
}

function parseJson<T>({ body }: Section): T {
  return JSON.parse(zstdDecompressSync(body).toString()) as T;
}

function whyUnreadable(start: Buffer): [message: string, fix: string] {
  if (start.length === 0) return ['the file is empty', COPY_AGAIN];
  if (start.equals(SIGNATURE.subarray(0, start.length)))
    return ['the trace is truncated; nothing is readable', COPY_AGAIN];
  const version = SIGNATURE.length - 1;
  if (start.length > version && start.subarray(0, version).equals(SIGNATURE.subarray(0, version)))
    return [
      `the trace has format version ${start[version]}; this version of flatline reads version ${SIGNATURE[version]}`,
      'use the version of flatline that wrote it',
    ];
  return [
    'not a flatline trace',
    "convert other logs with flatline trace import, or evaluate a system's log with flatline tune <log> --system <name>",
  ];
}
