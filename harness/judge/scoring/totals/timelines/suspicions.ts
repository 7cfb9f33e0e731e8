/** Tells the detections of a timeline from its false positives. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { TimelineSuspicion, TruthSpan } from '../../../../base/result/timeline.ts';
import { findLastStartedSpanIndex } from '../../../../base/stats/arrays.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';

/**
 * Splits a suspicion where it starts to count as a false positive, and where the peer crashes.
 * @param falsePositives those that scoring counts, in order
 */
export function classifySuspicion(
  row: string,
  { from, until }: TimeSpan,
  peerStates: readonly TruthSpan[],
  falsePositives: readonly TimeSpan[],
): TimelineSuspicion[] {
  const crashes = peerStates.filter(
    (span) => span.state === 'down' && span.from < until && span.until > from,
  );
  const counted = falsePositives
    .slice(
      Math.max(0, findLastStartedSpanIndex(falsePositives, from)),
      findLastStartedSpanIndex(falsePositives, until) + 1,
    )
    .filter((span) => span.from >= from && span.from < until);
  const starts = [...crashes, ...counted].map((span) => Math.max(from, span.from));
  const edges = [...new Set([from, ...starts, until])].sort((a, b) => a - b);
  return edges.slice(1).map((end, i): TimelineSuspicion => {
    const part = { row, from: edges[i]!, until: end };
    if (counted.some((span) => span.from === part.from)) return { ...part, kind: 'false positive' };
    const crash = crashes.findLast((span) => span.from <= part.from);
    return crash ? { ...part, kind: 'detection', crashedAt: crash.from } : { ...part, kind: 'not counted' };
  });
}

/** A live node is down until its process has started, which is no fault. */
export function isFaulty({ state, from }: TruthSpan): boolean {
  return state !== 'up' && !(state === 'down' && from === 0);
}

/** An observer trusts no peer when it starts, which is not worth drawing. */
export function awaitsFirstHeartbeat({ kind, from }: TimelineSuspicion, observerStart: Ms): boolean {
  return kind === 'not counted' && from <= observerStart;
}
