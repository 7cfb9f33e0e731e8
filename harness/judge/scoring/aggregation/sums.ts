/** What a candidate did, in counts and times. They add up over trials, scenarios and machines; ratios of parts would not. */
import type { Ms } from '../../../base/model.ts';
import { wholeMicroseconds } from '../../../base/util/units.ts';
import type { FalsePositiveCause } from '../observation.ts';
import { NO_READMISSIONS, type Readmissions } from '../persistence.ts';

export interface Sums {
  /** Crashes planned in scored time. */
  readonly planned: number;
  /** Those of them that no member of a real system had to detect, because none watched that member. */
  readonly unwatched: number;
  /** Crashes whose instant is not known precisely enough. */
  readonly discarded: number;
  /** Suspicions of live peers that count under the truth policy. */
  readonly falsePositives: FalsePositiveCounts;
  /** Suspicions of live peers that the truth policy excuses. */
  readonly excused: FalsePositiveCounts;
  /** Suspicions that outlasted their allowance, and those of them that never ended. */
  readonly persistent: { readonly count: number; readonly endless: number };
  readonly readmissions: Readmissions;
  readonly observedTime: Ms;
  /** Independent blocks of time with some of it. */
  readonly blocks: number;
  readonly suspected: Ms;
  /** Observed time in which a peer was suspected within an allowance. */
  readonly allowed: Ms;
  /** The observed time without partitions. */
  readonly reachable: Ms;
  readonly suspectedReachable: Ms;
  /** Faults that struck while a client wrote to a real system. */
  readonly struck: number;
}

export interface FalsePositiveCounts extends Readonly<Record<FalsePositiveCause, number>> {
  /** Those of observers that a fault paused or stalled, whatever their cause. */
  readonly byObserver: number;
}

export const NO_FALSE_POSITIVES: FalsePositiveCounts = { clean: 0, stall: 0, partition: 0, byObserver: 0 };

export const NO_SUMS: Sums = {
  planned: 0,
  unwatched: 0,
  discarded: 0,
  falsePositives: NO_FALSE_POSITIVES,
  excused: NO_FALSE_POSITIVES,
  persistent: { count: 0, endless: 0 },
  readmissions: NO_READMISSIONS,
  observedTime: 0,
  blocks: 0,
  suspected: 0,
  allowed: 0,
  reachable: 0,
  suspectedReachable: 0,
  struck: 0,
};

/** With more trials, not every one is kept. */
const MOST_TRIALS = 2000;

interface SumParts {
  readonly trials: readonly (readonly [trialIndex: number, sums: Sums])[];
  readonly total: Sums;
}

/** Adds up trials, which may come in any order. */
export class SumTally {
  /** By index, so that they are always added in the same order. */
  #trials: Map<number, Sums> | undefined;
  #total: Sums = NO_SUMS;

  /** @param planned number of trials */
  constructor(planned: number) {
    this.#trials = planned > MOST_TRIALS ? undefined : new Map();
  }

  add(trialIndex: number, sums: Sums): void {
    // leaves out all that is no sum
    const own = add(NO_SUMS, sums);
    if (!this.#trials) {
      this.#total = add(this.#total, own, wholeMicroseconds);
      return;
    }
    this.#trials.set(trialIndex, own);
  }

  get parts(): SumParts {
    return { trials: [...(this.#trials ?? [])], total: this.#total };
  }

  /** @param parts of a tally with the same number of planned trials */
  join({ trials, total }: SumParts): void {
    for (const [trialIndex, sums] of trials) this.#trials!.set(trialIndex, sums);
    if (!this.#trials) this.#total = add(this.#total, total, wholeMicroseconds);
  }

  sums(): Sums {
    if (!this.#trials) return this.#total;
    const inOrder = [...this.#trials].sort(([a], [b]) => a - b);
    return inOrder.reduce((total, [, own]) => add(total, own), NO_SUMS);
  }
}

/**
 * Adds all amounts of `a` to those of the same name in `b`.
 * @param round for amounts, before and after; whole numbers add up exactly, in any order [not at all]
 */
export function add<T extends object>(a: T, b: T, round = (amount: number): number => amount): T {
  const both = Object.entries(a).map(([name, amount]) => {
    const other = b[name as keyof T];
    return [
      name,
      typeof amount === 'number'
        ? round(amount + round(other as number))
        : add(amount as object, other as object, round),
    ];
  });
  return Object.fromEntries(both) as T;
}
