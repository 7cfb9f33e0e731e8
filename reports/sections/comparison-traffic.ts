/** What a comparison says about changed heartbeats, their traffic, and what the traffic bought. */

import { formatDurationInSentence } from '../../harness/base/util/format-time.ts';
import {
  type ComparedScenario,
  type CompareResult,
  type Comparison,
  type HeartbeatChanges,
  isTraffic,
  TRAFFIC_METRICS,
} from '../../harness/judge/compare/result.ts';
import {
  showByteRate,
  showBytes,
  showHeartbeatInterval,
  showMessageRate,
  showNumber,
} from '../quantities.ts';
import { change } from './ratio.ts';

/** The traffic of a scenario or of one pattern, and the comparisons of the rows that it serves. */
interface TrafficOfRows {
  readonly traffic: readonly Comparison[];
  readonly comparisons: readonly Comparison[];
}

/**
 * The largest change of traffic, and what happened to detection time and false positives where traffic changed that way:
 * `10 times the traffic (5.0 kB/s → 50 kB/s per node on the wire), same detection time, no false positives on either side`.
 * @returns undefined unless some traffic is better or worse
 */
export function trafficSummary({ scenarios }: CompareResult): string | undefined {
  const all = scenarios.flatMap(trafficOfRows);
  for (const verdict of ['worse', 'better'] as const) {
    const changed = all.flatMap((rows) => {
      const leading = rows.traffic.find((one) => one.verdict === verdict);
      return leading ? [{ ...rows, leading }] : [];
    });
    if (changed.length === 0) continue;
    const leading = largestChange(changed.map((one) => one.leading));
    const { traffic } = changed.find((one) => one.leading === leading)!;
    const comparisons = changed.flatMap((one) => one.comparisons);
    const missesMore = comparisons.some((one) => one.metric === 'undetected' && one.verdict === 'worse');
    return [
      describeTraffic(leading, traffic),
      describeDetection(comparisons),
      ...(missesMore ? ['more undetected crashes'] : []),
      describeFalsePositives(comparisons),
    ].join(', ');
  }
  return undefined;
}

function trafficOfRows({ traffic, rows }: ComparedScenario): TrafficOfRows[] {
  const inOrder = (comparisons: readonly Comparison[]): Comparison[] =>
    TRAFFIC_METRICS.flatMap((id) => comparisons.filter(({ metric }) => metric === id));
  if (traffic) return [{ traffic: inOrder(traffic), comparisons: rows.flatMap((row) => row.comparisons) }];
  return rows.map(({ comparisons }) => ({ traffic: inOrder(comparisons), comparisons }));
}

/** A missing ratio is an increase from zero. */
function largestChange(comparisons: readonly Comparison[]): Comparison {
  const size = ({ ratio }: Comparison): number => Math.abs(Math.log(ratio ?? Number.POSITIVE_INFINITY));
  return comparisons.reduce((largest, one) => (size(one) > size(largest) ? one : largest));
}

function describeTraffic(leading: Comparison, traffic: readonly Comparison[]): string {
  const { metric, ratio, a, b } = leading;
  const values = `${showTraffic(leading, a!)} → ${showTraffic(leading, b!)} per node`;
  if (metric === 'messages_sent') return `${amountOf(ratio)} messages (${values})`;
  if (metric === 'bytes_sent') return `${amountOf(ratio)} payload (${values})`;
  // headers dilute a change of size, so name what the user changed too
  const payload = traffic.find((one) => one.metric === 'bytes_sent');
  const differs = payload?.verdict === leading.verdict && amountOf(payload.ratio) !== amountOf(ratio);
  return `${amountOf(ratio)} traffic (${values} on the wire${differs ? `; payload ${change(payload.ratio)}` : ''})`;
}

/** `10 times the`, `35% more`, `10% of the` */
function amountOf(ratio: number | null): string {
  if (ratio === null) return 'more';
  if (ratio >= 1.95) return `${showNumber(ratio)} times the`;
  if (ratio > 1) return `${showNumber(100 * (ratio - 1))}% more`;
  return `${showNumber(100 * ratio)}% of the`;
}

function describeDetection(comparisons: readonly Comparison[]): string {
  const times = comparisons.filter(({ metric }) => metric.startsWith('detection_time'));
  if (times.length === 0) return 'detection time not compared';
  const shown = (of: readonly Comparison[]): string => {
    const { metric, ratio } = largestChange(of);
    return `(${metric.replace('detection_time_', '')} ${change(ratio)})`;
  };
  const slower = times.filter(({ verdict }) => verdict === 'worse');
  const faster = times.filter(({ verdict }) => verdict === 'better');
  if (slower.length > 0 && faster.length > 0)
    return `detection slower in some cases ${shown(slower)} and faster in others ${shown(faster)}`;
  if (slower.length > 0) return `slower detection ${shown(slower)}`;
  if (faster.length > 0) return `faster detection ${shown(faster)}`;
  const open = times.filter(({ verdict }) => verdict === 'inconclusive');
  return open.length === 0 ? 'same detection time' : `detection time inconclusive ${shown(open)}`;
}

function describeFalsePositives(comparisons: readonly Comparison[]): string {
  const rates = comparisons.filter(({ metric }) => metric === 'false_positive_rate');
  if (rates.length === 0) return 'false positives not compared';
  if (rates.every(({ a, b }) => a === 0 && b === 0)) return 'no false positives on either side';
  const verdicts = new Set(rates.map(({ verdict }) => verdict));
  if (verdicts.has('worse') && verdicts.has('better'))
    return 'more false positives in some cases and fewer in others';
  if (verdicts.has('worse')) return 'more false positives';
  if (verdicts.has('better')) return 'fewer false positives';
  return verdicts.has('inconclusive') ? 'false positives inconclusive' : 'same false-positive rate';
}

export function showTraffic({ metric }: Pick<Comparison, 'metric'>, perSecond: number): string {
  return metric === 'messages_sent' ? showMessageRate(perSecond) : showByteRate(perSecond);
}

/** What the user changed, and the times that changed with it. */
export function describeChanges(changes: HeartbeatChanges): string {
  const shown = <T>(
    name: string,
    values: { a: T; b: T } | undefined,
    show: (value: T) => string,
  ): string[] => (values ? [`${name} ${show(values.a)} → ${show(values.b)}`] : []);
  const { interval, bytes, transport, pattern, warmup, rewarm, scoredTime } = changes;
  const isSizeKnown = bytes?.a !== null && bytes?.b !== null;
  const tuned = [
    ...shown('heartbeat interval', interval, showHeartbeatInterval),
    ...(isSizeKnown ? shown('heartbeat size', bytes, (size) => showBytes(size!)) : ['heartbeat settings']),
    ...shown('transport', transport, String),
    ...shown('protocol', pattern, String),
  ];
  const derived = [
    ...shown('warm-up', warmup, formatDurationInSentence),
    ...shown('rewarm', rewarm, formatDurationInSentence),
    ...shown('scored time per trial', scoredTime, formatDurationInSentence),
  ];
  return [
    ...(tuned.length > 0 ? [`Changed: ${tuned.join(', ')}.`] : []),
    ...(derived.length > 0 ? [`Changed along with the heartbeat interval: ${derived.join(', ')}.`] : []),
  ].join(' ');
}

const SIDES = { a: 'the old side', b: 'the new side' } as const;

/** One sentence for each side that lacks traffic metrics. */
export function describeUnmeasured({ unmeasured = [] }: ComparedScenario): string[] {
  const bySides = Map.groupBy(unmeasured, ({ sides }) =>
    sides.length > 1 ? 'either side' : SIDES[sides[0]!],
  );
  return [...bySides].map(
    ([sides, metrics]) => `Not measured on ${sides}: ${metrics.map(({ label }) => label).join(', ')}`,
  );
}

/** Whether a change of the heartbeats went without a verdict on its traffic. */
export function lacksTrafficVerdict({ scenarios }: CompareResult): boolean {
  return scenarios
    .flatMap(({ traffic, rows }) => traffic ?? rows.flatMap((row) => row.comparisons))
    .some(({ metric, a, b }) => isTraffic(metric) && (a === null || b === null));
}
