/** Reads the tolerated pause of an observer from its real crashes, because it has no deadlines to sample. */
import { linkName, type Ms } from '../../../base/model/cluster.ts';
import { getLongestInterval } from '../../../base/model/exchange.ts';
import { getOwnTrialIndex } from '../../../base/model/parts.ts';
import type { ObserverTraits } from '../../../base/observer.ts';
import { lowerBound, median, upperBound } from '../../../base/stats/arrays.ts';
import { findBlockOfRun } from '../../../base/stats/block-means.ts';
import type { CrashOutcome } from '../../../base/stats/survival.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { type DeadlineSample, keepShortestPauses } from './deadline-sample.ts';
import { nameCrash } from './observation.ts';
import type { ObserverPeerPair } from './pairs.ts';
import { computeToleratedPause } from './tolerated-pause.ts';

/** Enough for the interval of the p1 of 10,000 crashes on one link. */
const MAX_KEPT_PAUSES = 800;
/** An adaptive timeout of a probe can grow to this many rehearsed ones. A judgement call. */
const MAX_OVERLAP_TIMEOUTS = 5;
const USUAL_DELAY_REPLIES = 9;

/** The suspicion of a crashed peer is the deadline after its last heartbeat or reply. */
export function samplePausesAtCrashes(
  { plan, end }: RecordedTrial,
  { observation, fresh, truth }: ObserverPeerPair,
  crashes: readonly CrashOutcome[],
  { takesHeartbeats, timeout, toleratedPause: maxPause = Number.POSITIVE_INFINITY }: ObserverTraits,
): DeadlineSample {
  const { heartbeat, trials } = plan.scenario;
  const { sentAt: lostAt } = observation.lost;
  const crashTimes = new Map(truth.lives.map((life) => [nameCrash(truth, life), life.until]));
  const pauses: Ms[] = [];
  const blocks: number[] = [];
  for (const { crash, kind, time, already } of crashes) {
    if (kind !== 'detected' || already) continue;
    const detectedAt = crashTimes.get(crash)! + time;
    const last = lowerBound(fresh.at, detectedAt) - 1;
    if (last < 0) continue;
    const sentAt = fresh.sentAt[last]!;
    const nextSentAt = takesHeartbeats
      ? sentAt + getLongestInterval(heartbeat)
      : lostAt[upperBound(lostAt, sentAt)];
    if (nextSentAt === undefined) continue;
    // A prober counts from its ping, so a last reply that was late takes nothing from the next one.
    const delay = takesHeartbeats ? fresh.at[last]! - sentAt : findUsualDelay(fresh, last);
    const pause = Math.min(maxPause, computeToleratedPause(detectedAt, nextSentAt + delay));
    // Probes can overlap, and then one that was lost before the last reply may have caused the suspicion.
    const lostBefore = lostAt[upperBound(lostAt, sentAt) - 1] ?? Number.NEGATIVE_INFINITY;
    const followsLoss =
      !takesHeartbeats && sentAt - lostBefore < MAX_OVERLAP_TIMEOUTS * (timeout?.longest ?? 0);
    if (followsLoss && pause < maxPause - delay) continue;
    pauses.push(roundToMicroseconds(pause));
    blocks.push(findBlockOfRun(getOwnTrialIndex(plan), trials, detectedAt / end.end));
  }
  return keepShortestPauses(pauses, blocks, {
    link: linkName(observation.link),
    capacity: MAX_KEPT_PAUSES,
    age: 0,
  });
}

function findUsualDelay({ at, sentAt }: ObserverPeerPair['fresh'], last: number): Ms {
  const first = Math.max(0, last + 1 - USUAL_DELAY_REPLIES);
  return median(Array.from(at.subarray(first, last + 1), (arrival, i) => arrival - sentAt[first + i]!))!;
}
