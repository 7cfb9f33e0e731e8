/** Warns of a prober that keeps another schedule than the one for which its scenario is timed. */
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDuration, formatDurationSpaced } from '../../../base/util/format-time.ts';

export function warnOfProberPeriods({ candidates, scenario }: PlannedScenario): ResultWarning[] {
  return candidates.flatMap(({ label, pattern, interval = scenario.heartbeat.interval }) => {
    const period = pattern?.kind === 'observer' ? pattern.traits.ownPingPeriod : undefined;
    if (period === undefined) return [];
    return {
      id: 'prober-period',
      message: `${label} pings every ${formatDurationSpaced(period)}, but the faults are timed for every ${formatDurationSpaced(interval)}`,
      advice: `pass --interval ${formatDuration(period)}`,
    };
  });
}
