/** Scored time in blocks, which are long enough to be independent of one another. They show how false positives cluster. */
import { nodeCrashedBy, strikesHost, strikesLinks } from '../../../base/effects.ts';
import { linkName, type Ms, type TrialPlan } from '../../../base/model.ts';
import type { Stretch } from '../../../base/stats/blocks.ts';
import { oncePer } from '../../../base/stats/once.ts';
import { type Span, union } from '../../../trace/timeline.ts';
import type { PairScore, PairView } from '../observation.ts';
import { randomFaultLength } from '../random-faults.ts';

/** A span of scored time, cut into blocks of about equal length. */
export class BlockedSpan {
  readonly #from: Ms;
  readonly #until: Ms;
  readonly #length: Ms;
  readonly #edges: Float64Array;
  /** By block, over all pairs. */
  readonly #observedTime: readonly number[];

  constructor({ from, until }: Span, blockLength: Ms, views: readonly PairView[], quietPairs: number) {
    const count = Math.max(1, Math.floor((until - from) / blockLength));
    this.#from = from;
    this.#until = until;
    this.#length = (until - from) / count;
    this.#edges = Float64Array.from({ length: count + 1 }, (_, i) => from + i * this.#length);
    const observedTime = new Array<number>(count).fill(quietPairs * this.#length);
    for (const { time } of views) this.#add(time!.observedTime, observedTime);
    this.#observedTime = observedTime;
  }

  /** Adds up what happened in each block, pair by pair. */
  tally(): { add(score: PairScore): void; stretch(): Stretch } {
    const nothing = (): number[] => new Array<number>(this.#observedTime.length).fill(0);
    const count = nothing();
    const suspected = nothing();
    /** The same as `suspected`, until a pair comes that was cut. */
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

  #add(spans: readonly Span[], into: number[]): void {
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
    // division may round to a neighbouring block
    while (i > 0 && at < edges[i]!) i--;
    while (i < last && at >= edges[i + 1]!) i++;
    return i;
  }
}

/** As long as the longest fault, so that the false positives of one fault fall into one or two blocks. */
export function blockLength(plan: TrialPlan): Ms {
  return Math.max(10 * plan.scenario.heartbeat.interval, longestFaultEvent(plan), randomFaultLength(plan));
}

/**
 * The longest time that a fault affects one place within a phase. Faults that last for a whole phase do not count, as they
 * affect all of its blocks equally. Neither do crashes, as they cause no false positives.
 */
export const longestFaultEvent = oncePer((plan: TrialPlan): Ms => {
  const parts = new Map<string, Span[]>();
  for (const { fault, effect, from, until } of plan.faultEvents) {
    if (nodeCrashedBy(effect) !== undefined) continue;
    const place = strikesLinks(effect)
      ? effect.links.map(linkName).join()
      : strikesHost(effect)
        ? 'host'
        : effect.node;
    for (const phase of plan.phases) {
      const part = { from: Math.max(from, phase.from), until: Math.min(until, phase.until) };
      const fills = part.from === phase.from && part.until === phase.until;
      if (part.from >= part.until || fills) continue;
      const key = `${fault} ${place} ${phase.name}`;
      const list = parts.get(key) ?? [];
      parts.set(key, list);
      list.push(part);
    }
  }
  // the steps of a ramp are adjacent and count as one
  const merged = [...parts.values()].flatMap(union);
  return Math.max(0, ...merged.map(({ from, until }) => until - from));
});
