/** Reads trace files, either all at once or a few trials at a time. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import type { Link } from '../base/model/cluster.ts';
import type { EarlyStop } from '../base/model/planned-scenario.ts';
import { FlatlineError } from '../base/util/errors.ts';
import { decodeObservations, type TraceReadOptions, type TraceSection } from './decode.ts';
import {
  computeSectionChecksum,
  decodeSectionHeader,
  MAX_SECTION_ROWS,
  SECTION_HEADER_BYTES,
  SECTION_KIND,
  TRACE_FILE_SIGNATURE,
  UNFINISHED_SUFFIX,
} from './format.ts';
import type { TimeSpan } from './timeline.ts';
import type {
  ForgottenPeerEvent,
  GroundTruthEvent,
  TimelineMark,
  Trace,
  TracedScenarioRun,
  TraceMetadata,
  Trial,
} from './trace.ts';
import {
  restoreGroundTruth,
  restoreScenarioRun,
  restoreTrial,
  type StoredScenarioRun,
  type StoredTrialDescription,
} from './trial.ts';

/**
 * Reads a whole trace file. Throws if the file is not a trace, is damaged or is truncated. For an unfinished
 * `.part` file, returns whatever is readable.
 */
export function readTrace(path: string, options: TraceReadOptions = {}): Trace {
  const file = new TraceFileReader(path, options);
  try {
    const trials = [...file.batches()].flat();
    const { about, run, unfinished, damage } = file;
    const damaged = damage !== undefined && [{ file: basename(path), problem: damage }];
    return { about, ...(run && { run }), trials, unfinished, ...(damaged && { damaged }) };
  } finally {
    file.close();
  }
}

/**
 * Reads a trace file one batch (a few trials) at a time, so that memory does not grow with the number of
 * trials.
 */
export class TraceFileReader {
  readonly about: TraceMetadata;
  readonly run: TracedScenarioRun | undefined;
  /**
   * Whether the file lacks its end section. Like `earlyStop`, this is valid only after all batches have been
   * read.
   */
  unfinished = true;
  /** Why a scenario ended early, if it did. */
  earlyStop: EarlyStop | undefined;
  /** The error that stopped the reading of an unfinished trace. Undefined if no damage was found. */
  damage: string | undefined;
  readonly #path: string;
  readonly #options: TraceReadOptions;
  readonly #file: number;
  #offset = 0;
  readonly #links: Link[] = [];
  readonly #truth: GroundTruthEvent[] = [];
  readonly #marks: TimelineMark[] = [];
  /**
   * The observer's stalls in a trace that is still being recorded. A finished trace stores them per
   * observation instead.
   */
  readonly #stalls: TimeSpan[] = [];
  /** The period in which `flatline watch` recorded. Undefined in other traces. */
  #listened: TimeSpan | undefined;
  readonly #gone: ForgottenPeerEvent[] = [];

  constructor(path: string, options: TraceReadOptions = {}) {
    this.#path = path;
    this.#options = options;
    this.#file = openFile(path);
    try {
      this.#checkSignature();
      const first = this.#readSection();
      if (first?.kind !== SECTION_KIND.about)
        throw path.endsWith(UNFINISHED_SUFFIX) ? this.#noDataYetError() : this.#truncatedError(0);
      const { about, run } = parseJson<{ about: TraceMetadata; run?: StoredScenarioRun }>(first);
      this.about = about;
      this.run = run && restoreScenarioRun(run);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Yields all complete trials, one batch at a time. Can be called only once. */
  *batches(): Generator<Trial[]> {
    let sections: TraceSection[] = [];
    let heard = 0;
    for (let section = this.#readIntactSection(); section; section = this.#readIntactSection()) {
      switch (section.kind) {
        case SECTION_KIND.links:
          this.#links.push(...parseJson<Link[]>(section));
          break;
        case SECTION_KIND.events: {
          const events = parseJson<EventsSection>(section);
          const { truth = [], marks = [], stalls = [], gone = [] } = events;
          for (const event of restoreGroundTruth(truth)) this.#truth.push(event);
          this.#marks.push(...marks);
          this.#stalls.push(...stalls);
          this.#gone.push(...gone);
          this.#listened = events.listened ?? this.#listened;
          break;
        }
        case SECTION_KIND.trials:
          yield this.#decodeTrials(sections, parseJson<StoredTrialDescription[]>(section)).map((trial) =>
            this.#withWatchLog(trial),
          );
          sections = [];
          break;
        case SECTION_KIND.end:
          this.unfinished = false;
          this.earlyStop = parseJson<{ earlyStop?: EarlyStop }>(section).earlyStop;
          this.#rejectTrailingBytes();
          return;
        default:
          if (section.kind === SECTION_KIND.heard || section.kind === SECTION_KIND.heardRestarted)
            heard += section.rows;
          sections.push(section);
      }
    }
    if (!this.#path.endsWith(UNFINISHED_SUFFIX)) throw this.#truncatedError(heard);
    // The file is unfinished. Scenarios write whole trials, so only a trace that is recorded heartbeat by
    // heartbeat has a partial trial to yield.
    if (this.run || (sections.length === 0 && !this.#listened)) return;
    const trials = this.#decodeTrials(sections, [{}], this.#stalls);
    // `flatline watch` may have written heartbeats after it last stored the end of its recording period, so
    // extend that period.
    for (const { until } of trials[0]!.observations)
      if (this.#listened && until > this.#listened.until) this.#listened = { ...this.#listened, until };
    yield trials.map((trial) => this.#withWatchLog(trial));
  }

  /** Counts the received heartbeats without decoding them. Call it instead of `batches`. */
  countHeard(): number {
    let heard = 0;
    for (;;) {
      const header = this.#readBytes(SECTION_HEADER_BYTES);
      if (header.length < SECTION_HEADER_BYTES) return heard;
      const { kind, rows, bytes } = decodeSectionHeader(header);
      // Cap the row count, because a damaged header can contain any number.
      if (kind === SECTION_KIND.heard || kind === SECTION_KIND.heardRestarted)
        heard += Math.min(rows, MAX_SECTION_ROWS);
      this.#offset += bytes;
    }
  }

  close(): void {
    closeSync(this.#file);
  }

  #noDataYetError(): FlatlineError {
    return new FlatlineError('not-enough-data', 'the trace has no data yet', { where: this.#path });
  }

  #truncatedError(heard: number): FlatlineError {
    return new FlatlineError('invalid-file', `the trace is truncated; ${heard} heartbeats are readable`, {
      where: this.#path,
      fix: heard > 0 ? COPY_OR_RENAME_FIX : COPY_AGAIN_FIX,
    });
  }

  #decodeTrials(
    sections: readonly TraceSection[],
    descriptions: readonly StoredTrialDescription[],
    stalls: readonly TimeSpan[] = [],
  ): Trial[] {
    const context = { links: this.#links, interval: this.about.interval, stalls, ...this.#options };
    const decoded = decodeObservations(sections, context, descriptions);
    return descriptions.map((description, i) => {
      const { observations, others } = decoded[i] ?? { observations: [], others: [] };
      const trial = restoreTrial(description, this.run, observations, others);
      return this.run || description.events ? trial : { ...trial, truth: this.#truth, marks: this.#marks };
    });
  }

  #withWatchLog(trial: Trial): Trial {
    if (!this.#listened) return trial;
    return { ...trial, watch: { listened: [this.#listened], pauses: this.#stalls, gone: this.#gone } };
  }

  /**
   * Reads the next section. In an unfinished trace that does not come from a scenario, a damaged section is
   * treated as the end of the file, not as an error. After a power failure, the user has no other copy of
   * that trace.
   */
  #readIntactSection(): TraceSection | undefined {
    try {
      return this.#readSection();
    } catch (error) {
      if (this.run || !this.#path.endsWith(UNFINISHED_SUFFIX) || !(error instanceof FlatlineError))
        throw error;
      this.damage = error.message;
      return undefined;
    }
  }

  /** Reads the next complete section. Returns undefined at the end of the file. */
  #readSection(): TraceSection | undefined {
    const header = this.#readBytes(SECTION_HEADER_BYTES);
    if (header.length < SECTION_HEADER_BYTES) return undefined;
    const { kind, rows, bytes, crc } = decodeSectionHeader(header);
    const start = this.#offset;
    const body = this.#readBytes(bytes);
    if (body.length < bytes) return undefined;
    if (computeSectionChecksum(header, body) !== crc) {
      const message = `the trace is damaged: wrong checksum for bytes ${start - SECTION_HEADER_BYTES} to ${start + bytes}`;
      const isFirst = start === TRACE_FILE_SIGNATURE.length + SECTION_HEADER_BYTES;
      throw new FlatlineError('invalid-file', message, {
        where: this.#path,
        fix: isFirst || this.run ? COPY_AGAIN_FIX : COPY_OR_RENAME_FIX,
      });
    }
    return { kind, rows, body };
  }

  /** Reads the next `count` bytes, or fewer at the end of the file. */
  #readBytes(count: number): Buffer {
    // Cap the allocation, because a damaged header can contain any length.
    const buffer = Buffer.allocUnsafe(Math.min(count, MAX_SECTION_BYTES));
    let read = 0;
    while (read < buffer.length) {
      const bytesRead = readSync(this.#file, buffer, read, buffer.length - read, this.#offset + read);
      if (bytesRead === 0) break;
      read += bytesRead;
    }
    this.#offset += read;
    return buffer.subarray(0, read);
  }

  #checkSignature(): void {
    const start = this.#readBytes(TRACE_FILE_SIGNATURE.length);
    if (start.equals(TRACE_FILE_SIGNATURE)) return;
    if (
      this.#path.endsWith(UNFINISHED_SUFFIX) &&
      start.equals(TRACE_FILE_SIGNATURE.subarray(0, start.length))
    )
      throw this.#noDataYetError();
    const [message, fix] = explainBadSignature(start);
    throw new FlatlineError('invalid-file', message, { where: this.#path, fix });
  }

  #rejectTrailingBytes(): void {
    const end = this.#offset;
    if (this.#readBytes(1).length === 0) return;
    throw new FlatlineError('invalid-file', 'the trace is damaged: extra bytes follow its end marker', {
      where: this.#path,
      fix: `truncate the file to ${end} bytes, or ${COPY_AGAIN_FIX}`,
    });
  }
}

const COPY_AGAIN_FIX = 'copy or download the file again';
const COPY_OR_RENAME_FIX = `${COPY_AGAIN_FIX}, or add ${UNFINISHED_SUFFIX} to its name to read the intact part`;
/** The maximum length of a section: 2 GB, the limit of a buffer on some systems. */
const MAX_SECTION_BYTES = 2 ** 31 - 1;

interface EventsSection {
  readonly truth?: GroundTruthEvent[];
  readonly marks?: TimelineMark[];
  readonly stalls?: TimeSpan[];
  readonly listened?: TimeSpan;
  readonly gone?: readonly ForgottenPeerEvent[];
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

function parseJson<T>({ body }: TraceSection): T {
  return JSON.parse(zstdDecompressSync(body).toString()) as T;
}

function explainBadSignature(start: Buffer): [message: string, fix: string] {
  if (start.length === 0) return ['the file is empty', COPY_AGAIN_FIX];
  if (start.equals(TRACE_FILE_SIGNATURE.subarray(0, start.length)))
    return ['the trace is truncated; nothing is readable', COPY_AGAIN_FIX];
  const version = TRACE_FILE_SIGNATURE.length - 1;
  if (start.length > version && start.subarray(0, version).equals(TRACE_FILE_SIGNATURE.subarray(0, version)))
    return [
      `the trace has format version ${start[version]}; this version of flatline reads version ${TRACE_FILE_SIGNATURE[version]}`,
      'use the version of flatline that wrote it',
    ];
  return [
    'not a flatline trace',
    "convert other logs with flatline trace import, or evaluate a system's log with flatline tune <log> --system <name>",
  ];
}
