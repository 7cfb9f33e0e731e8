/** Converts settings that were replayed on a trace to the trade-off chart of a run. */

import { DEFAULT_CHART_WIDTH_PX } from '../../../../reports/charts/theme.ts';
import type { MeasuredLine, RuledOutPart, TradeoffPoint } from '../../../../reports/charts/tradeoff/model.ts';
import { buildStandaloneTradeoffChart } from '../../../../reports/charts/tradeoff/sheet.ts';
import type { ReportBlock } from '../../../../reports/model.ts';
import {
  convertHourlyEstimate,
  formatFalsePositiveRate,
  formatRateValue,
  formatRateWithConfidenceInterval,
} from '../../../../reports/wording/quantities.ts';
import { unique } from '../../../base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import { convertHourlyRate, type RateUnit } from '../../../base/util/rate.ts';
import { isEligibleForParetoFront } from '../../../judge/tuning/frontier.ts';
import type {
  ConfigurationReplayResult,
  DetectorCurve,
  TargetVerdict,
} from '../../../judge/tuning/result.ts';
import { parseTarget } from '../../../judge/tuning/targets.ts';
import type { RankedSetting } from './ranking.ts';

/** More curves would be hard to tell apart. The tables have all. */
const MAX_CURVES = 6;

interface TraceChart {
  /** The settings that get a marker, the most important first. Only their detectors get a curve. */
  readonly settings: readonly RankedSetting[];
  /** Without curves, a line joins the markers. */
  readonly curves?: readonly DetectorCurve[];
  /** The settings that are the fastest of their detector to pass. The chart says why no faster one did. */
  readonly fastestPassing?: readonly ConfigurationReplayResult[];
  /** The false positives per link-hour at which the chart draws a line, with the line's name. */
  readonly limit: { readonly name: 'target' | 'budget'; readonly perHour: number } | undefined;
  readonly unit: RateUnit;
  readonly statistic?: 'mean' | 'p50';
  readonly file: string;
}

/** Returns no block if no setting detects crashes. */
export function buildTraceChart(chart: TraceChart): ReportBlock[] {
  const { curves, fastestPassing = [], limit, unit, statistic = 'mean', file } = chart;
  // Without a setting to mark, each curve shows its calmest one.
  const calmest = (): RankedSetting[] =>
    [
      ...Map.groupBy(
        (curves ?? []).flatMap(({ points }) => points),
        ({ detector }) => detector,
      ).values(),
    ]
      .flatMap((points) => listFastestSteps(points).slice(-1))
      .map((point) => ({ point }));
  const timed = (chart.settings.length > 0 ? chart.settings : calmest()).filter(
    ({ point }) => point.detection[statistic],
  );
  const detectors = [...new Set(timed.map(({ point }) => point.detector))].slice(0, MAX_CURVES);
  const settings = timed.filter(({ point }) => detectors.includes(point.detector));
  if (settings.length === 0) return [];
  const toPoint = ({ point, mark, name = point.spec }: RankedSetting): TradeoffPoint => {
    const time = point.detection[statistic]!;
    const values = {
      x: formatMeasuredSeconds(time),
      y: `${formatFalsePositiveRate(point.rate, unit)} per link-${unit}`,
    };
    const id = mark === 'current' ? `${name} (current)` : name;
    const curve = point.detector;
    const position = { x: { value: time / 1000 }, y: convertHourlyEstimate(point.rate, unit) };
    return {
      id,
      name: id,
      subject: curve,
      curve,
      ...position,
      values,
      description: `${id}: ${statistic} detection ${values.x}; false positives ${formatRateWithConfidenceInterval(point.rate, unit)} per link-${unit}`,
    };
  };
  const steps = new Map(
    [...Map.groupBy(curves ?? [], ({ detector }) => detector)]
      .filter(([detector]) => detectors.includes(detector))
      .map(([detector, own]) => {
        const passing = fastestPassing.filter((point) => point.detector === detector);
        const points = [...passing, ...own.flatMap((curve) => curve.points)];
        return [detector, leadThrough(listFastestSteps(points), passing)];
      }),
  );
  const lines = [...steps].map(([curve, points]): MeasuredLine => {
    const corners = points.map((point) => {
      const { x, y, description } = toPoint({ point });
      return { x: x.value!, y, description };
    });
    return { curve, corners };
  });
  const ruledOut = fastestPassing.flatMap((point) =>
    limit ? explainFasterSettings(point, steps.get(point.detector) ?? [], limit.perHour) : [],
  );
  const chosen = settings.filter(({ mark }) => mark === 'winner').map(toPoint);
  const budget = limit && { budget: convertHourlyRate(limit.perHour, unit) };
  const view = {
    ...budget,
    ...(limit && {
      budgetName: limit.name,
      budgetCaption: `${limit.name}: ${formatRateValue(limit.perHour, unit)} per link-${unit}`,
    }),
    choices: chosen.map(({ id }) => ({ id })),
    highlighted: chosen.map(({ curve }) => curve),
    ruledOut,
  };
  const tradeoff = {
    title: '',
    xTitle: `${statistic} detection time`,
    yTitle: `false positives per link-${unit}`,
    data: { points: settings.map(toPoint), lines, views: [view], ...budget },
  };
  return [
    {
      kind: 'chart',
      title: 'Detection time against false positives',
      caption: `Lower left is better. ${curves ? 'Lines have each detector’s best settings. Band and bars' : 'Bars'}: 95% CI.`,
      tradeoff,
      spec: () => buildStandaloneTradeoffChart([tradeoff], DEFAULT_CHART_WIDTH_PX),
      file,
    },
  ];
}

/** A marked setting can have as many false positives as a faster one, and must still lie on its line. */
function leadThrough(
  steps: readonly ConfigurationReplayResult[],
  marked: readonly ConfigurationReplayResult[],
): ConfigurationReplayResult[] {
  return unique([...steps, ...marked]).sort((a, b) => a.detection.mean! - b.detection.mean!);
}

/** Returns the parts of a line that are faster than its passing setting, with the reason why they did not pass. */
function explainFasterSettings(
  passing: ConfigurationReplayResult,
  steps: readonly ConfigurationReplayResult[],
  limit: number,
): RuledOutPart[] {
  const { detector: curve } = passing;
  const faster = steps.slice(0, steps.indexOf(passing));
  const toSeconds = ({ detection }: ConfigurationReplayResult): number => detection.mean! / 1000;
  const isBounded = ({ rate }: ConfigurationReplayResult): boolean => (rate.high ?? Infinity) <= limit;
  const firstBounded = faster.find(isBounded);
  const boundary = toSeconds(firstBounded ?? passing);
  const unproven = {
    from: 0,
    until: boundary,
    reason: 'its 95% CI reaches above the target',
    verdict: 'Not proven: its 95% CI reaches above the target',
  };
  const unsafe = {
    from: boundary,
    until: toSeconds(passing),
    reason: 'no safety margin',
    verdict: 'No safety margin: it misses the target with longer gaps or on one half, or lies beside a cliff',
  };
  return [...(faster.length > 0 ? [unproven] : []), ...(firstBounded ? [unsafe] : [])].map((part) => ({
    curve,
    ...part,
  }));
}

/** Returns the settings with fewer false positives than any of a lower mean detection time. */
function listFastestSteps(points: readonly ConfigurationReplayResult[]): ConfigurationReplayResult[] {
  const steps: ConfigurationReplayResult[] = [];
  const timed = points.filter((point) => point.detection.mean && isEligibleForParetoFront(point, 'p50'));
  for (const point of timed.sort((a, b) => a.detection.mean! - b.detection.mean!))
    if (point.falsePositives < (steps.at(-1)?.falsePositives ?? Infinity)) steps.push(point);
  return steps;
}

export function findRateTarget(verdicts: readonly TargetVerdict[]): TraceChart['limit'] {
  const limit = verdicts
    .map(({ target, clusterLinks }) => parseTarget(target, clusterLinks))
    .find(({ metric, value }) => metric === 'false_positive_rate' && value > 0);
  return limit && { name: 'target', perHour: limit.value };
}
