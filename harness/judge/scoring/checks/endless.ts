/**
 * Fails limits that an endless suspicion would keep. A peer that is suspected for good cannot be suspected again, so it causes a single
 * false positive, and its crash counts as detected at once.
 */
import type { Threshold } from '../../../base/model.ts';
import type { PersistentSuspicions } from '../../../base/result.ts';
import { accuracyOf } from '../../../base/stats/mistakes.ts';
import { formatDurationAbbreviated } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatPercent } from '../../../base/util/units.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import type { ReplayedFigures } from '../metric.ts';
import type { SettledVerdict } from './verdict.ts';

const FALSE_POSITIVE_LIMITS = /^false_positive(?:s|_rate)/;
const DETECTION_LIMITS = /^(?:detection_time|first_detection|full_detection|missed|undetected)$/;

/** Even within its allowance, a subject that suspects live peers for this share of the time has shown nothing. */
const MAX_SUSPECTED_SHARE = 0.9;

/** undefined if the measured value can be trusted. */
export function verdictOnEndless(
  { metric }: Pick<Threshold, 'metric'>,
  evidence: Evidence,
): SettledVerdict | undefined {
  const { persistent, longestPersistent, observedTime, suspected, allowed } = evidence;
  const alreadySuspected = describeAlreadySuspected(metric, evidence);
  const onEndless = settle(metric, { ...persistent, longest: longestPersistent }, alreadySuspected);
  if (onEndless || observedTime === 0) return onEndless;

  // a long allowance, or none at all, can hide an endless suspicion
  const share = 1 - accuracyOf(suspected + allowed, observedTime);
  const distrust = `live peers were suspected for ${formatPercent(share)} of the observed time`;
  if (alreadySuspected !== undefined && share > 0.5)
    return withoutTrust(`${alreadySuspected} were already suspected, and ${distrust}`, share);
  return FALSE_POSITIVE_LIMITS.test(metric) && share > MAX_SUSPECTED_SHARE
    ? withoutTrust(distrust, share)
    : undefined;
}

/** For a metric of detection: how many of the peers to detect were already suspected, if most were. */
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

function withoutTrust(reason: string, suspectedShare: number): SettledVerdict {
  const remedy =
    'check that the detector trusts live peers, and space faults further apart than its allowance';
  const why = `not measured: ${reason}; ${remedy}`;
  if (suspectedShare > MAX_SUSPECTED_SHARE) return { verdict: 'fail', endless: true, why };
  return { verdict: 'fail', undecidable: true, why };
}

/** The same for a trace. It has a crash at every instant, so query accuracy is the share of crashes of a trusted peer. */
export function verdictOnReplayedEndless(
  { metric }: Pick<Threshold, 'metric'>,
  { persistent, accuracy }: Pick<ReplayedFigures, 'persistent' | 'accuracy'>,
): SettledVerdict | undefined {
  if (!persistent) return undefined;
  const isMostlySuspected = DETECTION_LIMITS.test(metric) && accuracy < 0.5;
  return settle(
    metric,
    persistent,
    isMostlySuspected ? `${formatPercent(1 - accuracy)} of crashed peers` : undefined,
  );
}

/** @param alreadySuspected for a metric of detection: how many peers were already suspected, if most were */
function settle(
  metric: string,
  { endless, longest }: PersistentSuspicions,
  alreadySuspected: string | undefined,
): SettledVerdict | undefined {
  if (endless === 0) return undefined;
  const suspicions = pluralize(endless, 'false positive');
  const finding = `${suspicions} never ended, and a live peer stayed suspected for up to ${formatDurationAbbreviated(longest)}`;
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
