/**
 * Computes metrics from evidence. Reports get estimates with 95% CIs, and thresholds get bounds at their own
 * confidence level.
 */

import type { ThresholdAggregate } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { EMPTY_ESTIMATE, finiteOrNull } from '../../../base/result/values.ts';
import { findMax, sum } from '../../../base/stats/arrays.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import {
  bootstrapInterval,
  CI_TAIL_PROBABILITY,
  type ConfidenceBounds,
  chooseBootstrapGroupCount,
  clopperPearsonBounds,
  MIN_BOOTSTRAP_SAMPLE_SIZE,
  minSampleSizeForQuantile,
  poissonBounds,
  poissonInterval,
  UNBOUNDED_INTERVAL,
} from '../../../base/stats/intervals.ts';
import {
  computeHourlyRate,
  computeMeanFalsePositiveDuration,
  computeQueryAccuracy,
} from '../../../base/stats/mistakes.ts';
import {
  accuracyLowerBoundWithoutSuspicions,
  estimateRateFromBlocks,
  falsePositiveDurationBounds,
  MIN_BLOCKS_FOR_CI,
  MIN_BLOCKS_FOR_RELIABLE_CI,
  markovLowerBound,
  type RateEstimate,
  suspectedTimeFractionBounds,
} from '../../../base/stats/rates.ts';
import {
  computeMeanDetectionTime,
  computeRestrictedMean,
  createRestrictedMeanStatistic,
  findLongestObservedWait,
} from '../../../base/stats/restricted-mean.ts';
import { estimateSystematicSamplingGain } from '../../../base/stats/spread.ts';
import {
  type DetectionTimesByOutcome,
  findCurveQuantile,
  mergeDetectionTimes,
  quantileConfidenceInterval,
} from '../../../base/stats/survival.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import type { RateUnit } from '../../../base/util/rate.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatPercent, formatThreeDigits, HOUR } from '../../../base/util/units.ts';
import {
  computeEffectiveSampleSize,
  countSamples,
  type EventDetectionStats,
  getDetectionCurve,
} from '../aggregation/events.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import type { FalsePositiveCounts } from '../aggregation/sums.ts';
import { estimateFromAssumedCrashes } from '../assumed-crashes/estimate.ts';
import { NEGLIGIBLE_CENSORED_FRACTION } from '../checks/censored.ts';
import { rescaleConfidenceBounds, type ThresholdEstimate } from '../checks/verdict.ts';
import type { ThresholdMeasurementOptions, TraceReplayMeasurements } from './metric.ts';
import { formatLinkTime } from './prose.ts';

const MEDIAN: ThresholdAggregate = { quantile: 0.5 };

/** Estimates the mean or a quantile of the detection time. Without an aggregate, it estimates the median. */
export function estimateDetectionTime(evidence: Evidence, aggregate?: ThresholdAggregate): Estimate {
  const { assumedCrashes, crashes } = evidence;
  if (assumedCrashes) {
    const estimate = estimateFromAssumedCrashes(assumedCrashes, aggregate ?? MEDIAN);
    const realMean = aggregate === 'avg' ? computeMeanDetectionTime(crashes.times) : undefined;
    if (realMean === undefined) return estimate;
    const crossCheck = `${pluralize(crashes.count, 'real crash', 'real crashes')}: ${formatDurationSpaced(realMean)}`;
    return { ...estimate, note: `${estimate.note} (${crossCheck})` };
  }
  return aggregate === 'avg'
    ? estimateMeanDetectionTime(evidence)
    : estimateEventTimeQuantile(
        evidence.crashes,
        'times',
        aggregate,
        'crashes',
        createSamplingGain(evidence),
      );
}

function estimateMeanDetectionTime(evidence: Evidence): Estimate {
  const { crashes, firstCrashes, random } = evidence;
  const { times } = crashes;
  const count = countSamples(crashes);
  if (count === 0) return EMPTY_ESTIMATE;
  const curve = getDetectionCurve(crashes);
  const limit = findLongestObservedWait(times)!;
  const undetectedFraction = 1 - (curve.at(-1)?.detected ?? 0);
  const notes = [
    ...(undetectedFraction < NEGLIGIBLE_CENSORED_FRACTION
      ? []
      : [
          `${formatPercent(undetectedFraction)} took longer than ${Math.round(limit)} ms and were capped at that value`,
        ]),
    ...(count < MIN_BOOTSTRAP_SAMPLE_SIZE
      ? [`a CI needs ${MIN_BOOTSTRAP_SAMPLE_SIZE} ${nameSamples(crashes, 'crashes')}`]
      : []),
  ];
  const groups = chooseBootstrapGroupCount(firstCrashes.count);
  const mean = createRestrictedMeanStatistic(firstCrashes, limit, groups);
  const first = {
    value: mean(new Uint32Array(groups).fill(1)),
    ...bootstrapInterval(groups, mean, random.fork('mean detection')),
  };
  const { value, low, high } =
    firstCrashes.count === count
      ? first
      : scaleIntervalToSample(first, computeRestrictedMean(curve, limit), count / firstCrashes.count);
  const slowest = limit + findUnmetDelay(evidence);
  return {
    value,
    low: low && low * (1 - boundAlreadySuspectedFraction(evidence)),
    // The upper bound allows for one more sample that is as slow as any may be. If some crashes
    // outlasted every observation, their detection times are unknown and there is no upper bound.
    high:
      high === null || undetectedFraction >= NEGLIGIBLE_CENSORED_FRACTION
        ? null
        : high + (slowest - high) / count,
    ...describeSampleSize(crashes),
    ...(notes.length > 0 && { note: notes.join('; ') }),
  };
}

/** A run misses a fault once in 150 times if so many of its samples should have met it. */
const MIN_SAMPLES_IN_FAULT = 5;

/** Returns the duration of the longest fault that all crashes may have missed, and that would delay a detection. */
function findUnmetDelay({ crashes, delayingFaults = [] }: Evidence): Ms {
  const unmet = delayingFaults.filter(({ share }) => share * countSamples(crashes) < MIN_SAMPLES_IN_FAULT);
  return findMax([0, ...unmet.map(({ duration }) => duration)]);
}

function nameSamples(events: EventDetectionStats, eventName: string): string {
  return countSamples(events) < events.count ? `${eventName} at separate moments` : eventName;
}

/**
 * A crash has a detection time of 0 if the peer was already suspected. If no such crash occurred, the
 * bootstrap cannot account for them, so this function returns an upper bound on their true fraction. Returns
 * 0 if such crashes did occur.
 */
function boundAlreadySuspectedFraction(evidence: Evidence): number {
  return evidence.crashes.already === 0 ? 1 - (estimateQueryAccuracy(evidence).low ?? 0) : 0;
}

/**
 * flatline spreads crashes evenly between heartbeats, which makes quantiles more precise than random crash
 * times would. Returns a function that gives the resulting gain in effective sample size at a detection time.
 */
function createSamplingGain(evidence: Evidence): (time: Ms) => number {
  if (countSamples(evidence.crashes) < evidence.crashes.count) return () => 1;
  return (time) =>
    estimateSystematicSamplingGain(evidence.firstCrashes, time, boundAlreadySuspectedFraction(evidence));
}

/**
 * Converts the confidence interval of a subsample's mean into an interval for the whole sample, which is
 * `sizeRatio` times as large and has the mean `value`. The width shrinks with the square root of the sample
 * size.
 */
function scaleIntervalToSample(
  { value: first, low, high }: { readonly value: number } & ConfidenceBounds,
  value: number,
  sizeRatio: number,
): { readonly value: number } & ConfidenceBounds {
  const moved = (bound: number | null): number | null =>
    bound === null ? null : value + (bound - first) / Math.sqrt(sizeRatio);
  return { value, low: moved(low), high: moved(high) };
}

/**
 * Estimates the time from the end of a partition until the last observer trusts its peers again. There is no
 * value if each partition had only one observer.
 */
export function estimateConvergenceTime(
  { retrust: heals }: Evidence,
  aggregate?: ThresholdAggregate,
): Estimate {
  if (heals.views === heals.count) return EMPTY_ESTIMATE;
  return estimateEventTimeQuantile(heals, 'last', aggregate, 'partitions');
}

/** Estimates the time from a crash until the first or the last of several observers detects it. */
export function estimateFirstOrLastDetection(
  which: 'first' | 'last',
  { crashes, cluster }: Evidence,
  aggregate: ThresholdAggregate | undefined,
): Estimate {
  if (!cluster && crashes.views === crashes.count) return EMPTY_ESTIMATE;
  return estimateEventTimeQuantile(crashes, which, aggregate, 'crashes');
}

/**
 * Reduces each event, such as a crash, to a single time: how long its first or its last observer took to
 * react.
 */
export function selectFirstOrLastObserver(
  which: 'first' | 'last',
  events: EventDetectionStats,
): EventDetectionStats {
  const { count, [which]: times } = events;
  const samples = countSamples(events);
  return {
    count,
    samples,
    views: count,
    squares: count && count ** 2 / samples,
    times,
    first: times,
    last: times,
  };
}

/**
 * Estimates a quantile, with its 95% CI, of the time that observers took to react to events such as crashes
 * or partitions.
 * @param eventName the plural name of the events for notes, such as "crashes"
 * @param gainAt the gain in effective sample size from evenly spread crashes (see
 * `estimateSystematicSamplingGain`; default: no gain)
 */
export function estimateEventTimeQuantile(
  events: EventDetectionStats,
  which: 'times' | 'first' | 'last',
  aggregate: ThresholdAggregate | undefined,
  eventName: string,
  gainAt = (_: Ms): number => 1,
): Estimate {
  const count = countSamples(events);
  if (count === 0) return EMPTY_ESTIMATE;
  const quantile = aggregateToQuantile(aggregate);
  const curve = getDetectionCurve(events, which);
  const value = findCurveQuantile(curve, quantile);
  const minSampleSize = minSampleSizeForQuantile(quantile);
  const gain = value === undefined || count < minSampleSize ? 1 : gainAt(value);
  const { low, high } = quantileConfidenceInterval(curve, quantile, CI_TAIL_PROBABILITY, gain);
  const note =
    value === undefined
      ? `too few ${eventName} were detected in time`
      : high === null && count < minSampleSize
        ? `an upper bound needs ${minSampleSize} ${nameSamples(events, eventName)}`
        : undefined;
  const size = which === 'times' ? describeSampleSize(events) : { n: count };
  return { value: finiteOrNull(value), low, high, ...size, ...(note && { note }) };
}

/** Returns the quantile that an aggregate names, such as 0.99 for p99. Defaults to the median. */
export function aggregateToQuantile(aggregate: ThresholdAggregate | undefined): number {
  return typeof aggregate === 'object' ? aggregate.quantile : 0.5;
}

/**
 * Creates an estimator for the fraction of crash observations in which the peer was already suspected
 * (`already`), or was trusted again after the crash (`wavered`).
 */
export function createCrashFractionEstimator(flag: 'already' | 'wavered'): (evidence: Evidence) => Estimate {
  return ({ crashes }) => {
    if (crashes.count === 0) return EMPTY_ESTIMATE;
    const value = crashes[flag] / crashes.views;
    const n = computeEffectiveSampleSize(crashes);
    return { value, ...clopperPearsonBounds(value * n, n), ...describeSampleSize(crashes) };
  };
}

/** Creates an estimator for the number of crash observations that ended as missed or as censored. */
export function createCrashCountEstimator(kind: 'missed' | 'censored'): (evidence: Evidence) => Estimate {
  return ({ crashes }) =>
    crashes.count === 0
      ? EMPTY_ESTIMATE
      : {
          ...estimateCountOutOf(
            sum(crashes.waits[kind].counts),
            crashes.views,
            computeEffectiveSampleSize(crashes),
          ),
          ...describeSampleSize(crashes),
        };
}

/**
 * Returns a count out of `total` with a Clopper–Pearson interval. The interval is for the expected count in
 * similar runs, whereas a threshold compares the count itself.
 * @param effectiveSize the number of independent samples that `total` is equivalent to
 */
function estimateCountOutOf(value: number, total: number, effectiveSize = total): Estimate {
  const { low, high } = clopperPearsonBounds((value / total) * effectiveSize, effectiveSize);
  return { value, low: low * total, high: high * total };
}

/** Estimates the number of planned crashes that did not happen or that no observer could have detected. */
export function estimateUnobservedCrashes({ planned, unwatched, crashes, discarded }: Evidence): Estimate {
  if (planned === 0) return EMPTY_ESTIMATE;
  // The count is clamped at 0, because a crash that is planned just before the scored time can happen late
  // and be scored after all.
  return {
    ...estimateCountOutOf(Math.max(0, planned - unwatched - crashes.count - discarded), planned),
    n: planned,
  };
}

export function estimateDiscardedCrashes({ planned, discarded }: Evidence): Estimate {
  // `discarded` can exceed `planned`: a crash planned just before the scored time may happen late and be
  // counted.
  return planned === 0
    ? EMPTY_ESTIMATE
    : { ...estimateCountOutOf(discarded, Math.max(planned, discarded)), n: planned };
}

/** Estimates the number of faults that interrupted writes to a real system. */
export function estimateWriteOutageCount({ outages, struck }: Evidence): Estimate {
  return struck === 0 ? EMPTY_ESTIMATE : { ...estimateCountOutOf(outages.count, struck), n: struck };
}

/** Counts the write outages. If every fault was left out, a count of 0 would pass a limit on no evidence. */
export function countWriteOutagesForThreshold(evidence: Evidence): ThresholdEstimate {
  const { outages, struck, unscoredFaults } = evidence;
  if (struck > 0 || unscoredFaults === 0) return { value: outages.count };
  const why = 'every fault was left out, because it hit during an outage or while a node was starting';
  return { value: null, settled: { verdict: 'inconclusive', why } };
}

/** Returns the total number of suspicions of live peers over all causes. */
export function sumSuspicionCounts({ clean, stall, partition }: FalsePositiveCounts): number {
  return clean + stall + partition;
}

/**
 * Creates an estimator for a number of suspicions, with a Poisson interval that is widened for clustering.
 * @param count selects the suspicions to count, such as those during stalls
 */
export function createSuspicionCountEstimator(
  count: (evidence: Evidence) => number,
): (evidence: Evidence) => Estimate {
  return (evidence) => {
    const value = count(evidence);
    const { clustering } = estimateRatePerMs(evidence);
    if (clustering === null) return { value, ...UNBOUNDED_INTERVAL };
    const { low, high } = poissonInterval(value / clustering);
    return { value, low: low * clustering, high: high * clustering };
  };
}

export type RateEvidence = Pick<Evidence, 'observedTime' | 'stretches' | 'maxPairsPerFault' | 'passes'>;

export function estimateFalsePositiveRate(evidence: RateEvidence): Estimate {
  return evidence.observedTime === 0 ? EMPTY_ESTIMATE : toHourlyRateEstimate(estimateRatePerMs(evidence));
}

/**
 * Estimates the false-positive rate per millisecond. If there was no false positive, the data cannot show how
 * they cluster. The upper bound then assumes the worst case, in which one fault causes a false positive on
 * every link that it affects.
 */
export function estimateRatePerMs({ stretches, maxPairsPerFault, passes = 1 }: RateEvidence): RateEstimate {
  const rate = estimateRateFromBlocks(stretches);
  if (rate.count === 0) {
    const clustering = maxPairsPerFault * passes;
    return { ...rate, clustering, high: rate.high && rate.high * clustering };
  }
  if (passes === 1 || rate.clustering === null) return rate;
  // Each pass over a recording repeats its events, so all passes carry the information of one.
  const clustering = rate.clustering * passes;
  const { low, high } = poissonInterval(rate.count / clustering);
  const ratePerEvent = clustering / rate.observedTime;
  return { ...rate, clustering, low: low * ratePerEvent, high: high * ratePerEvent };
}

/** Converts a rate per millisecond to an estimate per hour, with a note on how its CI was computed. */
export function toHourlyRateEstimate({
  value,
  low,
  high,
  count,
  method,
  dispersion,
  blocks,
}: RateEstimate): Estimate {
  const few = blocks < MIN_BLOCKS_FOR_RELIABLE_CI ? `, from only ${blocks} time blocks` : '';
  const note = {
    unseen: 'none observed; one-sided 95% upper bound',
    poisson: undefined,
    clustered: `CI widened because false positives cluster (dispersion ${dispersion.toFixed(1)}${few})`,
    'too few blocks': `a CI needs ${MIN_BLOCKS_FOR_CI} independent time blocks; this run has ${blocks}, and only a one-sided 95% lower bound`,
  }[method];
  const hourly = (bound: number | null): number | null => bound && bound * HOUR;
  return { value: value * HOUR, low: hourly(low), high: hourly(high), n: count, ...(note && { note }) };
}

export function estimateFalsePositiveDuration(evidence: Evidence): Estimate {
  const count = sumSuspicionCounts(evidence.falsePositives);
  return count === 0
    ? EMPTY_ESTIMATE
    : {
        value: computeMeanFalsePositiveDuration(evidence.suspected, count),
        ...falsePositiveDurationBounds(evidence.stretches),
        n: count,
      };
}

export function estimateQueryAccuracy({
  suspected,
  observedTime,
  blocks,
  stretches,
  passes = 1,
}: Evidence): Estimate {
  if (observedTime === 0) return EMPTY_ESTIMATE;
  const value = computeQueryAccuracy(suspected, observedTime);
  if (suspected === 0) {
    const note = 'no suspicion observed; one-sided 95% lower bound';
    return { value, low: accuracyLowerBoundWithoutSuspicions(blocks / passes, 0.05), high: 1, note };
  }
  const estimate = { value, ...toTrustedFraction(suspectedTimeFractionBounds(stretches)) };
  if (passes === 1) return estimate;
  return { value, ...rescaleConfidenceBounds(estimate, 1 - CI_TAIL_PROBABILITY, 1)(1 / passes) };
}

function toTrustedFraction({ low, high }: ConfidenceBounds): ConfidenceBounds {
  return { low: high === null ? null : 1 - high, high: low === null ? null : 1 - low };
}

/** Estimates the query accuracy over the time in which links were not partitioned. */
export function estimateAccuracyOutsidePartitions(evidence: Evidence): Estimate {
  const { suspectedReachable, reachable, observedTime, suspected, stretches } = evidence;
  if (reachable === 0) return EMPTY_ESTIMATE;
  if (suspected === 0) return estimateQueryAccuracy(evidence);
  const value = computeQueryAccuracy(suspectedReachable, reachable);
  const { low, high } = suspectedTimeFractionBounds(stretches, 'suspectedReachable');
  const scaled = (bound: number | null): number | null =>
    bound && Math.min(1, (bound * observedTime) / reachable);
  return { value, ...toTrustedFraction({ low: scaled(low), high: scaled(high) }) };
}

/**
 * Returns the sample size of an estimate: the number of independent events, and also the number of
 * observations if that is larger.
 */
function describeSampleSize(events: EventDetectionStats): Pick<Estimate, 'n' | 'views'> {
  const n = countSamples(events);
  return { n, ...(events.views !== n && { views: events.views }) };
}

// The estimators below are for thresholds, which set their own confidence level.

export function estimateDetectionTimeForThreshold(
  evidence: Evidence,
  threshold: ThresholdMeasurementOptions,
): ThresholdEstimate {
  // A limit also holds for the kind of crash that the table does not show, if that is provably slower.
  const shown = estimateOneKindOfCrash(evidence, threshold);
  const { assumedCrashes, crashesThroughout, liveAssumedCrashes } = evidence;
  const { value: limit = Infinity } = threshold;
  if (liveAssumedCrashes && (shown.low ?? 0) <= limit && limit < (shown.high ?? Infinity)) {
    const assumed = estimateOneKindOfCrash({ ...evidence, assumedCrashes: liveAssumedCrashes }, threshold);
    const isWithinLimit = Math.max(assumed.value ?? 0, shown.value ?? Infinity) < limit;
    if (assumed.value === null || isWithinLimit) return shown;
    const basis = `${formatDurationSpaced(assumed.value)} for crashes assumed at any moment`;
    // A short run lacks the rare states of the network, so its upper bound is too low.
    return { ...assumed, basis, whyNoPass: `${basis}; the run is too short to prove the limit` };
  }
  if (!crashesThroughout) return shown;
  const other = estimateOneKindOfCrash(
    { ...evidence, assumedCrashes: assumedCrashes ? undefined : crashesThroughout },
    threshold,
  );
  // Without an upper bound, the shown kind may be the slower one, so the other can only fail the limit.
  const slowest = shown.high ?? Math.max(shown.value ?? Infinity, threshold.value ?? Infinity);
  if ((other.low ?? 0) <= slowest) return shown;
  const kind = assumedCrashes ? 'the scripted crashes' : 'crashes at any moment';
  const value = other.value === null ? 'no detection' : formatDurationSpaced(other.value);
  return { ...other, basis: `${value} for ${kind}` };
}

function estimateOneKindOfCrash(
  evidence: Evidence,
  threshold: ThresholdMeasurementOptions,
): ThresholdEstimate {
  const { crashes, assumedCrashes } = evidence;
  if (assumedCrashes) {
    const { aggregate = MEDIAN, confidence } = threshold;
    const { note: _, ...estimate } = estimateFromAssumedCrashes(assumedCrashes, aggregate, confidence);
    return { ...estimate, oneSided: confidence };
  }
  if (threshold.aggregate !== 'avg')
    return estimateQuantileForThreshold(crashes, threshold, createSamplingGain(evidence));
  const { note: _, ...mean } = estimateMeanDetectionTime(evidence);
  return {
    ...mean,
    ...(countSamples(crashes) < MIN_BOOTSTRAP_SAMPLE_SIZE && { fewest: MIN_BOOTSTRAP_SAMPLE_SIZE }),
  };
}

/**
 * Estimates a quantile of the observers' reaction times, with one-sided bounds at the threshold's confidence
 * level.
 */
export function estimateQuantileForThreshold(
  events: EventDetectionStats,
  { aggregate, confidence }: ThresholdMeasurementOptions,
  gainAt = (_: Ms): number => 1,
): ThresholdEstimate {
  const { times } = events;
  const count = countSamples(events);
  if (count === 0) return EMPTY_ESTIMATE;
  const quantile = aggregateToQuantile(aggregate);
  const tail = 1 - confidence;
  const curve = getDetectionCurve(events);
  const value = findCurveQuantile(curve, quantile) ?? null;
  const minSampleSize = minSampleSizeForQuantile(quantile, tail);
  return {
    value,
    ...quantileConfidenceInterval(
      curve,
      quantile,
      tail,
      value === null || count < minSampleSize ? 1 : gainAt(value),
    ),
    ...(value === null && {
      low: quantileConfidenceInterval(
        getDetectionCurve({ ...events, times: treatAllAsDetected(times) }),
        quantile,
        tail,
      ).low,
    }),
    oneSided: 1 - tail,
    n: count,
    ...(count < minSampleSize && { fewest: minSampleSize }),
  };
}

/**
 * Treats every missed or censored event as detected when its observation ended. The true times are longer, so
 * the result gives a lower bound.
 */
function treatAllAsDetected(times: DetectionTimesByOutcome): DetectionTimesByOutcome {
  const none = { times: [], counts: [] };
  return mergeDetectionTimes(
    Object.values(times).map((detected) => ({ detected, missed: none, censored: none })),
  );
}

export function estimateFalsePositiveRateForThreshold(
  evidence: Evidence,
  { confidence, rateUnit }: ThresholdMeasurementOptions,
): ThresholdEstimate {
  const { observedTime, suspected } = evidence;
  if (observedTime === 0) return EMPTY_ESTIMATE;
  if (suspected >= observedTime) {
    const why = 'live peers were suspected all the time, so false positives cannot be counted';
    return { value: null, settled: { verdict: 'fail', why } };
  }
  return estimateHourlyRateFromCount(estimateRatePerMs(evidence), confidence, rateUnit);
}

/**
 * Estimates false positives per hour of observed time for a threshold, with Poisson bounds at the given
 * confidence.
 * @param clustering the number of events that carry as much information as one independent event, or null if
 * unknown. Without any event it cannot be measured, so pass the clustering of other detectors on the same
 * network, or 1.
 */
export function estimateHourlyRateFromCount(
  { count, observedTime, clustering }: Pick<RateEstimate, 'count' | 'observedTime' | 'clustering'>,
  confidence: number,
  rateUnit?: RateUnit,
): ThresholdEstimate {
  const undecided = (why: string) => ({ verdict: 'inconclusive', why }) as const;
  if (!(observedTime > 0))
    return {
      value: null,
      settled: undecided('no live peer was observed, so false positives cannot be counted'),
    };
  const value = computeHourlyRate(count, observedTime);
  if (clustering === null) {
    return {
      value,
      basis: `${formatThreeDigits(count)} in ${formatLinkTime(observedTime, rateUnit)}, too short a time to tell whether they cluster`,
      bounds: () => ({ low: markovLowerBound(value, confidence), high: null }),
      hasFixedBounds: true,
    };
  }
  const toHourlyRate = (events: number, factor: number): number =>
    (events * clustering * HOUR) / (factor * observedTime);
  const assumption = count === 0 && clustering <= 1 ? ', assuming independent events' : '';
  return {
    value,
    basis: `${count === 0 ? 'none' : formatThreeDigits(count)} in ${formatLinkTime(observedTime, rateUnit)}${assumption}`,
    bounds: (factor) => {
      const { low, high } = poissonBounds((factor * count) / clustering, confidence);
      return { low: toHourlyRate(low, factor), high: toHourlyRate(high, factor) };
    },
  };
}

/**
 * Returns the number of lost acknowledged writes for a threshold. There is no value if the system
 * acknowledged no write or if some writes were not read back, because the count would then prove nothing.
 */
export function countLostWritesForThreshold({ cluster }: Evidence): ThresholdEstimate {
  return cluster?.writes?.confirmed && !cluster.writes.unread
    ? { value: cluster.writes.lost }
    : EMPTY_ESTIMATE;
}

export function estimateFalsePositiveDurationForThreshold(evidence: Evidence): ThresholdEstimate {
  const { n: _, ...duration } = estimateFalsePositiveDuration(evidence);
  return duration;
}

export function estimateAccuracyForThreshold(
  evidence: Evidence,
  { confidence }: ThresholdMeasurementOptions,
): ThresholdEstimate {
  const { suspected, observedTime, blocks, passes = 1 } = evidence;
  if (observedTime === 0 || suspected > 0) return estimateQueryAccuracy(evidence);
  return {
    value: 1,
    bounds: (factor) => ({
      low: accuracyLowerBoundWithoutSuspicions((factor * blocks) / passes, 1 - confidence),
      high: 1,
    }),
  };
}

/**
 * Estimates the query accuracy of a trace replay for a threshold. The bounds assume that the longest recorded
 * gap could recur at any time. The lower bound never exceeds that of a configuration without suspicions,
 * because a few suspicions say little about how long others would last.
 */
export function estimateReplayAccuracyForThreshold(
  { accuracy: value, bounds }: TraceReplayMeasurements,
  { confidence }: ThresholdMeasurementOptions,
): ThresholdEstimate {
  if (!bounds) return { value, ...UNBOUNDED_INTERVAL };
  const scaleBounds = rescaleConfidenceBounds({ value, ...bounds.accuracy }, confidence, 1);
  return {
    value,
    bounds: (factor) => {
      const boundWithoutSuspicions = accuracyLowerBoundWithoutSuspicions(
        factor * bounds.chances,
        1 - confidence,
      );
      if (value === 1) return { low: boundWithoutSuspicions, high: 1 };
      const { low, high } = scaleBounds(factor);
      return {
        low: low === null || boundWithoutSuspicions === null ? null : Math.min(low, boundWithoutSuspicions),
        high,
      };
    },
  };
}

/**
 * Creates an estimator for a threshold on the fraction of crashes in which the peer was already suspected
 * (`already`) or was trusted again (`wavered`). The bounds have the threshold's confidence level.
 */
export function createCrashFractionThresholdEstimator(
  flag: 'already' | 'wavered',
): (evidence: Evidence, threshold: ThresholdMeasurementOptions) => ThresholdEstimate {
  return ({ crashes }, { confidence }) => {
    if (crashes.count === 0) return EMPTY_ESTIMATE;
    const value = crashes[flag] / crashes.views;
    const n = computeEffectiveSampleSize(crashes);
    return {
      value,
      bounds: (factor) => clopperPearsonBounds(value * n * factor, n * factor, confidence),
    };
  };
}

/**
 * Creates an estimator for a threshold on the number of missed or censored crashes. A run without crashes
 * gives 0 rather than no value.
 */
export function createCrashCountThresholdEstimator(
  kind: 'missed' | 'censored',
): (evidence: Evidence) => ThresholdEstimate {
  return ({ crashes: { waits, views } }) => {
    const value = sum(waits[kind].counts);
    return { value, basis: `${value} of ${views} observed crashes` };
  };
}
