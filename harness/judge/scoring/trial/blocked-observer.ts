/** Notices a user's observer that blocks its own event loop in a live trial. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { lagThreshold } from '../../../trace/lag.ts';
import { mergeSpans, subtractSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { NodeHistory, RecordedTrial } from '../../../trace/trace.ts';

/** A garbage collection can take this long. A judgement call. */
const MIN_REPORTED_BLOCK_MS: Ms = 100;

/** Returns the periods in which a node's timers waited for the user's code, and no fault had stalled it. */
export function listBlockedSpans({ lags, stalls }: NodeHistory): TimeSpan[] {
  const blocks = lags
    .filter(({ isBySubject }) => isBySubject)
    .map(({ at, late }) => ({ from: at - late, until: at }));
  return subtractSpans(mergeSpans(blocks), mergeSpans(stalls));
}

/**
 * Returns the time from which an observer was blocked for most of the rest of its trial, so that it may never have
 * read what arrived. Returns infinity if it kept up.
 */
export function findStartOfBacklog(node: NodeHistory, end: Ms): Ms {
  let blocked = 0;
  let start = Number.POSITIVE_INFINITY;
  for (const { from, until } of listBlockedSpans(node).toReversed()) {
    blocked += until - from;
    if (blocked > (end - from) / 2) start = from;
  }
  return start;
}

/** Returns 0 if no block is long enough to matter at the trial's interval. */
export function measureLongestBlock({ plan, nodes }: RecordedTrial): Ms {
  if (plan.pattern?.kind !== 'observer') return 0;
  const longest = findMax([0, ...nodes.flatMap(listBlockedSpans).map(({ from, until }) => until - from)]);
  return longest > Math.max(MIN_REPORTED_BLOCK_MS, lagThreshold(plan.scenario.heartbeat.interval))
    ? longest
    : 0;
}

export function warnOfBlockedObserver(label: string, longestBlock: Ms): ResultWarning[] {
  if (longestBlock === 0) return [];
  return [
    {
      id: 'blocked-observer',
      message: `${label} blocked its event loop for ${formatDurationSpaced(Math.round(longestBlock))}, while heartbeats and timers waited`,
      advice: 'split the synchronous work, or move it to another thread; a simulation does not show it',
    },
  ];
}
