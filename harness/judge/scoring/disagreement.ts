/** Compares the opinions that detectors formed live with those of a replay. */
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate, Ms } from '../../base/model.ts';
import type { OpinionChange, RecordedTrial } from '../../trace/trace.ts';
import { suspicionsOf } from '../candidates/fresh.ts';
import { changesOf, detectorFactory, opinionTimeline } from '../candidates/opinions.ts';
import type { Pair } from './pairs.ts';

/** How many changes of opinion happened only live, and how many only in the replay. */
export interface Disagreement {
  readonly liveOnly: number;
  readonly replayedOnly: number;
}

/** An observer may end before it notices a deadline this close to its end. */
const END_MARGIN: Ms = 50;
/** Both use the same clock readings, so they differ only by rounding. */
const TOLERANCE: Ms = 1e-3;

/**
 * Live detectors and their replay get the same heartbeats, so their opinions must change at the same instants.
 * @param liveOf what the detector thought of a pair
 */
export function disagreementIn(
  trial: RecordedTrial,
  pairs: readonly Pair[],
  liveOf: (pair: Pair) => readonly OpinionChange[],
  definition: DetectorDefinition,
  { params }: Candidate,
): Disagreement {
  let liveOnly = 0;
  let replayedOnly = 0;
  if (trial.cluster === 'simulated' || trial.end.how === 'failed') return { liveOnly, replayedOnly };
  for (const pair of pairs) {
    const { observation, fresh } = pair;
    const until = Math.min(trial.end.end, observation.until) - END_MARGIN;
    const create = detectorFactory(trial, observation.link, definition, params);
    const replayed = changesOf(suspicionsOf(observation.link, fresh, create, until), fresh, until);
    const [ofLive, ofReplay] = [liveOf(pair), replayed].map((changes) => exactFlips(changes, until));
    const shared = countMatches(ofLive!, ofReplay!);
    liveOnly += ofLive!.length - shared;
    replayedOnly += ofReplay!.length - shared;
  }
  return { liveOnly, replayedOnly };
}

/** When opinions changed by the detector's deadlines, however late that was noticed. */
function exactFlips(changes: readonly OpinionChange[], until: Ms): readonly Ms[] {
  const exact = changes.map((change) => ({ ...change, at: change.exact })).sort((a, b) => a.at - b.at);
  return opinionTimeline(exact, until).flips.filter((at) => at < until);
}

/** How many instants two sorted lists share. */
function countMatches(a: readonly Ms[], b: readonly Ms[]): number {
  let count = 0;
  let i = 0;
  let k = 0;
  while (i < a.length && k < b.length) {
    const apart = a[i]! - b[k]!;
    if (Math.abs(apart) <= TOLERANCE) {
      count++;
      i++;
      k++;
    } else if (apart < 0) i++;
    else k++;
  }
  return count;
}
