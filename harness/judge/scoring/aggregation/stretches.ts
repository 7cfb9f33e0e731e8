/** Scored time by trial. The longer a run, the longer its blocks of time, so that it takes no more memory. */
import { sum } from '../../../base/stats/arrays.ts';
import type { Stretch } from '../../../base/stats/blocks.ts';
import { amountsOf } from '../../../base/stats/rates.ts';
import { wholeMicroseconds } from '../../../base/util/units.ts';

/** With more blocks, neighbours are joined, and then several trials in a row. */
const MOST_BLOCKS = 20_000;
/** The same for each of the scenarios that are added up. Together they have enough. */
const MOST_POOLED = 5000;
/** About so many are left then. */
const JOINED_BLOCKS = 2000;

interface StretchParts {
  /** Whether each entry stands for several trials in a row, or has fewer blocks than its trial. */
  readonly isJoined: boolean;
  readonly entries: readonly (readonly [index: number, stretches: readonly Stretch[]])[];
}

/** Trials may come in any order. */
export class StretchTally {
  /** Number of trials that one entry stands for. */
  #together = 1;
  /** Number of blocks that one trial may have. */
  #most = Number.POSITIVE_INFINITY;
  readonly #planned: number;
  readonly #mostBlocks: number;
  #trials = new Map<number, readonly Stretch[]>();
  #blocks = 0;

  /** @param planned number of trials, which decides how blocks are joined */
  constructor(planned: number, mostBlocks: number = MOST_BLOCKS) {
    this.#planned = planned;
    this.#mostBlocks = mostBlocks;
    // each trial has a block
    if (planned > mostBlocks) this.#join();
  }

  add(trialIndex: number, stretches: readonly Stretch[]): void {
    this.#blocks += sum(stretches.map(({ count }) => count.length));
    if (this.#blocks > this.#mostBlocks && !this.#isJoined) this.#join();
    this.#put(trialIndex, stretches);
  }

  get parts(): StretchParts {
    return { isJoined: this.#isJoined, entries: [...this.#trials] };
  }

  /** @param parts of a tally with the same number of planned trials */
  join({ isJoined, entries }: StretchParts): void {
    if (!isJoined) {
      for (const [trialIndex, stretches] of entries) this.add(trialIndex, stretches);
      return;
    }
    if (!this.#isJoined) this.#join();
    for (const [entry, [own]] of entries) {
      const sofar = this.#trials.get(entry)?.[0];
      this.#trials.set(entry, [sofar ? sumOfStretches(sofar, own!) : own!]);
    }
  }

  get #isJoined(): boolean {
    return this.#most !== Number.POSITIVE_INFINITY;
  }

  get trialsPerEntry(): number {
    return this.#together;
  }

  /** By trial, or by several in a row. */
  byTrial(): readonly (readonly Stretch[])[] {
    return [...this.#trials].sort(([a], [b]) => a - b).map(([, stretches]) => stretches);
  }

  #join(): void {
    const trials = this.#trials;
    this.#trials = new Map();
    this.#together = Math.ceil(this.#planned / JOINED_BLOCKS);
    this.#most = Math.max(1, Math.floor(JOINED_BLOCKS / this.#planned));
    for (const [trialIndex, stretches] of trials) this.#put(trialIndex, stretches);
  }

  #put(trialIndex: number, stretches: readonly Stretch[]): void {
    if (!this.#isJoined) {
      this.#trials.set(trialIndex, stretches);
      return;
    }
    const entry = Math.floor(trialIndex / this.#together);
    const sofar = this.#trials.get(entry)?.[0];
    const own = joinedStretch(stretches, this.#most);
    this.#trials.set(entry, [sofar ? sumOfStretches(sofar, own) : own]);
  }
}

export function pooledStretches(stretches: readonly Stretch[]): Stretch[] {
  const tally = new StretchTally(stretches.length, MOST_POOLED);
  for (const [i, stretch] of stretches.entries()) tally.add(i, [stretch]);
  return tally.byTrial().flat();
}

function joinedStretch(stretches: readonly Stretch[], most: number): Stretch {
  // whole microseconds add up exactly, so the order of trials does not matter
  const cells = (what: keyof Stretch): number[] =>
    joined(
      stretches.flatMap((one) => amountsOf(one, what)),
      most,
    ).map(wholeMicroseconds);
  return stretchOf(stretches, cells);
}

function sumOfStretches(a: Stretch, b: Stretch): Stretch {
  const cells = (what: keyof Stretch): number[] => {
    const one = amountsOf(a, what);
    const other = amountsOf(b, what);
    const longer = one.length > other.length ? one : other;
    return longer.map((_, i) => wholeMicroseconds((one[i] ?? 0) + (other[i] ?? 0)));
  };
  return stretchOf([a, b], cells);
}

function stretchOf(parts: readonly Stretch[], cells: (what: keyof Stretch) => readonly number[]): Stretch {
  return {
    count: cells('count'),
    observedTime: cells('observedTime'),
    suspected: cells('suspected'),
    ...(parts.some(({ suspectedReachable }) => suspectedReachable) && {
      suspectedReachable: cells('suspectedReachable'),
    }),
    ...(parts.some(({ sharedTime }) => sharedTime) && { sharedTime: cells('sharedTime') }),
  };
}

/** Adds up the amounts of neighbouring blocks, so that at most `most` are left. */
export function joined(amounts: readonly number[], most: number): number[] {
  const size = Math.max(1, Math.ceil(amounts.length / most));
  return Array.from({ length: Math.ceil(amounts.length / size) }, (_, i) =>
    sum(amounts.slice(i * size, (i + 1) * size)),
  );
}
