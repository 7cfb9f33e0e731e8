/** The heartbeats of a life, from the store if they are many, and a window on those that a replay needs at once. */
import type { Ms } from '../../base/model.ts';
import { lowerBound, partitionPoint } from '../../base/stats/arrays.ts';
import {
  BLOCK,
  emptyColumns,
  type HeartbeatColumns,
  type Packed,
  Packer,
  sharedColumns,
  unpackInto,
} from '../../trace/store.ts';
import type { Shift } from '../../trace/trace.ts';
import type { Overtaken } from '../candidates/overtaken.ts';
import type { SenderLife } from '../candidates/replay.ts';

/** As columns if there are few. Threads share the memory. */
interface Heartbeats {
  readonly count: number;
  readonly columns?: HeartbeatColumns;
  readonly packed?: Packed;
}

/** One life of a sender, as one observer heard it. */
export interface PlacedLife extends Omit<SenderLife, keyof HeartbeatColumns | 'first'> {
  readonly heartbeats: Heartbeats;
  /** When its trial began, if all trials followed one another. */
  readonly start: Ms;
  /** How much later it began, because nothing was recorded for some time. */
  readonly skipped?: Ms;
  /** What the clock showed, if time was taken out of it. */
  readonly clock?: readonly Shift[];
  readonly longer?: LongerSilences;
}

/** Every silence of at least `shortest` lasts longer by this factor. */
interface LongerSilences {
  readonly factor: number;
  readonly shortest: Ms;
  /** By block: how much later its first heartbeat comes. */
  readonly added: readonly Ms[];
}

/** Fewer are not worth it. */
const FEWEST = 1000;

/** @param small takes less memory, and more time in each replay */
export function placed({ at, seq, sentAt, ...life }: SenderLife, start: Ms, small = false): PlacedLife {
  const columns = { at, seq, sentAt };
  const packer = small && at.length >= FEWEST ? new Packer(at.length).add(columns) : undefined;
  const packed = packer?.finish();
  const rows = packed && packer!.isExact ? { packed } : { columns: sharedColumns(columns) };
  const heartbeats = { count: at.length, ...rows };
  return { ...life, start, heartbeats };
}

/** So many rows are unpacked at once, because the next ones are needed soon. */
export const AHEAD = 16 * BLOCK;

/** A part of a life, which detectors take like a whole one. Its heartbeats are valid until it shows others. */
export class LifeWindow implements SenderLife {
  readonly link: SenderLife['link'];
  readonly until: Ms;
  readonly stalls: SenderLife['stalls'];
  readonly overtaken?: Overtaken;
  first = 0;
  at: Float64Array = NOTHING.at;
  seq: Uint32Array = NOTHING.seq;
  sentAt: Float64Array = NOTHING.sentAt;
  readonly #life: PlacedLife;
  /** The rows at hand, and the number of the first one. */
  #rows: HeartbeatColumns = NOTHING;
  #first = 0;
  /** Memory for unpacked rows, used again and again. */
  #own: HeartbeatColumns = NOTHING;

  constructor(life: PlacedLife) {
    this.#life = life;
    ({ link: this.link, until: this.until, stalls: this.stalls } = life);
    if (life.overtaken) this.overtaken = life.overtaken;
  }

  /** Moves to rows `from` to `to` (exclusive) and the one after them, which shows how long they last. Row `from` becomes the first one. */
  show(from: number, to: number): this {
    const end = Math.min(this.#life.heartbeats.count, to + 1);
    if (from < this.#first || end > this.#first + this.#rows.at.length) this.#fetch(from, end);
    this.first = from;
    const first = from - this.#first;
    const last = end - this.#first;
    this.at = this.#rows.at.subarray(first, last);
    this.seq = this.#rows.seq.subarray(first, last);
    this.sentAt = this.#rows.sentAt.subarray(first, last);
    return this;
  }

  /** The arrival of one heartbeat. */
  arrival(row: number): Ms {
    return this.show(row, row).at[0]!;
  }

  /** The number of the first heartbeat that arrives at this time or later. */
  firstFrom(time: Ms): number {
    const { heartbeats, longer } = this.#life;
    const { packed, count } = heartbeats;
    if (!packed) return lowerBound(this.show(0, count).at, time);
    const blocksBefore = partitionPoint(
      packed.blocks.length,
      (block) => packed.blocks[block]!.at / 1000 + (longer?.added[block] ?? 0) < time,
    );
    const from = Math.max(0, blocksBefore - 1) * BLOCK;
    const to = Math.min(count, from + BLOCK);
    return from + lowerBound(this.show(from, to).at.subarray(0, to - from), time);
  }

  #fetch(from: number, end: number): void {
    const { heartbeats, longer } = this.#life;
    const { columns, packed, count } = heartbeats;
    const block = packed ? Math.floor(from / BLOCK) : 0;
    this.#first = block * BLOCK;
    const blocks = Math.ceil((Math.max(end, this.#first + AHEAD) - this.#first) / BLOCK);
    const rows = columns ?? this.#room(Math.min(count - this.#first, blocks * BLOCK));
    if (packed) unpackInto(rows, packed, block);
    this.#rows = longer && columns ? this.#room(count) : rows;
    if (longer) lengthenGaps(rows, longer, longer.added[block]!, this.#rows);
  }

  #room(count: number): HeartbeatColumns {
    if (this.#own.at.length < count) this.#own = emptyColumns(count);
    const { at, seq, sentAt } = this.#own;
    return { at: at.subarray(0, count), seq: seq.subarray(0, count), sentAt: sentAt.subarray(0, count) };
  }
}

const NOTHING = emptyColumns(0);

/** Parts of a life, in order. Each has one more row, if any follows, and is valid until the next one. */
export function* partsOf(life: PlacedLife): Generator<HeartbeatColumns & { first: number; count: number }> {
  const window = new LifeWindow(life);
  const { count } = life.heartbeats;
  for (let first = 0; first < count; first += AHEAD) {
    const end = Math.min(count, first + AHEAD);
    const { at, seq, sentAt } = window.show(first, end);
    yield { first, count: end - first, at, seq, sentAt };
  }
}

export function withLongerGaps(life: PlacedLife, factor: number, shortest: Ms): PlacedLife {
  const byBlock: Ms[] = [0];
  let added = 0;
  for (const { first, count, at } of partsOf(life)) {
    for (let i = 0; i < count; i++) {
      const gap = (i + 1 < at.length ? at[i + 1]! : life.until) - at[i]!;
      if (gap >= shortest) added += (factor - 1) * gap;
      if ((first + i + 1) % BLOCK === 0) byBlock.push(added);
    }
  }
  return { ...life, until: life.until + added, longer: { factor, shortest, added: byBlock } };
}

/** @param into may be the same rows */
function lengthenGaps(
  { at, seq, sentAt }: HeartbeatColumns,
  { factor, shortest }: LongerSilences,
  before: Ms,
  into: HeartbeatColumns,
): void {
  let added = before;
  let previous = at[0]!;
  if (into.seq !== seq) into.seq.set(seq);
  for (let i = 0; i < at.length; i++) {
    const arrival = at[i]!;
    const gap = arrival - previous;
    if (i > 0 && gap >= shortest) added += (factor - 1) * gap;
    into.at[i] = arrival + added;
    into.sentAt[i] = sentAt[i]! + added;
    previous = arrival;
  }
}
