/** How often each time occurred, in bounded memory. */
import type { Ms } from '../model.ts';

export interface Frequencies {
  /** In ascending order. */
  readonly times: readonly Ms[];
  readonly counts: readonly number[];
  /** There were too many different times, so they have only some digits. */
  readonly rounded?: true;
}

/** With more different times, they are rounded. */
export const MOST_EXACT = 10_000;

/** Binary digits that are left then. So a time is wrong by at most 2^−13, or 0.012 %. */
const DIGITS = 13;

/** So many new times wait before they are sorted in. */
const FEWEST_WAITING = 128;

/**
 * Neither the order of times nor that of parts matters: the result depends on nothing but how often each time occurred. A scenario has
 * hundreds of these, so times are in arrays of numbers, which take a fifth of the memory of a map.
 */
export class FrequencyTally {
  /** In ascending order. */
  #times = new Float64Array(0);
  #counts = new Float64Array(0);
  readonly #waiting: { times: number[]; counts: number[] } = { times: [], counts: [] };
  #rounded = false;
  readonly #mostExact: number;
  readonly #digits: number;

  constructor(mostExact: number = MOST_EXACT, digits: number = DIGITS) {
    this.#mostExact = mostExact;
    this.#digits = digits;
  }

  add(time: Ms, count = 1): void {
    const { times, counts } = this.#waiting;
    times.push(this.#rounded ? rounded(time, this.#digits) : time);
    counts.push(count);
    if (times.length >= Math.max(FEWEST_WAITING, this.#times.length / 4)) this.#sortIn();
  }

  join(other: Frequencies): void {
    if (other.rounded && !this.#rounded) this.#round();
    other.times.forEach((time, i) => void this.add(time, other.counts[i]));
  }

  get parts(): Frequencies {
    this.#sortIn();
    return { times: [...this.#times], counts: [...this.#counts], ...(this.#rounded && { rounded: true }) };
  }

  #sortIn(): void {
    const { times, counts } = this.#waiting;
    if (times.length === 0) return;
    const order = Uint32Array.from(times.keys()).sort((a, b) => times[a]! - times[b]!);
    const oldTimes = this.#times;
    const oldCounts = this.#counts;
    const allTimes = new Float64Array(oldTimes.length + times.length);
    const allCounts = new Float64Array(allTimes.length);
    let last = -1;
    const put = (time: Ms, count: number): void => {
      if (last < 0 || allTimes[last] !== time) allTimes[++last] = time;
      allCounts[last]! += count;
    };
    let old = 0;
    for (const i of order) {
      for (; old < oldTimes.length && oldTimes[old]! <= times[i]!; old++)
        put(oldTimes[old]!, oldCounts[old]!);
      put(times[i]!, counts[i]!);
    }
    for (; old < oldTimes.length; old++) put(oldTimes[old]!, oldCounts[old]!);
    this.#times = allTimes.slice(0, last + 1);
    this.#counts = allCounts.slice(0, last + 1);
    times.length = 0;
    counts.length = 0;
    if (!this.#rounded && this.#times.length > this.#mostExact) this.#round();
  }

  #round(): void {
    this.#sortIn();
    if (this.#rounded) return;
    const times = this.#times;
    const counts = this.#counts;
    [this.#times, this.#counts] = [new Float64Array(0), new Float64Array(0)];
    this.#rounded = true;
    times.forEach((time, i) => void this.add(time, counts[i]));
    this.#sortIn();
  }
}

function rounded(time: Ms, digits: number): Ms {
  if (time === 0) return 0;
  const step = 2 ** (Math.floor(Math.log2(time)) + 1 - digits);
  return step * Math.round(time / step);
}
