/**
 * Judges thresholds on censored times, where the node restarted or the trial ended before the subject
 * reacted.
 *
 * If too many events are censored, a quantile has no upper bound. More trials do not change that, so the
 * check fails instead of staying inconclusive.
 */

import type { ThresholdCondition } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, sum } from '../../../base/stats/arrays.ts';
import { clopperPearsonBounds } from '../../../base/stats/intervals.ts';
import { computeMedianDetectionTime, findCurveQuantile } from '../../../base/stats/survival.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { DETECTION_CEILING_TEXT } from '../../../candidates/traits/timeout.ts';
import type { CrashDetectionStats } from '../aggregation/events.ts';
import {
  computeEffectiveSampleSize,
  type EventDetectionStats,
  getDetectionCurve,
} from '../aggregation/events.ts';
import { judgeThreshold, meetsLimit, type ThresholdEstimate } from './verdict.ts';

/**
 * The fraction of events that may stay undetected for a threshold on the mean time. With more undetected
 * events, the mean has no upper bound. The value is a judgement call: with 0, a single undetected event would
 * make the threshold impossible to pass.
 */
export const NEGLIGIBLE_CENSORED_FRACTION = 0.001;

/**
 * The phrases with which messages describe the events that a time metric measures, such as crashes or
 * partitions.
 */
export interface CensoredEventWording {
  /**
   * The kind of fault whose duration limits how long the subject has to react. For example, a crash can be
   * detected only until the node restarts. Absent if the plan sets no such limit.
   */
  readonly lastAsLongAs?: 'crashes' | 'partitions';
  readonly plural: string;
  /** The phrase for an event to which the subject did not react in time, as in "went undetected". */
  readonly outcome: string;
  /**
   * The phrase for what ended the subject's chance to react, as in "the node restarted or the trial ended".
   */
  readonly cutoff: string;
  /** Returns advice on how to change the scenario so that the subject has longer than `limit` to react. */
  lengthen(limit: string): string;
  /** The advice to give if the scenario waited long enough and the subject still did not react. */
  readonly fix: string;
}

export const CENSORED_CRASH_WORDING: CensoredEventWording = {
  lastAsLongAs: 'crashes',
  plural: 'crashes',
  outcome: 'went undetected',
  cutoff: 'the node restarted or the trial ended',
  lengthen: (limit) => `make crashes last longer than ${limit} (raise \`for\` on the fault and its phase)`,
  fix: 'check that the detector suspects silent peers, and shorten its timeout',
};

/** The wording for crashes whose deadline lies beyond the longest time that counts as a detection. */
export const UNDETECTABLE_CRASH_WORDING: CensoredEventWording = {
  ...CENSORED_CRASH_WORDING,
  outcome: 'would go undetected',
  cutoff: `the ceiling of ${DETECTION_CEILING_TEXT}`,
};

export const CENSORED_PARTITION_WORDING: CensoredEventWording = {
  lastAsLongAs: 'partitions',
  plural: 'partitions',
  outcome: 'went undetected',
  cutoff: 'the partition healed or the trial ended',
  lengthen: (limit) => `make partitions last longer than ${limit} (raise \`for\` on the fault and its phase)`,
  fix: CENSORED_CRASH_WORDING.fix,
};

export const CENSORED_HEAL_WORDING: CensoredEventWording = {
  plural: 'healed partitions',
  outcome: 'left a live peer suspected',
  cutoff: 'the next fault or the end of the trial',
  lengthen: (limit) => `leave more than ${limit} after each partition`,
  fix: 'check that the detector trusts a peer again when its heartbeats resume',
};

export const CENSORED_OUTAGE_WORDING: CensoredEventWording = {
  plural: 'write outages',
  outcome: 'lasted',
  cutoff: 'the fault was repaired or the trial ended',
  lengthen: (limit) => `make faults last longer than ${limit} (raise \`for\` on the fault and its phase)`,
  fix: 'check that the system fails over',
};

/**
 * Decides a threshold whose mean or quantile cannot be measured, because too many events ended before the
 * subject reacted. For example, p99 is unknown if 5% of crashed nodes restarted undetected. Returns other
 * estimates unchanged.
 */
export function attachVerdictIfCensored(
  estimate: ThresholdEstimate,
  events: EventDetectionStats,
  limit: ThresholdCondition,
  words: CensoredEventWording,
): ThresholdEstimate {
  const quantile =
    typeof limit.aggregate === 'object' ? limit.aggregate.quantile : 1 - NEGLIGIBLE_CENSORED_FRACTION;
  if (events.count === 0) return estimate;
  const hasNoReaction = hasNeverReacted(events);
  if (!hasNoReaction && findCurveQuantile(getDetectionCurve(events), quantile) !== undefined) return estimate;

  const censoring = measureCensoring(events);
  const description = describeCensoring(events, censoring.longestWait, words);
  const byValue = judgeThreshold(limit, estimate);
  if (byValue.verdict === 'pass') return estimate;
  if (byValue.verdict === 'fail')
    return { ...estimate, settled: { verdict: 'fail', why: `${description}; ${words.fix}` } };

  const isUpperLimit = limit.op.startsWith('<');
  const isTooShort = meetsLimit(limit, censoring.longestWait) === isUpperLimit;
  // For a lower limit such as `> 1s`, an event that stayed undetected for longer than the limit supports a
  // pass, so the usual verdict applies.
  if (!isUpperLimit && !isTooShort) return estimate;

  const shownLimit = formatDurationSpaced(limit.value);
  const remedy = isTooShort
    ? `the limit is longer than the scenario ever waits, so more trials will not help: ${words.lengthen(shownLimit)}, or lower the limit`
    : words.fix;
  const failed = {
    verdict: 'fail',
    why: `${description}; ${remedy}`,
    ...(isTooShort && { undecidable: true as const }),
  } as const;
  const { isTooMany, moreObservedTime } = judgeCensoredFraction(censoring, 1 - quantile, limit.confidence);
  if (isTooMany) return { ...estimate, settled: failed };
  // There are too few events for a bound, but nothing in the run shows that the subject ever reacts.
  if (hasNoReaction) return { ...estimate, settled: { ...failed, needsAllTrials: true } };
  const why = `${description}; the sample is too small to tell whether that share exceeds ${formatPercent(1 - quantile)}`;
  return {
    ...estimate,
    settled: { verdict: 'inconclusive', why, ...(moreObservedTime !== undefined && { moreObservedTime }) },
  };
}

/**
 * Fails a threshold on `missed` or `undetected` crashes if the subject detected no crash at all. Each crash
 * counts under only one of the two metrics, so such a subject could otherwise pass a threshold on the other.
 */
export function failIfNoCrashDetected(
  estimate: ThresholdEstimate,
  crashes: CrashDetectionStats,
  limit: ThresholdCondition,
): ThresholdEstimate {
  const { count, views, already, waits } = crashes;
  const detections = views - sum(waits.missed.counts) - sum(waits.censored.counts);
  if (count === 0 || detections > already || !meetsLimit(limit, estimate.value!)) return estimate;
  // Completed times are left out, because these metrics count what happened in the trials.
  const observed = { ...crashes, times: { ...waits, detected: { times: [0], counts: [already] } } };
  if (!hasNeverReacted(observed)) return estimate;
  const description = describeCensoring(
    observed,
    measureCensoring(observed).longestWait,
    CENSORED_CRASH_WORDING,
  );
  const why = `${description}; ${CENSORED_CRASH_WORDING.fix}, or make crashes last longer`;
  return { ...estimate, settled: { verdict: 'fail', why, needsAllTrials: true } };
}

/**
 * Returns whether the subject never reacted to an event. A time of 0 usually means that the peer was already
 * suspected. Such times count as reactions only if they are the majority, as when a closed socket informs the
 * subject at once.
 */
function hasNeverReacted({ times: { detected }, views }: EventDetectionStats): boolean {
  return detected.times.every((time) => time === 0) && sum(detected.counts) <= views / 2;
}

interface Censoring {
  /**
   * The fraction of events to which the subject did not react, among the events that lasted long enough for a
   * reaction.
   */
  readonly share: number;
  /**
   * The effective number of events that lasted long enough for a reaction. All observers of one event count
   * as a single sample.
   */
  readonly sampleSize: number;
  readonly longestWait: Ms;
}

/**
 * Measures how many events are censored. Events that ended before the median reaction time are left out,
 * because a healthy subject misses them too.
 */
function measureCensoring(events: EventDetectionStats): Censoring {
  const { detected, missed, censored } = events.times;
  const none = { times: [], counts: [] };
  const typical = computeMedianDetectionTime({ detected, missed: none, censored: none }) ?? 0;
  const unanswered = sum(
    [missed, censored].flatMap(({ times, counts }) => counts.filter((_, i) => times[i]! >= typical)),
  );
  const views = unanswered + sum(detected.counts);
  return {
    share: unanswered / views,
    sampleSize: (views * computeEffectiveSampleSize(events)) / events.views,
    longestWait: findMax([missed, censored].flatMap(({ times }) => times.slice(-1))),
  };
}

/**
 * Tests whether the censored fraction exceeds the allowed fraction, using its Clopper-Pearson bound. A single
 * censored event is never too many, because it can be bad luck.
 */
function judgeCensoredFraction(
  { share, sampleSize }: Censoring,
  allowed: number,
  confidence: number,
): { isTooMany: boolean; moreObservedTime: number | undefined } {
  const count = share * sampleSize;
  const { verdict, moreObservedTime } = judgeThreshold(
    { op: '<=', value: allowed, unit: 'share', confidence },
    {
      value: share,
      bounds: (factor) => clopperPearsonBounds(factor * count, factor * sampleSize, confidence),
    },
  );
  if (verdict !== 'fail') return { isTooMany: false, moreObservedTime };
  return { isTooMany: count > 1 + 1e-9, moreObservedTime: 2 };
}

function describeCensoring(
  { times, count, views }: EventDetectionStats,
  longestWait: Ms,
  words: CensoredEventWording,
): string {
  const unanswered = views - sum(times.detected.counts);
  const counted = views === count ? words.plural : `${words.plural} (counted once per observer)`;
  return `${unanswered} of ${views} ${counted} ${words.outcome} until ${words.cutoff} (up to ${formatDurationSpaced(longestWait)})`;
}
