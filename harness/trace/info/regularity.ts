/** Measures how regular the heartbeats of a link are, and whether losses come in bursts. */
import type { Ms } from '../../base/model/cluster.ts';
import type { LostHeartbeats } from '../trace.ts';

/**
 * Only gaps in this range, in heartbeat intervals, count towards the correlation between consecutive gaps.
 * Longer gaps are outages, and shorter gaps are the backlog after an outage. Both would dominate the result.
 * The limits are judgement calls.
 */
const ORDINARY_GAP = { min: 0.2, max: 5 };
/**
 * The fewest pairs of consecutive gaps for which a correlation is reported. The value is a judgement call.
 */
const MIN_PAIRS = 30;
/**
 * The fewest scheduled heartbeats from which the interval is measured. A judgement call: with fewer, random
 * delays distort the result.
 */
const MIN_SLOTS = 50;

/** Computes a linear regression incrementally, one (x, y) pair at a time. */
class LinearRegression {
  n = 0;
  #x = 0;
  #y = 0;
  #xx = 0;
  #yy = 0;
  #xy = 0;

  add(x: number, y: number): void {
    this.n++;
    this.#x += x;
    this.#y += y;
    this.#xx += x * x;
    this.#yy += y * y;
    this.#xy += x * y;
  }

  merge(other: LinearRegression): void {
    this.n += other.n;
    this.#x += other.#x;
    this.#y += other.#y;
    this.#xx += other.#xx;
    this.#yy += other.#yy;
    this.#xy += other.#xy;
  }

  get slope(): number {
    return (this.n * this.#xy - this.#x * this.#y) / (this.n * this.#xx - this.#x ** 2);
  }

  get correlation(): number {
    const spread = (n: number, sum: number, squares: number): number => Math.max(0, n * squares - sum ** 2);
    const size = Math.sqrt(spread(this.n, this.#x, this.#xx) * spread(this.n, this.#y, this.#yy));
    return (this.n * this.#xy - this.#x * this.#y) / size;
  }
}

/** Estimates the sender's heartbeat interval, and the correlation between consecutive gaps. */
export class HeartbeatIntervalEstimator {
  readonly #interval: Ms;
  /** The regression of each gap on the previous gap. */
  readonly #neighbours = new LinearRegression();
  /**
   * Fits a line to how far each heartbeat of the current incarnation is from its nominal schedule. The slope
   * is the error of the nominal interval.
   */
  #drift = new LinearRegression();
  #first = { seq: 0, time: 0 };
  #last = { seq: Number.NaN, at: Number.NaN, gap: Number.NaN };
  /** The number of scheduled heartbeats and the measured interval of the sender's longest incarnation. */
  #longest = { slots: 0, interval: Number.NaN };

  constructor(interval: Ms) {
    this.#interval = interval;
  }

  /** Starts a new incarnation of the sender. Call it before that incarnation's first heartbeat. */
  restart(): void {
    this.#endLife();
    this.#drift = new LinearRegression();
    this.#last = { seq: Number.NaN, at: Number.NaN, gap: Number.NaN };
  }

  /**
   * Adds the next heartbeat. The caller must leave out reordered and duplicate heartbeats.
   * @param at the arrival time
   * @param time the send time, or the arrival time if the sender gives no timestamp
   */
  add(seq: number, at: Ms, time: Ms): void {
    const last = this.#last;
    if (this.#drift.n === 0) this.#first = { seq, time };
    const slots = seq - this.#first.seq;
    this.#drift.add(slots, time - this.#first.time - slots * this.#interval);
    const gap = at - last.at;
    const intervals = gap / this.#interval;
    const ordinary = seq === last.seq + 1 && intervals >= ORDINARY_GAP.min && intervals <= ORDINARY_GAP.max;
    // Subtracting the interval keeps the squares small, which preserves precision.
    if (ordinary && !Number.isNaN(last.gap)) {
      this.#neighbours.add(last.gap - this.#interval, gap - this.#interval);
    }
    last.gap = ordinary ? gap : Number.NaN;
    last.seq = seq;
    last.at = at;
  }

  merge(other: HeartbeatIntervalEstimator): void {
    this.#endLife();
    other.#endLife();
    this.#neighbours.merge(other.#neighbours);
    if (other.#longest.slots > this.#longest.slots) this.#longest = other.#longest;
  }

  /** The measured mean interval. Undefined if there are too few heartbeats. */
  get interval(): Ms | undefined {
    this.#endLife();
    return this.#longest.slots < MIN_SLOTS ? undefined : this.#longest.interval;
  }

  /**
   * The correlation of each gap with the previous gap, in [−1, 1]. On a fixed schedule it is −1/2, because a
   * late heartbeat makes one gap longer and the next shorter. It is about 0 for a sender that sleeps for an
   * interval after each heartbeat. Undefined if there are too few gaps, or if all are equal.
   */
  get correlation(): number | undefined {
    const { n, correlation } = this.#neighbours;
    return n < MIN_PAIRS || Number.isNaN(correlation) ? undefined : correlation;
  }

  /** Keeps the interval of the current incarnation if that incarnation is the longest so far. */
  #endLife(): void {
    const slots = this.#last.seq - this.#first.seq;
    if (slots > this.#longest.slots) {
      this.#longest = { slots, interval: this.#interval + this.#drift.slope };
    }
  }
}

/** A run of consecutive lost heartbeats. */
export interface LossBurst {
  readonly link: string;
  /** The number of lost heartbeats. */
  readonly length: number;
  /** The sequence number of the first lost heartbeat. */
  readonly seq: number;
  readonly sentAt: Ms;
}

const MAX_LISTED_BURSTS = 5;

export class LossBurstCounter {
  count = 0;
  #heartbeats = 0;
  /** The longest bursts, in descending order of length. */
  longest: readonly LossBurst[] = [];
  /** The number of bursts by length. Index n counts lengths above 2^(n−1) and up to 2^n. */
  readonly #lengths: number[] = [];

  add(link: string, lost: LostHeartbeats): void {
    const order = orderBySending(lost);
    let first = 0;
    for (let i = 1; i <= order.length; i++) {
      const continues = i < order.length && lost.seq[order[i]!] === lost.seq[order[i - 1]!]! + 1;
      if (continues) continue;
      const start = order[first]!;
      this.#add({ link, length: i - first, seq: lost.seq[start]!, sentAt: lost.sentAt[start]! });
      first = i;
    }
  }

  merge(other: LossBurstCounter): void {
    this.count += other.count;
    this.#heartbeats += other.#heartbeats;
    other.#lengths.forEach((count, power) => {
      this.#lengths[power] = (this.#lengths[power] ?? 0) + count;
    });
    this.#list(other.longest);
  }

  /** The mean burst length, or NaN if there are no bursts. */
  get mean(): number {
    return this.#heartbeats / this.count;
  }

  /** The number of bursts with lengths 1, 2, 3 to 4, 5 to 8 and so on, without empty ranges. */
  get lengths(): { readonly from: number; readonly to: number; readonly count: number }[] {
    return this.#lengths.flatMap((count, power) =>
      count > 0 ? [{ from: power === 0 ? 1 : 2 ** (power - 1) + 1, to: 2 ** power, count }] : [],
    );
  }

  #add(burst: LossBurst): void {
    this.count++;
    this.#heartbeats += burst.length;
    const power = Math.ceil(Math.log2(burst.length));
    for (let i = this.#lengths.length; i <= power; i++) this.#lengths.push(0);
    this.#lengths[power]!++;
    const shortest = this.longest[MAX_LISTED_BURSTS - 1]?.length ?? 0;
    if (burst.length > shortest) this.#list([burst]);
  }

  #list(more: readonly LossBurst[]): void {
    this.longest = [...this.longest, ...more]
      .sort((a, b) => b.length - a.length || a.sentAt - b.sentAt)
      .slice(0, MAX_LISTED_BURSTS);
  }
}

/** Returns the row indexes sorted by send time. An imported trace may list lost heartbeats in any order. */
function orderBySending({ sentAt }: LostHeartbeats): Uint32Array {
  const rows = Uint32Array.from(sentAt, (_, i) => i);
  const sorted = sentAt.every((at, i) => i === 0 || at >= sentAt[i - 1]!);
  return sorted ? rows : rows.sort((a, b) => sentAt[a]! - sentAt[b]!);
}
