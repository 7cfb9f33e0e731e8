/** Finds out which nodes owe a leader, and when they have none. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { mergeSpans, subtractSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { findMajoritySpans, type MajoritySpan } from './majority.ts';
import { findStoreAccessSpans, getStores } from './store-access.ts';
import type { LeaderTerm } from './terms.ts';

/** Returns the periods in which some nodes owe a leader: a connected majority, or candidates with their store. */
export function findElectorateSpans(trial: RecordedTrial, since: Ms = 0): MajoritySpan[] {
  const spans = getStores(trial).length > 0 ? findStoreAccessSpans(trial) : findMajoritySpans(trial);
  return spans
    .filter(({ until }) => until > since)
    .map((span) => ({ ...span, from: Math.max(span.from, since) }));
}

/** Returns the parts of a majority's span in which none of its nodes can have led. */
export function findLeaderlessSpans(majority: MajoritySpan, terms: readonly LeaderTerm[]): TimeSpan[] {
  return subtractSpans([majority], mergeSpans(terms.filter(({ node }) => majority.nodes.includes(node))));
}
