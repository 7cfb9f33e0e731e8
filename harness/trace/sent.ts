/** All heartbeats that were sent on a link, whatever happened to them. */
import { type Link, linkName, type Ms } from '../base/model.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { lookups } from './lookups.ts';
import type { Heard, Lost, NodeHistory, RecordedTrial } from './trace.ts';

/** By incarnation of the sender, then by sequence number. */
export interface SentHeartbeats {
  readonly at: Float64Array;
  readonly seq: Uint32Array;
  readonly incarnation: Uint32Array;
  /** The first arrival; NaN if there was none. */
  readonly arrival: Float64Array;
}

export function sentOn(trial: RecordedTrial, link: Link): SentHeartbeats {
  const { observations, node } = lookups(trial);
  const name = linkName(link);
  const unheard = trial.unheard.filter((one) => linkName(one.link) === name);
  return sentBy(
    node(link.from),
    observations(link).map((one) => one.heard),
    [...observations(link).map((one) => one.lost), ...unheard],
  );
}

/** The same for the messages of a heartbeat pattern, whatever they contain. */
export function messagesOn(trial: RecordedTrial, link: Link): SentHeartbeats {
  const { messages, node } = lookups(trial);
  const own = messages(link);
  return sentBy(
    node(link.from),
    own.map(({ heard }) => heard),
    own.map(({ lost }) => lost),
  );
}

function sentBy(sender: NodeHistory, heard: readonly Heard[], lost: readonly Lost[]): SentHeartbeats {
  // the counts are upper bounds: duplicates count once
  const lives = sender.lives.map(() => ({ rows: 0, most: 0 }));
  const place = placeIn(sender);
  for (const { seq, incarnation } of heard) {
    for (let i = 0; i < seq.length; i++) {
      const life = lives[place.ofIncarnation(incarnation ? incarnation[i]! : 0)]!;
      life.rows++;
      if (seq[i]! > life.most) life.most = seq[i]!;
    }
  }
  for (const { seq, sentAt } of lost) {
    for (let i = 0; i < seq.length; i++) {
      const life = lives[place.at(sentAt[i]!)]!;
      life.rows++;
      if (seq[i]! > life.most) life.most = seq[i]!;
    }
  }
  const slots = lives.map(({ rows, most }) => slotsFor(rows, most));
  for (const { at, seq, sentAt, incarnation } of heard) {
    for (let i = 0; i < seq.length; i++)
      slots[place.ofIncarnation(incarnation ? incarnation[i]! : 0)]!.put(seq[i]!, sentAt[i]!, at[i]!);
  }
  for (const { seq, sentAt } of lost) {
    for (let i = 0; i < seq.length; i++) slots[place.at(sentAt[i]!)]!.put(seq[i]!, sentAt[i]!, Number.NaN);
  }
  const count = sumBy(slots, ({ size }) => size);
  const sent = {
    at: new Float64Array(count),
    seq: new Uint32Array(count),
    incarnation: new Uint32Array(count),
    arrival: new Float64Array(count),
  };
  let row = 0;
  slots.forEach((ofLife, life) => {
    const next = row + ofLife.size;
    ofLife.copyTo(sent, row);
    sent.incarnation.fill(sender.lives[life]!.incarnation, row, next);
    row = next;
  });
  return sent;
}

/** Finds the life of a sender. */
function placeIn({ lives }: NodeHistory) {
  const places = new Map(lives.map(({ incarnation }, place) => [incarnation, place]));
  return {
    ofIncarnation: (incarnation: number): number => (lives.length === 1 ? 0 : places.get(incarnation)!),
    at: (sentAt: Ms): number =>
      lives.length === 1
        ? 0
        : Math.max(
            0,
            lives.findLastIndex(({ from }) => from <= sentAt),
          ),
  };
}

/** The heartbeats of one life by sequence number, so that duplicates count once. */
interface Slots {
  size: number;
  put(seq: number, sentAt: Ms, arrival: Ms): void;
  /** In order, from that row on. */
  copyTo(sent: Pick<SentHeartbeats, 'at' | 'seq' | 'arrival'>, row: number): void;
}

function slotsFor(rows: number, most: number): Slots {
  return most <= 4 * rows + 1024 ? new DenseSlots(most + 1) : new SparseSlots();
}

class DenseSlots implements Slots {
  size = 0;
  readonly #sentAt: Float64Array;
  readonly #arrival: Float64Array;

  constructor(length: number) {
    this.#sentAt = new Float64Array(length).fill(Number.NaN);
    this.#arrival = new Float64Array(length).fill(Number.NaN);
  }

  put(seq: number, sentAt: Ms, arrival: Ms): void {
    if (Number.isNaN(this.#sentAt[seq]!)) this.size++;
    this.#sentAt[seq] = sentAt;
    if (Number.isNaN(this.#arrival[seq]!)) this.#arrival[seq] = arrival;
  }

  copyTo({ at, seq, arrival }: Pick<SentHeartbeats, 'at' | 'seq' | 'arrival'>, row: number): void {
    const sentAts = this.#sentAt;
    const arrivals = this.#arrival;
    for (let slot = 0, next = row; slot < sentAts.length; slot++) {
      const sentAt = sentAts[slot]!;
      if (Number.isNaN(sentAt)) continue;
      at[next] = sentAt;
      seq[next] = slot;
      arrival[next++] = arrivals[slot]!;
    }
  }
}

/** For a clock that jumped forward, which skips any number of slots. */
class SparseSlots implements Slots {
  readonly #rows = new Map<number, { sentAt: Ms; arrival: Ms }>();

  get size(): number {
    return this.#rows.size;
  }

  put(seq: number, sentAt: Ms, arrival: Ms): void {
    const known = this.#rows.get(seq);
    this.#rows.set(seq, { sentAt, arrival: known && !Number.isNaN(known.arrival) ? known.arrival : arrival });
  }

  copyTo(sent: Pick<SentHeartbeats, 'at' | 'seq' | 'arrival'>, row: number): void {
    let next = row;
    for (const [seq, { sentAt, arrival }] of [...this.#rows].sort(([a], [b]) => a - b)) {
      sent.at[next] = sentAt;
      sent.seq[next] = seq;
      sent.arrival[next++] = arrival;
    }
  }
}
