import type { PatternConfiguration } from './model/candidate.ts';
import type { Ms } from './model/cluster.ts';
import { isRealSystem } from './subject.ts';

/**
 * Returns a protocol's own heartbeat interval, as in `-p push:interval=50ms`, which overrides the scenario's.
 * Returns undefined if it has none.
 */
export function getPatternIntervalOverride(pattern: PatternConfiguration | undefined): Ms | undefined {
  const interval = isRealSystem(pattern) ? undefined : pattern?.params['interval'];
  return typeof interval === 'number' ? interval : undefined;
}
