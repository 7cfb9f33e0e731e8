/**
 * Finds configurations that are on a cliff, which means that a slightly shorter or longer timeout changes
 * their false positives several-fold.
 */
import type { Candidate } from '../../base/model/candidate.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { TimeBlockSeries } from '../../base/stats/blocks.ts';
import { isProportionSignificantlyBelow } from '../../base/stats/intervals.ts';
import { estimateRateFromBlocks } from '../../base/stats/rates.ts';

/**
 * To test how sensitive a configuration is, its heartbeats are replayed with timeouts that are shorter and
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
 * At most this many heartbeats of a scenario are replayed with shorter and longer timeouts. More would slow
 * the run noticeably.
 */
const MAX_REPLAYED_HEARTBEATS = 10_000;

/** The false positives of one candidate with unchanged, earlier and later deadlines. */
export type ShiftedStretches = Readonly<Record<'asIs' | 'earlier' | 'later', readonly TimeBlockSeries[]>>;

/** The replays of one trial with shorter and longer timeouts. */
export interface CliffSample {
  /** The number of heartbeats that were replayed. */
  readonly heartbeats: number;
  readonly isWholeTrial: boolean;
  /** One entry for each candidate, in the order of the plan. Undefined if the candidate was not replayed. */
  readonly candidates: readonly (ShiftedStretches | 'failed' | undefined)[];
}

/**
 * A configuration whose false positives change several-fold if its timeouts are slightly shorter or longer.
 */
export interface FalsePositiveCliff {
  readonly label: string;
  readonly falsePositives: number;
  /** Whether the replay made the deadlines 3% earlier or later, and how many false positives it then had. */
  readonly moved: { readonly deadlines: 'later' | 'earlier'; readonly falsePositives: number };
  /** The number of heartbeats that were replayed, or undefined if all heartbeats were replayed. */
  readonly sample: number | undefined;
}

/**
 * Finds the configurations whose false positives change several-fold if their timeout changes by 3%, from the
 * replays of a scenario's first trials.
 */
export class CliffSearch {
  readonly #candidates: readonly Candidate[];
  /** The replays of each trial, for each candidate. */
  readonly #trials: CliffSample['candidates'][] = [];
  #heartbeats = 0;
  #complete = true;

  constructor(candidates: readonly Candidate[]) {
    this.#candidates = candidates;
  }

  /**
   * Records that some trials were not replayed with changed timeouts, so that warnings say that they are
   * based on a sample.
   */
  leaveOut(): void {
    this.#complete = false;
  }

  add({ heartbeats, isWholeTrial, candidates }: CliffSample): void {
    this.#heartbeats += heartbeats;
    this.#complete &&= isWholeTrial;
    if (candidates.length > 0) this.#trials.push(candidates);
  }

  cliffs(): FalsePositiveCliff[] {
    const sample = this.#complete ? undefined : this.#heartbeats;
    return this.#candidates.flatMap(({ label }, i) => {
      const replays = this.#trials.flatMap((candidates) => candidates[i] ?? []);
      const cliff = replays.every((replay) => replay !== 'failed') && findCliff(replays);
      return cliff ? { label, ...cliff, sample } : [];
    });
  }
}

/**
 * Returns how many heartbeats of a trial may be replayed with shorter and longer timeouts. The first trials
 * of a scenario use up the limit, and later trials get 0. The result depends only on the plan, so trials can
 * be scored in any order.
 */
export function countCliffReplayHeartbeats({ trialIndex, links, end, scenario }: TrialPlan): number {
  const planned = (links.length * end) / scenario.heartbeat.interval;
  return Math.max(0, Math.floor(MAX_REPLAYED_HEARTBEATS - trialIndex * planned));
}

function findCliff(
  replays: readonly ShiftedStretches[],
): Omit<FalsePositiveCliff, 'label' | 'sample'> | undefined {
  const asIs = replays.flatMap((replay) => replay.asIs);
  const earlier = replays.flatMap((replay) => replay.earlier);
  const later = replays.flatMap((replay) => replay.later);
  const falsePositives = sumBlockFalsePositives(asIs);
  if (isCliff(asIs, later))
    return { falsePositives, moved: { deadlines: 'later', falsePositives: sumBlockFalsePositives(later) } };
  if (isCliff(earlier, asIs))
    return {
      falsePositives,
      moved: { deadlines: 'earlier', falsePositives: sumBlockFalsePositives(earlier) },
    };
  return undefined;
}

export function sumBlockFalsePositives(stretches: readonly TimeBlockSeries[]): number {
  return sum(stretches.map(({ count }) => sum(count)));
}

/**
 * Returns whether slightly longer timeouts remove most false positives. The fraction that remains must be
 * significantly below one third (1 / `MIN_CLIFF_FACTOR`).
 * @param more the false positives of the replay with the shorter timeouts
 * @param fewer the false positives of the replay with the longer timeouts
 */
function isCliff(more: readonly TimeBlockSeries[], fewer: readonly TimeBlockSeries[]): boolean {
  const count = sumBlockFalsePositives(more);
  const remaining = sumBlockFalsePositives(fewer);
  if (count <= MIN_CLIFF_FACTOR * remaining) return false;
  const { clustering } = estimateRateFromBlocks(more);
  return (
    clustering !== null &&
    isProportionSignificantlyBelow(1 / MIN_CLIFF_FACTOR, remaining / count, count / clustering)
  );
}
