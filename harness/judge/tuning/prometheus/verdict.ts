/** Whether a setting meets targets, whatever the counts of probes hide. */

import { poissonBounds } from '../../../base/stats/intervals.ts';
import { hourlyRate } from '../../../base/stats/mistakes.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import type { Model } from '../../../catalogue/systems/model/define.ts';
import type { TunedRow } from '../result.ts';
import { isOnTime, type Target } from '../targets.ts';
import type { CountedProbes } from './probes.ts';

interface Known {
  readonly model: Model;
  readonly isToday: boolean;
  /** False positives at most; for a change, with room to spare. */
  readonly most: number;
  readonly probes: CountedProbes;
}

export function checkTargets(targets: readonly Target[]): void {
  const other = targets.find((one) => !isOnTime(one) && one.metric !== 'false_positive_rate');
  if (other)
    throw new FlatlineError('unsupported', `${other.metric} cannot be evaluated from Prometheus metrics`, {
      where: `flag --target "${other.text}"`,
      fix: 'set a target on false_positive_rate or detection_time, or use a trace',
    });
}

export function verdictWithin(targets: readonly Target[], known: Known): TunedRow['verdict'] {
  const { most, isToday } = known;
  const all = targets.map((one) => (isOnTime(one) ? onTime(one, known) : onRate(one, known)));
  if (all.includes('fail')) return 'fail';
  // a recording would choose the calmest of those that are fast enough
  const mayCost = !isToday && targets.every(isOnTime) && most > 0;
  return mayCost || all.includes('inconclusive') ? 'inconclusive' : 'pass';
}

/** A crash comes at any time between two probes. Only after one that failed can it be noticed sooner. */
function onTime({ aggregate, value }: Target, { model, probes }: Known): TunedRow['verdict'] {
  const timeout = Number(model.with['timeout']);
  const answer = Number(model.with['answerTimeout']);
  if (timeout + answer < value) return 'pass';
  const share = typeof aggregate === 'object' ? aggregate.quantile - probes.failed.most / probes.due : 0;
  return share > 0 && timeout - (1 - share) * model.interval > value ? 'fail' : 'inconclusive';
}

/** A recording leaves out its first tenth, so the same false positives can make a higher rate there. */
const COUNTED = 0.9;

/** What is in use stays if it has met the target so far. A change must be proven, in each half of the time. */
function onRate({ value, confidence }: Target, { most, isToday, probes }: Known): TunedRow['verdict'] {
  const count = isToday ? most : Math.max(2 * most, poissonBounds(most, confidence).high);
  return hourlyRate(count, COUNTED * probes.observedTime) < value ? 'pass' : 'inconclusive';
}
