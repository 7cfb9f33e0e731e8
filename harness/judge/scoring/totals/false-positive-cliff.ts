/**
 * Finds configurations that are on a cliff, which means that a slightly shorter or longer timeout changes
 * their false positives several-fold.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { findLastStartedSpanIndex } from '../../../base/stats/arrays.ts';
import { isProportionSignificantlyBelow } from '../../../base/stats/intervals.ts';
import { computeHourlyRate } from '../../../base/stats/mistakes.ts';
import { MIN_BLOCKS_FOR_CI } from '../../../base/stats/rates.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';
import type { DeadlineReader } from '../../../candidates/replay/replay.ts';
import { TIME_EPSILON_MS } from '../../../trace/timeline.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import type { PairScoringContext } from '../trial/observation.ts';
import { estimateRatePerMs } from './estimates.ts';

/**
 * To test how sensitive a configuration is, its gaps are compared with timeouts that are shorter and
 * longer by this fraction. The fraction is a judgement call: a larger one gives more configurations the
 * `cliff` warning.
 */
export const CLIFF_TIMEOUT_SHIFT_FRACTION = 0.03;
/**
 * A configuration is "on a cliff" if a 3% change of its timeout changes its false positives by more than this
 * factor. The factor is a judgement call. When it was chosen, 4 of the 378 results of the simulated standard
 * suite were on a cliff.
 */
export const MIN_CLIFF_FACTOR = 3;

/**
 * A configuration whose false positives change several-fold if its timeouts are slightly shorter or longer.
 */
export interface FalsePositiveCliff {
  readonly label: string;
  readonly falsePositives: number;
  /** Whether the deadlines came 3% earlier or later, and how many false positives there would then be. */
  readonly moved: { readonly deadlines: 'later' | 'earlier'; readonly falsePositives: number };
}

/** Counts of the gaps between heartbeats that end within 3% of their timeout. */
export interface CloseGapCounts {
  /** The gaps that a shorter timeout would turn into false positives. */
  readonly justInTime: number;
  /** The sum of the squared sizes of their clusters: one fault can cause such a gap on every link. */
  readonly squares: number;
  /** The false positives that a longer timeout would avoid. */
  readonly justTooLate: number;
}

/** Finds the close gaps of one detector in one trial, while it is replayed. */
export class CloseGapFinder {
  /** The deadline of each gap that ended just in time. */
  readonly #justInTime: Ms[] = [];
  #justTooLate = 0;

  createReader(view: PairScoringContext): DeadlineReader {
    return new CloseGapReader(this, view);
  }

  /** @param next the arrival of the heartbeat that ends the gap */
  add({ time }: PairScoringContext, deadline: Ms, next: Ms): void {
    const start = Math.min(deadline, next);
    const span = time!.observedTime[findLastStartedSpanIndex(time!.observedTime, start)];
    if (!span || start >= span.until) return;
    if (deadline > next - TIME_EPSILON_MS) this.#justInTime.push(deadline);
    else this.#justTooLate++;
  }

  /** @param interval gaps are a cluster if they follow its first within this time */
  count(interval: Ms): CloseGapCounts {
    const deadlines = new Float64Array(this.#justInTime).sort();
    let squares = 0;
    for (let first = 0, end = 0; first < deadlines.length; first = end) {
      while (end < deadlines.length && deadlines[end]! <= deadlines[first]! + interval) end++;
      squares += (end - first) ** 2;
    }
    return { justInTime: deadlines.length, squares, justTooLate: this.#justTooLate };
  }
}

class CloseGapReader implements DeadlineReader {
  readonly #finder: CloseGapFinder;
  readonly #view: PairScoringContext;

  constructor(finder: CloseGapFinder, view: PairScoringContext) {
    this.#finder = finder;
    this.#view = view;
  }

  read(deadlines: Float64Array, first: number, end: number): void {
    const { at } = this.#view.fresh;
    const last = Math.min(end, at.length - 1);
    const shift = CLIFF_TIMEOUT_SHIFT_FRACTION;
    for (let row = first; row < last; row++) {
      const deadline = deadlines[row - first]!;
      const next = at[row + 1]!;
      if (!(Math.abs(next - deadline) < shift * (deadline - at[row]!))) continue;
      // A heartbeat that arrives after its own deadline is a false positive with any of the timeouts.
      if (row + 1 < end && deadlines[row + 1 - first]! <= next) continue;
      this.#finder.add(this.#view, deadline, next);
    }
  }

  horizonOf(row: number): Ms {
    const { at } = this.#view.fresh;
    return at[row]! + ((at[row + 1] ?? at[row]!) - at[row]!) / (1 - CLIFF_TIMEOUT_SHIFT_FRACTION);
  }
}

export class CloseGapTally extends CompositeTally<CloseGapCounts> {
  constructor() {
    super({ justInTime: 0, squares: 0, justTooLate: 0 });
  }
}

/**
 * Returns undefined unless the configuration is on a cliff.
 * @param budget in false positives per link-hour. A cliff whose top is within the budget does no harm.
 */
export function findCliff(
  { justInTime, squares, justTooLate }: CloseGapCounts,
  evidence: Evidence,
  budget: number,
): Omit<FalsePositiveCliff, 'label'> | undefined {
  const { count: falsePositives, clustering } = estimateRatePerMs(evidence);
  if (clustering === null || evidence.blocks < MIN_BLOCKS_FOR_CI) return undefined;
  const isCliff = (more: number, fewer: number, clusterSize: number): boolean =>
    more > MIN_CLIFF_FACTOR * fewer &&
    computeHourlyRate(more, evidence.observedTime) > budget &&
    isProportionSignificantlyBelow(1 / MIN_CLIFF_FACTOR, fewer / more, more / clusterSize);
  const later = Math.max(0, falsePositives - justTooLate);
  if (isCliff(falsePositives, later, clustering))
    return { falsePositives, moved: { deadlines: 'later', falsePositives: later } };
  const earlier = falsePositives + justInTime;
  if (isCliff(earlier, falsePositives, squares / justInTime))
    return { falsePositives, moved: { deadlines: 'earlier', falsePositives: earlier } };
  return undefined;
}
