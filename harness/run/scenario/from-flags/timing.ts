/** Chooses the times of a scenario that flags describe, so that its length changes the rate of no fault. */
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationAsFlag } from '../../../base/util/format-time.ts';
import { HOUR, MINUTE } from '../../../base/util/units.ts';
import { createFaultFlagError, type FaultEntry, type FaultFlag } from './parse-fault.ts';

export interface TrialLengths {
  readonly warmup: Ms;
  /** The phase in which false positives are counted. */
  readonly service: Ms;
  /** The length up to which that phase may grow, to hold whole periods of its faults. */
  readonly maxService: Ms;
  readonly crashes: Ms;
  /** The period of a brief fault that has only a length. */
  readonly defaultPeriod: Ms;
}

/**
 * A simulated warm-up fills the default window of the adaptive detectors. The limits in hours keep a trial
 * under `MAX_TRIAL_MS`. The other values are judgement calls.
 */
export function chooseTrialLengths(cluster: 'simulated' | 'live', interval: Ms): TrialLengths {
  if (cluster === 'live') {
    const service = 30 * interval;
    return {
      warmup: 20 * interval,
      service,
      maxService: 2 * service,
      crashes: 12 * interval,
      defaultPeriod: service,
    };
  }
  return {
    warmup: Math.min(1000 * interval, 9 * HOUR),
    service: Math.min(3600 * interval, 12 * HOUR),
    maxService: 12 * HOUR,
    crashes: Math.min(30 * interval, 3 * HOUR),
    defaultPeriod: Math.max(5 * MINUTE, 30 * interval),
  };
}

/** Multiples of this fraction spread evenly, which keeps faults with related periods apart. */
const GOLDEN_FRACTION = (Math.sqrt(5) - 1) / 2;

interface ServicePhase {
  readonly length: Ms;
  readonly entries: readonly FaultEntry[];
  readonly notices: readonly string[];
}

/**
 * Makes the phase a whole number of every fault's period. A period that does not fit becomes the mean of
 * random times, which have the same rate.
 */
export function layOutServicePhase(faults: readonly FaultFlag[], lengths: TrialLengths): ServicePhase {
  const notices: string[] = [];
  let commonPeriod: Ms = 1;
  const entries = faults.map((fault, i): FaultEntry => {
    const { text, entry, schedule } = fault;
    if (typeof schedule.every === 'object' || occursOnce(fault)) return entry;
    const hasStart = 'at' in entry;
    const duration = getMeanTime(schedule.for);
    const period = schedule.every ?? Math.max(lengths.defaultPeriod, 2 * duration);
    const every = entry['every'] ?? formatDurationAsFlag(period);
    if (schedule.every === undefined)
      notices.push(
        `${text} repeats every ${formatDurationAsFlag(period)}; to change that, write ${text},every=1h`,
      );

    const multiple = leastCommonMultiple(commonPeriod, Math.ceil(period));
    if (multiple <= lengths.maxService) commonPeriod = multiple;
    // A fault that is longer than its period stays as it is, and planning reports it.
    if (duration > period) return { ...entry, every };
    if (multiple > lengths.maxService && schedule.every !== undefined) {
      if (hasStart)
        throw createFaultFlagError(
          text,
          'its period does not fit a trial, so `at` would restart it in each trial and change its rate; remove `at`',
        );
      notices.push(`${text} comes at random times with that mean, because its period does not fit a trial`);
      return { ...entry, every: { mean: every } };
    }
    if (hasStart) return { ...entry, every };
    const start = (period - duration) * (((i + 1) * GOLDEN_FRACTION) % 1);
    return { ...entry, every, at: formatDurationAsFlag(Math.floor(start / 100) * 100) };
  });

  const wanted = Math.min(
    Math.ceil(lengths.service / commonPeriod),
    Math.floor(lengths.maxService / commonPeriod),
  );
  // The phase outlasts the first occurrence of each fault, so that its effect is seen.
  const needed = faults.map(({ schedule }) => 2 * (schedule.at + getMeanTime(schedule.for)));
  const periods = Math.max(wanted, Math.ceil(Math.max(0, ...needed) / commonPeriod));
  const length = periods * commonPeriod;
  const once = faults
    .filter((fault) => occursOnce(fault) && fault.schedule.for !== undefined)
    .map(
      ({ text }) =>
        `${text} comes once in each trial, so once per ${formatDurationAsFlag(length)}; to choose its rate, replace \`at\` with \`every\``,
    );
  return { length, entries, notices: [...notices, ...once] };
}

function occursOnce({ entry, schedule }: FaultFlag): boolean {
  return 'at' in entry && schedule.every === undefined;
}

function getMeanTime(time: Ms | { readonly mean: Ms } = 0): Ms {
  return typeof time === 'number' ? time : time.mean;
}

function leastCommonMultiple(a: number, b: number): number {
  return (a / greatestCommonDivisor(a, b)) * b;
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
