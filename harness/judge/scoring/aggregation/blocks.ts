/**
 * Divides scored time into blocks that are long enough to be statistically independent. The counts per block
 * show how strongly false positives cluster.
 */
import { getCrashedNode, targetsHost, targetsLinks } from '../../../base/effects.ts';
import { linkName, type Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { TimeBlockSeries } from '../../../base/stats/blocks.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { PairScore, PairScoringContext } from '../trial/observation.ts';
import { findLongestRandomFaultDuration } from '../trial/random-faults.ts';

/** A time block lasts at least this many heartbeat intervals. */
export const MIN_BLOCK_INTERVALS = 10;

/** A span of scored time, cut into blocks of about equal length. */
export class TimeBlockGrid {
  readonly #from: Ms;
  readonly #until: Ms;
  readonly #length: Ms;
  readonly #edges: Float64Array;
  /** The observed time in each block, summed over all observer–peer pairs. */
  readonly #observedTime: readonly number[];

  constructor(
    { from, until }: TimeSpan,
    blockLength: Ms,
    views: readonly PairScoringContext[],
    quietPairs: number,
  ) {
    const count = Math.max(1, Math.floor((until - from) / blockLength));
    this.#from = from;
    this.#until = until;
    this.#length = (until - from) / count;
    this.#edges = Float64Array.from({ length: count + 1 }, (_, i) => from + i * this.#length);
    const observedTime = new Array<number>(count).fill(quietPairs * this.#length);
    for (const { time } of views) this.#add(time!.observedTime, observedTime);
    this.#observedTime = observedTime;
  }

  /**
   * Returns an accumulator for the false positives and the suspected time in each block of time.
   * Observer–peer pairs are added one at a time.
   */
  tally(): { add(score: PairScore): void; stretch(): TimeBlockSeries } {
    const zeros = (): number[] => new Array<number>(this.#observedTime.length).fill(0);
    const count = zeros();
    const suspected = zeros();
    /**
     * The suspected time outside partitions. Left undefined while it equals `suspected`, until a partitioned
     * pair is added.
     */
    let suspectedReachable: number[] | undefined;
    let observedTime: number[] | undefined;
    return {
      add: (score) => {
        if (score.extraTime.length > 0) {
          observedTime ??= [...this.#observedTime];
          this.#add(score.extraTime, observedTime);
        }
        for (const { at, excused } of score.falsePositives) {
          if (!excused && at >= this.#from && at < this.#until) count[this.#blockAt(at)]!++;
        }
        if (score.suspectedReachable !== score.suspected) suspectedReachable ??= [...suspected];
        this.#add(score.suspected, suspected);
        if (suspectedReachable) this.#add(score.suspectedReachable, suspectedReachable);
      },
      stretch: () => ({
        count,
        observedTime: observedTime ?? this.#observedTime,
        suspected,
        ...(observedTime && { sharedTime: this.#observedTime }),
        ...(suspectedReachable && { suspectedReachable }),
      }),
    };
  }

  #add(spans: readonly TimeSpan[], into: number[]): void {
    const edges = this.#edges;
    for (const span of spans) {
      if (span.until <= this.#from || span.from >= this.#until) continue;
      for (let i = this.#blockAt(span.from); i < into.length && edges[i]! < span.until; i++) {
        into[i]! += Math.min(span.until, edges[i + 1]!) - Math.max(span.from, edges[i]!);
      }
    }
  }

  #blockAt(at: Ms): number {
    const edges = this.#edges;
    const last = edges.length - 2;
    let i = Math.min(last, Math.max(0, Math.floor((at - this.#from) / this.#length)));
    // Floating-point division can land in a neighbouring block, so the index is checked against the edges.
    while (i > 0 && at < edges[i]!) i--;
    while (i < last && at >= edges[i + 1]!) i++;
    return i;
  }
}

/**
 * Returns the length of the blocks into which scored time is divided for confidence intervals. A block is at
 * least as long as the longest fault, so that the false positives of one fault fall into one or two blocks.
 * The minimum of 10 heartbeat intervals is a judgement call.
 */
export function computeBlockLength(plan: TrialPlan): Ms {
  return Math.max(
    MIN_BLOCK_INTERVALS * plan.scenario.heartbeat.interval,
    findLongestFaultDuration(plan),
    findLongestRandomFaultDuration(plan),
  );
}

/**
 * Returns the longest time for which a fault affects the same links, node or host within a phase. A fault
 * that fills a whole phase is ignored, because it affects all blocks of the phase equally. Crashes are
 * ignored too, because they cause no false positives.
 */
export const findLongestFaultDuration = memoizeWeak((plan: TrialPlan): Ms => {
  const parts = new Map<string, TimeSpan[]>();
  for (const { fault, effect, from, until } of plan.faultEvents) {
    if (getCrashedNode(effect) !== undefined) continue;
    const target = targetsLinks(effect)
      ? effect.links.map(linkName).join()
      : targetsHost(effect)
        ? 'host'
        : effect.node;
    for (const phase of plan.phases) {
      const part = { from: Math.max(from, phase.from), until: Math.min(until, phase.until) };
      const fillsPhase = part.from === phase.from && part.until === phase.until;
      if (part.from >= part.until || fillsPhase) continue;
      const key = `${fault} ${target} ${phase.name}`;
      const list = parts.get(key) ?? [];
      parts.set(key, list);
      list.push(part);
    }
  }
  // The steps of a ramp are adjacent, so merging makes them count as a single fault.
  const merged = [...parts.values()].flatMap(mergeSpans);
  return Math.max(0, ...merged.map(({ from, until }) => until - from));
});
