/** Finds the terms of two nodes that led at once. */
import type { Symptom } from '../../../base/result/failure.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { ClusterHistory, LoggedTerm } from './history.ts';

export interface Rivals {
  /** The term that began earlier. */
  readonly first: LoggedTerm;
  readonly second: LoggedTerm;
  readonly overlap: TimeSpan;
}

export function findRivals(history: ClusterHistory, { node, peer, since, at }: Symptom): Rivals | undefined {
  const terms = [node, peer].flatMap((leader) => history.findTerm(leader, { from: since, until: at }) ?? []);
  const [first, second] = terms.sort((a, b) => a.from - b.from);
  if (!first || !second || first.until <= second.from) return undefined;
  return { first, second, overlap: { from: second.from, until: Math.min(first.until, second.until) } };
}
