/**
 * Survival analysis of detection times: the Kaplan–Meier curve and its quantiles.
 *
 * Dropping undetected crashes would make detectors look faster than they are, so detection times are treated
 * as survival times. By definition, a crash is permanent (Chen, Toueg and Aguilera, 2002). A restart or the
 * end of the run does not depend on the detector, so either event right-censors the detection time. The
 * number of crashes that ended too soon to be detected is a separate metric.
 */
import type { Ms } from '../model/cluster.ts';
import { partitionPoint, sum } from './arrays.ts';
import { type DurationFrequencyTable, FrequencyTally } from './frequencies.ts';
import {
  CI_TAIL_PROBABILITY,
  type ConfidenceBounds,
  countEffectiveGroups,
  isProportionSignificantlyAbove,
  isProportionSignificantlyBelow,
} from './intervals.ts';
import { CompositeTally } from './tally.ts';

/** Whether and when one observer detected one crash. */
export interface CrashOutcome {
  /** Identifies the crash within its trial by node and incarnation, as in `n1.0`. */
  readonly crash: string;
  /**
   * How the wait for a detection ended. `missed` means that the node restarted before it was permanently
   * suspected, and `censored` means that the observation ended first.
   */
  readonly kind: 'detected' | 'missed' | 'censored';
  /**
   * The detection time (Chen's T_D), which is 0 if the peer was already suspected. For a missed or censored
   * crash, this is how long the observer waited.
   */
  readonly time: Ms;
  /**
   * When the crash happened between two heartbeats, as a fraction of the heartbeat interval in [0, 1). Stored
   * results omit this field.
   */
  readonly share?: number;
  /** Crashes of one trial with the same moment are one sample of the network. Absent if each crash is one. */
  readonly moment?: number;
  /** Whether the observer already suspected the peer when it crashed, and kept suspecting it. */
  readonly already: boolean;
  /**
   * Whether the observer suspected the peer after the crash, and then trusted it again because of a late
   * heartbeat.
   */
  readonly wavered: boolean;
  /**
   * Set if the crash went undetected because the observer itself went down, or because the trial was stopped
   * early.
   */
  readonly observerEnded?: true;
  /**
   * What the trial itself showed, if the crash ended before a detector's deadline. `kind` and `time` then
   * come from that deadline.
   */
  readonly observed?: DetectionOutcome;
}

/** A possibly censored detection time: the fields of a crash outcome that survival analysis needs. */
export type DetectionOutcome = Pick<CrashOutcome, 'kind' | 'time'>;

/**
 * One entry for each observer of a single event, such as a crash or a partition. The entries are not
 * statistically independent.
 */
export type PerObserver<T> = readonly T[];

/** One step of the cumulative detection curve. */
export interface DetectionCurveStep {
  readonly time: Ms;
  /** The fraction of crashes detected by `time`. */
  readonly detected: number;
  /**
   * The effective sample size at this step: the number of independent, uncensored crashes that would estimate
   * `detected` equally well.
   */
  readonly worth: number;
}

/**
 * Returns the fraction of crashes detected over time, assuming that no crashed node restarts. This is one
 * minus the Kaplan–Meier survival curve.
 *
 * The effective sample size at a step is the number at risk divided by the surviving fraction (Peto 1977;
 * Dorey and Korn, Stat. Med. 6, 1987). All observers of one crash count as one sample.
 */
export function kaplanMeierDetectionCurve(
  events: readonly PerObserver<DetectionOutcome>[],
): readonly DetectionCurveStep[] {
  const views = events.flat();
  return kaplanMeierFromFrequencies(
    tabulateDetectionTimes(views),
    countEffectiveGroups(events) / views.length,
  );
}

/**
 * Computes the cumulative detection curve (one minus Kaplan–Meier) from frequency tables of detection times.
 * @param sampleWeight the number of independent crashes that one recorded time is equivalent to
 */
export function kaplanMeierFromFrequencies(
  { detected: detections, missed, censored }: DetectionTimesByOutcome,
  sampleWeight: number,
): DetectionCurveStep[] {
  const steps: DetectionCurveStep[] = [];
  let atRisk = sum(detections.counts) + sum(missed.counts) + sum(censored.counts);
  let surviving = 1;
  let detected = 0;
  let missedIndex = 0;
  let censoredIndex = 0;
  detections.times.forEach((time, detectionIndex) => {
    // A crash that is censored at exactly this time is still at risk, hence the strict comparison.
    while (missed.times[missedIndex]! < time) atRisk -= missed.counts[missedIndex++]!;
    while (censored.times[censoredIndex]! < time) atRisk -= censored.counts[censoredIndex++]!;
    const detectedNow = detections.counts[detectionIndex]!;
    detected += surviving * (detectedNow / atRisk);
    steps.push({ time, detected, worth: (sampleWeight * atRisk) / surviving });
    surviving *= 1 - detectedNow / atRisk;
    atRisk -= detectedNow;
  });
  return steps;
}

/**
 * Frequency tables of how long observers waited after a crash, one for each outcome: detected, missed or
 * censored.
 */
export type DetectionTimesByOutcome = Readonly<Record<DetectionOutcome['kind'], DurationFrequencyTable>>;

const createEmptyTables = () => ({
  detected: new FrequencyTally(),
  missed: new FrequencyTally(),
  censored: new FrequencyTally(),
});

/** Accumulates detection times in one frequency table per outcome. */
export class DetectionTimeTally extends CompositeTally<ReturnType<typeof createEmptyTables>> {
  constructor() {
    super(createEmptyTables());
  }

  add({ kind, time }: DetectionOutcome): void {
    this.all[kind].add(time);
  }
}

/** Builds one frequency table of waiting times for each outcome: detected, missed and censored. */
export function tabulateDetectionTimes(views: readonly DetectionOutcome[]): DetectionTimesByOutcome {
  const tally = new DetectionTimeTally();
  for (const view of views) tally.add(view);
  return tally.parts;
}

export function mergeDetectionTimes(tables: readonly DetectionTimesByOutcome[]): DetectionTimesByOutcome {
  if (tables.length === 1) return tables[0]!;
  // Merging halves copies each time less often than merging one table after another.
  const middle = tables.length >> 1;
  const halves = middle === 0 ? [] : [tables.slice(0, middle), tables.slice(middle)];
  const tally = new DetectionTimeTally();
  for (const half of halves) tally.join(mergeDetectionTimes(half));
  return tally.parts;
}

/** Returns the median detection time, or undefined if too few crashes were detected. */
export function computeMedianDetectionTime(times: DetectionTimesByOutcome): Ms | undefined {
  return computeDetectionTimeQuantile(times, 0.5);
}

/**
 * Returns the time by which the given fraction of crashes is detected, or undefined if too few crashes were
 * detected.
 */
export function computeDetectionTimeQuantile(
  times: DetectionTimesByOutcome,
  fraction: number,
): Ms | undefined {
  return findCurveQuantile(kaplanMeierFromFrequencies(times, 1), fraction);
}

/** Returns the time at which a detection curve reaches the given fraction, or undefined if it never does. */
export function findCurveQuantile(steps: readonly DetectionCurveStep[], fraction: number): Ms | undefined {
  return steps.find(({ detected }) => detected >= fraction - 1e-12)?.time;
}

/**
 * Returns the confidence interval for a quantile of detection time: all times at which the Clopper–Pearson
 * test does not reject that the curve equals `fraction` (Brookmeyer and Crowley, Biometrics 38, 1982).
 * Without censoring, the bounds are order statistics. A bound is null if there are too few crashes.
 * @param tail the error probability on each side
 * @param gain the factor by which evenly spread crashes increase the effective sample size (see
 * `estimateSystematicSamplingGain`)
 */
export function quantileConfidenceInterval(
  steps: readonly DetectionCurveStep[],
  fraction: number,
  tail: number = CI_TAIL_PROBABILITY,
  gain = 1,
): ConfidenceBounds {
  const high = partitionPoint(
    steps.length,
    (i) => !isProportionSignificantlyAbove(fraction, steps[i]!.detected, gain * steps[i]!.worth, tail),
  );
  const low = partitionPoint(steps.length, (i) =>
    isProportionSignificantlyBelow(
      fraction,
      i === 0 ? 0 : steps[i - 1]!.detected,
      gain * steps[i]!.worth,
      tail,
    ),
  );
  return { low: steps[low - 1]?.time ?? null, high: steps[high]?.time ?? null };
}
