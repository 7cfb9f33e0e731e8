/**
 * Handles two results whose trials have different schedules because their heartbeat intervals differ. A
 * verdict that the schedule alone could cause becomes `inconclusive`.
 */

import { findComparisonKind, listMetricsThatDependOn } from '../scoring/totals/metrics.ts';
import { computeObservedTimePerTrial, hasDifferentSchedule } from './heartbeat-changes.ts';
import type { UnjudgedComparison } from './measures.ts';
import type { ScenarioPair } from './pairs.ts';
import type { ComparisonMargins } from './result.ts';
import { haveSameSteadyFaults } from './steady-faults.ts';

/** Marks the verdicts of a metric that must be withheld because the sides have different trial schedules. */
export function withholdScheduleDependentVerdicts(
  measured: UnjudgedComparison,
  pair: ScenarioPair,
  margins: ComparisonMargins,
): UnjudgedComparison {
  if (!hasDifferentSchedule(pair.a, pair.b)) return measured;
  const withheld =
    findComparisonKind(measured.metric) === 'undetected crashes'
      ? withholdForCrashLength(pair)
      : withholdForObservedTime(measured, pair, margins);
  return withheld ? { ...measured, withheld } : measured;
}

/**
 * Withholds the verdicts on undetected crashes that a different crash length could explain. A longer crash is
 * missed less often.
 */
function withholdForCrashLength({ changes: { scoredTime } }: ScenarioPair): UnjudgedComparison['withheld'] {
  if (!scoredTime) return undefined;
  const isLongerInB = scoredTime.b > scoredTime.a;
  return {
    verdicts: [isLongerInB ? 'better' : 'worse', 'no difference'],
    why: `crashes last longer on the ${isLongerInB ? 'new' : 'old'} side, which leaves more time to detect them`,
  };
}

/**
 * Forbids a `better` verdict on false positives if the observed time per trial differs by more than the
 * margin. A different rewarm period or longer crashes change which parts of a trial count, and those parts
 * have different faults. A `worse` verdict is still allowed, so that a regression fails.
 */
function withholdForObservedTime(
  { metric }: UnjudgedComparison,
  { a, b }: ScenarioPair,
  margins: ComparisonMargins,
): UnjudgedComparison['withheld'] {
  if (!listMetricsThatDependOn('truth').some((id) => metric.startsWith(id)) || haveSameSteadyFaults(a, b))
    return undefined;
  const ratio = computeObservedTimePerTrial(b) / computeObservedTimePerTrial(a);
  if (Math.max(ratio, 1 / ratio) <= 1 + margins.rate) return undefined;
  return {
    verdicts: ['better'],
    why: 'the sides count false positives in different parts of a trial (rewarm and crash durations scale with the heartbeat interval)',
  };
}
