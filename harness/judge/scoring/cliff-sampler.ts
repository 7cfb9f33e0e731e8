/**
 * Replays the first heartbeats of a scenario with shorter and longer timeouts, one trial at a time. The result
 * is plain data, because it may come from another thread.
 */
import { type DetectorDefinition, withAdjustedDeadline } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { TimeBlockSeries } from '../../base/stats/blocks.ts';
import { intersectSpans, type OpinionTimeline } from '../../trace/timeline.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { isExternalProgram } from '../candidates/kinds.ts';
import { buildOpinionTimeline, type OpinionSource, replayOpinions } from '../candidates/opinions.ts';
import {
  CLIFF_TIMEOUT_SHIFT_FRACTION,
  type CliffSample,
  countCliffReplayHeartbeats,
  type ShiftedStretches,
  sumBlockFalsePositives,
} from './false-positive-cliff.ts';
import { scoreObservation } from './observation.ts';
import type { ObserverPeerPair, TrialPairOpinions } from './pairs.ts';
import { buildScoringScope, sumPairScores, type TrialScoringScope } from './scope.ts';
import { isCandidateInTrial, type TrialScore } from './trial.ts';
import { getPlannedScoredSpans } from './truth.ts';

/** The score of a trial, with its replays if the thread that scored the trial has done those too. */
export interface SampledTrialScore extends TrialScore {
  readonly cliffSample?: CliffSample;
}

const EMPTY_CLIFF_SAMPLE: CliffSample = { heartbeats: 0, isWholeTrial: false, candidates: [] };

export class CliffSampler {
  readonly #candidates: readonly Candidate[];
  readonly #definitions: readonly (DetectorDefinition | undefined)[];

  /**
   * Prepares the replays of each candidate. Protocols and external programs are skipped, and so are fitted
   * settings, which the fit has kept off a cliff on far more heartbeats.
   * @param sources the candidates whose opinions come from another source than their detector, which are
   * skipped too
   */
  constructor(
    candidates: readonly Candidate[],
    definitions: readonly DetectorDefinition[],
    sources: readonly (OpinionSource | undefined)[] = [],
  ) {
    this.#candidates = candidates;
    this.#definitions = candidates.map(({ file, pattern, writtenLabel }, i) =>
      sources[i] || isExternalProgram(file) || pattern || writtenLabel !== undefined
        ? undefined
        : definitions[i],
    );
  }

  /**
   * Replays as much of a trial as the heartbeat limit allows.
   * @param getOpinions called only if part of the trial is replayed
   * @param score the score of the trial, which saves the replay with unchanged timeouts if the whole trial is
   * within the limit
   */
  sample(trial: RecordedTrial, getOpinions: () => TrialPairOpinions, score?: TrialScore): CliffSample {
    const maxHeartbeats = countCliffReplayHeartbeats(trial.plan);
    if (maxHeartbeats === 0) return EMPTY_CLIFF_SAMPLE;
    const { pairs, opinionOf } = getOpinions();
    const sample = takeLeadingPairs(pairs, maxHeartbeats);
    const isTruncated = sample[0] !== pairs[0];
    const isWholeTrial = sample.length === pairs.length && !isTruncated;
    if (sample.length === 0) return { ...EMPTY_CLIFF_SAMPLE, isWholeTrial };
    const until = isTruncated ? sample[0]!.fresh.at.at(-1)! : trial.end.end;
    const scope = buildScoringScope(
      trial,
      sample,
      intersectSpans(getPlannedScoredSpans(trial), [{ from: 0, until }]),
    );
    const untruncatedPairs = pairs.slice(0, sample.length);
    const candidates = this.#candidates.map((candidate, i) => {
      const definition = this.#definitions[i];
      if (!definition || !isCandidateInTrial(trial, candidate)) return undefined;
      const replay = (factor: number): readonly TimeBlockSeries[] => {
        const scaled = withScaledTimeouts(definition, factor);
        const opinions = sample.map(({ observation, fresh }) =>
          buildOpinionTimeline(replayOpinions(trial, observation, fresh, scaled, candidate), trial.end.end),
        );
        return scoreTimeBlocks(scope, opinions);
      };
      const scored = isWholeTrial ? score?.candidates[i]?.whole.stretches : undefined;
      const asIs =
        scored ??
        scoreTimeBlocks(
          scope,
          untruncatedPairs.flatMap((pair) => opinionOf(i, pair) ?? []),
        );
      return replayShifted(asIs, replay);
    });
    return { heartbeats: sumBy(sample, ({ fresh }) => fresh.at.length), isWholeTrial, candidates };
  }
}

function replayShifted(
  asIs: readonly TimeBlockSeries[],
  replay: (timeoutFactor: number) => readonly TimeBlockSeries[],
): ShiftedStretches | 'failed' {
  try {
    return {
      asIs,
      earlier: replay(1 - CLIFF_TIMEOUT_SHIFT_FRACTION),
      // Later deadlines cannot add false positives, so skip that replay if there were none.
      later: sumBlockFalsePositives(asIs) === 0 ? asIs : replay(1 + CLIFF_TIMEOUT_SHIFT_FRACTION),
    };
  } catch {
    // The candidate's row already reports the error that its detector throws.
    return 'failed';
  }
}

/**
 * Returns the first observer–peer pairs that together have at most `maxHeartbeats` heartbeats. If the first
 * pair alone has more, returns only that pair, truncated.
 */
function takeLeadingPairs(pairs: readonly ObserverPeerPair[], maxHeartbeats: number): ObserverPeerPair[] {
  let heartbeats = 0;
  const sample = pairs.filter(({ fresh }) => {
    heartbeats += fresh.at.length;
    return heartbeats <= maxHeartbeats;
  });
  const [first] = pairs;
  return sample.length > 0 || !first ? sample : [truncatePair(first, maxHeartbeats)];
}

function truncatePair({ fresh, ...pair }: ObserverPeerPair, count: number): ObserverPeerPair {
  const { at, seq, sentAt, starts, stalls } = fresh;
  const until = at[count - 1]!;
  return {
    ...pair,
    fresh: {
      at: at.subarray(0, count),
      seq: seq.subarray(0, count),
      sentAt: sentAt.subarray(0, count),
      starts: starts.filter((row) => row < count),
      stalls: stalls.filter((stall) => stall.until <= until),
    },
  };
}

function withScaledTimeouts(definition: DetectorDefinition, factor: number): DetectorDefinition {
  return {
    ...definition,
    create: (params, context) =>
      withAdjustedDeadline(
        definition.create(params, context),
        (deadline, at) => at + factor * (deadline - at),
      ),
  };
}

function scoreTimeBlocks(
  scope: TrialScoringScope,
  opinions: readonly OpinionTimeline[],
): readonly TimeBlockSeries[] {
  const scores = scope.views.map((view, i) => scoreObservation(view, opinions[i]!));
  return sumPairScores(scope, scores).stretches;
}
