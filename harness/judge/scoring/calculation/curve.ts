/**
 * Extends the measured trade-off curve of a fixed timeout by calculation, down to false-positive rates that
 * are too low to count.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { CalculatedCurvePoint, MarginCurve } from '../../../base/result/curves.ts';
import type { Row } from '../../../base/result/row.ts';
import { resolvePlannedBudget } from '../totals/budget.ts';
import { prepareRateCalculation } from './coverage.ts';
import { calculateFixedRate, findShortestSufficientTimeout } from './fixed-rate.ts';
import type { LinkModel } from './link-model.ts';

/** A calculated curve ends where its false-positive rate falls to this fraction of the budget. */
const END_BUDGET_FRACTION = 1e-3;
/**
 * The fewest false positives of a measured point from which the calculation continues. Fewer are mostly
 * noise.
 */
const MIN_SOLID_COUNT = 10;
/** The number of calculated points of a curve, which show about ten of its steps. */
const POINTS = 64;

/**
 * Adds calculated points to the measured curve of a fixed timeout. Returns the curve unchanged unless the
 * counted false positives of all its rows agree with their calculated rates.
 */
export function continueCurveByCalculation(
  curve: MarginCurve,
  planned: PlannedScenario,
  rows: readonly Row[],
): MarginCurve {
  const own = rows.filter(({ label }) => curve.rows.includes(label));
  if (curve.kind !== 'measured' || !own.every(({ calculated }) => calculated?.kind === 'consistent'))
    return curve;
  const candidate = planned.candidates.find(({ label }) => label === curve.rows[0])!;
  // Only the margin of this detector is its timeout.
  if (candidate.detector !== 'fixed' || candidate.file !== undefined) return curve;
  const coverage = prepareRateCalculation(planned, candidate);
  const start =
    curve.points.findLast(({ falsePositives }) => falsePositives >= MIN_SOLID_COUNT) ?? curve.points[0];
  if (coverage.kind === 'uncovered' || !start || start.margin >= coverage.link.maxTimeout) return curve;
  const { link } = coverage;
  const floor = END_BUDGET_FRACTION * resolvePlannedBudget([planned]);
  const end = findShortestSufficientTimeout(
    link,
    start.margin,
    (timeout) => calculateFixedRate(link, timeout).high < floor,
  );
  return {
    ...curve,
    calculated: buildCurveVertices(link, start.margin, Math.min(end ?? Infinity, link.maxTimeout), floor),
  };
}

/**
 * Calculates the points of a curve between two timeouts. Each new point goes between the two neighbours that
 * span the largest area on a logarithmic chart.
 */
function buildCurveVertices(link: LinkModel, from: Ms, until: Ms, floor: number): CalculatedCurvePoint[] {
  const calculatePoint = (timeout: Ms): CalculatedCurvePoint => ({
    timeout,
    ...calculateFixedRate(link, timeout),
  });
  const measureArea = (a: CalculatedCurvePoint, b: CalculatedCurvePoint): number =>
    (b.timeout - a.timeout - 1) * Math.log(Math.max(floor, a.high) / Math.max(floor, b.high));
  const points = [from, until].map((timeout) => calculatePoint(Math.floor(timeout)));
  while (points.length < POINTS) {
    const areas = points.slice(1).map((point, i) => measureArea(points[i]!, point));
    const i = areas.indexOf(Math.max(...areas));
    if (areas[i]! <= 0) break;
    points.splice(i + 1, 0, calculatePoint(Math.round((points[i]!.timeout + points[i + 1]!.timeout) / 2)));
  }
  return points;
}
