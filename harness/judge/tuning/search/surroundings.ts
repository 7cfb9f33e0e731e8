/** Measures what happens around a fitted setting: how far its cliff is, and its trade-off curve. */
import type { FitCurvePoint, FitSurroundings } from '../../../base/fit.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import { formatDetectorParamValues } from '../grid.ts';
import { type BudgetGoal, fallsOffCliff, listAllowedCounts, type SettingCriteria } from './goals.ts';
import { toSingleSetting } from './ranges.ts';
import { takeLeadingRounds } from './recording.ts';
import type { MeasuredSetting } from './replayer.ts';
import { computeScoreMean, countScoreFalsePositives, estimatePooledRate, toFitRate } from './score.ts';
import { findBestScreened } from './screening.ts';
import type { SearchSpace } from './space.ts';

export function measureSurroundings(
  space: SearchSpace,
  goal: BudgetGoal,
  fitted: MeasuredSetting,
): FitSurroundings {
  return { cliffDistance: findCliffDistance(space, goal, fitted), curve: traceCurve(space, goal, fitted) };
}

const CLIFF_DISTANCES = [0.03, 0.04, 0.05, 0.06, 0.08, 0.1, 0.12, 0.15, 0.2, 0.25, 0.3, 0.4, 0.5];

function findCliffDistance(space: SearchSpace, goal: BudgetGoal, { params }: MeasuredSetting): number | null {
  const isSafe = (distance: number): boolean =>
    findBestScreened(space, toSingleSetting(params), {
      prefers: 'faster',
      cliffScale: 1 - distance,
      isTooFast: (measurement) => fallsOffCliff(measurement, goal, space.replayer.recording),
      isTooSlow: () => false,
    }) !== undefined;
  // Try the largest distance first. A replay ends early at a cliff, so only the first safe one is expensive.
  return CLIFF_DISTANCES[CLIFF_DISTANCES.findLastIndex(isSafe) + 1] ?? null;
}

/** A curve has a point at about each of these multiples of the fitted mean detection time. */
const CURVE_TIME_FACTORS = [0.55, 0.7, 0.85, 0.94, 1.12];
/** A curve ends at this multiple of the budget, which bounds the memory of its replays. */
const MAX_CURVE_BUDGETS = 300;
/** The reported trade-off curve decides nothing, so it is measured only on the start of a long recording. */
const MAX_CURVE_HEARTBEATS = 5_000_000;

function traceCurve(space: SearchSpace, goal: BudgetGoal, fitted: MeasuredSetting): FitCurvePoint[] {
  const { ranges, definition } = space;
  const recording = takeLeadingRounds(space.replayer.recording, MAX_CURVE_HEARTBEATS);
  const replayer = space.replayer.withRecording(recording);
  const curve = ranges.curveOf(fitted.params);
  const { param } = curve;
  if (param === undefined) return [];
  const maxFalsePositives = MAX_CURVE_BUDGETS * Math.max(1, sum(listAllowedCounts(goal, recording)));
  const drawable: SettingCriteria = {
    prefers: 'faster',
    cliffScale: 1,
    isTooFast: (score) => score.hasPersistentSuspicion || countScoreFalsePositives(score) > maxFalsePositives,
    isTooSlow: ({ detectionTimes }) => detectionTimes.includes(Infinity),
  };
  // The first crashes are enough to place the points.
  const sample = replayer.ofFirstCrashes();
  const sampled = sample.measure(fitted.params, drawable);
  if (!sampled) return [];
  const points = CURVE_TIME_FACTORS.flatMap((factor): FitCurvePoint[] => {
    const limit = factor * computeScoreMean(sampled);
    const { params } =
      sample.findBest(
        curve,
        {
          ...drawable,
          prefers: 'slower',
          isTooSlow: (score) => score.extent === 'complete' && computeScoreMean(score) > limit,
        },
        fitted.params,
      ) ?? fitted;
    // Under `maxTimeout`, no margin may be slow enough.
    const isNew = ![fitted.params[param], curve.at(curve.length - 1)[param]].includes(params[param]);
    const score = isNew && replayer.measure(params, drawable);
    if (!score) return [];
    const margin = `${param}=${formatDetectorParamValues(definition, params)[param]}`;
    return [
      {
        margin,
        mean: roundToMicroseconds(computeScoreMean(score)),
        perHour: toFitRate(estimatePooledRate(score, recording)),
      },
    ];
  });
  return points.filter(({ margin }, i) => margin !== points[i - 1]?.margin);
}
