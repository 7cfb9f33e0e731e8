/** Finds the slowest link on which a configuration suspects no live peer. */
import type { Ms } from '../../../base/model/cluster.ts';
import { getLongestInterval } from '../../../base/model/exchange.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { minOverRandomTiming } from './random-timing.ts';
import { createTimeoutSampler, getLongestAcceptedDelay, type Watcher } from './watcher.ts';

/**
 * The longest steady round trip that causes no false positive, on a link that is already established. A sudden
 * rise of the delay acts like a pause instead.
 */
export type ToleratedRoundTrip = Ms | 'any';

/** A judgement call: a detector that survives a round trip of this many timeouts does not time the link. */
const MAX_TIMEOUTS_PER_ROUND_TRIP = 100;
/** The probes come within a millionth of an interval of a tie, which must count as one. */
const MIN_MARGIN_FRACTION = 2e-6;

/**
 * @param watchers all must trust the peer: a detector, or the observer and the holder of a lease
 * @param knownLimit a limit that the detectors do not show
 */
export function findToleratedRoundTrip(
  watchers: readonly Watcher[],
  knownLimit: Ms = Number.POSITIVE_INFINITY,
): ToleratedRoundTrip {
  const limit = Math.min(
    knownLimit,
    ...watchers.flatMap((watcher) => [getReplyLimit(watcher), searchLimit(watcher)]),
  );
  return Number.isFinite(limit) ? Math.round(limit) : 'any';
}

export function formatToleratedRoundTrip(roundTrip: ToleratedRoundTrip): string {
  return roundTrip === 'any' ? roundTrip : formatDuration(roundTrip);
}

/** Returns the round trip above which a wrapper ignores the heartbeats. */
function getReplyLimit({ params, roundTrip }: Watcher): Ms {
  const { maxRoundTrip = Infinity }: { maxRoundTrip?: Ms } = params;
  const longestDelay = getLongestAcceptedDelay(params);
  return roundTrip ? Math.min(longestDelay, maxRoundTrip) : 2 * longestDelay;
}

/** Returns the round trip from which a timeout can expire before the next heartbeat arrives. */
function searchLimit(watcher: Watcher): Ms {
  const getTimeout = (roundTrip: Ms): Ms => minOverRandomTiming(createTimeoutSampler(watcher, roundTrip));
  const survives = (roundTrip: Ms): boolean => getTimeout(roundTrip) > getLongestInterval(watcher);
  const hasMargin = (roundTrip: Ms): boolean =>
    getTimeout(roundTrip) > getLongestInterval(watcher) * (1 + MIN_MARGIN_FRACTION);
  if (!hasMargin(0)) return 0;
  const ceiling = MAX_TIMEOUTS_PER_ROUND_TRIP * getTimeout(0);
  let survived: Ms = 0;
  // A count of unanswered pings is closest to its limit if each reply comes just before the next ping.
  let failed: Ms = watcher.interval * (1 - 1e-6);
  if (survives(failed) && !hasMargin(failed)) return watcher.interval;
  for (; survives(failed); failed *= 32) {
    if (!(failed < ceiling)) return Number.POSITIVE_INFINITY;
    survived = failed;
  }
  while (failed - survived > 0.1) {
    const middle = (survived + failed) / 2;
    if (survives(middle)) survived = middle;
    else failed = middle;
  }
  return survived;
}
