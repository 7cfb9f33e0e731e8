/** What the reports of `flatline tune` say about a trace, and its trade-off chart. */
import type { TopLevelSpec } from 'vega-lite';
import { formatDurationFiveDigits } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { round } from '../../harness/base/util/units.ts';
import type { DetectorFrontier, Quantile, TraceFrontiers } from '../../harness/judge/tuning/frontier.ts';
import type { TraceCurves } from '../../harness/judge/tuning/result.ts';
import { curveChart } from '../charts/curve.ts';
import { curveData, FEWEST_HEARTBEATS } from '../charts/curve-data.ts';
import type { Block, Fact } from '../model.ts';
import { showValue } from '../text.ts';

type About = Omit<TraceCurves, 'curves' | 'today'>;

export function heartbeatsText({ interval, every = 1, heard, lost, senders }: About): string {
  const share = lost > 0 ? ` (${showValue(lost / (heard + lost), 'share')})` : '';
  const used =
    every > 1 ? `; 1 in ${round(every)} was used, to match the system's longer heartbeat interval` : '';
  return `${pluralize(senders, 'sender')}, heartbeats every ${formatDurationFiveDigits(interval / every)}: ${heard} received, ${lost} lost${share}${used}`;
}

export function traceDetails({ file, about }: About, summary = 'About the trace'): Block {
  const facts: Fact[] = [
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

/** @param index of the trace, if the chart gets a file of its own */
export function tradeoffCurves(
  frontiers: TraceFrontiers,
  by: Quantile,
  order: readonly string[],
  index?: number,
): Block {
  return {
    kind: 'chart',
    title: `Detection time, ${QUANTILE_NAME[by]}`,
    caption: captionOf(frontiers),
    spec: () => curvesOf(frontiers, by, order),
    ...(index !== undefined && { file: index === 0 ? 'tune' : `tune-${index + 1}` }),
  };
}

const QUANTILE_NAME: Readonly<Record<Quantile, string>> = { p50: 'median', p99: 'p99' };

/** More dark curves would be hard to distinguish. */
const HIGHLIGHTED = 5;

/**
 * The trade-off chart of a trace; undefined if there is nothing to draw.
 * @param order detectors, those to highlight first
 */
export function curvesOf(
  frontiers: TraceFrontiers,
  by: Quantile,
  order: readonly string[],
): TopLevelSpec | undefined {
  const data = curveData(frontiers, by);
  if (!data) return undefined;
  const rank = ({ detector }: DetectorFrontier): number => order.indexOf(detector);
  const first = frontiers.detectors.toSorted((a, b) => rank(a) - rank(b)).slice(0, HIGHLIGHTED);
  const names = first.map(({ name }) => name);
  return curveChart(data, names, `Detection time, ${QUANTILE_NAME[by]}, seconds`);
}

/** Explains how to read the chart. */
function captionOf({ trace }: TraceFrontiers): string {
  return [
    'Crash times are uniformly distributed within the heartbeat interval.',
    'Each curve shows the Pareto-optimal configurations of one detector, and the grey band shows the Pareto front across all detectors.',
    `The chart omits configurations with at least one false positive per ${FEWEST_HEARTBEATS} heartbeats.`,
    ...(trace.today.length > 0 ? ['Rings mark current configurations, with 95% CIs.'] : []),
  ].join(' ');
}
