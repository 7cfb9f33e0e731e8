/** Warns of random faults that come less often than written, because they are kept apart. */

import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { type FaultSpec, RANDOM_FAULT_GAP_INTERVALS } from '../../base/model/scenario.ts';
import type { ResultWarning } from '../../base/result.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { CRASH_FAULTS } from './random-faults.ts';

/** A judgement call: a smaller difference is within the confidence interval of most rates. */
const MIN_PERIOD_RATIO = 1.25;

export function warnOfSparseFaults({ cluster, repeats, scenario, sweep }: PlannedScenario): ResultWarning[] {
  if (cluster === 'real' || repeats !== undefined || scenario.chaos) return [];
  const gap = RANDOM_FAULT_GAP_INTERVALS * Math.max(scenario.heartbeat.interval, ...(sweep?.intervals ?? []));
  const specs = [
    ...scenario.background,
    ...scenario.phases.flatMap(({ score, faults }) => (score ? faults : [])),
  ];
  const messages = specs.flatMap((spec) => describeSparseFault(spec, gap) ?? []);
  return [...new Set(messages)].map((message) => ({
    id: 'sparse-fault',
    message,
    advice: 'for the written rate, give `every` and `for` fixed times',
  }));
}

function describeSparseFault({ fault, every, for: length, times }: FaultSpec, gap: Ms): string | undefined {
  if (every === undefined || length === undefined || times === 1) return undefined;
  if (CRASH_FAULTS.includes(fault)) return undefined;
  const written = typeof every === 'number' ? every : every.mean;
  const actual = computeMeanPeriod(every, length, gap);
  if (actual < MIN_PERIOD_RATIO * written) return undefined;
  return `the fault ${fault} comes about every ${formatDuration(actual)} instead of every ${formatDuration(written)}, because random faults never overlap, and stay ${formatDuration(gap)} (${RANDOM_FAULT_GAP_INTERVALS} heartbeat intervals) apart`;
}

/** A fixed time, or an exponentially distributed one. */
type FaultTime = NonNullable<FaultSpec['every']>;

/** Returns the mean of max(`every`, `length` + `gap`). The gap does not apply if both times are fixed. */
function computeMeanPeriod(every: FaultTime, length: FaultTime, gap: Ms): Ms {
  if (typeof every === 'number') {
    if (typeof length === 'number') return every;
    return Math.max(every, gap) + length.mean * Math.exp(-Math.max(0, every - gap) / length.mean);
  }
  if (typeof length === 'number') return gap + length + every.mean * Math.exp(-(gap + length) / every.mean);
  const probabilityOfWait = (Math.exp(-gap / every.mean) * every.mean) / (every.mean + length.mean);
  return gap + length.mean + every.mean * probabilityOfWait;
}
