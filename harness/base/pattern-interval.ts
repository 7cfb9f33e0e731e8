import type { PatternConfiguration } from './model/candidate.ts';
import type { Ms } from './model/cluster.ts';
import type { TrialPlan } from './model/trial-plan.ts';
import { isRealSystem } from './subject.ts';

/**
 * Returns a protocol's own heartbeat interval, as in `-p push:interval=50ms`, which overrides the scenario's.
 * Returns undefined if it has none.
 */
export function getPatternIntervalOverride(pattern: PatternConfiguration | undefined): Ms | undefined {
  if (pattern?.kind === 'observer') return pattern.traits.ownPingPeriod;
  const interval = isRealSystem(pattern) ? undefined : pattern?.params['interval'];
  return typeof interval === 'number' ? interval : undefined;
}

/** Returns the time between two messages on a link, or Infinity if the protocol sends at other times too. */
export function findSteadyInterval({ pattern, scenario }: TrialPlan): Ms {
  if (pattern?.kind === 'observer')
    return pattern.traits.takesHeartbeats ? scenario.heartbeat.interval : Number.POSITIVE_INFINITY;
  if (pattern && pattern.name !== 'push') return Number.POSITIVE_INFINITY;
  return getPatternIntervalOverride(pattern) ?? scenario.heartbeat.interval;
}
