/** Decodes the heartbeats and opinions in the sections of a trace file into observations. */

import { zstdDecompressSync } from 'node:zlib';
import type { Link, NodeId } from '../base/model/cluster.ts';
import { sumBy } from '../base/stats/arrays.ts';
import {
  decodeColumn,
  MAX_SECTION_ROWS,
  OPINION_COLUMN,
  OPINION_COLUMN_COUNT,
  PIECE_COLUMN,
  PIECE_COLUMN_COUNT,
  SECTION_KIND,
  STORED_OPINION_STATES,
} from './format.ts';
import { restorePingDelays, type StoredPingDelays } from './ping-delays.ts';
import { dropUnusedIncarnationColumn, SharedColumnAllocator } from './rows.ts';
import {
  allocateHeartbeatColumns,
  type HeardAndLostHeartbeats,
  HeartbeatPacker,
  MAX_UNPACKED_HEARTBEATS,
  type PackedHeartbeats,
  SingleEntryCache,
  unpackHeartbeats,
} from './store.ts';
import type { TimeSpan } from './timeline.ts';
import type {
  LinkMessages,
  LostHeartbeats,
  Observation,
  OpinionChange,
  ReceivedHeartbeats,
} from './trace.ts';
import type { StoredTrialDescription } from './trial.ts';

export interface TraceReadOptions {
  /**
   * If set, only each sender's most recent heartbeats are decoded, so that earlier heartbeats take no memory.
   */
  readonly last?: RecentHeartbeatsQuery | undefined;
  /**
   * Whether heartbeats stay packed in memory and are unpacked on access. By default, only large traces are
   * packed.
   */
  readonly isPacked?: boolean;
}

/**
 * A request for the most recent heartbeats of each sender, including senders that have long been silent. Pass
 * the same object for each trace file, newest file first.
 */
export interface RecentHeartbeatsQuery {
  /** The minimum number of heartbeats to read per sender, if that many exist. */
  readonly each: number;
  /** The number of heartbeats read so far, by sender. */
  readonly found: Map<NodeId, number>;
}

export interface TraceSection {
  readonly kind: number;
  readonly rows: number;
  /** The section's content, still compressed with zstd. */
  readonly body: Buffer;
}

interface DecodedTrial {
  readonly observations: Observation[];
  /** Protocol messages, or heartbeats that no observer could receive. Neither belongs to an observation. */
  readonly others: LinkMessages[];
}

/** The values that are the same for all observations of a trace file. */
interface FileContext {
  readonly links: readonly Link[];
  readonly interval: number;
  readonly stalls: readonly TimeSpan[];
}

/**
 * Decodes the observations of each trial in a batch (a group of trials that were written together). Rows are
 * counted first, so that each column is allocated once, at its final size.
 */
export function decodeObservations(
  sections: readonly TraceSection[],
  { links, interval, stalls, last, isPacked }: TraceReadOptions & FileContext,
  descriptions: readonly StoredTrialDescription[],
): DecodedTrial[] {
  const trials = descriptions.map(() => ({
    observed: [] as ObservationBuilder[],
    others: [] as ObservationBuilder[],
  }));
  const chunks = (last ? selectRecentChunks(sections, links, last) : groupIntoChunks(sections)).map(
    (chunk) => ({
      ...chunk,
      owners: assignPieces(chunk, links, trials),
    }),
  );
  // `observed` has holes if only the newest heartbeats are read, and `Object.values` skips them.
  const builders = trials.flatMap(({ observed, others }) => [...Object.values(observed), ...others]);
  const rows = (field: 'heardRows' | 'lostRows'): number => sumBy(builders, (builder) => builder[field]);
  // Packing a single observation saves nothing, because it is always unpacked as a whole.
  const isLarge = rows('heardRows') + rows('lostRows') > MAX_UNPACKED_HEARTBEATS && builders.length > 1;
  if ((isPacked ?? isLarge) && trials.every(({ others }) => others.length === 0)) {
    for (const builder of builders)
      builder.packers = {
        heard: new HeartbeatPacker(builder.heardRows),
        lost: new HeartbeatPacker(builder.lostRows),
      };
  } else {
    const restarts = sections.some(({ kind }) => kind === SECTION_KIND.heardRestarted);
    const columns = new SharedColumnAllocator(rows('heardRows'), rows('lostRows'), restarts);
    for (const builder of builders) {
      builder.heard = columns.heard(builder.heardRows);
      builder.lost = columns.lost(builder.lostRows);
    }
  }
  for (const chunk of chunks) {
    fillHeartbeats(chunk, Math.round(1000 * interval));
    fillOpinions(chunk);
  }
  return trials.map(({ observed, others: unobserved }, trial) => ({
    observations: observed.flatMap((builder, i) =>
      builder.observation(descriptions[trial]!.stalls?.[i] ?? stalls, descriptions[trial]!.pingDelays?.[i]),
    ),
    others: unobserved.map((builder) => builder.messages()),
  }));
}

type Table = readonly Float64Array[];

/**
 * A `pieces` section with the sections that hold its rows. A piece is a run of consecutive rows of one
 * observation.
 */
interface Chunk {
  readonly table: Table;
  readonly heard?: TraceSection;
  readonly lost?: TraceSection;
  readonly opinions?: TraceSection;
  /**
   * For each piece (a run of rows of one observation), whether to decode it. If absent, all pieces are
   * decoded.
   */
  readonly isWanted?: readonly boolean[];
}

function groupIntoChunks(sections: readonly TraceSection[]): Chunk[] {
  const chunks: { table: Table; heard?: TraceSection; lost?: TraceSection; opinions?: TraceSection }[] = [];
  for (const section of sections) {
    const last = chunks.at(-1);
    if (section.kind === SECTION_KIND.pieces) chunks.push({ table: readTable(section, PIECE_COLUMN_COUNT) });
    else if (section.kind === SECTION_KIND.lost) last!.lost = section;
    else if (section.kind === SECTION_KIND.opinions) last!.opinions = section;
    else last!.heard = section;
  }
  return chunks;
}

/** Selects the parts of a trace file that hold each sender's most recent heartbeats. */
function selectRecentChunks(
  sections: readonly TraceSection[],
  links: readonly Link[],
  { each: minPerSender, found: readCounts }: RecentHeartbeatsQuery,
): Chunk[] {
  const chunks: Chunk[] = [];
  let end = sections.length;
  for (let i = sections.length - 1; i >= 0; i--) {
    if (sections[i]!.kind !== SECTION_KIND.pieces) continue;
    const chunk = groupIntoChunks(sections.slice(i, end))[0]!;
    const { table, heard } = chunk;
    const peers = Array.from(table[PIECE_COLUMN.link]!, (link) => links[link]!.from);
    const isWanted = peers.map((peer) => (readCounts.get(peer) ?? 0) < minPerSender);
    peers.forEach((peer, row) => {
      if (heard && isWanted[row])
        readCounts.set(peer, (readCounts.get(peer) ?? 0) + table[PIECE_COLUMN.heard]![row]!);
    });
    if (isWanted.includes(true)) chunks.push({ ...chunk, isWanted });
    end = i;
  }
  return chunks.reverse();
}

function readTable({ rows, body }: TraceSection, width: number): Table {
  const plain = zstdDecompressSync(body);
  let offset = 0;
  return Array.from({ length: width }, () => {
    const column = new Float64Array(rows);
    offset = decodeColumn(plain, offset, column);
    return column;
  });
}

/**
 * Returns the builder of the observation that each piece (a run of rows) belongs to, and adds the piece's row
 * counts to that builder.
 */
function assignPieces(
  { table, heard, lost, isWanted }: Chunk,
  links: readonly Link[],
  trials: readonly { readonly observed: ObservationBuilder[]; readonly others: ObservationBuilder[] }[],
): ObservationBuilder[] {
  return Array.from(table[PIECE_COLUMN.trial]!, (trial, row) => {
    const piece = (column: number): number => table[column]![row]!;
    const { observed, others } = trials[trial]!;
    const life = piece(PIECE_COLUMN.life);
    const link = links[piece(PIECE_COLUMN.link)]!;
    // Rows that the caller did not request get a throwaway builder, for which no columns are allocated.
    if (isWanted?.[row] === false) return new ObservationBuilder(link, life, 0);
    const last = others.at(-1);
    let owner =
      life >= 0 ? observed[piece(PIECE_COLUMN.observation)] : last?.link === link ? last : undefined;
    if (!owner) {
      owner = new ObservationBuilder(link, life, piece(PIECE_COLUMN.from) / 1000);
      if (life < 0) others.push(owner);
      else observed[piece(PIECE_COLUMN.observation)] = owner;
    }
    // An unfinished file may end before the section with these heartbeats. The end of the observation is then
    // unknown.
    if (heard) owner.heardRows += piece(PIECE_COLUMN.heard);
    if (lost) owner.lostRows += piece(PIECE_COLUMN.lost);
    owner.until = heard || piece(PIECE_COLUMN.heard) === 0 ? piece(PIECE_COLUMN.until) / 1000 : -1;
    return owner;
  });
}

/** Assembles an observation from its rows, which can be spread over several sections of the file. */
class ObservationBuilder {
  readonly link: Link;
  readonly life: number;
  readonly from: number;
  /** The end time of the observation, or a negative number if it has not ended. */
  until = 0;
  heardRows = 0;
  lostRows = 0;
  heard!: ReceivedHeartbeats;
  lost!: LostHeartbeats;
  /** When set, rows go into these packers instead of the `heard` and `lost` columns. */
  packers: { readonly heard: HeartbeatPacker; readonly lost: HeartbeatPacker } | undefined;
  readonly opinions: OpinionChange[][] = [];
  #nextHeard = 0;
  #nextLost = 0;

  constructor(link: Link, life: number, from: number) {
    this.link = link;
    this.life = life;
    this.from = from;
  }

  /**
   * Adds the received heartbeats in rows `from` to `to` (exclusive) of a section. The input times are in
   * microseconds.
   */
  addHeard(
    { seq, sent, delay, incarnation }: EncodedColumns,
    from: number,
    to: number,
    first: FirstHeartbeat,
    interval: number,
  ): void {
    const into = this.packers ? getPieceBuffer() : this.heard;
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

  addLost(
    { seq, sent }: EncodedColumns,
    from: number,
    to: number,
    first: FirstHeartbeat,
    interval: number,
  ): void {
    const { seq: seqs, sentAt } = this.packers ? getPieceBuffer() : this.lost;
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
    return { link, heard: dropUnusedIncarnationColumn(heard), lost };
  }

  observation(stalls: Observation['stalls'], pings: StoredPingDelays | undefined): Observation {
    const { link, life, from, packers } = this;
    const getRows = packers
      ? createUnpacker(packers.heard.finish(), packers.lost.finish())
      : () => ({ heard: dropUnusedIncarnationColumn(this.heard), lost: this.lost });
    const until = this.until < 0 ? Math.max(from, getRows().heard.at.at(-1) ?? from) : this.until;
    // A candidate without any opinion change leaves a hole in the array.
    const opinions = Array.from(this.opinions, (changes) => changes ?? []);
    const metadata = {
      link,
      life,
      from,
      until,
      stalls,
      opinions,
      ...(pings && { pingDelays: restorePingDelays(pings) }),
    };
    const rows = { heard: this.heardRows, lost: this.lostRows };
    return packers ? rowCache.observation({ ...metadata, rows }, getRows) : { ...metadata, ...getRows() };
  }
}

/** The cache of unpacked heartbeats. All files share it, because a directory of traces can have hundreds. */
const rowCache = new SingleEntryCache();

function createUnpacker(heard: PackedHeartbeats, lost: PackedHeartbeats): () => HeardAndLostHeartbeats {
  return () => {
    const { seq, sentAt } = unpackHeartbeats(lost);
    return { heard: unpackHeartbeats(heard), lost: { seq, sentAt } };
  };
}

let pieceBuffer: Required<ReceivedHeartbeats> | undefined;

/** Returns the reusable buffer into which a run of heartbeats is decoded before it is packed. */
function getPieceBuffer(): Required<ReceivedHeartbeats> {
  pieceBuffer ??= {
    ...allocateHeartbeatColumns(MAX_SECTION_ROWS),
    incarnation: new Uint32Array(MAX_SECTION_ROWS),
  };
  return pieceBuffer;
}

interface FirstHeartbeat {
  readonly seq: number;
  readonly sent: number;
}

interface EncodedColumns {
  readonly seq: Float64Array;
  readonly sent: Float64Array;
  readonly delay: Float64Array;
  readonly incarnation: Float64Array | undefined;
}

/** Reusable buffers for the decoded columns of one section. */
const scratch = Array.from({ length: 4 }, () => new Float64Array(0));

function readColumns({ kind, rows, body }: TraceSection): EncodedColumns {
  const plain = zstdDecompressSync(body);
  let offset = 0;
  const next = (i: number): Float64Array => {
    if (scratch[i]!.length < rows) scratch[i] = new Float64Array(MAX_SECTION_ROWS);
    const column = scratch[i]!.subarray(0, rows);
    offset = decodeColumn(plain, offset, column);
    return column;
  };
  const seq = next(0);
  const sent = next(1);
  if (kind === SECTION_KIND.lost) return { seq, sent, delay: sent, incarnation: undefined };
  const delay = next(2);
  return { seq, sent, delay, incarnation: kind === SECTION_KIND.heardRestarted ? next(3) : undefined };
}

function fillHeartbeats(
  { table, heard, lost, owners }: Chunk & { readonly owners: readonly ObservationBuilder[] },
  interval: number,
): void {
  const fill = (section: TraceSection, count: number, firstSeq: number, firstSent: number): void => {
    const columns = readColumns(section);
    let from = 0;
    owners.forEach((owner, row) => {
      const to = from + table[count]![row]!;
      if (from === to) return;
      // Skip rows that are older than the requested heartbeats.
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
  if (heard) fill(heard, PIECE_COLUMN.heard, PIECE_COLUMN.firstSeq, PIECE_COLUMN.firstSent);
  if (lost) fill(lost, PIECE_COLUMN.lost, PIECE_COLUMN.firstLostSeq, PIECE_COLUMN.firstLostSent);
}

function fillOpinions({
  table,
  opinions,
  owners,
}: Chunk & { readonly owners: readonly ObservationBuilder[] }): void {
  if (!opinions) return;
  const columns = readTable(opinions, OPINION_COLUMN_COUNT);
  let row = 0;
  owners.forEach((owner, piece) => {
    for (const end = row + table[PIECE_COLUMN.opinions]![piece]!; row < end; row++) {
      const field = (column: number): number => columns[column]![row]!;
      const noticed = field(OPINION_COLUMN.noticed) / 1000;
      const late = field(OPINION_COLUMN.late) / 1000;
      const exact = (field(OPINION_COLUMN.noticed) - field(OPINION_COLUMN.late)) / 1000;
      const change = {
        state: STORED_OPINION_STATES[field(OPINION_COLUMN.state)]!,
        at: field(OPINION_COLUMN.overdue) === 1 ? exact : noticed,
        exact,
        late,
      };
      const candidate = field(OPINION_COLUMN.candidate);
      owner.opinions[candidate] ??= [];
      owner.opinions[candidate].push(change);
    }
  });
}
