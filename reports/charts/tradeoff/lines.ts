/**
 * Decides which configurations share a curve in a chart, and builds each curve's line from its measured
 * settings.
 */

import { isConnectionSweep } from '../../../harness/base/result/subject.ts';
import { unique } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { formatRateUnitName, type RateScale } from '../../../harness/base/util/rate.ts';
import { splitLabelIntoNameAndParams } from '../../../harness/candidates/loading/label.ts';
import { isSameStep } from '../../../harness/judge/scoring/curves/points.ts';
import {
  type PooledCurve,
  type PooledCurvePoint,
  poolCurves,
} from '../../../harness/judge/scoring/curves/pool.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { convertHourlyEstimate, formatRateWithConfidenceInterval } from '../../wording/quantities.ts';
import { listCalculatedCurvePoints } from './calculated-line.ts';
import type { LineVertex, MeasuredLine, TradeoffPoint } from './model.ts';

/**
 * Returns the name of the curve that a configuration belongs to. If a run sweeps parameters of both a
 * protocol and its detector, each value of the protocol's parameters gets a curve, such as `push+fixed
 * interval=50ms`.
 */
export function findCurveName(configuration: ConfigurationSummary, group: ScenarioGroup): string {
  const { configurations } = group;
  const { name, params } = splitLabelIntoNameAndParams(configuration);
  if (configuration.rows[0]!.scenario.fit) return configuration.name;
  const measured = poolCurves(group).find((curve) => curve.configurations.includes(configuration));
  if (measured) return nameMeasuredCurve(measured, group);
  if (configuration.traffic?.per !== 'node') return name;
  const sameSubject = configurations.filter((other) => splitLabelIntoNameAndParams(other).name === name);
  // Configurations with the same protocol parameters send the same messages, so equal traffic identifies
  // them. The traffic of a connection also depends on its reconnects, so its interval decides.
  const isSweep = isConnectionSweep(group);
  const sameTraffic = sameSubject.filter(({ traffic, interval }) =>
    isSweep ? interval === configuration.interval : traffic?.wireBytes === configuration.traffic?.wireBytes,
  );
  if (sameTraffic.length < 2) return name;
  const isInAll = (param: string, configurations: readonly ConfigurationSummary[]): boolean =>
    configurations.every((other) => splitLabelIntoNameAndParams(other).params.includes(param));
  return [
    name,
    ...params.filter((param) => isInAll(param, sameTraffic) && !isInAll(param, sameSubject)),
  ].join(' ');
}

/**
 * Names a curve by its detector, plus the parameter values that tell it from that detector's other curves.
 */
function nameMeasuredCurve(curve: PooledCurve, group: ScenarioGroup): string {
  const describe = ({ configurations, param }: PooledCurve): { name: string; shape: string[] } => {
    const { name, params } = splitLabelIntoNameAndParams(configurations[0]!);
    return { name, shape: params.filter((written) => !written.startsWith(`${param}=`)) };
  };
  const { name, shape } = describe(curve);
  const siblings = poolCurves(group)
    .map(describe)
    .filter((other) => other.name === name);
  return [name, ...shape.filter((written) => siblings.some((other) => !other.shape.includes(written)))].join(
    ' ',
  );
}

/**
 * Builds the line of each measured curve, through its counted and then its calculated false-positive rates.
 */
export function buildMeasuredLines(group: ScenarioGroup, points: readonly TradeoffPoint[]): MeasuredLine[] {
  const { rateUnit } = group;
  return poolCurves(group).map((pooled) => {
    const { configurations } = pooled;
    const calculated = listCalculatedCurvePoints(pooled);
    const counted = pooled.points.filter(({ mean }) => mean < (calculated[0]?.mean ?? Infinity));
    const own = points.filter(({ id }) => configurations.some(({ label }) => label === id));
    const { curve } = own[0]!;
    const isFitted = configurations[0]!.rows[0]!.scenario.fit !== undefined;
    const corners = [...counted, ...calculated].map((point, i, all) => {
      const next = all[i + 1];
      // A setting that is ruled out must not share its tooltip with the fitted one after it.
      const endsAtFitted = isFitted && own.some(({ x }) => isBetween(1000 * (x.value ?? 0), point, next));
      const startsStep = next !== undefined && isSameStep(point.perHour.value ?? 0, next.perHour.value ?? 0);
      const last = startsStep && !endsAtFitted ? next : point;
      return { ...buildVertex(`${curve} ${pooled.param}`, point, last, rateUnit), startsStep };
    });
    if (calculated.length > 0) return { curve, corners };
    const led = own.reduce(leadThroughPoint, corners);
    // With a budget per cluster, drop the vertices without false positives. A line down to 0 would seem to
    // cross that budget, although no counted rate comes near it.
    return { curve, corners: typeof rateUnit === 'string' ? led : led.filter(({ y }) => y.value) };
  });
}

type Setting = Pick<PooledCurvePoint, 'value' | 'mean' | 'perHour'>;

const SAME_TIME_FRACTION = 0.002;

function isBetween(time: number, point: Setting, next: Setting | undefined): boolean {
  return next !== undefined && point.mean < time && time <= (1 + SAME_TIME_FRACTION) * next.mean;
}

/**
 * @param label the curve and its parameter, as in `fixed timeout`
 * @param last the last setting that the tooltip covers
 */
function buildVertex(
  label: string,
  { value, mean, perHour }: Setting,
  last: Setting,
  rateUnit: RateScale,
): LineVertex {
  const settings = unique([value, last.value]).join(' to ');
  const times = unique([mean, last.mean].map((time) => formatMeasuredSeconds(time)));
  const rate = `${formatRateWithConfidenceInterval(perHour, rateUnit)} per ${formatRateUnitName(rateUnit)}`;
  return {
    x: mean / 1000,
    y: convertHourlyEstimate(perHour, rateUnit),
    description: `${label}=${settings}: mean detection ${times.join(' to ')}; false positives ${rate}`,
  };
}

/**
 * Adds a configuration's point to the vertices of its line, which could otherwise miss the point: the curve
 * of a long run rests on its first trials only, and some detectors are measured at only a few settings.
 */
function leadThroughPoint(
  corners: LineVertex[],
  { x, y, isOffCurve, description }: TradeoffPoint,
): LineVertex[] {
  const time = x.value;
  if (time === null || isOffCurve) return corners;
  const isSameTime = (corner: LineVertex): boolean => Math.abs(corner.x - time) < SAME_TIME_FRACTION * time;
  // The vertex keeps the tooltip of the setting that it replaces, which may cover the step after it.
  const vertex = { description, ...corners.findLast(isSameTime), x: time, y };
  return [...corners.filter((corner) => !isSameTime(corner)), vertex].sort((a, b) => a.x - b.x);
}
