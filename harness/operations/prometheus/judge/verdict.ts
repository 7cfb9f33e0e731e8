/**
 * Decides whether a configuration meets its targets for every order of probes that is consistent with the
 * counts.
 */

import { poissonBounds } from '../../../base/stats/intervals.ts';
import { computeHourlyRate } from '../../../base/stats/mistakes.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import type { SystemDetectorModel } from '../../../catalogue/systems/model/define.ts';
import type { TuneResultRow } from '../../../judge/tuning/result.ts';
import { isDetectionTimeTarget, type TuneTarget } from '../../../judge/tuning/targets.ts';
import type { ProbeCountSummary } from './probes.ts';

interface ProbeEvidence {
  readonly model: SystemDetectorModel;
  readonly isToday: boolean;
  /** An upper bound on the number of false positives. For a change, it includes the safety margin. */
  readonly most: number;
  readonly probes: ProbeCountSummary;
}

export function rejectUnsupportedPrometheusTargets(targets: readonly TuneTarget[]): void {
  const unsupported = targets.find(
    (target) => !isDetectionTimeTarget(target) && target.metric !== 'false_positive_rate',
  );
  if (unsupported)
    throw new FlatlineError(
      'unsupported',
      `${unsupported.metric} cannot be evaluated from Prometheus metrics`,
      {
        where: `flag --target "${unsupported.text}"`,
        fix: 'set a target on false_positive_rate or detection_time, or use a trace',
      },
    );
}

export function computeVerdictFromProbeCounts(
  targets: readonly TuneTarget[],
  evidence: ProbeEvidence,
): TuneResultRow['verdict'] {
  const { most, isToday } = evidence;
  const verdicts = targets.map((target) =>
    isDetectionTimeTarget(target)
      ? checkDetectionTime(target, evidence)
      : checkFalsePositiveRate(target, evidence),
  );
  if (verdicts.includes('fail')) return 'fail';
  // If all targets limit detection time, the best change is the fast enough configuration with the fewest
  // false positives. Counters give only upper bounds, so they can identify that configuration only if it has
  // none.
  const mayCost = !isToday && targets.every(isDetectionTimeTarget) && most > 0;
  return mayCost || verdicts.includes('inconclusive') ? 'inconclusive' : 'pass';
}

/**
 * Checks a detection-time target. A crash happens at any time between two probes, and is only detected sooner
 * if the preceding probe had already failed.
 */
function checkDetectionTime(
  { aggregate, value }: TuneTarget,
  { model, probes }: ProbeEvidence,
): TuneResultRow['verdict'] {
  const timeout = Number(model.with['timeout']);
  const answer = Number(model.with['answerTimeout']);
  if (timeout + answer < value) return 'pass';
  const fraction = typeof aggregate === 'object' ? aggregate.quantile - probes.failed.most / probes.due : 0;
  return fraction > 0 && timeout - (1 - fraction) * model.interval > value ? 'fail' : 'inconclusive';
}

/**
 * The fraction of the observed time over which the false-positive rate is computed. The replay of a trace
 * skips up to a tenth as warm-up, so the same false positives can give a higher rate there. Leaving out a
 * tenth here too keeps the two verdicts consistent.
 */
const SCORED_TIME_FRACTION = 0.9;

/**
 * Checks a target on the false-positive rate. The current configuration passes if it has met the target so
 * far. A change must meet it with confidence, even if all false positives fall into one half of the time.
 */
function checkFalsePositiveRate(
  { value, confidence }: TuneTarget,
  { most, isToday, probes }: ProbeEvidence,
): TuneResultRow['verdict'] {
  const count = isToday ? most : Math.max(2 * most, poissonBounds(most, confidence).high);
  return computeHourlyRate(count, SCORED_TIME_FRACTION * probes.observedTime) < value
    ? 'pass'
    : 'inconclusive';
}
