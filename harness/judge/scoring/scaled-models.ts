/** Warns if the model of a system was scaled to the scenario's heartbeat interval, which faults never are. */
import { getCrashedNode } from '../../base/effects.ts';
import type { PlannedScenario } from '../../base/model.ts';
import type { ResultWarning } from '../../base/result.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { SYSTEM_MODEL_PREFIX } from '../candidates/lineups.ts';

/**
 * Returns a warning for each scaled system. A scenario with only crashes has no pause or delay to distort.
 */
export function buildScaledModelWarnings(planned: PlannedScenario): ResultWarning[] {
  const scaled = planned.candidates.filter(({ scaledFrom }) => scaledFrom !== undefined);
  if (scaled.length === 0) return [];
  const { faultEvents } = planned.planOf(planned.trials[0]!);
  if (faultEvents.every(({ effect }) => getCrashedNode(effect) !== undefined)) return [];

  const interval = formatDurationExact(planned.scenario.heartbeat.interval);
  const warnings = scaled.map(({ modelledSystem, scaledFrom }): ResultWarning => {
    const system = `${SYSTEM_MODEL_PREFIX}${modelledSystem}`;
    const ownInterval = formatDurationExact(scaledFrom!);
    return {
      id: 'scaled-model',
      message: `the timeouts of ${system} were scaled to the scenario's heartbeat interval of ${interval}, but the faults were not, so its false positives are not those of the real system`,
      advice: `run it with --interval ${ownInterval} to test its real timeouts`,
    };
  });
  return [...new Map(warnings.map((warning) => [warning.message + warning.advice, warning])).values()];
}
