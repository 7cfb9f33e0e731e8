/** Adds up the trade-off curves of a group's scenarios, as `summary.ts` does for their rows. */

import type { Ms } from '../../../base/model/cluster.ts';
import type {
  MarginCurvePoint,
  MeasuredMarginCurve,
  NoCurveReason,
  WorstLinkGroup,
} from '../../../base/result/curves.ts';
import { findMax, findMin, partitionPoint, sumBy } from '../../../base/stats/arrays.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { computeHourlyRate } from '../../../base/stats/mistakes.ts';
import { poolFalsePositiveRates } from '../aggregation/pooled-rate.ts';
import { resolveFalsePositiveBudget } from '../totals/budget.ts';
import { isLinkGroupOverLimit } from '../totals/link-groups.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../totals/summary.ts';

/** A detector's trade-off between detection time and false positives, over all scenarios of a group. */
export interface PooledCurve {
  /** The configurations that share the curve. They differ only in `param`. */
  readonly configurations: readonly ConfigurationSummary[];
  /** The parameter that is varied. */
  readonly param: string;
  /** The points of the curve, in ascending order of mean detection time. */
  readonly points: readonly PooledCurvePoint[];
}

/** One setting on a pooled curve, with its mean detection time and false-positive rate. */
export interface PooledCurvePoint {
  /** The value of the margin, such as `420ms`. */
  readonly value: string;
  readonly mean: Ms;
  readonly perHour: Estimate;
  /** The highest lower confidence bound on the false-positive rate in any single scenario. */
  readonly worstProven: number;
  /** The worst group of links in any scenario. */
  readonly worstLinks?: WorstLinkGroup | undefined;
}

type Configurations = Pick<ScenarioGroup, 'configurations'>;

/**
 * Returns the trade-off curves that every scenario of a group has measured, each pooled over those scenarios.
 */
export const poolCurves: (group: Configurations) => readonly PooledCurve[] = memoizeWeak(
  ({ configurations }) =>
    configurations.flatMap((configuration): PooledCurve | [] => {
      const { label, rows } = configuration;
      const parts = rows.map(({ scenario }) => scenario.curves?.find((curve) => curve.rows.includes(label)));
      if (!parts.every((part) => part?.kind === 'measured')) return [];
      const sharing = configurations.filter((other) => parts[0]!.rows.includes(other.label));
      if (sharing[0] !== configuration) return [];
      const replaysTrace = rows.some(({ row }) => row.figures.replaysTrace);
      const points = poolPoints(parts, replaysTrace).sort((a, b) => a.mean - b.mean);
      return points.length > 1 ? { configurations: sharing, param: parts[0]!.param, points } : [];
    }),
);

/** Returns the configurations of a simulated run that have no curve, with the reason. */
export function listMissingCurves(group: Configurations): { name: string; reason: NoCurveReason }[] {
  const drawn = poolCurves(group).flatMap(({ configurations }) => configurations);
  return group.configurations.flatMap((configuration) => {
    const { label, name, rows, mean } = configuration;
    const own = rows.flatMap(
      ({ scenario }) => scenario.curves?.find((curve) => curve.rows.includes(label)) ?? [],
    );
    if (own.length === 0 || mean === null || drawn.includes(configuration)) return [];
    return { name, reason: own.find((curve) => curve.kind === 'none')?.reason ?? 'too few points' };
  });
}

/**
 * Returns the least link-time behind any trade-off curve that was measured on only part of a long run, or
 * undefined if all cover the whole run.
 */
export function findShortestPartialCurveObservation(group: Configurations): Ms | undefined {
  const times = poolCurves(group).flatMap(({ configurations: [first] }) => {
    const parts = first!.rows.flatMap(({ scenario }) => scenario.curves ?? []);
    const own = parts.filter((part) => part.rows.includes(first!.label));
    const time = sumBy(own, (part) => (part.kind === 'measured' ? part.observedTime : 0));
    return time > 0 && time < 0.99 * first!.observedTime ? time : [];
  });
  return times.length > 0 ? findMin(times) : undefined;
}

function poolPoints(curves: readonly MeasuredMarginCurve[], replaysTrace: boolean): PooledCurvePoint[] {
  const crashes = sumBy(curves, (curve) => curve.crashes);
  if (crashes === 0 || curves.some(({ points }) => points.length < 2)) return [];
  const first = findMax(curves.map(({ points }) => points[0]!.margin));
  // Only curves that still have false positives at their last point limit the pooled range. A curve that ends
  // without any would have none at larger margins either.
  const ends = curves.map(({ points }) => points.at(-1)!).filter(({ falsePositives }) => falsePositives > 0);
  const last = findMin(ends.map(({ margin }) => margin));
  const sparse = curves.filter(({ density }) => density === 'sparse');
  const all = (sparse.length > 0 ? sparse : curves)
    .flatMap(({ points }) => points)
    .filter(({ margin }) => first <= margin && margin <= last);
  const valueByMargin = new Map(all.map(({ margin, value }) => [margin, value]));
  return [...valueByMargin].map(([margin, value]) => {
    const parts = curves.map((curve) => ({ ...curve, ...interpolate(curve.points, margin) }));
    const rates = parts.map(({ falsePositives, observedTime, low, high }) => ({
      falsePositives,
      observedTime,
      perHour: { value: computeHourlyRate(falsePositives, observedTime), low, high },
      ...(replaysTrace && { replaysTrace: true as const }),
    }));
    return {
      value,
      mean: sumBy(parts, (part) => part.crashes * (part.mean ?? 0)) / crashes,
      perHour: poolFalsePositiveRates(rates),
      worstProven: findMax(parts.map(({ low }) => low ?? 0)),
      worstLinks: parts.flatMap(({ worstLinks }) => worstLinks ?? []).sort((a, b) => b.low - a.low)[0],
    };
  });
}

/**
 * Estimates a curve's point at a margin. The false positives are those of the last point up to that margin,
 * and the mean detection time is interpolated linearly.
 */
function interpolate(points: readonly MarginCurvePoint[], margin: number): MarginCurvePoint {
  const index = partitionPoint(points.length, (i) => points[i]!.margin <= margin) - 1;
  const point = points[index]!;
  const other = points[index + 1] ?? points[index - 1]!;
  if (point.margin === margin || point.mean === null || other.mean === null) return point;
  const slope = (other.mean - point.mean) / (other.margin - point.margin);
  return { ...point, mean: point.mean + slope * (margin - point.margin) };
}

/** A curve with its fastest point that is proven to be within the budget. */
export interface CurveAtBudget {
  readonly curve: PooledCurve;
  readonly point: PooledCurvePoint;
}

/**
 * Returns each curve of a group with its fastest point within the budget, the fastest first. A curve without
 * such a point is left out.
 * @param scope whether the budget must also hold on the worst group of links
 */
export function listCurvesAtBudget(group: ScenarioGroup, scope: 'average' | 'all links'): CurveAtBudget[] {
  const budget = resolveFalsePositiveBudget(group);
  return poolCurves(group)
    .flatMap((curve) => {
      const point = curve.points.find(
        ({ perHour, worstProven, worstLinks }) =>
          (perHour.high ?? Infinity) <= budget &&
          worstProven <= budget &&
          !(scope === 'all links' && worstLinks && isLinkGroupOverLimit(worstLinks, budget)),
      );
      return point ? { curve, point } : [];
    })
    .sort((a, b) => a.point.mean - b.point.mean);
}
