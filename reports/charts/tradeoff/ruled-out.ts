/** Fades and explains the parts of curves that are below the budget line, but that the judge has ruled out. */

import type { FitConstraint } from '../../../harness/base/fit.ts';
import { unique } from '../../../harness/base/stats/arrays.ts';
import { formatRateUnitName } from '../../../harness/base/util/rate.ts';
import { listRuledOutRanges, type RuledOutRange } from '../../../harness/judge/scoring/curves/constraints.ts';
import { poolCurves } from '../../../harness/judge/scoring/curves/pool.ts';
import { resolveFalsePositiveBudget } from '../../../harness/judge/scoring/totals/budget.ts';
import type { ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { formatRateValue } from '../../wording/quantities.ts';
import { formatAbbreviatedList } from '../../wording/text.ts';
import { type BoundingBox, clipPolyline, type Point2D } from '../geometry.ts';
import { type PlotFrame, toPixelPosition } from './frame.ts';
import { findCurveName } from './lines.ts';
import type { FalsePositiveBudgetView, RuledOutPart } from './model.ts';

const REASONS: Readonly<Record<FitConstraint, string>> = {
  budget: 'not proven within the budget while tuning',
  'milder networks': 'over the budget on a milder network',
  'group of links': 'over the budget on the worst links',
  cliff: 'beside a cliff',
  thresholds: 'violates a threshold',
  'tolerated pause': 'too short a tolerated pause',
  'persistent suspicion': 'keeps a live peer suspected',
};

export const RULED_OUT_OPACITY = 0.3;

export function listRuledOutParts(group: ScenarioGroup): RuledOutPart[] {
  return poolCurves(group).flatMap((pooled) =>
    listRuledOutRanges(pooled, group).map((range) => ({
      curve: findCurveName(pooled.configurations[0]!, group),
      from: range.from / 1000,
      until: range.until / 1000,
      reason: REASONS[range.constraint],
      verdict: describeVerdict(range, group),
    })),
  );
}

/** Names the trials that decided, because the rate beside the verdict is always that of the ranking's trials. */
function describeVerdict(range: RuledOutRange, group: ScenarioGroup): string {
  const formatRate = (perHour: number): string =>
    `${formatRateValue(perHour, group.rateUnit)} per ${formatRateUnitName(group.rateUnit)}`;
  if (range.trials === 'curve')
    return `Ruled out by these trials: at least ${formatRate(range.provenRate)} on its worst links`;
  const reason =
    range.constraint === 'group of links'
      ? `its worst links had over ${formatRate(resolveFalsePositiveBudget(group))} there`
      : REASONS[range.constraint];
  return `Ruled out by the separate tuning trials: ${reason}. The figures above are from other trials`;
}

/** Returns the legend entry of the faded lines, if there are any. Several reasons name their curves. */
export function describeRuledOutParts(parts: readonly RuledOutPart[]): string[] {
  const byReason = Map.groupBy(parts, ({ reason }) => reason);
  const reasons = [...byReason].map(([reason, own]) => {
    const curves = formatAbbreviatedList(unique(own.map(({ curve }) => curve)));
    return `${reason}${byReason.size > 1 ? ` (${curves})` : ''}`;
  });
  return reasons.length === 0 ? [] : [`faded, ruled out: ${reasons.join('; ')}`];
}

/** The area of a chart in which a curve is ruled out, in pixels. */
export interface RuledOutArea extends BoundingBox {
  readonly verdict: string;
}

/** Returns the areas of one curve, from left to right. */
export function listRuledOutAreas(
  curve: string,
  { ruledOut = [], budget = 0 }: FalsePositiveBudgetView,
  frame: PlotFrame,
): RuledOutArea[] {
  return ruledOut
    .filter((part) => part.curve === curve)
    .map(({ from, until, verdict }) => {
      const { x: left, y: top } = toPixelPosition(frame, from, budget);
      return { left, right: toPixelPosition(frame, until, budget).x, top, bottom: Infinity, verdict };
    });
}

/** Splits a line into its parts inside and outside the areas. */
export function splitAtRuledOutAreas(
  path: readonly Point2D[],
  areas: readonly RuledOutArea[],
): { inside: Point2D[][]; outside: Point2D[][] } {
  const clip = (line: readonly Point2D[], box: Partial<BoundingBox>): Point2D[][] =>
    clipPolyline(line, { left: -Infinity, right: Infinity, top: -Infinity, bottom: Infinity, ...box });
  let outside = [[...path]];
  for (const { left, right, top } of areas)
    outside = outside.flatMap((line) => [
      ...clip(line, { right: left }),
      ...clip(line, { left, right, bottom: top }),
      ...clip(line, { left: right }),
    ]);
  return { inside: areas.flatMap((area) => clipPolyline(path, area)), outside };
}
