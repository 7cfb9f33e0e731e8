/** Reads trace files, all at once or batch by batch. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import type { EarlyStop, Link, NodeId } from '../base/model.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { FlatlineError } from '../base/util/errors.ts';
import {
  checksum,
  HEAD_BYTES,
  MAX_ROWS,
  OPINION,
  OPINION_COLUMNS,
  PART,
  PIECE,
  PIECE_COLUMNS,
  readHead,
  SECTION,
  SIGNATURE,
  STATES,
  unpack,
} from './format.ts';
import { dropUnusedIncarnation, SharedColumns } from './rows.ts';
import {
  emptyColumns,
  MOST_UNPACKED,
  type ObservedRows,
  OneAtATime,
  type Packed,
  Packer,
  unpacked,
} from './store.ts';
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
  Trace,
  TracedRun,
  Trial,
  Truth,
} from './trace.ts';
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

interface Reading {
  /** Leaves out earlier heartbeats, which then take no memory. */
  readonly last?: LastHeartbeats | undefined;
  /** Whether heartbeats stay in the store, and are unpacked when somebody reads them (default: those of a large recording). */
  readonly isPacked?: boolean;
}

/** The last heartbeats of each sender, also of one that has long been silent. Read the newest trace first. */
export interface LastHeartbeats {
  /** At least so many, if there are. */
  readonly each: number;
  /** How many were read so far. */
  readonly found: Map<NodeId, number>;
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

interface Section {
  readonly kind: number;
  readonly rows: number;
  /** Compressed. */
  readonly body: Buffer;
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

// Heartbeats and opinions of a batch.

interface Found {
  readonly observations: Observation[];
  /** Those that belong to no observation. */
  readonly others: LinkMessages[];
}

/** What all observations of a file have in common. */
interface Shared {
  readonly links: readonly Link[];
  readonly interval: number;
  readonly stalls: readonly Span[];
}

/** By trial. First counts the rows of each observation, then fills its columns, so that nothing is copied twice. */
function observationsIn(
  sections: readonly Section[],
  { links, interval, stalls, last, isPacked }: Reading & Shared,
  descriptions: readonly TrialDescription[],
): Found[] {
  const trials = descriptions.map(() => ({ observed: [] as Assembly[], others: [] as Assembly[] }));
  const chunks = (last ? lastChunks(sections, links, last) : chunksOf(sections)).map((chunk) => ({
    ...chunk,
    owners: ownersOf(chunk, links, trials),
  }));
  // some are missing if only the newest heartbeats are read
  const all = trials.flatMap(({ observed, others }) => [...Object.values(observed), ...others]);
  const rows = (of: 'heardRows' | 'lostRows'): number => sumBy(all, (one) => one[of]);
  // a single observation is needed as a whole anyway
  const isLarge = rows('heardRows') + rows('lostRows') > MOST_UNPACKED && all.length > 1;
  if ((isPacked ?? isLarge) && trials.every(({ others }) => others.length === 0)) {
    for (const one of all) one.packers = { heard: new Packer(one.heardRows), lost: new Packer(one.lostRows) };
  } else {
    const restarts = sections.some(({ kind }) => kind === SECTION.heardRestarted);
    const columns = new SharedColumns(rows('heardRows'), rows('lostRows'), restarts);
    for (const one of all) [one.heard, one.lost] = [columns.heard(one.heardRows), columns.lost(one.lostRows)];
  }
  for (const chunk of chunks) {
    fillHeartbeats(chunk, Math.round(1000 * interval));
    fillOpinions(chunk);
  }
  return trials.map(({ observed, others: besides }, trial) => ({
    observations: observed.flatMap((one, i) => one.observation(descriptions[trial]!.stalls?.[i] ?? stalls)),
    others: besides.map((one) => one.messages()),
  }));
}

type Table = readonly Float64Array[];

/** A piece table, and what was written with it. */
interface Chunk {
  readonly table: Table;
  readonly heard?: Section;
  readonly lost?: Section;
  readonly opinions?: Section;
  /** By piece (default: all are). */
  readonly isWanted?: readonly boolean[];
}

function chunksOf(sections: readonly Section[]): Chunk[] {
  const chunks: { table: Table; heard?: Section; lost?: Section; opinions?: Section }[] = [];
  for (const section of sections) {
    const last = chunks.at(-1);
    if (section.kind === SECTION.pieces) chunks.push({ table: readTable(section, PIECE_COLUMNS) });
    else if (section.kind === SECTION.lost) last!.lost = section;
    else if (section.kind === SECTION.opinions) last!.opinions = section;
    else last!.heard = section;
  }
  return chunks;
}

function lastChunks(
  sections: readonly Section[],
  links: readonly Link[],
  { each, found }: LastHeartbeats,
): Chunk[] {
  const chunks: Chunk[] = [];
  for (let [i, end] = [sections.length - 1, sections.length]; i >= 0; i--) {
    if (sections[i]!.kind !== SECTION.pieces) continue;
    const chunk = chunksOf(sections.slice(i, end))[0]!;
    const { table, heard } = chunk;
    const peers = Array.from(table[PIECE.link]!, (link) => links[link]!.from);
    const isWanted = peers.map((peer) => (found.get(peer) ?? 0) < each);
    peers.forEach((peer, row) => {
      if (heard && isWanted[row]) found.set(peer, (found.get(peer) ?? 0) + table[PIECE.heard]![row]!);
    });
    if (isWanted.includes(true)) chunks.push({ ...chunk, isWanted });
    end = i;
  }
  return chunks.reverse();
}

function readTable({ rows, body }: Section, width: number): Table {
  const plain = zstdDecompressSync(body);
  let offset = 0;
  return Array.from({ length: width }, () => {
    const column = new Float64Array(rows);
    offset = unpack(plain, offset, column);
    return column;
  });
}

/** The observation that each piece belongs to. */
function ownersOf(
  { table, heard, lost, isWanted }: Chunk,
  links: readonly Link[],
  trials: readonly { readonly observed: Assembly[]; readonly others: Assembly[] }[],
): Assembly[] {
  return Array.from(table[PIECE.trial]!, (trial, row) => {
    const piece = (column: number): number => table[column]![row]!;
    const { observed, others } = trials[trial]!;
    const life = piece(PIECE.life);
    const link = links[piece(PIECE.link)]!;
    // it gets no memory
    if (isWanted?.[row] === false) return new Assembly(link, life, 0);
    const last = others.at(-1);
    let owner = life >= 0 ? observed[piece(PIECE.observation)] : last?.link === link ? last : undefined;
    if (!owner) {
      owner = new Assembly(link, life, piece(PIECE.from) / 1000);
      if (life < 0) others.push(owner);
      else observed[piece(PIECE.observation)] = owner;
    }
    // an unfinished file may end before the heartbeats, and then nobody knows what came until when
    if (heard) owner.heardRows += piece(PIECE.heard);
    if (lost) owner.lostRows += piece(PIECE.lost);
    owner.until = heard || piece(PIECE.heard) === 0 ? piece(PIECE.until) / 1000 : -1;
    return owner;
  });
}

/** An observation while its pieces are put together. */
class Assembly {
  readonly link: Link;
  readonly life: number;
  readonly from: number;
  /** Negative if the observation has not ended. */
  until = 0;
  heardRows = 0;
  lostRows = 0;
  heard!: Heard;
  lost!: Lost;
  /** Instead of these columns. */
  packers: { readonly heard: Packer; readonly lost: Packer } | undefined;
  readonly opinions: OpinionChange[][] = [];
  #nextHeard = 0;
  #nextLost = 0;

  constructor(link: Link, life: number, from: number) {
    this.link = link;
    this.life = life;
    this.from = from;
  }

  /** Adds rows `from` to `to` of a chunk. Times are in microseconds. */
  addHeard(
    { seq, sent, delay, incarnation }: Columns,
    from: number,
    to: number,
    first: Sending,
    interval: number,
  ): void {
    const into = this.packers ? toPack() : this.heard;
    const { at, seq: seqs, sentAt, incarnation: lives } = into;
    let row = this.#nextHeard;
    let slot = first.seq - 1;
    let time = first.sent - interval;
    for (let i = from; i < to; i++) {
      const steps = 1 + seq[i]!;
      time += sent[i]! + interval * steps;
      slot += steps;
      seqs[row] = slot;
      sentAt[row] = time / 1000;
      at[row] = (time + delay[i]!) / 1000;
      row++;
    }
    if (incarnation) lives!.set(incarnation.subarray(from, to), this.#nextHeard);
    if (!this.packers) this.#nextHeard = row;
    else this.packers.heard.add(incarnation ? into : { at, seq: seqs, sentAt }, row);
  }

  addLost({ seq, sent }: Columns, from: number, to: number, first: Sending, interval: number): void {
    const { seq: seqs, sentAt } = this.packers ? toPack() : this.lost;
    let row = this.#nextLost;
    let slot = first.seq - 1;
    let time = first.sent - interval;
    for (let i = from; i < to; i++) {
      const steps = 1 + seq[i]!;
      time += sent[i]! + interval * steps;
      slot += steps;
      seqs[row] = slot;
      sentAt[row++] = time / 1000;
    }
    if (!this.packers) this.#nextLost = row;
    else this.packers.lost.add({ at: sentAt, seq: seqs, sentAt }, row);
  }

  messages(): LinkMessages {
    const { link, heard, lost } = this;
    return { link, heard: dropUnusedIncarnation(heard), lost };
  }

  observation(stalls: Observation['stalls']): Observation {
    const { link, life, from, packers } = this;
    const rowsOf = packers
      ? unpacking(packers.heard.finish(), packers.lost.finish())
      : () => ({ heard: dropUnusedIncarnation(this.heard), lost: this.lost });
    const until = this.until < 0 ? Math.max(from, rowsOf().heard.at.at(-1) ?? from) : this.until;
    // candidates without any opinion leave holes
    const opinions = Array.from(this.opinions, (changes) => changes ?? []);
    const known = { link, life, from, until, stalls, opinions };
    const rows = { heard: this.heardRows, lost: this.lostRows };
    return packers ? store.observation({ ...known, rows }, rowsOf) : { ...known, ...rowsOf() };
  }
}

/** For all files: a recording can have hundreds. */
const store = new OneAtATime();

function unpacking(heard: Packed, lost: Packed): () => ObservedRows {
  return () => {
    const { seq, sentAt } = unpacked(lost);
    return { heard: unpacked(heard), lost: { seq, sentAt } };
  };
}

let onePiece: Required<Heard> | undefined;

/** Memory for one piece on its way into the store. */
function toPack(): Required<Heard> {
  onePiece ??= { ...emptyColumns(MAX_ROWS), incarnation: new Uint32Array(MAX_ROWS) };
  return onePiece;
}

interface Sending {
  readonly seq: number;
  readonly sent: number;
}

interface Columns {
  readonly seq: Float64Array;
  readonly sent: Float64Array;
  readonly delay: Float64Array;
  readonly incarnation: Float64Array | undefined;
}

/** Memory for the columns of one chunk. */
const scratch = Array.from({ length: 4 }, () => new Float64Array(0));

function readColumns({ kind, rows, body }: Section): Columns {
  const plain = zstdDecompressSync(body);
  let offset = 0;
  const next = (i: number): Float64Array => {
    if (scratch[i]!.length < rows) scratch[i] = new Float64Array(MAX_ROWS);
    const column = scratch[i]!.subarray(0, rows);
    offset = unpack(plain, offset, column);
    return column;
  };
  const seq = next(0);
  const sent = next(1);
  if (kind === SECTION.lost) return { seq, sent, delay: sent, incarnation: undefined };
  const delay = next(2);
  return { seq, sent, delay, incarnation: kind === SECTION.heardRestarted ? next(3) : undefined };
}

function fillHeartbeats(
  { table, heard, lost, owners }: Chunk & { readonly owners: readonly Assembly[] },
  interval: number,
): void {
  const fill = (section: Section, count: number, firstSeq: number, firstSent: number): void => {
    const columns = readColumns(section);
    let from = 0;
    owners.forEach((owner, row) => {
      const to = from + table[count]![row]!;
      if (from === to) return;
      // it is not among the last ones
      if (!owner.heard && !owner.packers) {
        from = to;
        return;
      }
      const first = { seq: table[firstSeq]![row]!, sent: table[firstSent]![row]! };
      if (section === lost) owner.addLost(columns, from, to, first, interval);
      else owner.addHeard(columns, from, to, first, interval);
      from = to;
    });
  };
  if (heard) fill(heard, PIECE.heard, PIECE.firstSeq, PIECE.firstSent);
  if (lost) fill(lost, PIECE.lost, PIECE.firstLostSeq, PIECE.firstLostSent);
}

function fillOpinions({ table, opinions, owners }: Chunk & { readonly owners: readonly Assembly[] }): void {
  if (!opinions) return;
  const columns = readTable(opinions, OPINION_COLUMNS);
  let row = 0;
  owners.forEach((owner, piece) => {
    for (const end = row + table[PIECE.opinions]![piece]!; row < end; row++) {
      const field = (column: number): number => columns[column]![row]!;
      const noticed = field(OPINION.noticed) / 1000;
      const late = field(OPINION.late) / 1000;
      const exact = (field(OPINION.noticed) - field(OPINION.late)) / 1000;
      const change = {
        state: STATES[field(OPINION.state)]!,
        at: field(OPINION.overdue) === 1 ? exact : noticed,
        exact,
        late,
      };
      const candidate = field(OPINION.candidate);
      owner.opinions[candidate] ??= [];
      owner.opinions[candidate].push(change);
    }
  });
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
