/**
 * Computes the Pareto front of detection time and false positives. All configurations of a trace have the
 * same observed time, so their false-positive counts can be compared directly.
 */

import { sumBy } from '../../base/stats/arrays.ts';
import type { ConfigurationReplayResult, TraceCurves } from './result.ts';

/** Which quantile of detection time to compare. */
export type ComparisonQuantile = 'p50' | 'p99';
export const COMPARISON_QUANTILES: readonly ComparisonQuantile[] = ['p50', 'p99'];

/**
 * Configurations that suspect live peers more than half of the time are left out of comparisons, because they
 * would appear to detect crashes before they happen.
 */
export const MIN_QUERY_ACCURACY = 0.5;

/** Detection times that agree in this many significant digits are a tie. */
const DETECTION_TIME_SIGNIFICANT_DIGITS = 4;

/** A configuration on the Pareto front, with the configurations that tie with it. */
export interface ParetoFrontStep {
  readonly point: ConfigurationReplayResult;
  readonly ties: readonly ConfigurationReplayResult[];
}

/** Returns the Pareto front, fastest first. Each step has fewer false positives than the step before it. */
export function computeReplayParetoFront(
  points: readonly ConfigurationReplayResult[],
  by: ComparisonQuantile,
): ParetoFrontStep[] {
  const placed = points
    .filter((point) => isEligibleForParetoFront(point, by))
    .map((point) => ({ point, time: getRoundedDetectionTime(point, by) }))
    .sort((a, b) => a.time - b.time || a.point.falsePositives - b.point.falsePositives);
  const steps: { point: ConfigurationReplayResult; time: number; ties: ConfigurationReplayResult[] }[] = [];
  for (const { point, time } of placed) {
    const last = steps.at(-1);
    if (!last || point.falsePositives < last.point.falsePositives) steps.push({ point, time, ties: [] });
    // The same configuration may be listed twice, and must not tie with itself.
    else if (
      time === last.time &&
      point.falsePositives === last.point.falsePositives &&
      [last.point, ...last.ties].every(({ spec }) => spec !== point.spec)
    )
      last.ties.push(point);
  }
  return steps.map(({ point, ties }) => ({ point, ties }));
}

/**
 * Whether `a` dominates `b`: it is no worse in detection time or false positives, and better in at least one.
 */
export function dominatesAtQuantile(
  a: ConfigurationReplayResult,
  b: ConfigurationReplayResult,
  by: ComparisonQuantile,
): boolean {
  const faster = getRoundedDetectionTime(b, by) - getRoundedDetectionTime(a, by);
  const fewer = b.falsePositives - a.falsePositives;
  return faster >= 0 && fewer >= 0 && faster + fewer > 0;
}

/**
 * Whether a configuration can be ranked. It cannot if it detects too few crashes or suspects most of the
 * time.
 */
export function isEligibleForParetoFront(point: ConfigurationReplayResult, by: ComparisonQuantile): boolean {
  const time = getRoundedDetectionTime(point, by);
  return time > 0 && time < Number.POSITIVE_INFINITY && point.accuracy >= MIN_QUERY_ACCURACY;
}

/**
 * Returns a quantile of detection time in ms, rounded for comparison. Infinity if crashes are not detected.
 */
export function getRoundedDetectionTime(
  { detection }: ConfigurationReplayResult,
  by: ComparisonQuantile,
): number {
  return roundForComparison(detection[by] ?? Number.POSITIVE_INFINITY);
}

function roundForComparison(ms: number): number {
  return Number(ms.toPrecision(DETECTION_TIME_SIGNIFICANT_DIGITS));
}

/**
 * Returns the Pareto-optimal configuration with the fewest false positives among those that detect crashes
 * within `limit` ms.
 */
export function findBestWithinDetectionTime(
  steps: readonly ParetoFrontStep[],
  by: ComparisonQuantile,
  limit: number,
): ParetoFrontStep | undefined {
  return steps.findLast(({ point }) => getRoundedDetectionTime(point, by) <= roundForComparison(limit));
}

// The Pareto fronts that reports show for a trace.

export interface TraceParetoFronts {
  readonly trace: TraceCurves;
  /** The Pareto front of each detector, in the order in which the user named the detectors. */
  readonly detectors: readonly DetectorParetoFront[];
  /** The Pareto front over all configurations, including the current configurations. */
  readonly frontier: Readonly<Record<ComparisonQuantile, readonly ParetoFrontStep[]>>;
  /**
   * The number of configurations that were left out because they detect too few crashes or suspect too much.
   */
  readonly leftOut: number;
}

interface DetectorParetoFront {
  readonly detector: string;
  /** A display name that is unique among the detectors. */
  readonly name: string;
  /** The number of configurations of this detector that were replayed. */
  readonly tried: number;
  readonly frontier: Readonly<Record<ComparisonQuantile, readonly ParetoFrontStep[]>>;
}

export function computeTraceParetoFronts(trace: TraceCurves): TraceParetoFronts {
  const tried = trace.curves.flatMap(({ points }) => points);
  const allPoints = [...trace.today, ...tried];
  const detectors = [...Map.groupBy(trace.curves, ({ detector }) => detector)].map(
    ([detector, curves]): DetectorParetoFront => ({
      detector,
      name: getDisplayName(curves[0]!, trace),
      tried: sumBy(curves, ({ points }) => points.length),
      frontier: computeFronts(allPoints.filter((point) => point.detector === detector)),
    }),
  );
  return {
    trace,
    detectors,
    frontier: computeFronts(allPoints),
    leftOut: tried.filter(
      (point) => !isEligibleForParetoFront(point, 'p50') || !isEligibleForParetoFront(point, 'p99'),
    ).length,
  };
}

function computeFronts(
  points: readonly ConfigurationReplayResult[],
): Record<ComparisonQuantile, readonly ParetoFrontStep[]> {
  return { p50: computeReplayParetoFront(points, 'p50'), p99: computeReplayParetoFront(points, 'p99') };
}

/**
 * Returns the detector's title, plus its id if another detector has the same title, as custom detectors can.
 */
function getDisplayName({ detector, title }: TraceCurves['curves'][number], { curves }: TraceCurves): string {
  const isUnique = curves.every((other) => other.title !== title || other.detector === detector);
  return isUnique ? title : `${title} (${detector})`;
}

// Detectors are compared at equal detection time, because their parameters are not comparable.

/**
 * Returns the best configuration of each detector that dominates the current one, sorted by false positives and
 * then by detection time.
 */
export function findAlternativesAtEqualSpeed(
  { detectors }: TraceParetoFronts,
  today: ConfigurationReplayResult,
  by: ComparisonQuantile,
): ParetoFrontStep[] {
  if (!isEligibleForParetoFront(today, by)) return [];
  const limit = getRoundedDetectionTime(today, by);
  return detectors
    .flatMap(({ frontier }) => findBestWithinDetectionTime(frontier[by], by, limit) ?? [])
    .filter(({ point }) => dominatesAtQuantile(point, today, by))
    .sort(
      (a, b) =>
        a.point.falsePositives - b.point.falsePositives ||
        getRoundedDetectionTime(a.point, by) - getRoundedDetectionTime(b.point, by),
    );
}

// The functions below select a few Pareto-optimal configurations for display.

/**
 * Selects at most `maxCount` configurations, evenly spaced along the Pareto front and including both ends.
 */
export function downsampleParetoFront(
  steps: readonly ParetoFrontStep[],
  by: ComparisonQuantile,
  maxCount: number,
): readonly ParetoFrontStep[] {
  if (steps.length <= maxCount) return steps;
  const along = positionAlongFront(steps, by);
  let tooSmallGap = 0;
  let wideEnoughGap = 1;
  for (let i = 0; i < BISECTION_STEPS; i++) {
    const gap = (tooSmallGap + wideEnoughGap) / 2;
    if (selectSpacedIndexes(along, gap).length > maxCount) tooSmallGap = gap;
    else wideEnoughGap = gap;
  }
  return selectSpacedIndexes(along, wideEnoughGap).map((i) => steps[i]!);
}

const BISECTION_STEPS = 30;

/** Returns the indexes of positions that are at least `gap` apart, including both ends. */
function selectSpacedIndexes(positionAlongFront: readonly number[], gap: number): number[] {
  const kept = [0];
  const last = positionAlongFront.length - 1;
  for (let i = 1; i < last; i++) {
    if (
      positionAlongFront[i]! - positionAlongFront[kept.at(-1)!]! >= gap &&
      positionAlongFront[last]! - positionAlongFront[i]! >= gap
    )
      kept.push(i);
  }
  return [...kept, last];
}

/** The value at which zero false positives are placed on a logarithmic axis. */
const ZERO_POSITION = 0.5;

/** Returns the position of each step along the Pareto front, from 0 to 1, as drawn on logarithmic axes. */
function positionAlongFront(steps: readonly ParetoFrontStep[], by: ComparisonQuantile): number[] {
  const at = steps.map(({ point }) => [
    Math.log(getRoundedDetectionTime(point, by)),
    Math.log(point.falsePositives || ZERO_POSITION),
  ]);
  const first = at[0]!;
  const last = at.at(-1)!;
  const fraction = (from: number[], to: number[], axis: 0 | 1): number =>
    Math.abs(to[axis]! - from[axis]!) / (Math.abs(last[axis]! - first[axis]!) || 1);
  let along = 0;
  const sums = at.map((here, i) => {
    const before = at[i - 1] ?? here;
    along += fraction(before, here, 0) + fraction(before, here, 1);
    return along;
  });
  return sums.map((sum) => sum / (along || 1));
}
