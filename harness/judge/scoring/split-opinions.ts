/** When the nodes of a cluster did not agree about a peer. They can change their minds a million times, so this sorts numbers, not objects. */
import type { Ms } from '../../base/model.ts';
import { intersection, type Span, type Timeline } from '../../trace/timeline.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import type { Pair } from './pairs.ts';

/**
 * When some of the nodes that watched a peer suspected it, and others did not.
 * @param opinions by pair
 */
export function splitOpinions(
  { nodes, quietPairs }: RecordedTrial,
  pairs: readonly Pair[],
  opinions: readonly Timeline[],
): Span[] {
  const split = new Edges();
  for (const ofPeer of Map.groupBy(pairs.keys(), (i) => pairs[i]!.observation.link.from).values()) {
    const observers = new Set(ofPeer.map((i) => pairs[i]!.observation.link.to));
    // those without an observation trust the peer
    const isWatchedByAll = pairs[ofPeer[0]!]!.truth.watched === undefined;
    const quiet = quietPairs !== undefined && isWatchedByAll ? nodes.length - 1 - observers.size : 0;
    const suspicions = new Edges();
    const lives = new Edges();
    for (const i of ofPeer) {
      const { truth, observation } = pairs[i]!;
      const { observed, watched } = truth;
      for (const { from, until } of watched ? intersection([observed], watched) : [observed]) {
        lives.add(from, until);
        for (const span of opinions[i]!.spans('suspect', Math.max(from, observation.from), until))
          suspicions.add(span.from, span.until);
      }
    }
    eachSpan(suspicions, lives, (suspect, up) => suspect > 0 && suspect < quiet + up, split.add);
  }
  const spans: Span[] = [];
  eachSpan(
    split,
    new Edges(),
    (peers) => peers > 0,
    (from, until) => spans.push({ from, until }),
  );
  return spans;
}

/** Spans that may overlap, in any order. */
class Edges {
  readonly starts: Ms[] = [];
  readonly ends: Ms[] = [];

  readonly add = (from: Ms, until: Ms): void => {
    this.starts.push(from);
    this.ends.push(until);
  };
}

/** Finds, in order, when something holds for the numbers of open spans of two kinds. It must not hold without one of the first kind. */
function eachSpan(
  first: Edges,
  second: Edges,
  holds: (first: number, second: number) => boolean,
  found: (from: Ms, until: Ms) => void,
): void {
  const one = new OpenSpans(first);
  const other = new OpenSpans(second);
  let since: Ms | undefined;
  while (one.next < Number.POSITIVE_INFINITY) {
    const at = Math.min(one.next, other.next);
    if (holds(one.countAt(at), other.countAt(at))) since ??= at;
    else if (since !== undefined) {
      found(since, at);
      since = undefined;
    }
  }
}

/** Counts the spans that have begun and not ended, while time goes on. */
class OpenSpans {
  readonly #starts: Float64Array;
  readonly #ends: Float64Array;
  #begun = 0;
  #ended = 0;

  constructor({ starts, ends }: Edges) {
    this.#starts = new Float64Array(starts).sort();
    this.#ends = new Float64Array(ends).sort();
  }

  /** When the next one begins or ends. */
  get next(): Ms {
    const never = Number.POSITIVE_INFINITY;
    return Math.min(this.#starts[this.#begun] ?? never, this.#ends[this.#ended] ?? never);
  }

  /** Call it with ascending times. */
  countAt(time: Ms): number {
    while (this.#begun < this.#starts.length && this.#starts[this.#begun]! <= time) this.#begun++;
    while (this.#ended < this.#ends.length && this.#ends[this.#ended]! <= time) this.#ended++;
    return this.#begun - this.#ended;
  }
}
