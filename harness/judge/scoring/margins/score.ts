/**
 * Scores one setting on the close calls of a replay. It follows `scoring/trial/observation.ts`, to which
 * `run/fit/record.long.test.ts` holds it.
 */

import type { FitRate } from '../../../base/fit.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { partitionPoint, sum } from '../../../base/stats/arrays.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { TIME_EPSILON_MS } from '../../../trace/timeline.ts';
import { poolFalsePositiveRates } from '../aggregation/pooled-rate.ts';
import { estimateFalsePositiveRate, type RateEvidence } from '../totals/estimates.ts';
import { attributeSuspicion } from '../trial/observation.ts';
import { type CloseCallHeartbeat, computeScaledDeadline, type TimeoutRule } from './close-calls.ts';
import type { HeartbeatRange, TuningRecording, TuningScenario } from './recording.ts';

export interface SettingScore {
  /** The false positives of each scenario, in each block of time. */
  readonly falsePositives: readonly (readonly number[])[];
  /** The false positives of each scenario, in each group of its `linkGroupTimes`. */
  readonly byLinkGroup: readonly (readonly number[] | undefined)[];
  /** The detection time of each crash, in replay order. Infinity stands for a missed crash. */
  readonly detectionTimes: readonly Ms[];
  /** The same for the crashes that are only for limits. */
  readonly timesForLimits?: readonly Ms[];
  /** Whether a live peer stayed suspected for longer than its allowance. */
  readonly hasPersistentSuspicion: boolean;
  /** The individual false positives of the scenarios that have thresholds. */
  readonly suspicions: readonly ScoredSuspicion[];
}

export interface ScoredSuspicion extends ReturnType<typeof attributeSuspicion> {
  readonly scenario: number;
  readonly block: number;
  readonly from: Ms;
  until: Ms;
}

/** @param getProbation returns the setting's `measureProbation`. It is called only after a long suspicion. */
export function scoreCloseCalls(
  calls: readonly CloseCallHeartbeat[],
  rule: TimeoutRule,
  { scenarios, interval }: TuningRecording,
  getProbation: () => number = () => 0,
): SettingScore {
  const falsePositives = scenarios.map(({ observedTime }) => new Array<number>(observedTime.length).fill(0));
  const byLinkGroup = scenarios.map(({ linkGroupTimes }) => linkGroupTimes?.map(() => 0));
  const detectionTimes: Ms[] = [];
  const timesForLimits: Ms[] = [];
  const suspicions: ScoredSuspicion[] = [];
  let hasPersistentSuspicion = false;
  /** The latest heartbeat after which the peer was suspected. */
  let suspected: CloseCallHeartbeat | undefined;
  let suspectedSince: Ms = 0;
  /** The number of heartbeats that have not ended the current suspicion, and the arrival of the first. */
  let ignoredCount = 0;
  let firstIgnoredAt: Ms = 0;
  for (const call of calls) {
    const { range, at, next, crashes } = call;
    const deadline = computeScaledDeadline(call, rule);
    const continues = deadline <= at && suspected?.next === at && suspected.range.life === range.life;
    const start = continues ? suspectedSince : Math.max(at, deadline);
    for (const crash of crashes) {
      const times = crash.isOnlyForLimits ? timesForLimits : detectionTimes;
      times.push(start < crash.horizon ? Math.max(0, start - crash.at) : Infinity);
    }
    // If several heartbeats arrive at the same instant, only the last one's deadline counts.
    if (deadline > next - TIME_EPSILON_MS || next === at) continue;
    suspected = call;
    suspectedSince = start;
    if (continues) {
      const latest = suspicions.at(-1);
      if (latest?.until === at) latest.until = next;
      if (ignoredCount++ === 0) firstIgnoredAt = at;
      const { heartbeats, time } = scenarios[range.scenario]!.allowance;
      const outlasts = (probation: number): boolean =>
        ignoredCount > heartbeats + probation && at >= firstIgnoredAt + time + probation * interval;
      const isOverdue = !hasPersistentSuspicion && outlasts(0) && outlasts(getProbation());
      if (isOverdue && findObservedBlock(range, at) !== undefined) hasPersistentSuspicion = true;
    } else {
      ignoredCount = 0;
      const block = findObservedBlock(range, start);
      if (block === undefined) continue;
      const { scenario, gapFaults, linkGroup = 0 } = range;
      falsePositives[scenario]![block]!++;
      const groupCounts = byLinkGroup[scenario];
      if (groupCounts) groupCounts[linkGroup]!++;
      if (!gapFaults) continue;
      const { cause, byObserver } = attributeSuspicion(gapFaults, call.sentAt, start, interval);
      suspicions.push({ scenario, block, from: start, until: next, cause, byObserver });
    }
  }
  return { falsePositives, byLinkGroup, detectionTimes, timesForLimits, hasPersistentSuspicion, suspicions };
}

function findObservedBlock({ observed }: HeartbeatRange, time: Ms): number | undefined {
  const span = observed[partitionPoint(observed.length, (i) => observed[i]!.until <= time)];
  return span && span.from <= time ? span.block : undefined;
}

export function countScoreFalsePositives({ falsePositives }: SettingScore): number {
  return sum(falsePositives.map(sum));
}

export function computeScoreMean({ detectionTimes }: SettingScore): Ms {
  return sum(detectionTimes) / detectionTimes.length;
}

/** Estimates the false positives per link-hour in each scenario. */
export function estimateScenarioRates(
  { falsePositives }: SettingScore,
  { scenarios }: TuningRecording,
): Estimate[] {
  return scenarios.map((scenario, i) => estimateRateFromBlockCounts(falsePositives[i]!, scenario));
}

/** Estimates the false positives per link-hour from their count in each block of a scenario. */
export function estimateRateFromBlockCounts(counts: readonly number[], sample: BlockSample): Estimate {
  return estimateFalsePositiveRate(toRateEvidence(counts, sample));
}

type BlockSample = Pick<TuningScenario, 'observedTime' | 'maxPairsPerFault' | 'passes'>;

export function toRateEvidence(
  counts: readonly number[],
  { observedTime, maxPairsPerFault, passes = 1 }: BlockSample,
): RateEvidence {
  const stretches = observedTime.map((time, block) => ({
    count: [counts[block]!],
    observedTime: [time],
    suspected: [0],
  }));
  return { stretches, maxPairsPerFault, passes, observedTime: sum(observedTime) };
}

export function toFitRate({ value, low = null, high = null }: Estimate): FitRate {
  return { value: value ?? 0, low, high };
}

/**
 * Whether a rate lies below a limit by at least `halfWidths` half-widths of its 95% CI. A count of 0 passes
 * even if the recording is too short to prove the limit, because no setting can do better.
 */
export function isRateBelow({ value, high }: Estimate, perHour: number, halfWidths: number): boolean {
  return !value || value + halfWidths * ((high ?? Infinity) - value) <= perHour;
}

/** Estimates the false positives per link-hour over the scenarios whose index `isIncluded` accepts. */
export function estimatePooledRate(
  score: SettingScore,
  recording: TuningRecording,
  isIncluded: (scenario: number) => boolean = () => true,
): Estimate {
  const rates = estimateScenarioRates(score, recording).map((perHour, i) => ({
    perHour,
    falsePositives: sum(score.falsePositives[i]!),
    observedTime: sum(recording.scenarios[i]!.observedTime),
    ...(recording.scenarios[i]!.passes !== undefined && { replaysTrace: true as const }),
  }));
  return poolFalsePositiveRates(rates.filter((_, i) => isIncluded(i)));
}
