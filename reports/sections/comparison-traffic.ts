/**
 * The sentences of `flatline compare` about changed heartbeats: how the traffic changed, and how that
 * affected detection time and false positives.
 */

import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { formatPercentExact } from '../../harness/base/util/units.ts';
import {
  type ComparedScenario,
  type CompareResult,
  type HeartbeatChanges,
  isTrafficMetric,
  type MetricComparison,
  TRAFFIC_METRICS,
} from '../../harness/judge/compare/result.ts';
import {
  formatByteRate,
  formatByteSize,
  formatHeartbeatInterval,
  formatMessageRate,
  formatRoundedNumber,
} from '../quantities.ts';
import { describePriceBases, formatPriceCell } from '../traffic-price.ts';
import { formatRatioAsChange } from './ratio.ts';

/**
 * The change in traffic of a scenario or of one protocol, together with the changes in the other metrics of
 * the configurations that have this traffic.
 */
interface TrafficGroup {
  readonly traffic: readonly MetricComparison[];
  readonly comparisons: readonly MetricComparison[];
}

/**
 * Summarizes the largest change in traffic and its effect on detection time and false positives, as in "10
 * times the traffic (920 B/s → 9.2 kB/s per node over UDP), same detection time, no false positives on
 * either side". Returns undefined if no traffic got better or worse.
 */
export function summarizeTrafficChange({ scenarios }: CompareResult): string | undefined {
  const groups = scenarios.flatMap(groupByTraffic);
  for (const verdict of ['worse', 'better'] as const) {
    const changed = groups.flatMap((rows) => {
      const leading = rows.traffic.find((comparison) => comparison.verdict === verdict);
      return leading ? [{ ...rows, leading }] : [];
    });
    if (changed.length === 0) continue;
    const leading = findLargestChange(changed.map((group) => group.leading));
    const { traffic } = changed.find((group) => group.leading === leading)!;
    const comparisons = changed.flatMap((group) => group.comparisons);
    const missesMore = comparisons.some(
      (comparison) => comparison.metric === 'undetected' && comparison.verdict === 'worse',
    );
    return [
      describeTraffic(leading, traffic),
      describeDetection(comparisons),
      ...(missesMore ? ['more undetected crashes'] : []),
      describeFalsePositives(comparisons),
    ].join(', ');
  }
  return undefined;
}

function groupByTraffic({ traffic, rows }: ComparedScenario): TrafficGroup[] {
  const selectTrafficMetrics = (comparisons: readonly MetricComparison[]): MetricComparison[] =>
    TRAFFIC_METRICS.flatMap((id) => comparisons.filter(({ metric }) => metric === id));
  if (traffic)
    return [{ traffic: selectTrafficMetrics(traffic), comparisons: rows.flatMap((row) => row.comparisons) }];
  return rows.map(({ comparisons }) => ({ traffic: selectTrafficMetrics(comparisons), comparisons }));
}

/**
 * Returns the comparison with the largest relative change. A null ratio means an increase from zero, and
 * counts as infinite.
 */
function findLargestChange(comparisons: readonly MetricComparison[]): MetricComparison {
  const size = ({ ratio }: MetricComparison): number => Math.abs(Math.log(ratio ?? Number.POSITIVE_INFINITY));
  return comparisons.reduce((largest, comparison) =>
    size(comparison) > size(largest) ? comparison : largest,
  );
}

function describeTraffic(leading: MetricComparison, traffic: readonly MetricComparison[]): string {
  const { metric, ratio, a, b, price } = leading;
  const values = `${formatTrafficMetric(leading, a!)} → ${formatTrafficMetric(leading, b!)} per node`;
  if (metric === 'messages_sent') return `${formatRatioPhrase(ratio)} messages (${values})`;
  if (metric === 'bytes_sent') return `${formatRatioPhrase(ratio)} payload (${values})`;
  // Packet headers make traffic on the wire change less than the heartbeat size does, so the change in
  // payload is shown as well.
  const payload = traffic.find((comparison) => comparison.metric === 'bytes_sent');
  const differs =
    payload?.verdict === leading.verdict && formatRatioPhrase(payload.ratio) !== formatRatioPhrase(ratio);
  const bases = describePriceBases([price?.b]);
  const priced = price
    ? `${formatPriceCell(price.a, bases)} → ${formatPriceCell(price.b, bases)} per node`
    : values;
  return `${formatRatioPhrase(ratio)} traffic (${priced} ${bases}${differs ? `; payload ${formatRatioAsChange(payload.ratio)}` : ''})`;
}

/** Formats a ratio to precede a noun, as in "10 times the", "35% more" or "10% of the". */
function formatRatioPhrase(ratio: number | null): string {
  if (ratio === null) return 'more';
  if (ratio >= 1.95) return `${formatRoundedNumber(ratio)} times the`;
  if (ratio > 1) return `${formatRoundedNumber(100 * (ratio - 1))}% more`;
  return `${formatRoundedNumber(100 * ratio)}% of the`;
}

function describeDetection(comparisons: readonly MetricComparison[]): string {
  const times = comparisons.filter(({ metric }) => metric.startsWith('detection_time'));
  if (times.length === 0) return 'detection time not compared';
  const formatLargest = (subset: readonly MetricComparison[]): string => {
    const { metric, ratio } = findLargestChange(subset);
    return `(${metric.replace('detection_time_', '')} ${formatRatioAsChange(ratio)})`;
  };
  const slower = times.filter(({ verdict }) => verdict === 'worse');
  const faster = times.filter(({ verdict }) => verdict === 'better');
  if (slower.length > 0 && faster.length > 0)
    return `detection slower in some cases ${formatLargest(slower)} and faster in others ${formatLargest(faster)}`;
  if (slower.length > 0) return `slower detection ${formatLargest(slower)}`;
  if (faster.length > 0) return `faster detection ${formatLargest(faster)}`;
  const inconclusive = times.filter(({ verdict }) => verdict === 'inconclusive');
  return inconclusive.length === 0
    ? 'same detection time'
    : `detection time inconclusive ${formatLargest(inconclusive)}`;
}

function describeFalsePositives(comparisons: readonly MetricComparison[]): string {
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

export function formatTrafficMetric({ metric }: Pick<MetricComparison, 'metric'>, perSecond: number): string {
  return metric === 'messages_sent' ? formatMessageRate(perSecond) : formatByteRate(perSecond);
}

/**
 * Describes the heartbeat parameters that the user changed, and the durations that changed as a result, such
 * as the warm-up.
 */
export function describeHeartbeatChanges(changes: HeartbeatChanges): string {
  const formatChange = <T>(
    name: string,
    values: { a: T; b: T } | undefined,
    format: (value: T) => string,
  ): string[] => (values ? [`${name} ${format(values.a)} → ${format(values.b)}`] : []);
  const { interval, bytes, transport, roundTrip, jitter, pattern, warmup, rewarm, scoredTime } = changes;
  const isSizeKnown = bytes?.a !== null && bytes?.b !== null;
  const tuned = [
    ...formatChange('heartbeat interval', interval, formatHeartbeatInterval),
    ...(isSizeKnown
      ? formatChange('heartbeat size', bytes, (size) => formatByteSize(size!))
      : ['heartbeat settings']),
    ...formatChange('transport', transport, String),
    ...formatChange('heartbeats', roundTrip, (isSet) => (isSet ? 'round trip' : 'one-way')),
    ...formatChange('interval jitter', jitter, formatPercentExact),
    ...formatChange('protocol', pattern, String),
  ];
  const derived = [
    ...formatChange('warm-up', warmup, formatDurationSpaced),
    ...formatChange('rewarm', rewarm, formatDurationSpaced),
    ...formatChange('scored time per trial', scoredTime, formatDurationSpaced),
  ];
  const cause = interval
    ? 'Changed along with the heartbeat interval'
    : 'Flatline timed the trials differently';
  return [
    ...(tuned.length > 0 ? [`Changed: ${tuned.join(', ')}.`] : []),
    ...(derived.length > 0 ? [`${cause}: ${derived.join(', ')}.`] : []),
  ].join(' ');
}

const SIDES = { a: 'the old side', b: 'the new side' } as const;

/** Returns a sentence for each side of the comparison (old, new or both) that lacks traffic metrics. */
export function describeUnmeasuredTraffic({ unmeasured = [] }: ComparedScenario): string[] {
  const bySides = Map.groupBy(unmeasured, ({ sides }) =>
    sides.length > 1 ? 'either side' : SIDES[sides[0]!],
  );
  return [...bySides].map(
    ([sides, metrics]) => `Not measured on ${sides}: ${metrics.map(({ label }) => label).join(', ')}`,
  );
}

/** Returns true if a traffic metric has no verdict because at least one side did not measure it. */
export function hasUnmeasuredTraffic({ scenarios }: CompareResult): boolean {
  return scenarios
    .flatMap(({ traffic, rows }) => traffic ?? rows.flatMap((row) => row.comparisons))
    .some(({ metric, a, b }) => isTrafficMetric(metric) && (a === null || b === null));
}
