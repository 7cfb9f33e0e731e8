/** Derives from a recorded trial what a replay is scored against: its observed time and its crashes. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { splitOnce } from '../../../candidates/replay/fresh.ts';
import type { IncarnationHeartbeats } from '../../../candidates/replay/replay.ts';
import { getDetectionCeiling } from '../../../candidates/traits/timeout.ts';
import { intersectSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { findDetectionHorizon, type PairScoringContext } from '../trial/observation.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';
import { type ReplayableSenderLife, viewAsReplayableLife } from './heartbeats.ts';
import type { ObservedSpan, TuningCrash } from './recording.ts';

/** The blocks of time from which a scenario's confidence interval is estimated. */
export const BLOCKS_PER_SCENARIO = 64;

/**
 * Cuts spans at the edges of blocks. A scenario's trials are laid end to end without their warm-ups, and that
 * time is divided into `BLOCKS_PER_SCENARIO` equal blocks.
 */
export function splitSpansIntoTimeBlocks(
  spans: readonly TimeSpan[],
  { scenario, end }: TrialPlan,
  trialIndex: number,
  trialCount: number,
): ObservedSpan[] {
  const blocksPerTrial = BLOCKS_PER_SCENARIO / trialCount;
  const findEdge = (block: number): Ms =>
    scenario.warmup + (block / blocksPerTrial - trialIndex) * (end - scenario.warmup);
  const first = Math.floor(trialIndex * blocksPerTrial);
  const parts: ObservedSpan[] = [];
  for (let block = first; block < BLOCKS_PER_SCENARIO && findEdge(block) < end; block++) {
    const inBlock = intersectSpans(spans, [{ from: findEdge(block), until: findEdge(block + 1) }]);
    parts.push(...inBlock.map(({ from, until }) => ({ from, until, block })));
  }
  return parts;
}

const viewOnce = memoizeWeak(viewAsReplayableLife);

/** Gives the rows and the curves the same objects, so that they share what is derived from a life. */
export function listReplayableLives(
  trial: RecordedTrial,
  { observation, fresh }: ObserverPeerPair,
): ReplayableSenderLife[] {
  return splitOnce(observation.link, fresh, Math.min(trial.end.end, observation.until)).map(viewOnce);
}

/** Returns the crash that ends a sender's heartbeats since its last start, as a list of at most one. */
export function listCrashesEndingIncarnation(
  { at, sentAt }: Pick<IncarnationHeartbeats, 'at' | 'sentAt'>,
  view: PairScoringContext,
  limitsMissedCrashes: boolean,
): TuningCrash[] {
  const firstSent = sentAt[0]!;
  const crashed = view.time!.crashed.find(({ from, until }) => from <= firstSent && firstSent <= until);
  if (!crashed) return [];
  const end = findDetectionHorizon(view, crashed);
  const row = at.findLastIndex((arrival) => arrival < end);
  const horizon = limitsMissedCrashes
    ? end
    : Math.max(end, crashed.until + getDetectionCeiling(view.interval, {}));
  return row < 0 ? [] : [{ row, at: crashed.until, horizon }];
}
