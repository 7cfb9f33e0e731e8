/**
 * Detection times when not every crash was seen to be detected: curve, quantiles and mean.
 *
 * Leaving out undetected crashes would make detectors look faster than they are. So detection times are treated as survival
 * times. By definition (Chen, Toueg and Aguilera, 2002) a crash lasts. A restart or the end of the run does not depend on the detector, so
 * either only ends the wait: it censors the crash. How many crashes were too short is a figure of its own.
 */
import type { Ms } from '../model.ts';
import { partitionPoint, sum } from './arrays.ts';
import { type Frequencies, FrequencyTally } from './frequencies.ts';
import { type Bounds, effectiveGroups, surelyAtLeast, surelyAtMost, TAIL } from './intervals.ts';
import { Tallies } from './tally.ts';

export interface CrashOutcome {
  /** Which crash of the trial: the node and its incarnation. */
  readonly crash: string;
  /** `missed`: the node came back before it was suspected for good. `censored`: the run ended first. */
  readonly kind: 'detected' | 'missed' | 'censored';
  /** Chen's T_D, 0 if suspected already; for the others, how long was waited. */
  readonly time: Ms;
  /** Where in the heartbeat period it crashed, in [0, 1); results do not keep it. */
  readonly share?: number;
  /** The suspicion that lasted had begun before the crash. */
  readonly already: boolean;
  /** It was suspected after the crash and trusted again by a late heartbeat. */
  readonly wavered: boolean;
  /** The observer itself ended first, or the trial was stopped. */
  readonly observerEnded?: true;
}

/** What estimates need of it. */
export type Outcome = Pick<CrashOutcome, 'kind' | 'time'>;

/** What all observers saw of one event, such as a crash or a partition. They are not independent. */
export type Views<T> = readonly T[];

export interface IncidenceStep {
  readonly time: Ms;
  /** Share of crashes detected by then. */
  readonly detected: number;
  /** How many fully observed, independent crashes would tell this share as well (effective sample size). */
  readonly worth: number;
}

/**
 * The share of crashes detected by a time, if all of them lasted: 1 − Kaplan and Meier's curve.
 *
 * The effective sample size at a step is the number at risk / the share that is still waiting (Peto 1977; Dorey and Korn,
 * Stat. Med. 6, 1987). Observers of one crash count as one.
 */
export function detectionCurve(events: readonly Views<Outcome>[]): readonly IncidenceStep[] {
  const views = events.flat();
  return curveOf(detectionTimes(views), effectiveGroups(events) / views.length);
}

/** @param worth of one time: how many independent crashes would tell as much */
export function curveOf(
  { detected: found, missed, censored }: TimesByOutcome,
  worth: number,
): IncidenceStep[] {
  const steps: IncidenceStep[] = [];
  let atRisk = sum([found, missed, censored].flatMap(({ counts }) => counts));
  let waiting = 1;
  let detected = 0;
  let m = 0;
  let c = 0;
  found.times.forEach((time, f) => {
    // who ended at this very time waited for so long
    while (missed.times[m]! < time) atRisk -= missed.counts[m++]!;
    while (censored.times[c]! < time) atRisk -= censored.counts[c++]!;
    const now = found.counts[f]!;
    detected += waiting * (now / atRisk);
    steps.push({ time, detected, worth: (worth * atRisk) / waiting });
    waiting *= 1 - now / atRisk;
    atRisk -= now;
  });
  return steps;
}

/** How long observers waited for the detection of crashes, by how that ended. */
export type TimesByOutcome = Readonly<Record<Outcome['kind'], Frequencies>>;

const noTimes = () => ({
  detected: new FrequencyTally(),
  missed: new FrequencyTally(),
  censored: new FrequencyTally(),
});

/** Adds up detection times. */
export class DetectionTally extends Tallies<ReturnType<typeof noTimes>> {
  constructor() {
    super(noTimes());
  }

  add({ kind, time }: Outcome, count = 1): void {
    this.all[kind].add(time, count);
  }
}

export function detectionTimes(views: readonly Outcome[]): TimesByOutcome {
  const tally = new DetectionTally();
  for (const view of views) tally.add(view);
  return tally.parts;
}

export function sumOfTimes(all: readonly TimesByOutcome[]): TimesByOutcome {
  if (all.length === 1) return all[0]!;
  const tally = new DetectionTally();
  for (const times of all) tally.join(times);
  return tally.parts;
}

/** The median; undefined if too few crashes were detected. */
export function medianOf(times: TimesByOutcome): Ms | undefined {
  return quantileOfTimes(times, 0.5);
}

/** The time by which that share of crashes is detected; undefined if too few were. */
export function quantileOfTimes(times: TimesByOutcome, share: number): Ms | undefined {
  return detectionQuantile(curveOf(times, 1), share);
}

/** The time by which that share is detected; undefined if the curve does not reach it. */
export function detectionQuantile(steps: readonly IncidenceStep[], share: number): Ms | undefined {
  return steps.find(({ detected }) => detected >= share - 1e-12)?.time;
}

/**
 * Interval of a quantile: all times at which the curve may be at that share, by Clopper and Pearson's test (Brookmeyer and
 * Crowley, Biometrics 38, 1982). Without censoring its ends are order statistics. Too few crashes leave a side without bound:
 * null.
 * @param tail chance of error on each side
 * @param gain how many times as much a crash tells because crashes are spread evenly: see `gainBySpread`
 */
export function quantileInterval(
  steps: readonly IncidenceStep[],
  share: number,
  tail: number = TAIL,
  gain = 1,
): Bounds {
  const high = partitionPoint(
    steps.length,
    (i) => !surelyAtLeast(share, steps[i]!.detected, gain * steps[i]!.worth, tail),
  );
  const low = partitionPoint(steps.length, (i) =>
    surelyAtMost(share, i === 0 ? 0 : steps[i - 1]!.detected, gain * steps[i]!.worth, tail),
  );
  return { low: steps[low - 1]?.time ?? null, high: steps[high]?.time ?? null };
}
