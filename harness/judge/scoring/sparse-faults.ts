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

function describeSparseFault({ fault, every, for: length }: FaultSpec, gap: Ms): string | undefined {
  if (every === undefined || length === undefined || CRASH_FAULTS.includes(fault)) return undefined;
  if (typeof every === 'number' && typeof length === 'number') return undefined;
  const written = typeof every === 'number' ? every : every.mean;
  const shortest = gap + (typeof length === 'number' ? length : length.mean);
  // The mean of an exponential time that is raised to a minimum. A random length counts with its mean.
  const actual =
    typeof every === 'number'
      ? Math.max(every, shortest)
      : shortest + written * Math.exp(-shortest / written);
  if (actual < MIN_PERIOD_RATIO * written) return undefined;
  return `the fault ${fault} comes about every ${formatDuration(actual)} instead of every ${formatDuration(written)}, because random faults stay ${formatDuration(gap)} (${RANDOM_FAULT_GAP_INTERVALS} heartbeat intervals) apart`;
}
