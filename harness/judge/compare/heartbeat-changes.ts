/**
 * Finds how the heartbeats of two compared results differ, for example in interval or size. Users tune
 * heartbeats on purpose, so such results are compared instead of rejected.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { ChangedValue, ComparisonSideScenario, HeartbeatChanges } from './result.ts';

/**
 * Returns the differences in heartbeats and timing. The result is empty if both sides send the same
 * heartbeats and have the same fault schedule.
 */
export function findHeartbeatChanges(a: ComparisonSideScenario, b: ComparisonSideScenario): HeartbeatChanges {
  const changes: HeartbeatChanges = {
    ...recordIfChanged('interval', a.interval, b.interval),
    ...recordIfChanged('transport', a.transport, b.transport),
    ...recordIfChanged('roundTrip', a.roundTrip ?? false, b.roundTrip ?? false),
    ...recordIfChanged('jitter', a.jitter ?? 0, b.jitter ?? 0),
    ...recordIfChanged('pattern', a.pattern, b.pattern),
  };
  if (a.content['heartbeat'] !== b.content['heartbeat']) {
    const bytes = { a: a.heartbeatBytes ?? null, b: b.heartbeatBytes ?? null };
    const isUnexplained = Object.keys(changes).length === 0 && bytes.a === null;
    if (bytes.a !== bytes.b || isUnexplained) Object.assign(changes, { bytes });
  }
  // The automatic warm-up follows the detectors, so it can differ at the same interval.
  Object.assign(changes, recordIfChanged('warmup', a.timing?.warmup, b.timing?.warmup));
  if (!hasDifferentSchedule(a, b)) return changes;
  return {
    ...changes,
    ...recordIfChanged('rewarm', a.timing?.rewarm, b.timing?.rewarm),
    ...recordIfChanged('scoredTime', a.timing?.scored, b.timing?.scored),
  };
}

/** Returns whether any of the heartbeat changes can alter the network traffic. */
export function canAffectTraffic(changes: HeartbeatChanges = {}): boolean {
  const { interval, bytes, transport, roundTrip, pattern } = changes;
  return [interval, bytes, transport, roundTrip, pattern].some((change) => change !== undefined);
}

/**
 * Returns whether two results have different trial schedules because of their heartbeat intervals. The
 * longest interval of a run determines the rewarm period and the time between random faults. With
 * `--interval`, it also determines the length of crashes.
 */
export function hasDifferentSchedule(a: ComparisonSideScenario, b: ComparisonSideScenario): boolean {
  if (a.interval !== b.interval || longestInterval(a) !== longestInterval(b)) return true;
  // Even at an equal interval, `--interval` rescales times that the scenario file states explicitly.
  return (a.retimed === true || b.retimed === true) && !isDeepStrictEqual(a.timing, b.timing);
}

/**
 * Removes the parts that only state the heartbeat interval from a protocol or a row label.
 * @example stripIntervalFromLabel('push:interval=50ms') // 'push'
 */
export function stripIntervalFromLabel(text: string): string {
  return text
    .replace(/:interval=[^\s,]+,(?=\S)/g, ':')
    .replace(/[:, ]interval=[^\s,]+/g, '')
    .replace(/ ×\S+/, '');
}

/** Returns the mean time per trial in which false positives are counted, summed over all links. */
export function computeObservedTimePerTrial({ trials, trialCount }: ComparisonSideScenario): Ms {
  return sum(trials.observedTime.flat()) / trialCount.completed;
}

function longestInterval({ interval, sweep }: ComparisonSideScenario): Ms {
  return Math.max(interval, ...(sweep?.intervals ?? []));
}

function recordIfChanged<K extends keyof HeartbeatChanges, T>(
  key: K,
  a: T | undefined,
  b: T | undefined,
): Partial<Record<K, ChangedValue<T>>> {
  if (a === undefined || b === undefined || a === b) return {};
  return { [key]: { a, b } } as Record<K, ChangedValue<T>>;
}
