/**
 * Withholds the verdicts that a model cannot give for its system. After a failed probe, a SWIM system has a false
 * positive or not, as gossip decides. So a check must come out the same if every such suspicion is refuted, and if
 * none is. A run also omits the state that an outage puts some systems in.
 */
import { targetsLinks } from '../../../base/effects.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { ScenarioChecks, Threshold } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { lowerBound } from '../../../base/stats/arrays.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { findOutageWithinProbe } from '../../../catalogue/systems/model/gossip-probe.ts';
import { hasOverlappingSpan, intersectSpans } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { judgeThreshold, meetsLimit } from '../checks/verdict.ts';
import type { PairScore, PairScoringContext } from '../trial/observation.ts';
import { estimateHourlyRateFromCount } from './estimates.ts';

export interface DoubtCounts {
  /** The suspicions that the real system may have begun. */
  readonly failedProbes: number;
  /** The model's false positives that no refutation could have prevented, and those that one could. */
  readonly certain: number;
  readonly refutable: number;
  /** The links that met a fault whose effect the model omits, as that of its `outageState`. */
  readonly omitted: number;
}

const NO_DOUBTS: DoubtCounts = { failedProbes: 0, certain: 0, refutable: 0, omitted: 0 };

type Probe = NonNullable<Candidate['probe']>;

export class DoubtTally extends CompositeTally<DoubtCounts> {
  constructor() {
    super({ ...NO_DOUBTS });
  }

  add(candidate: Candidate, trial: RecordedTrial, view: PairScoringContext, score: PairScore): void {
    if (candidate.probe || candidate.outageState) this.join(countDoubts(candidate, trial, view, score));
  }
}

function countDoubts(
  { probe, outageState }: Candidate,
  trial: RecordedTrial,
  view: PairScoringContext,
  score: PairScore,
): DoubtCounts {
  if (outageState)
    return { ...NO_DOUBTS, omitted: Number(meetsOutage(outageState.toleratedOutage, trial, score)) };
  if (!probe) return NO_DOUBTS;
  const { at, sentAt } = view.fresh;
  const counted = score.falsePositives.filter(({ excused }) => !excused);
  const certain = counted.filter(({ at: suspectedAt, cause, byObserver }) => {
    const last = Math.max(0, lowerBound(at, suspectedAt) - 1);
    const roundTrip = at[last]! - sentAt[last]!;
    const isSilent = cause !== 'clean' && !byObserver && roundTrip <= probe.maxRoundTrip;
    return isSilent || roundTrip >= probe.fatalRoundTrip;
  }).length;
  const failedProbes = countFailedProbes(probe, view, score);
  return { failedProbes, certain, refutable: counted.length - certain, omitted: 0 };
}

/** Where no outage is tolerated, a single lost packet is one. */
function meetsOutage(tolerated: Ms, { plan }: RecordedTrial, { observedTime }: PairScore): boolean {
  return plan.faultEvents.some(({ effect, from, until }) => {
    if (!targetsLinks(effect) || !hasOverlappingSpan(observedTime, from, until)) return false;
    const { cut, loss = 0 } = effect.impairment;
    const isOutage = cut !== undefined || loss === 1 || (loss > 0 && tolerated === 0);
    return isOutage && until - from > tolerated;
  });
}

/**
 * Counts the gaps between replies in which a probe may have failed. A run does not send the repetition of a lost
 * probe, so it is taken to meet the fate of the next ping.
 */
function countFailedProbes(
  probe: Probe,
  { fresh, truth, interval }: PairScoringContext,
  score: PairScore,
): number {
  const { at, seq, sentAt } = fresh;
  let count = 0;
  for (let row = 1; row < at.length; row++) {
    const lost = seq[row]! - seq[row - 1]! - 1;
    const roundTrip = at[row]! - sentAt[row]!;
    const isLate = roundTrip >= probe.timeout && at[row]! > at[row - 1]!;
    if (!isLate && lost < 1) continue;
    const gap = { from: sentAt[row - 1]! + interval, until: at[row]! };
    const failsAt = gap.from + probe.timeout;
    if (!hasOverlappingSpan(score.observedTime, failsAt, failsAt + 1)) continue;
    const tolerated = findOutageWithinProbe(probe, roundTrip);
    const outages = truth.blocked.filter((span) => intersectSpans([span], [gap]).length > 0);
    const isRepeated =
      lost === 1 && tolerated > 0 && outages.every(({ from, until }) => until - from <= tolerated);
    if (isLate || !isRepeated) count++;
  }
  return count;
}

/** What a run knows about the phase of a check, or about all scored time. */
interface DoubtedEvidence extends DoubtCounts {
  readonly observedTime: Ms;
}

/** A replay knows only its longest gap, and so not how many probes failed. */
export function findDoubtsOfReplay(
  { probe, outageState }: Candidate,
  { interval, longestSilence }: { readonly interval: Ms; readonly longestSilence: Ms },
): DoubtedEvidence {
  const isRepeated = probe && findOutageWithinProbe(probe, 0) > 0;
  const tolerated = isRepeated ? interval : (outageState?.toleratedOutage ?? (probe?.maxRoundTrip ?? 0) / 2);
  const isDoubtful = longestSilence - interval > tolerated + Math.min(interval, tolerated) / 2;
  return { ...NO_DOUBTS, omitted: Number(isDoubtful), observedTime: 0 };
}

/** @param interval that of the candidate's heartbeats */
export function withholdDoubtfulVerdicts(
  results: readonly CheckResult[],
  { thresholds, expectations }: ScenarioChecks,
  { probe, outageState, params }: Candidate,
  interval: Ms,
  getEvidence: (phase: string | undefined) => DoubtedEvidence,
): CheckResult[] {
  if (!probe && !outageState) return [...results];
  const findDoubt = (check: CheckResult): string | undefined => {
    const threshold = thresholds.find(({ text }) => text === check.condition);
    if (threshold?.metric === 'tolerated_pause')
      return probe && doubtToleratedPause(check, threshold, (params['timeout'] as Ms) - interval);
    const concernsTrust = threshold
      ? /^(?:false_positive|query_accuracy)/.test(threshold.metric)
      : expectations.some(({ text, opinion }) => text === check.condition && opinion === 'trust');
    if (!concernsTrust) return undefined;
    const evidence = getEvidence(check.phase ?? undefined);
    if (check.verdict === 'pass' && evidence.omitted > 0)
      return outageState
        ? `the model omits what happens if ${outageState.when}, which these faults can cause`
        : 'a gap is long enough to start a suspicion, and the model omits the gossip that must refute it';
    return doubtGossip(check, threshold, evidence);
  };
  return results.map((check) => {
    const why = check.verdict === 'pass' || check.verdict === 'fail' ? findDoubt(check) : undefined;
    if (why === undefined) return check;
    const { undecidable: _, endless: __, violation: ___, ...undecided } = check;
    return { ...undecided, verdict: 'inconclusive', why, moreObservedTime: null };
  });
}

function doubtToleratedPause(
  { verdict }: CheckResult,
  threshold: Threshold,
  longest: Ms,
): string | undefined {
  if (meetsLimit(threshold, longest) === (verdict === 'pass')) return undefined;
  return `a longer pause, of up to ${formatDurationSpaced(longest)}, is tolerated only if gossip refutes the suspicion in time`;
}

function doubtGossip(
  { verdict }: CheckResult,
  threshold: Threshold | undefined,
  { failedProbes, certain, refutable, observedTime }: DoubtedEvidence,
): string | undefined {
  const counted = certain + refutable;
  const most = Math.max(failedProbes, counted);
  const givesSameVerdict = (count: number): boolean => {
    if (count === counted) return true;
    if (threshold?.metric === 'false_positives')
      return meetsLimit(threshold, count / (threshold.writtenLengths ?? 1)) === (verdict === 'pass');
    if (threshold?.metric !== 'false_positive_rate') return count < counted === (verdict === 'pass');
    const estimate = estimateHourlyRateFromCount(
      { count, observedTime, clustering: 1 },
      threshold.confidence,
    );
    return judgeThreshold(threshold, estimate).verdict === verdict;
  };
  if (givesSameVerdict(certain) && givesSameVerdict(most)) return undefined;
  return `up to ${pluralize(most, 'suspicion')} began, of which ${certain} could not be refuted in time. Gossip decides the others, and the model omits it: only the real system can tell`;
}
