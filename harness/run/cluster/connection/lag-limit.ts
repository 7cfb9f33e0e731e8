/** Decides how late the host may make the timers of a trial before that could cause a false failure. */
import { getMaxAddedDelay, getStalledNode, targetsHost, targetsLinks } from '../../../base/effects.ts';
import type { FaultEvent, Ms } from '../../../base/model.ts';

/** A judgement call: a heartbeat and its answer can both be this late, and still arrive in time. */
const MAX_LAG_FRACTION = 1 / 3;
/** A judgement call: a stricter limit would make trials invalid on hosts that are only a little busy. */
const MIN_LAG_FRACTION = 1 / 8;

/**
 * Returns the longest tolerable lag. Each end gets half of what the planned delays and stalls leave of the
 * timeout. Faults that exceed the timeout by themselves are meant to be detected, so they do not count.
 */
export function findLagLimit(faultEvents: readonly FaultEvent[], timeout: Ms): Ms {
  if (faultEvents.some(({ effect }) => targetsHost(effect))) return Number.POSITIVE_INFINITY;
  let roundTrip = 0;
  let stall = 0;
  for (const { effect, from, until } of faultEvents) {
    const addedRoundTrip = targetsLinks(effect) ? 2 * getMaxAddedDelay(effect.impairment) : 0;
    if (addedRoundTrip < timeout) roundTrip = Math.max(roundTrip, addedRoundTrip);
    const isShortStall = getStalledNode(effect) !== undefined && until - from < timeout;
    if (isShortStall) stall = Math.max(stall, until - from);
  }
  const slackPerEnd = (timeout - roundTrip - stall) / 2;
  return Math.min(MAX_LAG_FRACTION * timeout, Math.max(MIN_LAG_FRACTION * timeout, slackPerEnd));
}
