/** Turns the targets on a recording into the goals of the search, which proposes a shape and a margin by close calls. */

import { sum } from '../../../base/stats/arrays.ts';
import { HOUR } from '../../../base/util/units.ts';
import { TIE_RATIO } from '../../scoring/conclusions/choice.ts';
import { type DetectorParams, type SettingCurve, toSingleSetting } from '../../scoring/margins/ranges.ts';
import { countTuningCrashes, type TuningRecording } from '../../scoring/margins/recording.ts';
import {
  countScoreFalsePositives,
  estimateRateFromBlockCounts,
  isRateBelow,
} from '../../scoring/margins/score.ts';
import { findMiddleBlock, type ReplayInput, stretchSilences } from '../replay-input.ts';
import { SILENCE_MARGIN } from '../silence-margin.ts';
import {
  computeTimeToProve,
  isDetectionTimeTarget,
  TARGET_MARGIN_RATIO,
  type TuneTarget,
} from '../targets.ts';
import { DecisiveGaps } from './excerpts.ts';
import {
  type BudgetGoal,
  createCriteria,
  listAllowedCounts,
  MIN_MARGIN_CI_HALF_WIDTHS,
  type SearchGoal,
  type SettingCriteria,
  type SettingMeasurement,
} from './goals.ts';
import type { FitLimit } from './limits.ts';
import { searchWithShortcuts } from './program-search.ts';
import type { MeasuredSetting } from './replayer.ts';
import { findBestScreened } from './screening.ts';
import { searchBestSetting } from './search.ts';
import { moveToRecording, type SearchSpace } from './space.ts';
import { findCliffDistance } from './surroundings.ts';
import { fitMargin, searchInTwoStages } from './trace-search.ts';

export interface RecordingGoal {
  readonly targets: readonly TuneTarget[];
  /** A fit minimises the mean detection time. So does `tune`, unless a target limits that. */
  readonly minimises: 'detection time' | 'false positives';
  /** Set if the answer has the distance from a cliff, which takes further replays. */
  readonly measuresCliff?: true;
}

export interface Proposal {
  readonly params: DetectorParams;
  readonly cliffDistance: number | null;
}

/** A guess survives gaps that are this many times as long as the recorded ones. A judgement call. */
const GUESS_SILENCE_FACTOR = 2;
/** Under a limit on detection time, shapes are compared on about this many heartbeats. It limits CPU time. */
const SHAPE_HEARTBEATS = 10_000;

/**
 * Returns the best shape on the selection data. Returns undefined to keep the untuned one, which the whole
 * recording can prove even if one half could not.
 */
export async function chooseShape(
  whole: SearchSpace,
  selection: TuningRecording,
  { targets, minimises }: RecordingGoal,
): Promise<DetectorParams | undefined> {
  if (!canProve(targets, selection) || countTuningCrashes(selection) === 0) return undefined;
  const budget = findBudgetGoal(targets);
  const limit = minimises === 'false positives' && findDetectionGoal(targets);
  const found = await searchWithShortcuts(moveToRecording(whole, selection), async (space) => {
    if (limit) return searchInTwoStages(space, SHAPE_HEARTBEATS, limit, space.ranges.start);
    return budget && searchFasterShape(space, { ...budget, limits: listDetectionLimits(targets, selection) });
  });
  return found?.params;
}

/** A tuned shape needs more proof than the untuned one, so it must be faster by more than a tie. */
function searchFasterShape(unscreened: SearchSpace, goal: BudgetGoal): Promise<MeasuredSetting | undefined> {
  const space = withScreening(unscreened, goal);
  const { ranges, replayer } = space;
  const criteria = createCriteria(goal, replayer.recording, undefined);
  const score = findBestScreened(space, ranges.curveOf(ranges.start), criteria)?.score;
  const rival = score && { ...score, detectionTimes: score.detectionTimes.map((time) => time / TIE_RATIO) };
  return searchBestSetting(space, goal, { rival });
}

/** Returns undefined if the close calls cannot judge the targets, or no setting meets them. */
export function proposeMargin(
  space: SearchSpace,
  curve: SettingCurve,
  input: ReplayInput,
  {
    targets,
    minimises,
    measuresCliff,
    needsSecondHalf,
  }: RecordingGoal & { readonly needsSecondHalf: boolean },
): Proposal | undefined {
  const { recording } = space.replayer;
  const isProvable = canProve(targets, recording);
  const longerGaps = stretchSilences(input, isProvable ? SILENCE_MARGIN : GUESS_SILENCE_FACTOR).longerGaps!;
  const countIfLonger = (measurement: SettingMeasurement): number =>
    countScoreFalsePositives(measurement.withLongerGaps());
  const limit = minimises === 'false positives' && findDetectionGoal(targets);
  if (limit) {
    // Under a limit on detection time, speed is not worth a false positive.
    const slowest = fitMargin(space, limit, curve);
    if (!slowest) return undefined;
    let fewest = 0;
    const criteria = { prefers: 'faster', cliffScale: 1, longerGaps, isTooSlow: () => false } as const;
    space.replayer.findBest(toSingleSetting(slowest.params), {
      ...criteria,
      isTooFast: (measurement) => {
        fewest = countIfLonger(measurement);
        return false;
      },
    });
    const isTooFast = (measurement: SettingMeasurement): boolean =>
      measurement.hasPersistentSuspicion || countIfLonger(measurement) > fewest;
    const { params } = space.replayer.findBest(curve, { ...criteria, isTooFast }, slowest.params) ?? slowest;
    return { params, cliffDistance: null };
  }
  const budget = findBudgetGoal(targets);
  if (!budget) return undefined;
  const ofFit = createCriteria(budget, recording, undefined);
  const criteria: SettingCriteria = {
    ...ofFit,
    longerGaps,
    isTestedFromSlowest: true,
    isTooFast: (measurement) =>
      ofFit.isTooFast(measurement) ||
      (isProvable
        ? isOverBudgetInEitherHalf(measurement, budget, recording, needsSecondHalf)
        : countIfLonger(measurement) > 0),
  };
  const screening = withScreening(space, budget);
  const best = findBestScreened(screening, curve, criteria);
  if (!best) return undefined;
  return {
    params: best.params,
    cliffDistance: measuresCliff ? findCliffDistance(screening, budget, best) : null,
  };
}

/** Whether a half is over the budget with longer gaps, or the second does not prove it although it must. */
function isOverBudgetInEitherHalf(
  measurement: SettingMeasurement,
  { perHour }: BudgetGoal,
  { scenarios }: TuningRecording,
  needsSecondHalf: boolean,
): boolean {
  const { observedTime } = scenarios[0]!;
  const middle = findMiddleBlock(observedTime);
  const ifLonger = measurement.withLongerGaps().falsePositives[0]!;
  const isOver = (from: number, to?: number): boolean =>
    sum(ifLonger.slice(from, to)) > (perHour * sum(observedTime.slice(from, to))) / HOUR;
  if (isOver(0, middle) || isOver(middle)) return true;
  if (!needsSecondHalf || measurement.extent !== 'complete') return false;
  const second = { observedTime: observedTime.slice(middle), maxPairsPerFault: 1 };
  const rate = estimateRateFromBlockCounts(measurement.falsePositives[0]!.slice(middle), second);
  return !isRateBelow(rate, perHour, MIN_MARGIN_CI_HALF_WIDTHS);
}

function canProve(targets: readonly TuneTarget[], { scenarios }: TuningRecording): boolean {
  return sum(scenarios[0]!.observedTime) >= computeTimeToProve(targets);
}

function withScreening(space: SearchSpace, budget: BudgetGoal): SearchSpace {
  const { recording } = space.replayer;
  return { ...space, gaps: new DecisiveGaps(recording, listAllowedCounts(budget, recording)) };
}

/** A recording cannot be made longer, so a reserve below the budget would only lead to a much slower setting. */
function findBudgetGoal(targets: readonly TuneTarget[]): BudgetGoal | undefined {
  const limits = targets.flatMap(({ metric, value }) => (metric === 'false_positive_rate' ? value : []));
  if (limits.length === 0) return undefined;
  const perHour = Math.min(...limits);
  return { kind: 'budget', perHour, halfWidths: MIN_MARGIN_CI_HALF_WIDTHS, countsRacesAsLost: true };
}

/** The median stands in for the mean, because the exact replay corrects the margin. */
function findDetectionGoal(targets: readonly TuneTarget[]): SearchGoal | undefined {
  const [strictest] = targets.filter(isDetectionTimeTarget).sort((a, b) => a.value - b.value);
  if (!strictest) return undefined;
  const { aggregate, value } = strictest;
  const quantile = typeof aggregate === 'object' ? aggregate.quantile : 0.5;
  return { kind: 'detection limit', quantile, limit: value / TARGET_MARGIN_RATIO };
}

function listDetectionLimits(targets: readonly TuneTarget[], recording: TuningRecording): FitLimit[] {
  const crashes = Array.from({ length: countTuningCrashes(recording) }, (_, i) => i);
  return targets.filter(isDetectionTimeTarget).map(({ aggregate = 'avg', value, text }) => ({
    kind: 'detection time',
    aggregate,
    limit: value,
    condition: text,
    scenario: 0,
    span: { from: 0, until: Number.POSITIVE_INFINITY },
    exposure: recording.scenarios[0]!,
    crashes,
    isOfRankedCrashes: true,
  }));
}
