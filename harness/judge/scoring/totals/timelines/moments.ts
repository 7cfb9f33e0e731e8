/** Finds the event that best explains a failed check. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { CheckResult } from '../../../../base/result/checks.ts';
import type { Row } from '../../../../base/result/row.ts';
import type { CheckMoment } from '../../../../base/result/timeline.ts';
import { findMax } from '../../../../base/stats/arrays.ts';
import { listCountedFalsePositives } from '../../trial/counted-false-positives.ts';
import { computeObservedTime } from '../../trial/observation.ts';
import { buildPairScoringInput, type ObserverPeerPair } from '../../trial/pairs.ts';
import { getActualScoredSpans, getPhaseSpans } from '../../trial/truth.ts';
import { isFalsePositiveCheck } from '../budget.ts';
import type { ScoredPairs } from './scored-pairs.ts';

export interface MomentSearch {
  readonly check: CheckResult;
  readonly wanted: 'false positive' | 'crash' | 'silence';
  /** The index of the first trial that is worth searching. */
  readonly firstTrial: number;
}

const CRASH_METRICS = ['detection_time', 'first_detection', 'full_detection', 'missed', 'undetected'];

/** Returns undefined if no single event explains the check, as with a limit on traffic. */
export function planMomentSearch(check: CheckResult, row: Row): MomentSearch | undefined {
  if (check.verdict !== 'fail' || check.undecidable || check.rule || row.error !== undefined)
    return undefined;
  // An old detector heard other heartbeats before the trials, which the trace does not have.
  if (check.age !== undefined) return undefined;
  const { violation, metric = '', phase } = check;
  if (violation?.suspicion)
    return { check, wanted: 'false positive', firstTrial: violation.suspicion.trial - 1 };
  if (isFalsePositiveCheck(check) || check.endless) {
    if (row.figures.falsePositives === 0) return { check, wanted: 'silence', firstTrial: 0 };
    return { check, wanted: 'false positive', firstTrial: phase === null ? (row.longest?.trial ?? 0) : 0 };
  }
  const isAboutCrashes = CRASH_METRICS.includes(metric) || violation?.expected === 'suspect';
  if (!isAboutCrashes || row.crashes === 0) return undefined;
  return { check, wanted: 'crash', firstTrial: findSlowestTrial(row) };
}

function findSlowestTrial({ trials }: Row): number {
  if (!trials) return 0;
  const missed = trials.outcomes.findIndex((letters) => letters.includes('m'));
  if (missed >= 0) return missed;
  const slowest = trials.detection.map((times) => findMax([0, ...times]));
  return Math.max(0, slowest.indexOf(findMax(slowest)));
}

type PairEvent = Pick<CheckMoment, 'kind' | 'from' | 'until'>;

/** Returns the worst event of the wanted kind in a trial, within the check's phase. */
export function findMoment(
  { check, wanted }: MomentSearch,
  scored: ScoredPairs,
  candidate: number,
): CheckMoment | undefined {
  const { row, condition, phase, violation } = check;
  const [period] = phase === null ? [] : getPhaseSpans(scored.trial, phase);
  let worst: CheckMoment | undefined;
  for (const pair of scored.pairs) {
    const { from: peer, to: observer } = pair.observation.link;
    if (violation?.suspicion && violation.suspicion.peer !== peer) continue;
    for (const event of listEvents(wanted, scored, candidate, pair)) {
      const isInPhase = !period || (event.from < period.until && event.until >= period.from);
      if (isInPhase && (!worst || isWorse(event, worst)))
        worst = { row, condition, phase, peer, observer, ...event };
    }
  }
  return worst;
}

function isWorse(event: PairEvent, other: PairEvent): boolean {
  if (event.kind !== other.kind) return event.kind === 'undetected crash';
  return event.until - event.from > other.until - other.from;
}

function listEvents(
  wanted: MomentSearch['wanted'],
  { trial, scoreOf }: ScoredPairs,
  candidate: number,
  pair: ObserverPeerPair,
): PairEvent[] {
  const score = scoreOf(candidate, pair)?.score;
  if (!score) return [];
  if (wanted === 'false positive')
    return listCountedFalsePositives(score).map(({ at, until }) => ({ kind: wanted, from: at, until }));
  if (wanted === 'silence') return score.observedTime.flatMap((span) => findLongestSilence(pair, span));
  const view = buildPairScoringInput(trial, pair, getActualScoredSpans(trial));
  const { crashed } = view.time ?? computeObservedTime(view);
  return score.crashes.flatMap(({ kind, time, observerEnded }, i): PairEvent[] => {
    if (observerEnded) return [];
    const from = crashed[i]!.until;
    return [{ kind: kind === 'detected' ? 'detection' : 'undetected crash', from, until: from + time }];
  });
}

function findLongestSilence(
  { fresh: { at } }: ObserverPeerPair,
  within: { readonly from: Ms; readonly until: Ms },
): PairEvent[] {
  let longest: PairEvent | undefined;
  for (let i = 1; i < at.length; i++) {
    const from = at[i - 1]!;
    const until = at[i]!;
    const isLonger = !longest || until - from > longest.until - longest.from;
    if (isLonger && from >= within.from && until <= within.until) longest = { kind: 'silence', from, until };
  }
  return longest ? [longest] : [];
}
