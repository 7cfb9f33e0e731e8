/** Scores single pairs of a trial on demand, for timelines. */
import type { Candidate } from '../../../../base/model/candidate.ts';
import { memoizeWeak } from '../../../../base/stats/memoize.ts';
import { measureProbation } from '../../../../candidates/traits/probation.ts';
import type { OpinionTimeline } from '../../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { allowProbation } from '../../trial/allowance.ts';
import { type PairScore, scoreObservation } from '../../trial/observation.ts';
import { buildPairScoringInput, type ObserverPeerPair, type TrialPairOpinions } from '../../trial/pairs.ts';
import { getActualScoredSpans } from '../../trial/truth.ts';
import type { TrialScorer } from '../../trial.ts';

export interface ScoredPairs extends TrialPairOpinions {
  readonly trial: RecordedTrial;
  /** Undefined if the candidate at this index takes no part in the trial. */
  scoreOf(candidate: number, pair: ObserverPeerPair): ScoredOpinion | undefined;
}

interface ScoredOpinion {
  readonly opinion: OpinionTimeline;
  readonly score: PairScore;
}

export function scorePairs(
  trial: RecordedTrial,
  scorer: TrialScorer,
  candidates: readonly Candidate[],
): ScoredPairs {
  const { pairs, opinionOf: replay } = scorer.opinionsIn(trial);
  const getOpinions = memoizeWeak((_: ObserverPeerPair) => new Map<number, OpinionTimeline | undefined>());
  const getView = memoizeWeak((pair: ObserverPeerPair) =>
    buildPairScoringInput(trial, pair, getActualScoredSpans(trial)),
  );
  const opinionOf: ScoredPairs['opinionOf'] = (index, pair) =>
    getOpinions(pair).getOrInsertComputed(index, () => replay(index, pair));
  const probations = new Map<number, number>();
  return {
    trial,
    pairs,
    opinionOf,
    scoreOf(index, pair) {
      const opinion = opinionOf(index, pair);
      if (!opinion) return undefined;
      const view = getView(pair);
      const probation = probations.getOrInsertComputed(index, () =>
        measureProbation(scorer.definitions[index]!, candidates[index]!.params, view.interval),
      );
      return { opinion, score: scoreObservation(allowProbation(view, probation), opinion) };
    },
  };
}
