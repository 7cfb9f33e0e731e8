/**
 * How large recordings stay small. Heartbeats lie in packed blocks, a quarter of the memory that columns of numbers take. Whoever reads or
 * changes them does so for one observation at a time; a replay unpacks only a window of blocks.
 */

import { sumBy } from '../base/stats/arrays.ts';
import { pack, unpack } from './format.ts';
import type { Heard, Observation } from './trace.ts';

export type HeartbeatColumns = Pick<Heard, 'at' | 'seq' | 'sentAt'>;

/** So many heartbeats of a recording stay in columns, which are faster: 200 MB. */
export const MOST_UNPACKED = 10_000_000;
/** Rows that are packed together. */
export const BLOCK = 4096;

/** Plain data in memory that threads share. */
export interface Packed {
  readonly count: number;
  /** All but the last one are full. */
  readonly blocks: readonly Block[];
  /** Where the incarnation of the sender changes. It begins with 0. */
  readonly restarts: readonly { readonly row: number; readonly incarnation: number }[];
}

/** Times are in microseconds. */
interface Block {
  /** Its columns, one after the other. */
  readonly bytes: Uint8Array;
  /** Of its first row. */
  readonly at: number;
  readonly seq: number;
  readonly sent: number;
  /** The usual time from one slot to the next. */
  readonly interval: number;
}

export function emptyColumns(count: number): HeartbeatColumns {
  return { at: new Float64Array(count), seq: new Uint32Array(count), sentAt: new Float64Array(count) };
}

/** Packs heartbeats as they come. */
export class Packer {
  /** False if a time had fractions of microseconds, which are lost. A file has none. */
  isExact = true;
  readonly #blocks: Block[] = [];
  readonly #restarts: Packed['restarts'][number][] = [];
  /** The block that is being filled. */
  readonly #open: HeartbeatColumns;
  #count = 0;

  /** @param rows how many will come */
  constructor(rows: number) {
    this.#open = emptyColumns(Math.min(rows, BLOCK));
  }

  /** Adds the first `rows` of the columns. */
  add({ at, seq, sentAt, incarnation }: Heard, rows = at.length): this {
    let life = this.#restarts.at(-1)?.incarnation ?? 0;
    const open = this.#open;
    for (let i = 0; i < rows; i++) {
      if ((incarnation ? incarnation[i] : 0) !== life) {
        life = incarnation?.[i] ?? 0;
        this.#restarts.push({ row: this.#count, incarnation: life });
      }
      const row = this.#count++ % BLOCK;
      open.at[row] = at[i]!;
      open.seq[row] = seq[i]!;
      open.sentAt[row] = sentAt[i]!;
      if (row === BLOCK - 1) this.#close(BLOCK);
    }
    return this;
  }

  /** Call it once. */
  finish(): Packed {
    if (this.#count % BLOCK > 0) this.#close(this.#count % BLOCK);
    return { count: this.#count, blocks: this.#blocks, restarts: this.#restarts };
  }

  #close(rows: number): void {
    const { at, seq, sentAt } = this.#open;
    const slots = seq[rows - 1]! - seq[0]!;
    const interval = slots > 0 ? Math.round((1000 * (sentAt[rows - 1]! - sentAt[0]!)) / slots) : 0;
    const first = { at: Math.round(1000 * at[0]!), seq: seq[0]!, sent: Math.round(1000 * sentAt[0]!) };
    const [steps, deviations, delays] = scratch;
    let { seq: slot, sent: time } = first;
    for (let i = 0; i < rows; i++) {
      const sent = Math.round(1000 * sentAt[i]!);
      const arrival = Math.round(1000 * at[i]!);
      if (sent / 1000 !== sentAt[i]! || arrival / 1000 !== at[i]!) this.isExact = false;
      steps[i] = seq[i]! - slot;
      deviations[i] = sent - time - interval * steps[i]!;
      delays[i] = arrival - sent;
      slot = seq[i]!;
      time = sent;
    }
    const bytes = shared(scratch.map((column) => pack(column.subarray(0, rows))));
    this.#blocks.push({ bytes, ...first, interval });
  }
}

/** Of one block. */
const scratch = [new Float64Array(BLOCK), new Float64Array(BLOCK), new Float64Array(BLOCK)] as const;

/** What is stored one after the other shares so many bytes. */
const SLAB = 2 ** 20;
let free: Uint8Array = new Uint8Array(0);

/** A copy of these parts in a row, for all threads. Only for what stays: V8 does not count shared memory when it looks for garbage. */
function shared(parts: readonly ArrayBufferView[]): Uint8Array {
  const size = sumBy(parts, ({ byteLength }) => byteLength);
  if (free.length < size)
    free = new Uint8Array(new SharedArrayBuffer(Math.max(SLAB, 8 * Math.ceil(size / 8))));
  const bytes = free.subarray(0, size);
  // columns of numbers must begin at a multiple of their width
  free = free.subarray(8 * Math.ceil(size / 8));
  let next = 0;
  for (const { buffer, byteOffset, byteLength } of parts) {
    bytes.set(new Uint8Array(buffer, byteOffset, byteLength), next);
    next += byteLength;
  }
  return bytes;
}

/** Stores columns without packing them. */
export function sharedColumns({ at, seq, sentAt }: HeartbeatColumns): HeartbeatColumns {
  if ([at, seq, sentAt].every(({ buffer }) => buffer instanceof SharedArrayBuffer))
    return { at, seq, sentAt };
  const { buffer, byteOffset } = shared([at, sentAt, seq]);
  const { length } = at;
  return {
    at: new Float64Array(buffer, byteOffset, length),
    seq: new Uint32Array(buffer, byteOffset + 16 * length, length),
    sentAt: new Float64Array(buffer, byteOffset + 8 * length, length),
  };
}

/** Fills the columns, from the first row of a block on. They must end with a block. */
export function unpackInto(
  { at, seq, sentAt }: HeartbeatColumns,
  { blocks }: Packed,
  firstBlock: number,
): void {
  for (let first = 0, block = firstBlock; first < at.length; first += BLOCK, block++) {
    const rows = Math.min(BLOCK, at.length - first);
    const { bytes, interval, ...start } = blocks[block]!;
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let offset = 0;
    for (const column of scratch) offset = unpack(buffer, offset, column.subarray(0, rows));
    const [steps, deviations, delays] = scratch;
    let { seq: slot, sent: time } = start;
    for (let i = 0; i < rows; i++) {
      slot += steps[i]!;
      time += deviations[i]! + interval * steps[i]!;
      seq[first + i] = slot;
      sentAt[first + i] = time / 1000;
      at[first + i] = (time + delays[i]!) / 1000;
    }
  }
}

export function unpacked(packed: Packed): Heard {
  const { count, restarts } = packed;
  const columns = emptyColumns(count);
  unpackInto(columns, packed, 0);
  if (restarts.length === 0) return columns;
  const lives = new Uint32Array(count);
  restarts.forEach(({ row, incarnation }, i) => void lives.fill(incarnation, row, restarts[i + 1]?.row));
  return { ...columns, incarnation: lives };
}

export type ObservedRows = Pick<Observation, 'heard' | 'lost'>;

/**
 * Computes heartbeats when somebody reads them, and keeps only those that were read last. Each step from a file to a replay has one of these.
 * So take one observation after the other, and keep no columns.
 */
export class OneAtATime {
  #latest: { readonly compute: () => unknown; readonly value: unknown } | undefined;

  lazy<T>(compute: () => T): () => T {
    return () => {
      if (this.#latest?.compute !== compute) {
        // its memory may be needed meanwhile
        this.#latest = undefined;
        this.#latest = { compute, value: compute() };
      }
      return this.#latest.value as T;
    };
  }

  observation(known: Omit<Observation, keyof ObservedRows>, compute: () => ObservedRows): Observation {
    const rows = this.lazy(compute);
    return {
      ...known,
      get heard() {
        return rows().heard;
      },
      get lost() {
        return rows().lost;
      },
    };
  }
}
