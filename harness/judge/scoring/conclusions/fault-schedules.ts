/** Warns of repeated faults whose schedule makes a rate misleading. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import {
  type FaultSpec,
  getFixedPeriod,
  getMeanTime,
  getRandomFaultGap,
} from '../../../base/model/scenario.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { CRASH_FAULTS } from '../trial/random-faults.ts';

/**
 * The factor by which a fault's real period must exceed the written one for a warning. A judgement call: a
 * smaller difference is within the confidence interval of most rates.
 */
const MIN_PERIOD_RATIO = 1.25;

export function warnOfFaultSchedules({
  cluster,
  repeats,
  scenario,
  sweep,
}: PlannedScenario): ResultWarning[] {
  if (cluster === 'real' || repeats !== undefined || scenario.chaos) return [];
  const { interval } = scenario.heartbeat;
  const gap = getRandomFaultGap(Math.max(interval, ...(sweep?.intervals ?? [])), false);
  const scored = [
    { faults: scenario.background, for: Infinity },
    ...scenario.phases.filter(({ score }) => score),
  ];
  const warnings = scored.flatMap(({ faults, for: phaseLength }) =>
    faults
      .filter(({ fault, times }) => times !== 1 && !CRASH_FAULTS.includes(fault))
      .flatMap((spec) => warnOfOverlap(spec, gap) ?? warnOfLockstep(spec, interval, phaseLength) ?? []),
  );
  return [...new Map(warnings.map((warning) => [warning.message, warning])).values()];
}

/**
 * Warns if `at` or `times` keeps a short periodic fault in step with the heartbeat, so that on each link it
 * hits a heartbeat every time or never.
 */
function warnOfLockstep(spec: FaultSpec, interval: Ms, phaseLength: Ms): ResultWarning | undefined {
  const length = spec.fault === 'flapping' ? spec['down'] : spec.for;
  const period = getFixedPeriod(spec);
  if (spec.staggered !== undefined || typeof length !== 'number' || period === undefined) return undefined;
  const isMultiple = Math.abs(period / interval - Math.round(period / interval)) < 1e-9;
  if (!isMultiple || length >= interval || spec.at + period >= phaseLength) return undefined;
  return {
    id: 'fault-in-step',
    message: `the fault ${spec.fault} is shorter than the heartbeat interval, and its period of ${formatDuration(period)} is a multiple of it, so in a trial it hits a link’s heartbeat every time or never`,
    advice: 'remove its `at` and `times`, or set `staggered: false` if that is intended',
  };
}

/** Warns of a random fault that is so long for its period that it comes less often than written. */
function warnOfOverlap({ fault, every, for: length }: FaultSpec, gap: Ms): ResultWarning | undefined {
  if (every === undefined || length === undefined) return undefined;
  const written = getMeanTime(every);
  const actual = computeMeanFaultPeriod(every, length, gap);
  if (actual < MIN_PERIOD_RATIO * written) return undefined;
  return {
    id: 'sparse-fault',
    message: `the fault ${fault} comes about every ${formatDuration(actual)} instead of every ${formatDuration(written)}, because its occurrences never overlap`,
    advice: 'for the written rate, give `every` and `for` fixed times',
  };
}

/** A fixed time, or an exponentially distributed one. */
export type FaultTime = NonNullable<FaultSpec['every']>;

/** Returns the mean of max(`every`, `length` + `gap`). The gap does not apply if both times are fixed. */
export function computeMeanFaultPeriod(every: FaultTime, length: FaultTime, gap: Ms): Ms {
  if (typeof every === 'number') {
    if (typeof length === 'number') return every;
    return Math.max(every, gap) + length.mean * Math.exp(-Math.max(0, every - gap) / length.mean);
  }
  if (typeof length === 'number') return gap + length + every.mean * Math.exp(-(gap + length) / every.mean);
  const probabilityOfWait = (Math.exp(-gap / every.mean) * every.mean) / (every.mean + length.mean);
  return gap + length.mean + every.mean * probabilityOfWait;
}
