/** Writes trace files: heartbeats as they arrive, or whole trials. Complete batches survive a kill. */
import { closeSync, existsSync, openSync, readSync, renameSync, rmSync, writeSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { type EarlyStop, type Link, linkName, type Ms } from '../base/model.ts';
import { FlatlineError, writeFailed } from '../base/util/errors.ts';
import {
  encodeHead,
  HEAD_BYTES,
  MAX_ROWS,
  OPINION_COLUMNS,
  PART,
  PIECE_COLUMNS,
  pack,
  readHead,
  SECTION,
  SIGNATURE,
  STATES,
} from './format.ts';
import { HeartbeatRows } from './rows.ts';
import type { Span } from './timeline.ts';
import type {
  About,
  Gone,
  Heard,
  LinkMessages,
  Lost,
  Mark,
  Observation,
  OpinionChange,
  RecordedTrial,
  TracedRun,
  Trial,
  Truth,
} from './trace.ts';
import { describeTrial, isRecorded, type TrialDescription } from './trial.ts';

/** A batch ends with the first trial that fills it this far. Smaller batches compress worse, larger ones take more memory to read. */
const FULL_ROWS = MAX_ROWS / 2;
/** Times are mostly random, so a higher level takes longer and saves 3 %. */
const FAST = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };
const COPIED_BYTES = 2 ** 20;
/** An observation needs about as much space as so many heartbeats. */
const ROWS_PER_PIECE = 8;

export class TraceWriter {
  readonly #path: string;
  #file: number;
  /** Where the sections after the description begin. */
  #start = 0;
  readonly #interval: number;
  /** Whether it writes whole trials, and not heartbeat by heartbeat. */
  #writesTrials: boolean;
  readonly #links = new Map<string, number>();
  #newLinks: Link[] = [];
  #pieces: PieceBuffer;
  #trials: TrialDescription[] = [];
  /** Size of the current batch, with an allowance for each observation. */
  #batchRows = 0;
  /** Observations of a recording that is still going on. */
  readonly #open: OpenObservation[] = [];
  #openRows = 0;
  #pauses: Span[] = [];
  #closed = false;

  /** Creates `<path>.part`, which `finish` renames to `path`. */
  constructor(path: string, about: About, run?: TracedRun) {
    this.#path = path;
    this.#interval = micros(about.interval);
    this.#writesTrials = run !== undefined;
    this.#pieces = new PieceBuffer(this.#interval);
    this.#file = create(`${path}${PART}`, path);
    try {
      this.#describe(about, run);
    } catch (error) {
      this.discard();
      throw error;
    }
  }

  /** Replaces the description. The file is copied, so that it is complete at any time. */
  describe(about: About): void {
    const part = `${this.#path}${PART}`;
    const old = this.#file;
    const start = this.#start;
    this.#file = create(`${part}.new`, this.#path);
    this.#describe(about);
    closeSync(old);
    const rest = openSync(part, 'r');
    const buffer = Buffer.allocUnsafe(COPIED_BYTES);
    for (let from = start; ; ) {
      const read = readSync(rest, buffer, 0, buffer.length, from);
      if (read === 0) break;
      this.#bytes(buffer.subarray(0, read));
      from += read;
    }
    closeSync(rest);
    renameSync(`${part}.new`, part);
  }

  #describe(about: About, run?: TracedRun): void {
    const head = encodeSection(SECTION.about, 0, Buffer.from(JSON.stringify({ about, run })));
    this.#start = SIGNATURE.length + head.length;
    this.#bytes(Buffer.concat([SIGNATURE, head]));
  }

  // Whole trials, in order.

  addTrial(trial: Trial): void {
    this.#writesTrials = true;
    const index = this.#trials.length;
    const { observations } = trial;
    const others = isRecorded(trial) ? besidesObservations(trial) : [];
    observations.forEach((observation, number) => this.#addObservation(index, number, observation));
    for (const { link, heard, lost } of others)
      this.#addRows({ trial: index, observation: 0, link, life: -1, from: 0, until: 0 }, heard, lost);
    this.#trials.push(describeTrial(trial));
    for (const { heard, lost } of [...observations, ...others])
      this.#batchRows += heard.seq.length + lost.seq.length + ROWS_PER_PIECE;
    if (this.#batchRows >= FULL_ROWS) this.#endBatch();
  }

  /** What follows can be read without what came before. */
  endBatch(): void {
    if (this.#batchRows > 0) this.#endBatch();
  }

  /**
   * Adds all trials of another trace of the same run, without decoding them. Call it after `endBatch`.
   * @returns false if that trace counts its links in another order
   */
  append(trace: Buffer): boolean {
    const batches: Buffer[] = [];
    const links: string[] = [];
    for (let at = SIGNATURE.length; at < trace.length; ) {
      const { kind, bytes } = readHead(trace.subarray(at, at + HEAD_BYTES));
      const end = at + HEAD_BYTES + bytes;
      if (kind === SECTION.links) {
        const text = zstdDecompressSync(trace.subarray(at + HEAD_BYTES, end)).toString();
        links.push(...(JSON.parse(text) as Link[]).map(linkName));
      } else if (kind !== SECTION.about && kind !== SECTION.end) batches.push(trace.subarray(at, end));
      at = end;
    }
    if (!isDeepStrictEqual(links, [...this.#links.keys()])) return false;
    for (const section of batches) this.#bytes(section);
    return true;
  }

  // One trial of unknown length, heartbeat by heartbeat.

  /** Starts an observation. Returns its number for the other methods. */
  startObservation(link: Link, from: Ms = 0): number {
    const heard = new HeartbeatRows();
    return this.#open.push({ link, from, heard, lost: new HeartbeatRows(), last: from, stalls: [] }) - 1;
  }

  /** Call it in the order of arrival. */
  heard(observation: number, seq: number, sentAt: Ms, at: Ms, incarnation = 0): void {
    const open = this.#open[observation]!;
    checkNumber(seq);
    checkNumber(incarnation);
    open.heard.push(seq, sentAt, at, incarnation);
    if (at > open.last) open.last = at;
    if (++this.#openRows === MAX_ROWS) this.#writeOpen();
  }

  lost(observation: number, seq: number, sentAt: Ms): void {
    checkNumber(seq);
    this.#open[observation]!.lost.push(seq, sentAt, 0, 0);
    if (++this.#openRows === MAX_ROWS) this.#writeOpen();
  }

  /** The observer did not run. Written with the next flush, in case the recording is killed before its observations end. */
  paused(from: Ms, until: Ms): void {
    this.#pauses.push({ from, until });
  }

  /** What really happened, and notes on the time axis. */
  events(events: { readonly truth?: readonly Truth[]; readonly marks?: readonly Mark[] }): void {
    this.#json(SECTION.events, events);
  }

  /** Call it after `flush`: it says that all heartbeats of this time are written. Replaces the span of the last call. */
  listened(listened: Span, gone: readonly Gone[]): void {
    this.#json(SECTION.events, { listened, ...(gone.length > 0 && { gone }) });
  }

  /** Ends an observation. One that is never ended lasts until its last arrival. */
  ended(observation: number, until: Ms, stalls: readonly Span[] = []): void {
    const open = this.#open[observation]!;
    open.stalls = stalls;
    this.#addOpen(open, observation, until);
  }

  /** Writes everything recorded so far, so that it survives a kill. */
  flush(): void {
    this.#writeOpen();
  }

  /**
   * Completes the file and renames it to `path`.
   * @param earlyStop why a scenario ended early, if it did
   */
  finish(earlyStop?: EarlyStop): void {
    if (!this.#writesTrials) {
      this.#open.forEach((open, observation) => {
        if (!open.over) this.#addOpen(open, observation, open.last);
      });
      this.#trials.push({ stalls: this.#open.map(({ stalls }) => stalls) });
    }
    if (this.#trials.length > 0) this.#endBatch();
    this.#json(SECTION.end, { earlyStop });
    this.#close();
    try {
      renameSync(`${this.#path}${PART}`, this.#path);
    } catch (error) {
      throw unwritable(error, this.#path);
    }
  }

  /** Deletes the unfinished file. */
  discard(): void {
    this.#close();
    rmSync(`${this.#path}${PART}`, { force: true });
  }

  /** Closes the unfinished file and keeps it. */
  abandon(): void {
    this.#close();
  }

  #close(): void {
    if (this.#closed) return;
    closeSync(this.#file);
    this.#pieces.close();
    this.#closed = true;
  }

  #writeOpen(): void {
    this.#open.forEach((open, observation) => {
      if (open.heard.count + open.lost.count > 0) this.#addOpen(open, observation, undefined);
    });
    this.#writePieces();
    if (this.#pauses.length > 0) this.#json(SECTION.events, { stalls: this.#pauses });
    this.#pauses = [];
  }

  #addOpen(open: OpenObservation, observation: number, until: Ms | undefined): void {
    const { link, from, heard, lost } = open;
    const place = { trial: 0, observation, link, life: 0, from, until };
    this.#addRows(place, heard.heard(), lost.lost());
    this.#openRows -= heard.count + lost.count;
    heard.clear();
    lost.clear();
    if (until !== undefined) open.over = true;
  }

  #addObservation(trial: number, observation: number, one: Observation): void {
    const { link, life, from, until, heard, lost, opinions } = one;
    this.#addRows({ trial, observation, link, life, from, until }, heard, lost, opinions);
  }

  /** Splits the rows where the buffer is full. */
  #addRows(place: Place, heard: Heard, lost: Lost, opinions?: Observation['opinions']): void {
    const link = this.#linkNumber(place.link);
    let nextHeard = 0;
    let nextLost = 0;
    do {
      if (this.#pieces.rows === MAX_ROWS) this.#writePieces();
      const room = MAX_ROWS - this.#pieces.rows;
      const heardEnd = Math.min(heard.seq.length, nextHeard + room);
      const lostEnd = Math.min(lost.seq.length, nextLost + room - (heardEnd - nextHeard));
      const isLast = heardEnd === heard.seq.length && lostEnd === lost.seq.length;
      this.#pieces.add(
        place,
        link,
        { columns: heard, from: nextHeard, to: heardEnd },
        { columns: lost, from: nextLost, to: lostEnd },
        isLast ? opinions : undefined,
      );
      nextHeard = heardEnd;
      nextLost = lostEnd;
    } while (nextHeard < heard.seq.length || nextLost < lost.seq.length);
  }

  #linkNumber(link: Link): number {
    const name = linkName(link);
    const known = this.#links.get(name);
    if (known !== undefined) return known;
    this.#newLinks.push({ from: link.from, to: link.to });
    this.#links.set(name, this.#links.size);
    return this.#links.size - 1;
  }

  #writePieces(): void {
    if (this.#newLinks.length > 0) this.#json(SECTION.links, this.#newLinks);
    this.#newLinks = [];
    for (const { kind, rows, columns } of this.#pieces.take())
      this.#section(kind, rows, Buffer.concat(columns.map(pack)));
  }

  #endBatch(): void {
    this.#writePieces();
    this.#json(SECTION.trials, this.#trials);
    this.#trials = [];
    this.#batchRows = 0;
  }

  #json(kind: number, value: unknown): void {
    this.#section(kind, 0, Buffer.from(JSON.stringify(value)));
  }

  #section(kind: number, rows: number, plain: Buffer): void {
    this.#bytes(encodeSection(kind, rows, plain));
  }

  #bytes(bytes: Buffer): void {
    try {
      for (let written = 0; written < bytes.length; ) written += writeSync(this.#file, bytes, written);
    } catch (error) {
      throw unwritable(error, this.#path);
    }
  }
}

function encodeSection(kind: number, rows: number, plain: Buffer): Buffer {
  const body = zstdCompressSync(plain, FAST);
  return Buffer.concat([encodeHead(kind, rows, body), body]);
}

/** @param path of the finished trace, for errors */
function create(part: string, path: string): number {
  try {
    return openSync(part, 'w');
  } catch (error) {
    throw unwritable(error, path);
  }
}

interface OpenObservation {
  readonly link: Link;
  readonly from: Ms;
  readonly heard: HeartbeatRows;
  readonly lost: HeartbeatRows;
  /** The last arrival. */
  last: Ms;
  stalls: readonly Span[];
  over?: true;
}

/** The messages of a heartbeat pattern; without one, the heartbeats that no observer could receive. */
function besidesObservations({ messages = [], unheard }: RecordedTrial): LinkMessages[] {
  return [...messages, ...unheard.map(({ link, ...lost }) => ({ link, heard: NOTHING_HEARD, lost }))];
}

const NO_ROWS: Column = new Float64Array(0);

const NOTHING_HEARD: Heard = {
  at: new Float64Array(0),
  seq: new Uint32Array(0),
  sentAt: new Float64Array(0),
};

/** Throws unless the number fits into 32 bits. */
function checkNumber(number: number): void {
  if (number >>> 0 === number) return;
  throw new FlatlineError('invalid-value', `invalid sequence number ${number}`, {
    fix: 'use whole numbers from 0 to 4294967295',
  });
}

/** Which observation a piece belongs to. */
interface Place {
  readonly trial: number;
  readonly observation: number;
  readonly link: Link;
  readonly life: number;
  readonly from: Ms;
  readonly until: Ms | undefined;
}

interface Part<T> {
  readonly columns: T;
  readonly from: number;
  readonly to: number;
}

/** Room for the rows of one section. */
type Column = Float64Array<ArrayBuffer>;

/** Columns of writers that are over: the next one need not wait for new memory. */
const spare: Column[] = [];

/** Pieces that are not in the file yet, in its units. See format.ts. */
class PieceBuffer {
  readonly #interval: number;
  #table: number[] = [];
  #heard = 0;
  #seq: Column = NO_ROWS;
  #sent: Column = NO_ROWS;
  #delay: Column = NO_ROWS;
  #incarnation: Column = NO_ROWS;
  #restarts = false;
  #lost = 0;
  #lostSeq: Column = NO_ROWS;
  #lostSent: Column = NO_ROWS;
  #opinions: number[] = [];

  constructor(interval: number) {
    this.#interval = interval;
  }

  get rows(): number {
    return this.#heard + this.#lost;
  }

  get count(): number {
    return this.#table.length / PIECE_COLUMNS;
  }

  add(
    { trial, observation, life, from, until }: Place,
    link: number,
    heard: Part<Heard>,
    lost: Part<Lost>,
    opinions: Observation['opinions'] = [],
  ): void {
    if (this.#seq === NO_ROWS) this.#open();
    const firstHeard = firstOf(heard);
    const firstLost = firstOf(lost);
    this.#addHeard(heard, firstHeard);
    this.#addLost(lost, firstLost);
    const said = this.#addOpinions(opinions);
    this.#table.push(
      trial,
      observation,
      link,
      life,
      micros(from),
      until === undefined ? -1 : micros(until),
      heard.to - heard.from,
      firstHeard.seq,
      firstHeard.sent,
      lost.to - lost.from,
      firstLost.seq,
      firstLost.sent,
      said,
    );
  }

  /** Many writers may be waiting for their first trial, and need no memory until then. */
  #open(): void {
    const column = (): Column => spare.pop() ?? new Float64Array(MAX_ROWS);
    [this.#seq, this.#sent, this.#delay] = [column(), column(), column()];
    [this.#incarnation, this.#lostSeq, this.#lostSent] = [column(), column(), column()];
  }

  /** Call it once, at the end. */
  close(): void {
    if (this.#seq === NO_ROWS) return;
    spare.push(this.#seq, this.#sent, this.#delay, this.#incarnation, this.#lostSeq, this.#lostSent);
  }

  #addHeard({ columns: { seq, sentAt, at, incarnation }, from, to }: Part<Heard>, first: Sending): void {
    let row = this.#heard;
    let { seq: lastSeq, sent: lastSent } = first;
    // as if the row before the first had been the slot before it
    lastSeq--;
    lastSent -= this.#interval;
    for (let i = from; i < to; i++) {
      const slot = seq[i]!;
      const sent = micros(sentAt[i]!);
      this.#seq[row] = slot - (lastSeq + 1);
      this.#sent[row] = sent - lastSent - this.#interval * (slot - lastSeq);
      this.#delay[row] = micros(at[i]!) - sent;
      row++;
      lastSeq = slot;
      lastSent = sent;
    }
    for (let i = from, own = this.#heard; i < to; i++) {
      const life = incarnation?.[i] ?? 0;
      this.#incarnation[own++] = life;
      if (life > 0) this.#restarts = true;
    }
    this.#heard = row;
  }

  #addLost({ columns: { seq, sentAt }, from, to }: Part<Lost>, first: Sending): void {
    let { seq: lastSeq, sent: lastSent } = first;
    lastSeq--;
    lastSent -= this.#interval;
    for (let i = from; i < to; i++) {
      const slot = seq[i]!;
      const sent = micros(sentAt[i]!);
      this.#lostSeq[this.#lost] = slot - (lastSeq + 1);
      this.#lostSent[this.#lost++] = sent - lastSent - this.#interval * (slot - lastSeq);
      lastSeq = slot;
      lastSent = sent;
    }
  }

  /** Returns how many rows they have. */
  #addOpinions(opinions: Observation['opinions']): number {
    let count = 0;
    opinions.forEach((changes, candidate) => {
      count += changes.length;
      for (const change of changes) this.#opinions.push(candidate, ...opinionRow(change));
    });
    return count;
  }

  /** Removes everything. Returns the sections that hold it. */
  take(): { kind: number; rows: number; columns: Float64Array[] }[] {
    const heard = this.#heard;
    const lost = this.#lost;
    const opinions = this.#opinions.length / OPINION_COLUMNS;
    const rowsIn = (columns: readonly Float64Array[], rows: number): Float64Array[] =>
      columns.map((column) => column.subarray(0, rows));
    const heardColumns = [this.#seq, this.#sent, this.#delay, ...(this.#restarts ? [this.#incarnation] : [])];
    const sections = [
      { kind: SECTION.pieces, rows: this.count, columns: columnsOf(this.#table, PIECE_COLUMNS) },
      {
        kind: this.#restarts ? SECTION.heardRestarted : SECTION.heard,
        rows: heard,
        columns: rowsIn(heardColumns, heard),
      },
      { kind: SECTION.lost, rows: lost, columns: rowsIn([this.#lostSeq, this.#lostSent], lost) },
      { kind: SECTION.opinions, rows: opinions, columns: columnsOf(this.#opinions, OPINION_COLUMNS) },
    ];
    this.#heard = 0;
    this.#lost = 0;
    this.#restarts = false;
    this.#table = [];
    this.#opinions = [];
    return sections.filter(({ rows }) => rows > 0);
  }
}

/** A slot, and when its heartbeat was sent, in microseconds. */
interface Sending {
  readonly seq: number;
  readonly sent: number;
}

function firstOf({ columns: { seq, sentAt }, from, to }: Part<Lost>): Sending {
  return from < to ? { seq: seq[from]!, sent: micros(sentAt[from]!) } : { seq: 0, sent: 0 };
}

/** A suspicion that a timer noticed counts from then on, any other change from when the detector's rule says. */
function opinionRow({ state, at, exact, late }: OpinionChange): number[] {
  const overdue = late > 0 && at === exact ? 1 : 0;
  return [STATES.indexOf(state), overdue, micros(exact + late), micros(late)];
}

function columnsOf(rows: readonly number[], width: number): Float64Array[] {
  const length = rows.length / width;
  return Array.from({ length: width }, (_, column) =>
    Float64Array.from({ length }, (__, row) => rows[row * width + column]!),
  );
}

function micros(ms: Ms): number {
  return Math.round(1000 * ms);
}

/** Creates a trace file. With `force`, an existing file stays intact until the new one is complete. */
export function createTrace(path: string, about: About, force: boolean | undefined): TraceWriter {
  refuseOverwrite(path, force);
  return new TraceWriter(path, about);
}

export function refuseOverwrite(path: string, force: boolean | undefined): void {
  if (force || !existsSync(path)) return;
  throw new FlatlineError('file-exists', 'the file already exists', {
    where: path,
    fix: 'choose another name, or overwrite it with --force',
  });
}

function unwritable(error: unknown, path: string): FlatlineError {
  return writeFailed('cannot write the trace', error, path, 'choose an existing, writable directory');
}
