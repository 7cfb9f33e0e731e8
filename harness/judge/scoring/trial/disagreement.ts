/** Checks that replaying a live trial reproduces the opinions that the detectors formed during the trial. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { replaySuspicionSpans } from '../../../candidates/replay/fresh.ts';
import {
  buildOpinionTimeline,
  createLinkDetectorFactory,
  suspicionsToOpinionChanges,
} from '../../../candidates/replay/opinions.ts';
import type { OpinionChange, RecordedTrial } from '../../../trace/trace.ts';
import type { ObserverPeerPair } from './pairs.ts';

/**
 * How far a live trial and its replay disagree: the numbers of opinion changes that occurred in only one of
 * the two.
 */
export interface LiveReplayDisagreement {
  readonly liveOnly: number;
  readonly replayedOnly: number;
}

/**
 * Opinion changes this close to the end of an observation are ignored, because the live observer may have
 * exited before it acted on the deadline.
 */
const END_MARGIN_MS: Ms = 50;
/**
 * A live and a replayed opinion change match if they are this close. Both use the same clock readings, so
 * they differ only by rounding.
 */
const MATCH_TOLERANCE_MS: Ms = 1e-3;

/**
 * Counts the opinion changes that differ between a live trial and its replay. Both get the same heartbeats,
 * so their opinions should change at the same instants.
 * @param getLiveChanges returns the opinion changes of the live detector for a pair
 */
export function compareLiveWithReplay(
  trial: RecordedTrial,
  pairs: readonly ObserverPeerPair[],
  getLiveChanges: (pair: ObserverPeerPair) => readonly OpinionChange[],
  definition: DetectorDefinition,
  { params }: Candidate,
): LiveReplayDisagreement {
  let liveOnly = 0;
  let replayedOnly = 0;
  if (trial.cluster === 'simulated' || trial.end.how === 'failed') return { liveOnly, replayedOnly };
  for (const pair of pairs) {
    const { observation, fresh } = pair;
    const until = Math.min(trial.end.end, observation.until) - END_MARGIN_MS;
    const create = createLinkDetectorFactory(trial, observation.link, definition, params);
    const replayed = suspicionsToOpinionChanges(
      replaySuspicionSpans(observation.link, fresh, create, until),
      fresh,
      until,
    );
    const liveTimes = toExactChangeTimes(getLiveChanges(pair), until);
    const replayedTimes = toExactChangeTimes(replayed, until);
    const shared = countMatches(liveTimes, replayedTimes);
    liveOnly += liveTimes.length - shared;
    replayedOnly += replayedTimes.length - shared;
  }
  return { liveOnly, replayedOnly };
}

/**
 * Returns the times at which a detector's opinion changed, taken from its deadlines. In a live trial, the
 * timer that reports a suspicion fires somewhat later, and that delay is ignored.
 */
function toExactChangeTimes(changes: readonly OpinionChange[], until: Ms): readonly Ms[] {
  const exact = changes.map((change) => ({ ...change, at: change.exact })).sort((a, b) => a.at - b.at);
  return buildOpinionTimeline(exact, until).flips.filter((at) => at < until);
}

/** Counts the times that appear in both sorted lists, within the tolerance. */
function countMatches(a: readonly Ms[], b: readonly Ms[]): number {
  let count = 0;
  let i = 0;
  let k = 0;
  while (i < a.length && k < b.length) {
    const difference = a[i]! - b[k]!;
    if (Math.abs(difference) <= MATCH_TOLERANCE_MS) {
      count++;
      i++;
      k++;
    } else if (difference < 0) i++;
    else k++;
  }
  return count;
}
