/** Reconstructs all heartbeats that were sent on a link, whether or not they arrived. */
import { type Link, linkName, type Ms } from '../base/model/cluster.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { getTrialLookups } from './lookups.ts';
import type { LostHeartbeats, NodeHistory, ReceivedHeartbeats, RecordedTrial } from './trace.ts';

/** The heartbeats sent on a link, sorted by the sender's incarnation and then by sequence number. */
export interface SentHeartbeats {
  readonly at: Float64Array;
  readonly seq: Uint32Array;
  readonly incarnation: Uint32Array;
  /** The first arrival time of each heartbeat, or NaN if it never arrived. */
  readonly arrival: Float64Array;
}

export function collectSentHeartbeats(trial: RecordedTrial, link: Link): SentHeartbeats {
  const { observations, node } = getTrialLookups(trial);
  const name = linkName(link);
  const unheard = trial.unheard.filter((entry) => linkName(entry.link) === name);
  return mergeSent(
    node(link.from),
    observations(link).map((observation) => observation.heard),
    [...observations(link).map((observation) => observation.lost), ...unheard],
  );
}

/** Returns all protocol messages that were sent on a link, of any type, in the same form as heartbeats. */
export function collectSentMessages(trial: RecordedTrial, link: Link): SentHeartbeats {
  const { messages, node } = getTrialLookups(trial);
  const linkMessages = messages(link);
  return mergeSent(
    node(link.from),
    linkMessages.map(({ heard }) => heard),
    linkMessages.map(({ lost }) => lost),
  );
}

function mergeSent(
  sender: NodeHistory,
  heard: readonly ReceivedHeartbeats[],
  lost: readonly LostHeartbeats[],
): SentHeartbeats {
  // These counts are upper bounds, because duplicates are merged later.
  const lives = sender.lives.map(() => ({ rows: 0, most: 0 }));
  const lifeIndex = createLifeIndex(sender);
  for (const { seq, incarnation } of heard) {
    for (let i = 0; i < seq.length; i++) {
      const life = lives[lifeIndex.ofIncarnation(incarnation ? incarnation[i]! : 0)]!;
      life.rows++;
      if (seq[i]! > life.most) life.most = seq[i]!;
    }
  }
  for (const { seq, sentAt } of lost) {
    for (let i = 0; i < seq.length; i++) {
      const life = lives[lifeIndex.at(sentAt[i]!)]!;
      life.rows++;
      if (seq[i]! > life.most) life.most = seq[i]!;
    }
  }
  const slots = lives.map(({ rows, most: maxSeq }) => createSlots(rows, maxSeq));
  for (const { at, seq, sentAt, incarnation } of heard) {
    for (let i = 0; i < seq.length; i++)
      slots[lifeIndex.ofIncarnation(incarnation ? incarnation[i]! : 0)]!.put(seq[i]!, sentAt[i]!, at[i]!);
  }
  for (const { seq, sentAt } of lost) {
    for (let i = 0; i < seq.length; i++)
      slots[lifeIndex.at(sentAt[i]!)]!.put(seq[i]!, sentAt[i]!, Number.NaN);
  }
  const count = sumBy(slots, ({ size }) => size);
  const sent = {
    at: new Float64Array(count),
    seq: new Uint32Array(count),
    incarnation: new Uint32Array(count),
    arrival: new Float64Array(count),
  };
  let row = 0;
  slots.forEach((lifeSlots, life) => {
    const next = row + lifeSlots.size;
    lifeSlots.copyTo(sent, row);
    sent.incarnation.fill(sender.lives[life]!.incarnation, row, next);
    row = next;
  });
  return sent;
}

/** Returns functions that find the index in `lives` for an incarnation number or a send time. */
function createLifeIndex({ lives }: NodeHistory) {
  const places = new Map(lives.map(({ incarnation }, lifeIndex) => [incarnation, lifeIndex]));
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

/** The heartbeats of one incarnation, keyed by sequence number so that duplicates count once. */
interface Slots {
  size: number;
  put(seq: number, sentAt: Ms, arrival: Ms): void;
  /** Copies the heartbeats into `sent` in sequence order, starting at `row`. */
  copyTo(sent: Pick<SentHeartbeats, 'at' | 'seq' | 'arrival'>, row: number): void;
}

function createSlots(rows: number, maxSeq: number): Slots {
  return maxSeq <= 4 * rows + 1024 ? new DenseSlots(maxSeq + 1) : new SparseSlots();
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

/**
 * Stores heartbeats in a map instead of an array. Used if the sequence numbers have large holes, as after the
 * sender's clock jumped forward.
 */
class SparseSlots implements Slots {
  readonly #rows = new Map<number, { sentAt: Ms; arrival: Ms }>();

  get size(): number {
    return this.#rows.size;
  }

  put(seq: number, sentAt: Ms, arrival: Ms): void {
    const existing = this.#rows.get(seq);
    this.#rows.set(seq, {
      sentAt,
      arrival: existing && !Number.isNaN(existing.arrival) ? existing.arrival : arrival,
    });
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
