/**
 * Adds the times in which the holder of a lease has given up to its observer's suspicions. The holder is the
 * sender, and gives up when it cannot renew, which is usually before the observer takes over.
 */
import { getWrappedDetector } from '../../../../detectors/wrappers/built-in.ts';
import type { LeaseHolder } from '../../../base/model/candidate.ts';
import type { Ms, Opinion } from '../../../base/model/cluster.ts';
import { findLastStartedSpanIndex, lowerBound, partitionPoint } from '../../../base/stats/arrays.ts';
import { replaySuspicionSpans } from '../../../candidates/replay/fresh.ts';
import { createLinkDetectorFactory } from '../../../candidates/replay/opinions.ts';
import { hasOverlappingSpan, mergeSpans, subtractSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { OpinionChange, RecordedTrial } from '../../../trace/trace.ts';
import type { ObserverPeerPair } from './pairs.ts';

/** Returns the changes of an opinion that is `suspect` while the observer suspects or the holder has given up. */
export function addLeaseHolder(
  ofObserver: readonly OpinionChange[],
  holder: LeaseHolder | undefined,
  trial: RecordedTrial,
  pair: ObserverPeerPair,
): readonly OpinionChange[] {
  if (!holder) return ofObserver;
  const { link, until } = pair.observation;
  const create = createLinkDetectorFactory(trial, link, getWrappedDetector(holder.detector), holder.params);
  const end = Math.min(trial.end.end, until);
  const timeouts = replaySuspicionSpans(link, pair.fresh, create, end);
  const givenUp = timeouts.flatMap((timeout) => findTimeGivenUp(timeout, holder, trial, pair) ?? []);
  const changes = overlay(ofObserver, 'suspect', givenUp);
  return holder.retry ? overlay(changes, 'trust', listRetriedSpans(holder.retry.interval, pair)) : changes;
}

/** Returns the part of a timeout in which a running holder has given up, if any. */
function findTimeGivenUp(
  timeout: TimeSpan,
  { isFinal, retry }: LeaseHolder,
  { plan }: RecordedTrial,
  { fresh, truth }: ObserverPeerPair,
): TimeSpan | undefined {
  const lastRenewal = fresh.at[lowerBound(fresh.at, timeout.from) - 1] ?? timeout.from;
  const due = timeout.from + (retry?.startsAfter ?? 0);
  const from = isFinal ? due : postponeByPauses(due, lastRenewal, truth.senderStalls);

  // A holder that has crashed decides nothing, so the observer alone detects a crash.
  const life = truth.lives[findLastStartedSpanIndex(truth.lives, lastRenewal)];
  const until = Math.min(timeout.until, life ? life.until - life.bracket : 0);
  // The same holds for a partition that the scenario wants detected.
  const isToDetect =
    plan.scenario.truth.partitioned === 'suspect' && hasOverlappingSpan(truth.blocked, lastRenewal, from);
  return from < until && !isToDetect ? { from, until } : undefined;
}

/**
 * Returns the time after each partition in which a retry has renewed the lease, while the next recorded renewal
 * still waits for its turn or for TCP's backoff.
 */
function listRetriedSpans(retryInterval: Ms, { fresh, truth }: ObserverPeerPair): TimeSpan[] {
  const waits = truth.blocked.flatMap((cut): TimeSpan[] => {
    const from = cut.until + retryInterval;
    const life = truth.lives[findLastStartedSpanIndex(truth.lives, from)];
    const until = Math.min(fresh.at[lowerBound(fresh.at, cut.until)] ?? from, life?.until ?? from);
    return from < until ? [{ from, until }] : [];
  });
  return subtractSpans(
    mergeSpans(waits),
    mergeSpans([...truth.blocked, ...truth.senderStalls, ...truth.observerStalls]),
  );
}

/** A paused holder tries nothing, so it loses its lease only to the observer. */
function postponeByPauses(deadline: Ms, since: Ms, pauses: readonly TimeSpan[]): Ms {
  let postponed = deadline;
  const first = partitionPoint(pauses.length, (i) => pauses[i]!.until <= since);
  for (let i = first; i < pauses.length && pauses[i]!.from < postponed; i++)
    postponed += pauses[i]!.until - Math.max(since, pauses[i]!.from);
  return postponed;
}

/** Returns the changes of an opinion that has `state` in the spans, and is unchanged outside them. */
function overlay(
  changes: readonly OpinionChange[],
  state: Opinion,
  spans: readonly TimeSpan[],
): OpinionChange[] {
  const overlaid: OpinionChange[] = [];
  let next = 0;
  const getUnderlying = (): OpinionChange['state'] => changes[next - 1]?.state ?? 'suspect';
  for (const { from, until } of spans) {
    while (next < changes.length && changes[next]!.at <= from) overlaid.push(changes[next++]!);
    if (getUnderlying() !== state) overlaid.push({ state, at: from, exact: from, late: 0 });
    while (next < changes.length && changes[next]!.at <= until) next++;
    if (getUnderlying() !== state)
      overlaid.push({ state: getUnderlying(), at: until, exact: until, late: 0 });
  }
  return overlaid.concat(changes.slice(next));
}
