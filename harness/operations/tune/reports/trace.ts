/** The description and the trade-off chart of a trace, for the reports of `flatline tune`. */
import type { TopLevelSpec } from 'vega-lite';
import type { LabelledValue, ReportBlock } from '../../../../reports/model.ts';
import { formatValueWithoutUnit } from '../../../../reports/wording/text.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatThreeDigits } from '../../../base/util/units.ts';
import type {
  ComparisonQuantile,
  DetectorParetoFront,
  TraceParetoFronts,
} from '../../../judge/tuning/frontier.ts';
import type { TraceCurves } from '../../../judge/tuning/result.ts';
import { buildTuneCurveChart } from './charts/curve.ts';
import { computeTuneChartData, MIN_HEARTBEATS_PER_FALSE_POSITIVE } from './charts/curve-data.ts';

type TraceSummary = Omit<TraceCurves, 'curves' | 'today'>;

export function describeTraceHeartbeats({ interval, every = 1, heard, lost, senders }: TraceSummary): string {
  const lostPercentage = lost > 0 ? ` (${formatValueWithoutUnit(lost / (heard + lost), 'share')})` : '';
  const downsamplingNote =
    every > 1
      ? `; 1 in ${formatThreeDigits(every)} was used, to match the system's longer heartbeat interval`
      : '';
  return `${pluralize(senders, 'sender')}, heartbeats every ${formatDuration(interval / every, { digits: 5 })}: ${heard} received, ${lost} lost${lostPercentage}${downsamplingNote}`;
}

export function buildTraceDetailsBlock(
  { file, about }: TraceSummary,
  summary = 'About the trace',
): ReportBlock {
  const facts: LabelledValue[] = [
    ['file', file],
    ['origin', about.origin],
    ...(about.licence ? [['licence', about.licence] as const] : []),
    ['clock', about.clock],
    ['send times', SEND_TIMES[about.sendTimes]],
  ];
  return { kind: 'details', summary, blocks: [{ kind: 'facts', facts }] };
}

const SEND_TIMES: Readonly<Record<TraceCurves['about']['sendTimes'], string>> = {
  stamped: 'recorded by the sender, on the same clock as the observer',
  scheduled: 'computed from the sender’s schedule',
  unknown: 'unknown; arrival times are used instead',
};

/**
 * Builds the report block that shows the trade-off curves of a trace.
 * @param index The position of the trace in the report. If given, the chart is also saved as an SVG file.
 */
export function buildTradeoffCurvesBlock(
  frontiers: TraceParetoFronts,
  by: ComparisonQuantile,
  order: readonly string[],
  index?: number,
): ReportBlock {
  return {
    kind: 'chart',
    title: `Detection time, ${QUANTILE_NAMES[by]}`,
    caption: formatCaption(frontiers),
    spec: () => buildTraceCurvesSpec(frontiers, by, order),
    ...(index !== undefined && { file: index === 0 ? 'tune' : `tune-${index + 1}` }),
  };
}

const QUANTILE_NAMES: Readonly<Record<ComparisonQuantile, string>> = { p50: 'median', p99: 'p99' };

/** Limits the number of dark curves in a chart, because more would be hard to tell apart. */
const MAX_HIGHLIGHTED_CURVES = 5;

/**
 * Builds the Vega-Lite spec for the trade-off chart of a trace. Returns undefined if there is nothing to
 * draw.
 * @param order Detector names in order of priority. The first few are highlighted.
 */
export function buildTraceCurvesSpec(
  frontiers: TraceParetoFronts,
  by: ComparisonQuantile,
  order: readonly string[],
): TopLevelSpec | undefined {
  const data = computeTuneChartData(frontiers, by);
  if (!data) return undefined;
  const rank = ({ detector }: DetectorParetoFront): number => order.indexOf(detector);
  const highlighted = frontiers.detectors
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, MAX_HIGHLIGHTED_CURVES);
  const names = highlighted.map(({ name }) => name);
  return buildTuneCurveChart(data, names, `Detection time, ${QUANTILE_NAMES[by]}, seconds`);
}

/** Formats the caption that explains how to read the chart. */
function formatCaption({ trace }: TraceParetoFronts): string {
  return [
    'Crash times are uniformly distributed within the heartbeat interval.',
    'Each curve shows the Pareto-optimal configurations of one detector, and the grey band shows the Pareto front across all detectors.',
    `The chart omits configurations with at least one false positive per ${MIN_HEARTBEATS_PER_FALSE_POSITIVE} heartbeats.`,
    ...(trace.today.length > 0 ? ['Rings mark current configurations, with 95% CIs.'] : []),
  ].join(' ');
}
