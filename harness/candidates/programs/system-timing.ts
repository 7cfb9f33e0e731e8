/** Estimates the times by which a run of a real system is planned. They never appear as measurements. */
import type { Ms } from '../../base/model/cluster.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { SettingValues, System } from '../../catalogue/systems/model/define.ts';
import { hasModel } from '../../catalogue/systems/model/missing.ts';
import { maxOverRandomTiming } from '../../catalogue/systems/model/random-timing.ts';
import { createFaultTolerancePredictor } from '../../catalogue/systems/model/tolerance.ts';

/** The interval of a system that has neither a model nor a duration setting. A judgement call. */
const FALLBACK_INTERVAL_MS = 1000;

interface SystemTiming {
  /** The time between heartbeats. */
  readonly interval: Ms;
  /** The longest failover to expect, or 0 if nothing is known about it. */
  readonly slowest: Ms;
}

/** Returns the timing that the system's model predicts or, without a model, that its settings suggest. */
export function estimateSystemTiming(system: System, values: SettingValues): SystemTiming {
  const { interval, slowest } = hasModel(system)
    ? predictFromModel(system, values)
    : estimateFromSettings(system, values);
  return { interval, slowest: slowest + (system.run?.slower ?? 0) };
}

function predictFromModel(system: System, values: SettingValues): SystemTiming {
  const { takeover } = createFaultTolerancePredictor(system, values);
  return { interval: system.model(values).interval, slowest: maxOverRandomTiming(takeover) };
}

/**
 * Takes the shortest duration as the interval, and twice the sum of all durations as the slowest failover.
 * The sum covers an interval followed by a timeout. The factor covers a periodic check, which can take a
 * second period to find that a reply is missing.
 */
function estimateFromSettings({ settings }: System, values: SettingValues): SystemTiming {
  const durations = Object.entries(settings)
    .filter(([, { unit }]) => unit !== 'number')
    .map(([name]) => values[name]!)
    .filter((duration) => duration > 0);
  return {
    interval: durations.length === 0 ? FALLBACK_INTERVAL_MS : Math.min(...durations),
    slowest: 2 * sumBy(durations, (duration) => duration),
  };
}
