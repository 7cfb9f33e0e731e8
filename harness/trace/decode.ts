/** Decodes the heartbeats and opinions in the sections of a trace file into observations. */
import { zstdDecompressSync } from 'node:zlib';
import type { Link, NodeId } from '../base/model.ts';
import { sumBy } from '../base/stats/arrays.ts';
import {
  MAX_ROWS,
  OPINION,
  OPINION_COLUMNS,
  PIECE,
  PIECE_COLUMNS,
  SECTION,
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
import type { Heard, LinkMessages, Lost, Observation, OpinionChange } from './trace.ts';
import type { TrialDescription } from './trial.ts';

export interface Reading {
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

export interface Section {
  readonly kind: number;
  readonly rows: number;
  /** Compressed. */
  readonly body: Buffer;
}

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
export function observationsIn(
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
