/** Deals with trials that the simulation cut short, because their programs had sent too many messages. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { findMin } from '../../../base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';

/**
 * A check that passed has not seen the whole trial, so it becomes inconclusive.
 * @param cutTimes the time at which each such trial ended
 */
export function markCutChecksInconclusive(
  checks: readonly CheckResult[],
  cutTimes: readonly Ms[],
): CheckResult[] {
  if (cutTimes.length === 0) return [...checks];
  const time = formatDurationSpaced(findMin(cutTimes));
  const why = `the trial ended after ${time}, at the simulation’s limit on messages; send fewer in the test, or leave the scenario out with --grep-invert`;
  return checks.map((check) =>
    check.verdict === 'fail' ? check : { ...check, verdict: 'inconclusive', why },
  );
}
