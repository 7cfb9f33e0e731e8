/** The setting in a user's file was chosen for the scenario's own interval, so a sweep checks it only there. */
import { isDefaultsRow } from '../../../base/fit.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';

/** Drops a check of that setting at another interval. If the sweep lacks its own, one inconclusive check stays. */
export function limitToWrittenInterval(
  check: CheckResult,
  planned: Pick<PlannedScenario, 'fit' | 'sweep' | 'scenario'>,
): CheckResult[] {
  const { sweep } = planned;
  const { interval } = planned.scenario.heartbeat;
  if (!sweep || sweep.written === interval || !isDefaultsRow(planned, check.row)) return [check];
  if (sweep.intervals.includes(sweep.written) || interval !== sweep.intervals[0]) return [];
  const { measured: _, violation: __, ...unmeasured } = check;
  const written = formatDurationExact(sweep.written);
  const why = `the setting in the detector’s file is judged at the scenario’s interval, which the sweep leaves out: add ${written} to --interval`;
  return [{ ...unmeasured, verdict: 'inconclusive', why, moreObservedTime: null }];
}
