/** Evaluates the replays of a configuration against the targets, with the safety margin. */
import { findMax } from '../../base/stats/arrays.ts';
import type { TraceReplayMeasurements } from '../scoring/totals/metric.ts';
import { type DecisionOption, type KeepOrChangeInput, passesTargetsWithMargin } from './decision.ts';
import { MIN_QUERY_ACCURACY } from './frontier.ts';
import type { ConfigurationReplayResult, TargetVerdict } from './result.ts';
import { SILENCE_MARGIN } from './silence-margin.ts';
import { computeRankKey, computeTargetVerdicts, isDetectionTimeTarget, type TuneTarget } from './targets.ts';

export interface SafetyReplay {
  readonly figures: ConfigurationReplayResult;
  /** The results with every long gap stretched by the safety margin. They have no detection times. */
  readonly stretched: ConfigurationReplayResult;
  /** Set if the first half picked the shape, which must then also pass on the second half alone. */
  readonly needsSecondHalf?: boolean;
}

/**
 * The factor by which long gaps are stretched to test a faster configuration if the user set no targets. No
 * change is needed then, so the margin is much wider than with targets. The value is a judgement call.
 */
const SILENCE_MARGIN_WITHOUT_TARGETS = 2;

/** Returns the factor by which silences are stretched to test whether a change is safe. */
export function getSilenceMargin(targets: readonly TuneTarget[]): number {
  return targets.length > 0 ? SILENCE_MARGIN : SILENCE_MARGIN_WITHOUT_TARGETS;
}

type Judged = Omit<DecisionOption, 'setting' | 'changed' | 'distance'> & {
  readonly verdicts: readonly TargetVerdict[];
};

export function evaluateAgainstTargets(
  targets: readonly TuneTarget[],
  { figures, stretched, needsSecondHalf }: SafetyReplay,
): Judged {
  const { detection, falsePositives, rate } = figures;
  const [before, after] = figures.halves!;
  const isMet = meetsTargets(targets, figures);
  const mistakeTargets = targets.filter((target) => !isDetectionTimeTarget(target));
  const isMetWithMargin =
    [before, after].every((half) => meetsTargets(targets, half)) &&
    [stretched, ...stretched.halves!].every((part) => meetsTargets(mistakeTargets, part));
  const whole = computeTargetVerdicts(targets, figures, figures);
  const second = needsSecondHalf && whole.verdict === 'pass' && computeTargetVerdicts(targets, after, before);
  const { verdict, verdicts } = second && second.verdict !== 'pass' ? second : whole;
  return {
    ...(targets.length > 0 && { verdict }),
    verdicts,
    isMet,
    ...(targets.length > 0 && isMet && !isMetWithMargin && { barely: true }),
    more: findMax(verdicts.map(estimateDataFactor)),
    typical: detection.p50 ?? Number.POSITIVE_INFINITY,
    slowest: detection.p99 ?? Number.POSITIVE_INFINITY,
    falsePositives,
    rate,
    wrong: figures.halves!.map((half) => half.falsePositives),
    wrongIfLonger: stretched.halves!.map((half) => half.falsePositives),
  };
}

export function isProven(targets: readonly TuneTarget[], replay: SafetyReplay): boolean {
  if (!isUsable(replay.figures)) return false;
  return targets.length === 0 || passesTargetsWithMargin(evaluateAgainstTargets(targets, replay));
}

/** Whether a configuration trusts a live peer again after a gap, and most of the time. */
export function isUsable({ accuracy, persistent }: ConfigurationReplayResult): boolean {
  return accuracy >= MIN_QUERY_ACCURACY && !persistent;
}

export function meetsTargets(targets: readonly TuneTarget[], figures: TraceReplayMeasurements): boolean {
  return computeRankKey(targets, figures)[0] === 1;
}

/** Whether there are too few events to compute any confidence bound. */
function isUnknown({ verdict, moreObservedTime }: TargetVerdict): boolean {
  return verdict === 'inconclusive' && moreObservedTime === undefined;
}

/**
 * Returns the factor by which the data must grow for a conclusive verdict. If that cannot be estimated,
 * returns 2, since twice the data at least shows more events.
 */
function estimateDataFactor(target: TargetVerdict): number {
  if (isUnknown(target)) return 2;
  return target.moreObservedTime === null ? Number.POSITIVE_INFINITY : (target.moreObservedTime ?? 1);
}

/** Returns whether the targets limit detection time, and whether they limit false positives. */
export function classifyTargets(
  targets: readonly TuneTarget[],
): Pick<KeepOrChangeInput<DecisionOption>, 'limitsTime' | 'limitsMistakes'> {
  return {
    limitsTime: targets.some(isDetectionTimeTarget),
    limitsMistakes: !targets.every(isDetectionTimeTarget),
  };
}

/**
 * Returns a configuration's results on the test trace, with `halves` set to its results on the first trace
 * and on the test trace.
 */
export function combineSelectionAndTestResults(
  chosen: ConfigurationReplayResult,
  tested: ConfigurationReplayResult,
): ConfigurationReplayResult {
  const { halves: _chosenHalves, ...before } = chosen;
  const { halves: _testedHalves, ...after } = tested;
  return { ...tested, halves: [before, after] };
}
