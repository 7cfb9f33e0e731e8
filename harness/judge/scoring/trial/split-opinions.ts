/**
 * Finds the periods in which the nodes of a cluster disagreed about a peer. Opinions can change a million
 * times in a trial, so the code sorts arrays of numbers rather than objects.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { intersectSpans, type OpinionTimeline, type TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { ObserverPeerPair } from './pairs.ts';

/**
 * Returns the spans in which some, but not all, of a peer's observers suspected that peer.
 * @param opinions the opinion timeline of each pair, in the order of `pairs`
 */
export function findObserverDisagreementSpans(
  { nodes, quietPairs }: RecordedTrial,
  pairs: readonly ObserverPeerPair[],
  opinions: readonly OpinionTimeline[],
): TimeSpan[] {
  const split = new SpanEndpoints();
  for (const pairIndices of Map.groupBy(pairs.keys(), (i) => pairs[i]!.observation.link.from).values()) {
    const observers = new Set(pairIndices.map((i) => pairs[i]!.observation.link.to));
    // The trace omits the observers that trusted the peer throughout, so count them here.
    const isWatchedByAll = pairs[pairIndices[0]!]!.truth.watched === undefined;
    const quiet = quietPairs !== undefined && isWatchedByAll ? nodes.length - 1 - observers.size : 0;
    const suspicions = new SpanEndpoints();
    const lives = new SpanEndpoints();
    for (const i of pairIndices) {
      const { truth, observation } = pairs[i]!;
      const { observed, watched } = truth;
      for (const { from, until } of watched ? intersectSpans([observed], watched) : [observed]) {
        lives.add(from, until);
        for (const span of opinions[i]!.spans('suspect', Math.max(from, observation.from), until))
          suspicions.add(span.from, span.until);
      }
    }
    sweepSpans(suspicions, lives, (suspect, up) => suspect > 0 && suspect < quiet + up, split.add);
  }
  const spans: TimeSpan[] = [];
  sweepSpans(
    split,
    new SpanEndpoints(),
    (peers) => peers > 0,
    (from, until) => spans.push({ from, until }),
  );
  return spans;
}

/** The start and end times of spans that may overlap, in any order. */
class SpanEndpoints {
  readonly starts: Ms[] = [];
  readonly ends: Ms[] = [];

  readonly add = (from: Ms, until: Ms): void => {
    this.starts.push(from);
    this.ends.push(until);
  };
}

/**
 * Finds the periods in which a condition holds for two sets of time spans, and passes each period to `onSpan`
 * in order. `holds` receives how many spans of each set cover an instant. It must return false if the first
 * number is 0.
 */
function sweepSpans(
  first: SpanEndpoints,
  second: SpanEndpoints,
  holds: (first: number, second: number) => boolean,
  onSpan: (from: Ms, until: Ms) => void,
): void {
  const firstOpen = new OpenSpanCounter(first);
  const secondOpen = new OpenSpanCounter(second);
  let since: Ms | undefined;
  while (firstOpen.next < Number.POSITIVE_INFINITY) {
    const at = Math.min(firstOpen.next, secondOpen.next);
    if (holds(firstOpen.countAt(at), secondOpen.countAt(at))) since ??= at;
    else if (since !== undefined) {
      onSpan(since, at);
      since = undefined;
    }
  }
}

/** Counts the spans that have started but not ended, as a sweep moves forward in time. */
class OpenSpanCounter {
  readonly #starts: Float64Array;
  readonly #ends: Float64Array;
  #begun = 0;
  #ended = 0;

  constructor({ starts, ends }: SpanEndpoints) {
    this.#starts = new Float64Array(starts).sort();
    this.#ends = new Float64Array(ends).sort();
  }

  /** The next time at which a span starts or ends, or Infinity if all spans have ended. */
  get next(): Ms {
    const never = Number.POSITIVE_INFINITY;
    return Math.min(this.#starts[this.#begun] ?? never, this.#ends[this.#ended] ?? never);
  }

  /** Returns the number of spans that are open at `time`. Successive calls must pass ascending times. */
  countAt(time: Ms): number {
    while (this.#begun < this.#starts.length && this.#starts[this.#begun]! <= time) this.#begun++;
    while (this.#ended < this.#ends.length && this.#ends[this.#ended]! <= time) this.#ended++;
    return this.#begun - this.#ended;
  }
}
