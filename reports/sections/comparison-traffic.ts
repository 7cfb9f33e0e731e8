/** The sentences of `flatline compare` about changed heartbeats and their traffic. */

import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { formatPercentExact } from '../../harness/base/util/units.ts';
import type {
  ChangedValue,
  ComparedScenario,
  HeartbeatChanges,
  MetricComparison,
} from '../../harness/judge/compare/result.ts';
import {
  formatByteRate,
  formatByteSize,
  formatHeartbeatInterval,
  formatMessageRate,
} from '../wording/quantities.ts';

export function formatTrafficMetric({ metric }: Pick<MetricComparison, 'metric'>, perSecond: number): string {
  return metric === 'messages_sent' ? formatMessageRate(perSecond) : formatByteRate(perSecond);
}

function formatChange<T>(
  name: string,
  values: ChangedValue<T> | undefined,
  format: (value: T) => string,
): string[] {
  return values ? [`${name} ${format(values.a)} → ${format(values.b)}`] : [];
}

/** Lists the heartbeat parameters that the user changed. */
export function listHeartbeatChanges(changes: HeartbeatChanges): string[] {
  const { interval, bytes, transport, roundTrip, jitter, pattern } = changes;
  const isSizeKnown = bytes?.a !== null && bytes?.b !== null;
  return [
    ...formatChange('heartbeat interval', interval, formatHeartbeatInterval),
    ...(isSizeKnown
      ? formatChange('heartbeat size', bytes, (size) => formatByteSize(size!))
      : ['heartbeat settings']),
    ...formatChange('transport', transport, String),
    ...formatChange('heartbeats', roundTrip, (isSet) => (isSet ? 'round trip' : 'one-way')),
    ...formatChange('interval jitter', jitter, formatPercentExact),
    ...formatChange('protocol', pattern, String),
  ];
}

/** Describes the user's changes, and the durations that changed as a result, such as the warm-up. */
export function describeHeartbeatChanges(changes: HeartbeatChanges): string {
  const { interval, warmup, rewarm, scoredTime } = changes;
  const tuned = listHeartbeatChanges(changes);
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
