/** Withholds the verdicts that a changed interval could cause by changing the trials. */
import { BY_TRUTH } from './corrections.ts';
import { isRescheduled, observedPerTrial } from './heartbeat-changes.ts';
import type { Measured } from './measures.ts';
import type { ScenarioPair } from './pairs.ts';
import type { Margins } from './result.ts';

export function withRescheduling(measured: Measured, pair: ScenarioPair, margins: Margins): Measured {
  if (!isRescheduled(pair.a, pair.b)) return measured;
  const withheld =
    measured.metric === 'undetected' ? byCrashLength(pair) : byObservedTime(measured, pair, margins);
  return withheld ? { ...measured, withheld } : measured;
}

/** A longer crash is missed less often. Only a verdict that holds in spite of that counts. */
function byCrashLength({ a, b, changes: { scoredTime } }: ScenarioPair): Measured['withheld'] {
  if (!a.timing && b.interval > a.interval)
    return { verdicts: ['better'], why: 'the old side did not record how long its crashes lasted' };
  if (!scoredTime) return undefined;
  const isLongerInB = scoredTime.b > scoredTime.a;
  return {
    verdicts: [isLongerInB ? 'better' : 'worse', 'no difference'],
    why: `crashes last longer on the ${isLongerInB ? 'new' : 'old'} side, which leaves more time to detect them`,
  };
}

/**
 * Another rewarm or longer crashes change which parts of a trial count, and the parts have different faults. As after a corrected
 * definition, a regression still fails.
 */
function byObservedTime(
  { metric }: Measured,
  { a, b }: ScenarioPair,
  margins: Margins,
): Measured['withheld'] {
  if (!BY_TRUTH.some((id) => metric.startsWith(id))) return undefined;
  const ratio = observedPerTrial(b) / observedPerTrial(a);
  if (Math.max(ratio, 1 / ratio) <= 1 + margins.rate) return undefined;
  return {
    verdicts: ['better'],
    why: 'the sides count false positives in different parts of a trial (rewarm and crash durations scale with the heartbeat interval)',
  };
}
