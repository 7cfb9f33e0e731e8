/** Describes the longer run that would decide an open question. */

import type { Ms } from '../../harness/base/model.ts';
import type { Longer, Result } from '../../harness/base/result.ts';
import { formatDurationInWords, formatDurationRoundedUp } from '../../harness/base/util/format-time.ts';
import { timeToSimulate } from '../next-run.ts';
import type { Said } from './statement.ts';

/** ` (up to 20 seconds on this machine)`: how long a simulation takes. Empty if nobody knows, or if it is none. */
export function timeText(
  next: Longer = 'simulate',
  observe: Ms = 0,
  scenarios: Result['scenarios'],
  result: Said,
): string {
  const took = next === 'simulate' ? timeToSimulate(result, scenarios, observe) : undefined;
  return took === undefined ? '' : ` (up to ${formatDurationInWords(took)} on this machine)`;
}

/** Many short recordings may add up to more time than is asked for, but each is judged by itself. */
export function eachText(next: Longer | undefined, scenarios: Result['scenarios']): string {
  return next === 'record' && scenarios.length > 1 ? ' in one trace' : '';
}

/** What to do if a run is too short. */
export function longer(next: Longer = 'simulate', observe: Ms, time: string): string {
  return {
    simulate: `rerun with --simulate ${formatDurationRoundedUp(observe)}${time}`,
    observe: `rerun with --observe ${formatDurationRoundedUp(observe)}`,
    record: `record for ${formatDurationInWords(observe)}${time}`,
    merge: 'merge all shards with flatline merge',
  }[next];
}
