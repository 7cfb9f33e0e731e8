/** What a search looks for. A goal says whether a setting is too fast, too slow, both or neither. */

import type { FitConstraint } from '../../../base/fit.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { HOUR } from '../../../base/util/units.ts';
import type { LongerGaps } from '../../../candidates/replay/longer-gaps.ts';
import { countTuningCrashes, listVariants, type TuningRecording } from '../../scoring/margins/recording.ts';
import {
  computeScoreMean,
  countScoreFalsePositives,
  estimatePooledRate,
  estimateScenarioRates,
  isRateBelow,
  type SettingScore,
} from '../../scoring/margins/score.ts';
import { CLIFF_TIMEOUT_SHIFT_FRACTION, MIN_CLIFF_FACTOR } from '../../scoring/totals/false-positive-cliff.ts';
import { type FitLimit, violatesLimit } from './limits.ts';

export type SearchGoal = BudgetGoal | DetectionLimitGoal;

/** The lowest mean detection time that misses no crash, and proves a false-positive budget. */
export interface BudgetGoal {
  readonly kind: 'budget';
  readonly perHour: number;
  /** By the index of a scenario in which the budget cannot be met: the false positives to accept there. */
  readonly unavoidable?: ReadonlyMap<number, number>;
  readonly limits?: readonly FitLimit[];
  /**
   * The half-widths of its 95% CI by which an estimate must clear its limit (default: `PREFERRED_MARGIN_CI_HALF_WIDTHS`).
   */
  readonly halfWidths?: number;
  /** Replaces `halfWidths` for the milder variants. */
  readonly variantHalfWidths?: number;
  /** Whether the budget must also hold if each heartbeat that races with its deadline comes too late. */
  readonly countsRacesAsLost?: true;
}

/** The fewest false positives with which a quantile of the detection time stays within a limit. */
interface DetectionLimitGoal {
  readonly kind: 'detection limit';
  readonly quantile: number;
  readonly limit: Ms;
  /** Rules out settings from this count on, before any has been found. A replay keeps each in memory. */
  readonly tooManyFalsePositives?: number;
}

/** The score of a setting on all of a recording, or on its start. */
export interface SettingMeasurement extends SettingScore {
  /** How far the replay has come. Only whole rounds are a fair sample of the scenarios and links. */
  readonly extent: 'within a round' | 'whole rounds' | 'complete';
  /** Returns the score with all timeouts scaled. The `cliffScale` of the criteria is the default and the least. */
  scaled(scale?: number): SettingScore;
  /** Returns the score with the `longerGaps` of the criteria. */
  withLongerGaps(): SettingScore;
}

/** On an incomplete measurement, a test is true only if the rest of the recording will not change that. */
export interface SettingCriteria {
  readonly prefers: 'faster' | 'slower';
  readonly cliffScale: number;
  readonly longerGaps?: LongerGaps;
  /** Set if the settings of a family are tested from slow to fast, up to the first that is too fast. */
  readonly isTestedFromSlowest?: true;
  isTooFast(measurement: SettingMeasurement): boolean;
  isTooSlow(measurement: SettingMeasurement): boolean;
  /** Whether a setting is so close to too slow that slower ones are not worth their replays. */
  isNearlyTooSlow?(measurement: SettingMeasurement): boolean;
}

/** A setting replaces the best so far only if it is at least 1% better. */
export const MIN_GAIN_RATIO = 0.99;

/** @param best the best setting so far, which a setting must beat */
export function createCriteria(
  goal: SearchGoal,
  recording: TuningRecording,
  best: SettingScore | undefined,
): SettingCriteria {
  if (goal.kind === 'budget') {
    return {
      prefers: 'faster',
      cliffScale: 1 - CLIFF_TIMEOUT_SHIFT_FRACTION,
      isTooFast: (measurement) => findViolatedFitConstraint(measurement, goal, recording) !== undefined,
      isTooSlow: (measurement) =>
        measurement.detectionTimes.includes(Infinity) ||
        goal.limits?.some((limit) => limit.kind === 'detection time' && violates(limit, measurement, goal)) ||
        (best !== undefined && isNoFaster(measurement, best)),
      isNearlyTooSlow: (measurement) => best !== undefined && gainsLittle(measurement, best),
    };
  }
  const maxLateCrashes = (1 - goal.quantile) * countTuningCrashes(recording);
  const tooManyFalsePositives = best
    ? MIN_GAIN_RATIO * countScoreFalsePositives(best)
    : (goal.tooManyFalsePositives ?? Infinity);
  return {
    prefers: 'slower',
    cliffScale: 1,
    isTooFast: (measurement) =>
      measurement.hasPersistentSuspicion || countScoreFalsePositives(measurement) >= tooManyFalsePositives,
    isTooSlow: ({ detectionTimes }) =>
      detectionTimes.filter((time) => time > goal.limit).length > maxLateCrashes,
  };
}

/** Returns the first constraint of a fit that a setting violates by being too fast, if any. */
export function findViolatedFitConstraint(
  measurement: SettingMeasurement,
  goal: BudgetGoal,
  recording: TuningRecording,
): FitConstraint | undefined {
  if (measurement.hasPersistentSuspicion) return 'persistent suspicion';
  if (!mayProveBudget(measurement, goal, recording)) return 'budget';
  if (hasLinkGroupOverBudget(measurement, goal, recording)) return 'group of links';
  if (goal.limits?.some((limit) => limit.kind !== 'detection time' && violates(limit, measurement, goal)))
    return 'thresholds';
  if (fallsOffCliff(measurement, goal, recording)) return 'cliff';
  return dependsOnRace(measurement, goal, recording) ? 'budget' : undefined;
}

function violates(limit: FitLimit, measurement: SettingMeasurement, goal: BudgetGoal): boolean {
  const { halfWidths = PREFERRED_MARGIN_CI_HALF_WIDTHS } = goal;
  return violatesLimit(limit, measurement, halfWidths, measurement.extent === 'complete');
}

/** Returns the number of false positives that each scenario may have in the whole recording. */
export function listAllowedCounts(
  { perHour, unavoidable }: BudgetGoal,
  { scenarios }: TuningRecording,
): number[] {
  return scenarios.map(({ observedTime }, i) => unavoidable?.get(i) ?? (perHour * sum(observedTime)) / HOUR);
}

/**
 * The pooled rate must be this many half-widths of its 95% CI below the budget. With 1, new trials of the same
 * length would prove the budget only every other time, and chance would pick the winner. With 2, they do so in
 * about nine of ten runs: Φ(1.96 / √2) = 0.92.
 */
export const PREFERRED_MARGIN_CI_HALF_WIDTHS = 2;
/** If an estimate is this many half-widths below a limit, its 95% CI just lies within the limit. */
export const MIN_MARGIN_CI_HALF_WIDTHS = 1;

/**
 * Whether a measurement proves the budget or, if it is incomplete, still can. The rates of each variant are
 * pooled separately, so that one variant cannot make up for another.
 */
function mayProveBudget(
  measurement: SettingMeasurement,
  goal: BudgetGoal,
  recording: TuningRecording,
): boolean {
  const allowed = listAllowedCounts(goal, recording);
  const hasBudget = (scenario: number): boolean => !goal.unavoidable?.has(scenario);
  // The upper bound of a count n exceeds n + 2√n, however the rest of the replay goes.
  const isOver = (count: number, i: number): boolean =>
    count + (hasBudget(i) ? 2 * Math.sqrt(count) : 0) > allowed[i]!;
  if (measurement.falsePositives.map(sum).some(isOver)) return false;
  if (measurement.extent !== 'complete') return true;
  const isEachWithin = estimateScenarioRates(measurement, recording).every(
    (rate, i) => !hasBudget(i) || isRateBelow(rate, goal.perHour, MIN_MARGIN_CI_HALF_WIDTHS),
  );
  if (!isEachWithin) return false;
  return [undefined, ...listVariants(recording)].every((variant) => {
    const isPooled = (i: number): boolean => hasBudget(i) && recording.scenarios[i]!.variant === variant;
    const pooled = estimatePooledRate(measurement, recording, isPooled);
    const halfWidths =
      (variant && goal.variantHalfWidths) ?? goal.halfWidths ?? PREFERRED_MARGIN_CI_HALF_WIDTHS;
    return isRateBelow(pooled, goal.perHour, halfWidths);
  });
}

/** So few false positives can be chance, however little time a small group of links has. A judgement call. */
const MAX_CHANCE_FALSE_POSITIVES = 2;

function hasLinkGroupOverBudget(
  { byLinkGroup }: SettingScore,
  goal: BudgetGoal,
  { scenarios }: TuningRecording,
): boolean {
  return scenarios.some(({ linkGroupTimes = [] }, i) => {
    if (goal.unavoidable?.has(i)) return false;
    return linkGroupTimes.some(
      (time, group) =>
        byLinkGroup[i]![group]! > Math.max(MAX_CHANCE_FALSE_POSITIVES, (goal.perHour * time) / HOUR),
    );
  });
}

/** Fewer false positives than this can be chance, and show no cliff. A judgement call. */
const MIN_CLIFF_FALSE_POSITIVES = 5;

/** Whether shorter timeouts multiply the false positives of some scenario, and take them over the budget. */
export function fallsOffCliff(
  measurement: SettingMeasurement,
  goal: BudgetGoal,
  recording: TuningRecording,
): boolean {
  const allowed = listAllowedCounts(goal, recording);
  return measurement.scaled().falsePositives.some((counts, i) => {
    const unshortened = measurement.extent === 'complete' ? sum(measurement.falsePositives[i]!) : allowed[i]!;
    return sum(counts) > Math.max(MIN_CLIFF_FACTOR * unshortened, allowed[i]!, MIN_CLIFF_FALSE_POSITIVES);
  });
}

/**
 * A deadline *races* with a heartbeat that is due within this fraction of the timeout, as at a multiple of the
 * interval. A judgement call.
 */
const RACE_TIMEOUT_FRACTION = 0.01;

/** Whether a setting meets the budget only because heartbeats win the race with their deadline. */
function dependsOnRace(
  measurement: SettingMeasurement,
  goal: BudgetGoal,
  recording: TuningRecording,
): boolean {
  if (!goal.countsRacesAsLost || measurement.extent !== 'complete') return false;
  return !mayProveBudget(
    { ...measurement, ...measurement.scaled(1 - RACE_TIMEOUT_FRACTION) },
    goal,
    recording,
  );
}

/** A replay gives up on a slower setting after this many crashes, and this many standard errors. */
export const MIN_CRASHES_TO_GIVE_UP = 18;
const STANDARD_ERRORS_TO_GIVE_UP = 3;

/** Both settings face the same crashes, so the start of a replay is judged by a paired test. */
function isNoFaster({ detectionTimes, extent }: SettingMeasurement, best: SettingScore): boolean {
  const { length } = detectionTimes;
  const differences = detectionTimes.map((time, i) => time - MIN_GAIN_RATIO * best.detectionTimes[i]!);
  const mean = sum(differences) / length;
  if (extent === 'complete') return mean >= 0;
  if (extent === 'within a round' || length < MIN_CRASHES_TO_GIVE_UP) return false;
  const variance = sum(differences.map((difference) => (difference - mean) ** 2)) / (length - 1);
  return mean > STANDARD_ERRORS_TO_GIVE_UP * Math.sqrt(variance / length);
}

/** If a setting gains less than 2.5% and is still too fast, a slower one can gain next to nothing. */
const MIN_PROMISING_RATIO = 0.975;

function gainsLittle({ detectionTimes }: SettingScore, best: SettingScore): boolean {
  const { length } = detectionTimes;
  return (
    length >= MIN_CRASHES_TO_GIVE_UP &&
    sum(detectionTimes) > MIN_PROMISING_RATIO * sum(best.detectionTimes.slice(0, length))
  );
}

/** Returns the quantity that a goal minimises. */
export function computeGoalCost({ kind }: SearchGoal, score: SettingScore): number {
  return kind === 'budget' ? computeScoreMean(score) : countScoreFalsePositives(score);
}
