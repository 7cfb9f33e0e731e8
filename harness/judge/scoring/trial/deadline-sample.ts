/** Samples a detector's deadlines throughout the observed time, for the pause that it tolerates. */

import type { Link, Ms } from '../../../base/model/cluster.ts';
import { linkName } from '../../../base/model/cluster.ts';
import { getLongestInterval } from '../../../base/model/exchange.ts';
import { getOwnTrialIndex } from '../../../base/model/parts.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { ToleratedPause } from '../../../base/result/row.ts';
import { finiteOrNull, sumScoredTime } from '../../../base/result/values.ts';
import { findMax, findMin, lowerBound, sum } from '../../../base/stats/arrays.ts';
import { BLOCKS_PER_RUN, estimateMeanError, findBlockOfRun } from '../../../base/stats/block-means.ts';
import { CI_TAIL_PROBABILITY, type ConfidenceBounds, normalQuantile } from '../../../base/stats/intervals.ts';
import { GOLDEN_RATIO_CONJUGATE } from '../../../base/stats/random.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { PairScoringContext } from './observation.ts';
import { MAX_SETTLING_HEARTBEATS } from './settling.ts';
import {
  computeToleratedPause,
  createPunctualArrivalFinder,
  listOrdinaryDelayLimits,
  TOLERATED_PAUSE_QUANTILE,
} from './tolerated-pause.ts';

/** Puts about 40 values below the p1. More would slow down a long run, and hardly move the result. */
const SAMPLES_PER_LINK = 4096;
const MAX_SAMPLED_TRIALS = 64;

/**
 * If one block of time holds all of the shortest pauses, the upper bound of the p1 is near the p7. A small sample
 * needs a few more.
 */
const KEPT_FRACTION = 0.08;
const MIN_KEPT_PAUSES = 16;

/** The tolerated pauses of one link. Only the shortest can be its p1, or a bound of that. */
export interface DeadlineSample {
  readonly link: string;
  /** The number of pauses in each block of time. */
  readonly counts: readonly number[];
  /** In ascending order, and then by block. */
  readonly shortest: readonly Ms[];
  /** The block of each of `shortest`. */
  readonly blocks: readonly number[];
  /** The number of pauses that `shortest` must keep for the whole run. */
  readonly capacity: number;
  /** The most heartbeats that a detector had seen when it was sampled. */
  readonly age: number;
}

/** Chooses the heartbeats of one link in one trial, which are the same for all detectors. */
export class DeadlineSampler {
  readonly rows: number[] = [];
  /**
   * For each of `rows`, when the next heartbeat would have arrived if sent on time. NaN if the row does not
   * count for the tolerated pause.
   */
  readonly #punctualArrivals: readonly Ms[];
  readonly #blocks: readonly number[];
  readonly #link: string;
  readonly #capacity: number;
  #age = 0;

  /** Each trial on a recording replays another part of it, so all of those are sampled. */
  static countSampledTrials({ scenario }: TrialPlan): number {
    return scenario.replaysTrace ? scenario.trials : Math.min(scenario.trials, MAX_SAMPLED_TRIALS);
  }

  constructor(trial: RecordedTrial, link: Link, view: PairScoringContext) {
    const { plan } = trial;
    const { fresh, time, interval } = view;
    const trials = DeadlineSampler.countSampledTrials(plan);
    const heartbeats = (trials * sumScoredTime(plan.phases)) / interval;
    const stride = Math.max(1, Math.ceil(heartbeats / SAMPLES_PER_LINK));
    this.#link = linkName(link);
    this.#capacity = Math.ceil((KEPT_FRACTION * heartbeats) / stride) + MIN_KEPT_PAUSES;
    let draws = getOwnTrialIndex(plan);
    for (const { from, until } of time!.observedTime) {
      const end = lowerBound(fresh.at, until);
      for (let first = lowerBound(fresh.at, from); first < end; first += stride) {
        // A fixed offset could fall in step with a periodic fault or check.
        const row = first + Math.floor(stride * ((++draws * GOLDEN_RATIO_CONJUGATE) % 1));
        if (row < end) this.rows.push(row);
      }
      const lifeStart = fresh.starts[lowerBound(fresh.starts, end) - 1] ?? end;
      this.#age = Math.max(this.#age, end - lifeStart);
    }
    this.#blocks = this.rows.map((_, i) =>
      findBlockOfRun(plan.repetition ?? plan.trialIndex, trials, i / this.rows.length),
    );
    const longestInterval = getLongestInterval({ ...plan.scenario.heartbeat, interval });
    const limits = listOrdinaryDelayLimits(trial, link);
    this.#punctualArrivals = this.rows.map(createPunctualArrivalFinder(fresh, longestInterval, limits));
  }

  /** @param deadlines the deadline after each of `rows` */
  summarize(deadlines: readonly Ms[]): DeadlineSample {
    const pauses: Ms[] = [];
    const blocks: number[] = [];
    for (let i = 0; i < deadlines.length; i++) {
      const punctualArrival = this.#punctualArrivals[i]!;
      if (Number.isNaN(punctualArrival)) continue;
      pauses.push(roundToMicroseconds(computeToleratedPause(deadlines[i]!, punctualArrival)));
      blocks.push(this.#blocks[i]!);
    }
    return keepShortestPauses(pauses, blocks, { link: this.#link, capacity: this.#capacity, age: this.#age });
  }
}

/** @param blocks the block of time of each pause */
export function keepShortestPauses(
  pauses: readonly Ms[],
  blocks: readonly number[],
  { link, capacity, age }: Pick<DeadlineSample, 'link' | 'capacity' | 'age'>,
): DeadlineSample {
  const counts = new Array<number>(BLOCKS_PER_RUN).fill(0);
  for (const block of blocks) counts[block]!++;
  const kept = [...pauses.keys()]
    .sort((a, b) => pauses[a]! - pauses[b]! || blocks[a]! - blocks[b]!)
    .slice(0, capacity);
  return {
    link,
    counts,
    shortest: kept.map((i) => pauses[i]!),
    blocks: kept.map((i) => blocks[i]!),
    capacity,
    age,
  };
}

export interface BoundedPause extends ToleratedPause, ConfidenceBounds {}

/** With this, a pause of 0.9 times the metric stays safe. */
const MAX_UNSETTLED_FRACTION = 0.03;

/** Adds up the samples of each link. The result does not depend on their order. */
export class DeadlineSampleTally {
  readonly #byLink = new Map<string, DeadlineSample>();

  get parts(): readonly DeadlineSample[] {
    return [...this.#byLink.values()];
  }

  join(samples: readonly DeadlineSample[]): void {
    for (const sample of samples) {
      const earlier = this.#byLink.get(sample.link);
      this.#byLink.set(sample.link, earlier ? mergeSamples(earlier, sample) : sample);
    }
  }

  /**
   * Returns the p1 of the worst link, or undefined without finite deadlines.
   * @param measureDistance returns how far the pause is from its final value after so many heartbeats
   */
  findToleratedPause(measureDistance: (heard: number) => number): BoundedPause | undefined {
    const links = this.parts.filter(({ shortest }) => shortest.length > 0);
    const byLink = links.map((sample) => estimateLinkPause(sample, links.length));
    const [worst] = byLink.sort((a, b) => a.time - b.time || a.samples - b.samples);
    if (!worst || !Number.isFinite(worst.time)) return undefined;
    // The oldest 1% of the deadlines cannot decide a p1.
    const age = Math.ceil((1 - TOLERATED_PAUSE_QUANTILE) * findMax(this.parts.map((sample) => sample.age)));
    const distance = measureDistance(Math.min(age, MAX_SETTLING_HEARTBEATS));
    return {
      time: worst.time,
      low: findMin(byLink.map(({ low }) => low)),
      high: finiteOrNull(findMin(byLink.map(({ high }) => high))),
      samples: worst.samples,
      isSettled: distance <= MAX_UNSETTLED_FRACTION,
    };
  }
}

/**
 * Estimates the p1 of a link. Successive timeouts depend on each other, so the samples are blocks of time.
 * @param links the number of links, each of whose upper bounds may be the lowest by chance (Bonferroni)
 */
function estimateLinkPause({ counts, shortest, blocks }: DeadlineSample, links: number) {
  const samples = sum(counts);
  const rank = Math.min(Math.floor(TOLERATED_PAUSE_QUANTILE * samples), shortest.length - 1);
  const time = shortest[rank]!;
  const totals = counts.map((count) => ({ total: 0, count }));
  for (const block of blocks.slice(0, rank + 1)) totals[block]!.total++;
  const error = estimateMeanError(totals);
  if (!error || time === Infinity) return { time, samples, low: error ? time : 0, high: Infinity };
  const widening = normalQuantile(1 - CI_TAIL_PROBABILITY / links) / normalQuantile(1 - CI_TAIL_PROBABILITY);
  // Short pauses come in runs, so the next run may have far more or fewer of them than this one.
  const ranks = Math.ceil(samples * Math.max(error.above, error.below));
  const high = shortest[Math.min(rank + Math.ceil(widening * ranks), shortest.length - 1)]!;
  // Below the shortest pause of the sample, the interval reaches as far down as it does up.
  const low =
    shortest[rank - ranks] ?? Math.max(0, Math.min(shortest[0]!, roundToMicroseconds(2 * time - high)));
  return { time, samples, low, high };
}

function mergeSamples(a: DeadlineSample, b: DeadlineSample): DeadlineSample {
  const shortest: Ms[] = [];
  const blocks: number[] = [];
  const length = Math.min(a.capacity, a.shortest.length + b.shortest.length);
  for (let i = 0, k = 0; i + k < length;) {
    const order = a.shortest[i]! - b.shortest[k]! || a.blocks[i]! - b.blocks[k]!;
    const isFromA = k === b.shortest.length || (i < a.shortest.length && order <= 0);
    shortest.push(isFromA ? a.shortest[i]! : b.shortest[k]!);
    blocks.push(isFromA ? a.blocks[i++]! : b.blocks[k++]!);
  }
  return {
    link: a.link,
    counts: a.counts.map((count, block) => count + b.counts[block]!),
    shortest,
    blocks,
    capacity: a.capacity,
    age: Math.max(a.age, b.age),
  };
}

/** Returns the shortest pause of several scenarios. */
export function poolToleratedPauses<Pause extends ToleratedPause>(
  all: readonly (Pause | undefined)[],
): Pause | undefined {
  return all.filter((pause) => pause !== undefined).sort((a, b) => a.time - b.time)[0];
}
