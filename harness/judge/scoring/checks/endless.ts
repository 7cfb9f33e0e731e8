/**
 * Fails thresholds that would pass only because of an endless suspicion. A peer that stays suspected cannot
 * be suspected again, so it causes a single false positive, and its crash counts as detected at once.
 */
import type { Threshold } from '../../../base/model/checks.ts';
import type { PersistentSuspicions } from '../../../base/result/row.ts';
import { computeQueryAccuracy } from '../../../base/stats/mistakes.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatPercent } from '../../../base/util/units.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import type { TraceReplayMeasurements } from '../totals/metric.ts';
import type { PredeterminedVerdict } from './verdict.ts';

const FALSE_POSITIVE_LIMITS = /^false_positive(?:s|_rate)/;
const DETECTION_LIMITS = /^(?:detection_time|first_detection|full_detection|missed|undetected)$/;

/**
 * A subject fails every threshold on false positives if it suspects live peers for more than this fraction of
 * the time, even within its allowance. The value is a judgement call: a lower value could fail correct
 * subjects in scenarios with frequent faults.
 */
const MAX_SUSPECTED_FRACTION = 0.9;

/**
 * Returns a failed verdict if endless or near-constant suspicions make the metric meaningless. Returns
 * undefined if the measured value can be trusted.
 */
export function judgeEndlessSuspicions(
  { metric }: Pick<Threshold, 'metric'>,
  evidence: Evidence,
): PredeterminedVerdict | undefined {
  const { persistent, longestPersistent, observedTime, suspected, allowed } = evidence;
  const alreadySuspected = describeAlreadySuspected(metric, evidence);
  const onEndless = failIfEndless(metric, { ...persistent, longest: longestPersistent }, alreadySuspected);
  if (onEndless || observedTime === 0) return onEndless;

  // A long or missing allowance can hide an endless suspicion, so the total suspected time is checked too.
  const suspectedFraction = 1 - computeQueryAccuracy(suspected + allowed, observedTime);
  const distrust = `live peers were suspected for ${formatPercent(suspectedFraction)} of the observed time`;
  if (alreadySuspected !== undefined && suspectedFraction > 0.5)
    return failForConstantSuspicion(
      `${alreadySuspected} were already suspected, and ${distrust}`,
      suspectedFraction,
    );
  return FALSE_POSITIVE_LIMITS.test(metric) && suspectedFraction > MAX_SUSPECTED_FRACTION
    ? failForConstantSuspicion(distrust, suspectedFraction)
    : undefined;
}

/**
 * Describes how many peers were already suspected when they had to be detected, as in "9 of 10 crashed
 * peers". Returns undefined unless the metric measures detection and most peers were already suspected.
 */
function describeAlreadySuspected(metric: string, { crashes, unreachable }: Evidence): string | undefined {
  if (DETECTION_LIMITS.test(metric))
    return crashes.already > crashes.views / 2
      ? `${crashes.already} of ${crashes.views} crashed peers`
      : undefined;
  if (metric !== 'unreachable_time') return undefined;
  const { times, counts } = unreachable.times.detected;
  const already = times[0] === 0 ? counts[0]! : 0;
  return already > unreachable.views / 2 ? `${already} of ${unreachable.views} partitioned peers` : undefined;
}

function failForConstantSuspicion(reason: string, suspectedFraction: number): PredeterminedVerdict {
  const remedy =
    'check that the detector trusts live peers, and space faults further apart than its allowance';
  const why = `not measured: ${reason}; ${remedy}`;
  if (suspectedFraction > MAX_SUSPECTED_FRACTION) return { verdict: 'fail', endless: true, why };
  return { verdict: 'fail', undecidable: true, why };
}

/**
 * Returns a failed verdict if endless suspicions in a replayed trace make the metric meaningless. A replay
 * treats every instant as a possible crash. The query accuracy is therefore also the fraction of crashes at
 * which the peer was still trusted.
 */
export function judgeEndlessSuspicionsInReplay(
  { metric }: Pick<Threshold, 'metric'>,
  { persistent, accuracy }: Pick<TraceReplayMeasurements, 'persistent' | 'accuracy'>,
): PredeterminedVerdict | undefined {
  if (!persistent) return undefined;
  const isMostlySuspected = DETECTION_LIMITS.test(metric) && accuracy < 0.5;
  return failIfEndless(
    metric,
    persistent,
    isMostlySuspected ? `${formatPercent(1 - accuracy)} of crashed peers` : undefined,
  );
}

/**
 * Returns a failed verdict if an endless suspicion distorts the metric.
 * @param alreadySuspected For a detection metric, describes how many peers were already suspected, if most
 * were.
 */
function failIfEndless(
  metric: string,
  { endless, longest }: PersistentSuspicions,
  alreadySuspected: string | undefined,
): PredeterminedVerdict | undefined {
  if (endless === 0) return undefined;
  const suspicions = pluralize(endless, 'false positive');
  const finding = `${suspicions} never ended, and a live peer stayed suspected for up to ${formatDurationSpaced(longest)}`;
  if (FALSE_POSITIVE_LIMITS.test(metric))
    return {
      verdict: 'fail',
      endless: true,
      why: `${finding}; this fails every threshold because it hides later false positives`,
    };
  if (alreadySuspected === undefined) return undefined;
  const why = `not measured: ${alreadySuspected} were already suspected; ${finding}`;
  return { verdict: 'fail', endless: true, why };
}
